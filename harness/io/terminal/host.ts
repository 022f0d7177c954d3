import os from "node:os";
import { machineMemory } from "../../../checkers/support/machine-memory.ts";
import type { Manifest } from "../../../results/index.ts";

/** This machine, for manifests. */
export function hostOf(): Manifest["host"] {
  return {
    platform: os.platform(),
    release: os.release(),
    architecture: os.arch(),
    processors: os.availableParallelism(),
    memoryBytes: machineMemory(),
    node: process.version,
  };
}
