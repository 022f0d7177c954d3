import { spawn } from "node:child_process";
import { rmSync } from "node:fs";
import { connect } from "node:net";
import { delimiter } from "node:path";
import { makeScratch, removeScratch } from "../host-tools/scratch.ts";
import { toolVariables } from "../host-tools/tool.ts";
import { readFolder, writeFolder } from "./folders.ts";
import type { Machine } from "./machine.ts";

/** This machine, with the `java` of JAVA_HOME or on its PATH. */
export function localMachine(jars: readonly string[], bytemanJar: string): Machine {
  const folder = makeScratch("peers");
  return {
    folder,
    classPath: jars.join(delimiter),
    bytemanJar,
    java(parameters) {
      const child = spawn("java", parameters, { cwd: folder, env: toolVariables() });
      const ended = new Promise<void>((resolve) =>
        child.on("close", () => resolve()).on("error", () => resolve()),
      );
      return {
        input: child.stdin,
        outputs: [child.stdout, child.stderr],
        ended,
        kill: () => void child.kill("SIGKILL"),
      };
    },
    dial: (port) => connect({ host: "127.0.0.1", port, noDelay: true }),
    read: async (path) => readFolder(path),
    write: async (path, files) => writeFolder(path, files),
    remove: async (path) => rmSync(path, { recursive: true, force: true, maxRetries: 2 }),
    close: async () => removeScratch(folder),
  };
}
