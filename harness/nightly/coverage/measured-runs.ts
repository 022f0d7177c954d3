import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { chunksOf } from "../../../checkers/histories/readers/index.ts";
import {
  ExecutionData,
  type ProbedMethod,
  digestOfJars,
  executionDataFile,
  filesBelow,
} from "../../../clusters/index.ts";
import { fieldsOf } from "../../../model/index.ts";
import { type RunManifest, runFiles } from "../../../results/index.ts";
import { parseInjection } from "../../schedules/failpoints/injection.ts";
import { failpointFamily } from "../../schedules/faults/failpoints.ts";
import type { Job } from "../plan/job.ts";
import { newestRun } from "../scheduler/job-files.ts";
import type { NightlyRun } from "../scheduler/nightly-file.ts";
import { keyOf } from "./shares.ts";
import { frameOf, isOnStack } from "./tested-changes.ts";

/** A job whose servers had JaCoCo. Its directory has all that is needed, wherever and whenever it ran. */
export interface MeasuredRun {
  readonly job: Job;
  readonly directory: string;
  readonly manifest: RunManifest;
}

/** The measured runs of a nightly run, grouped by the content of their jars. */
export function runsByBuild({ directory, jobs }: NightlyRun): readonly (readonly MeasuredRun[])[] {
  const runs = jobs.flatMap((job) => measuredRunOf(directory, job) ?? []);
  return [...Map.groupBy(runs, (run) => digestOfJars(jarsOf(run))).values()];
}

/** `nightlyRun` is the nightly run's directory. */
export function measuredRunOf(nightlyRun: string, job: Job): MeasuredRun | undefined {
  const run = job.topic.kind === "run" ? newestRun(nightlyRun, job) : undefined;
  if (run?.manifest.kind !== "run") return undefined;
  const isMeasured = existsSync(jarsOf(run)) && existsSync(join(run.directory, runFiles.servers));
  return isMeasured ? { job, directory: run.directory, manifest: run.manifest } : undefined;
}

/** The keys of those of these methods that have run. */
export function methodsReachedBy(run: MeasuredRun, methods: readonly ProbedMethod[]): readonly string[] {
  const executed = new Set(sumOf([run], []).executed(methods));
  // JaCoCo misses a method whose first line throws.
  const logged = Map.groupBy(loggedFrames(run), (frame) => frame.split(":")[0]);
  return methods
    .filter((method) => executed.has(method) || isOnStack(method, logged.get(frameOf(method)) ?? []))
    .map(keyOf);
}

const framePattern = /\bat org\.apache\.(?:[a-z]\w*\.)+([\w$]+\.[\w$<>]+)\(\w+\.java:(\d+)\)/g;
/** So much of a chunk's end is read again with the next one, so that no frame is cut. */
const frameLengthMax = 1000;

/** The frames of all stack traces in the logs of a run's servers, as "Learner.connectToLeader:312". */
export function loggedFrames({ directory, manifest }: MeasuredRun): readonly string[] {
  const frames = new Set<string>();
  const logs = manifest.cluster.servers.map((name) => join(directory, runFiles.servers, name, "server.log"));
  for (const log of logs.filter(existsSync)) {
    let text = "";
    for (const chunk of chunksOf(log)) {
      text = text.slice(-frameLengthMax) + Buffer.from(chunk).toString("latin1");
      for (const [, method, line] of text.matchAll(framePattern)) frames.add(`${method}:${line}`);
    }
  }
  return [...frames];
}

export function jarsOf({ directory }: Pick<MeasuredRun, "directory">): string {
  return join(directory, runFiles.jars);
}

/** The sum over these runs' restores and servers. If `servers` names any, only those count. */
export function executionDataOf(runs: readonly MeasuredRun[], servers: readonly string[] = []): Buffer {
  return sumOf(runs, servers).toFile();
}

function sumOf(runs: readonly MeasuredRun[], servers: readonly string[]): ExecutionData {
  const sum = new ExecutionData();
  const ofServers =
    servers.length === 0 ? [runFiles.servers] : servers.map((name) => join(runFiles.servers, name));
  const folders = runs.flatMap(({ directory }) =>
    [...ofServers, runFiles.restores].map((folder) => join(directory, folder)),
  );
  for (const folder of folders.filter(existsSync))
    for (const path of filesBelow(folder)) if (path.endsWith(executionDataFile)) sum.add(readFileSync(path));
  return sum;
}

export interface AppliedFault {
  /** In the history's time. */
  readonly fromMs: number;
  /** The frames of the thread that it has tested, as "FileTxnLog.commit:394". Empty unless at a failpoint. */
  readonly stack: readonly string[];
}

/** The faults that were applied in a run, the earliest first. */
export function appliedFaults({ evidence, schedule }: RunManifest): readonly AppliedFault[] {
  const planned = schedule.filter((entry) => typeof entry !== "string");
  return (evidence?.faults ?? [])
    .filter(({ outcome }) => outcome === "applied")
    .map(({ id, fromMs = 0 }) => {
      const { family, plan } = fieldsOf(planned[id]);
      return { fromMs, stack: family === failpointFamily.name ? parseInjection(fieldsOf(plan)).stack : [] };
    })
    .toSorted((a, b) => a.fromMs - b.fromMs);
}
