import type { Trace } from "../../checkers/models/index.ts";
import { InputError, type JsonObject, defaultRelease, fieldsOf } from "../../model/index.ts";
import { zookeeperModel } from "../../model/zookeeper/index.ts";
import type { Progress } from "../io/terminal/progress.ts";
import { builtInTrace } from "./traces/server-path.ts";
import { type LoadedTrace, traceWorkload } from "./traces/trace-workload.ts";
import { formatRunSpec, parseRunSpec } from "./parse-spec.ts";
import { type PreparedRun, prepareRun } from "./prepare.ts";
import { performRun } from "./run.ts";
import type { RunEnvironment, RunResult } from "./run-kind.ts";
import type { RunOptions, RunSpec } from "./spec.ts";

/** Performs a trace on these servers, as a stored run. Throws the errors of `traceWorkload` and of a run. */
export async function runTrace(
  trace: LoadedTrace,
  servers: RunOptions,
  environment: RunEnvironment,
): Promise<RunResult> {
  return performRun(await prepareTrace(trace, servers, environment.progress), environment);
}

/** For the key `path` of a plan. A build of the user's own is compared with the newest release's model. */
export function preparePath(spec: RunSpec, progress: Progress): Promise<PreparedRun> {
  const { workload: _, ...options } = formatRunSpec({ ...spec, path: undefined });
  const trace = builtInTrace(spec.path!, spec.release ?? defaultRelease);
  return prepareTrace({ trace, definition: zookeeperModel }, options, progress);
}

async function prepareTrace(
  loaded: LoadedTrace,
  servers: RunOptions,
  progress: Progress,
): Promise<PreparedRun> {
  const { trace } = loaded;
  const workload = await traceWorkload(loaded);
  const options = {
    seed: 0,
    ...serversFor(trace, servers),
    ...merged(servers as JsonObject, workload.runOptions),
  };
  return { ...(await prepareRun(parseRunSpec(workload.name, options), progress, { workload })), trace };
}

/** A path of the servers' model needs real servers, by default of its own release. Throws InputError. */
function serversFor(
  { model, parameters }: Trace,
  { cluster, release, image, distribution }: RunOptions,
): RunOptions {
  if (model !== zookeeperModel.name) return {};
  if (cluster === "embedded")
    throw new InputError("the model zookeeper describes real servers", "use --cluster docker");
  const hasBuild = (release ?? image ?? distribution) !== undefined;
  return { cluster: "docker", ...(!hasBuild && { release: String(parameters["release"]) }) };
}

/** The user's settings and JVM flags stay beside those that the trace needs. */
function merged(given: JsonObject, needed: JsonObject): JsonObject {
  const options = { ...given, ...needed };
  if ("set" in needed) options["set"] = { ...fieldsOf(given["set"]), ...fieldsOf(needed["set"]) };
  if ("jvm" in needed) options["jvm"] = [...new Set([given["jvm"] ?? [], needed["jvm"]!].flat())];
  return options;
}
