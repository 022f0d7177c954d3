import type { Trace } from "../../checkers/exploration/index.ts";
import { traceWorkload } from "../traces/trace-workload.ts";
import { parseRunSpec } from "./parse-spec.ts";
import { prepareRun } from "./prepare.ts";
import { type RunEnvironment, type RunResult, performRun } from "./run.ts";
import type { RunOptions } from "./spec.ts";

/**
 * Performs a trace of a recipe on these servers, as a stored run. Throws the errors of `traceWorkload` and of
 * a run.
 */
export async function runTrace(
  trace: Trace,
  servers: RunOptions,
  environment: RunEnvironment,
): Promise<RunResult> {
  const workload = await traceWorkload(trace);
  const spec = parseRunSpec(workload.name, { seed: 0, ...servers, clients: workload.workers, rate: 1 });
  const prepared = await prepareRun(spec, environment.progress, { workload });
  const origin = { kind: "trace", of: trace.variant ?? trace.model } as const;
  return performRun(prepared, { ...environment, origin, trace });
}
