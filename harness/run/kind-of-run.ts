import { episodes } from "./peers/kind.ts";
import type { RunKind } from "./run-kind.ts";
import { workloads } from "./workload-kind.ts";

export function runKindOf({ cluster }: { readonly cluster?: unknown }): RunKind {
  return cluster === "peers" ? episodes : workloads;
}
