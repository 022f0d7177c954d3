import { runKindOf } from "./kind-of-run.ts";
import type { RunKind, RunMethods } from "./run-kind.ts";
import type { RunSpec } from "./spec.ts";

/** Options are parsed long before anything runs, so these are loaded on demand. */
const modules: { readonly [name in RunKind["name"]]: () => Promise<{ readonly methods: RunMethods }> } = {
  workloads: () => import("./workload-methods.ts"),
  episodes: () => import("./peers/index.ts"),
};

export async function methodsOf(spec: RunSpec): Promise<RunMethods> {
  return (await modules[runKindOf(spec).name]()).methods;
}
