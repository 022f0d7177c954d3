import { availableParallelism } from "node:os";
import type { Worker } from "node:worker_threads";
import type { Json, SequentialSpecification } from "../../../model/index.ts";
import { moduleFile } from "../../../model/module-file.ts";
import { limitsOf, type LinearizabilityOptions } from "./linearizable.ts";
import type { ObjectFinding } from "./object-check.ts";
import { splitIntoObjects } from "./objects.ts";
import type { PairedHistory, TimedOperation } from "./operations.ts";
import type { Reading } from "./readings/index.ts";
import { decideAll } from "./turns.ts";
import { buildVerdict, type LinearizabilityVerdict } from "./verdicts.ts";

/** What a worker is asked to decide. The specification is passed by name, because functions can't be sent. */
export interface WorkerTask {
  readonly specification: string;
  readonly initial: Json | undefined;
  readonly operations: readonly TimedOperation[];
  readonly useSpecialised: boolean;
  /** The deadline in ms since the epoch, because a thread may have its own origin of time. */
  readonly endsAtMs: number;
  readonly bytesMax: number;
}

/**
 * Like `linearizableAsRead`, for a specification of the model's table (`specificationNamed(name, initial)`):
 * objects that are not decided at once are given to worker threads. The first violation ends the run unless
 * `allKeys` is set.
 */
export async function linearizableInParallel<State>(
  history: PairedHistory,
  specification: SequentialSpecification<State>,
  reading: Reading,
  named: { readonly name: string; readonly initial: Json | undefined },
  options: LinearizabilityOptions = {},
): Promise<LinearizabilityVerdict> {
  const startMs = performance.now();
  const limits = limitsOf(options, { isOwnCode: true });
  const { deadline, allKeys } = limits;
  const split = splitIntoObjects(history, specification, reading, options);
  const { objects } = split;
  const verdictOf = (found: readonly (ObjectFinding | undefined)[]): LinearizabilityVerdict =>
    buildVerdict(split, found, startMs, limits);
  // One short round on this thread decides the easy objects.
  const roundsMax = 1;
  const findings = decideAll(objects, limits, roundsMax);
  const undecided = objectsToContinue(findings, options);
  if (undecided.length === 0 || performance.now() >= deadline) return verdictOf(findings);

  const workerCount = Math.min(undecided.length, availableParallelism());
  if (workerCount < 2) {
    // Each check continues where the short round stopped, or repeats its decision.
    return verdictOf(decideAll(objects, limits));
  }

  const taskFor = (object: number): WorkerTask => ({
    specification: named.name,
    initial: named.initial,
    operations: objects[object]!.operations(),
    useSpecialised: options.algorithm !== "search",
    endsAtMs: Date.now() + deadline - performance.now(),
    bytesMax: limits.bytesMax / workerCount,
  });
  const file = moduleFile("./parallel-worker", import.meta.url);
  const fromWorkers = await decideInWorkers(undecided, { file, workerCount, taskFor, allKeys, deadline });
  const latestFindings = findings.map((finding, object) => fromWorkers.get(object) ?? finding);
  return verdictOf(latestFindings);
}

/** The indexes of the undecided objects; none if a violation has ended the check. */
function objectsToContinue(
  findings: readonly (ObjectFinding | undefined)[],
  { allKeys }: LinearizabilityOptions,
): number[] {
  if (allKeys !== true && findings.some((finding) => finding?.verdict === "violated")) return [];
  return [...findings.keys()].filter((object) => findings[object]?.verdict === "unknown");
}

interface WorkerPlan {
  readonly file: URL;
  readonly workerCount: number;
  /** No object begins after it. */
  readonly deadline: number;
  readonly taskFor: (object: number) => WorkerTask;
  /** False if the first violation stops all workers. */
  readonly allKeys: boolean;
}

/**
 * Returns the findings by the index of their object. Each worker takes one waiting object after the other. An
 * object has no finding if its worker failed or was stopped, or if no worker took it.
 */
async function decideInWorkers(
  objects: readonly number[],
  { file, workerCount, taskFor, allKeys, deadline }: WorkerPlan,
): Promise<ReadonlyMap<number, ObjectFinding>> {
  // A check that needs no worker does not load this module.
  const { Worker } = await import("node:worker_threads");
  const workers = Array.from({ length: workerCount }, () => new Worker(file));
  const waiting = [...objects];
  const findings = new Map<number, ObjectFinding>();

  const stopAll = async (): Promise<void> => {
    waiting.length = 0;
    await Promise.all(workers.map((worker) => worker.terminate()));
  };
  const work = async (worker: Worker): Promise<void> => {
    for (let object = waiting.shift(); object !== undefined; object = waiting.shift()) {
      const finding = await responseOf(worker, taskFor(object));
      if (finding === undefined) return;
      findings.set(object, finding);
      if (finding.verdict === "violated" && !allKeys) await stopAll();
      if (performance.now() >= deadline) return;
    }
  };

  try {
    await Promise.all(workers.map(work));
    return findings;
  } finally {
    await stopAll();
  }
}

/**
 * Undefined if the worker was terminated. If a worker fails, for example out of memory, its object stays
 * unknown.
 */
function responseOf(worker: Worker, task: WorkerTask): Promise<ObjectFinding | undefined> {
  return new Promise((resolve) => {
    worker.removeAllListeners();
    worker.once("message", resolve);
    worker.once("error", () => resolve(undefined));
    worker.once("exit", () => resolve(undefined));
    worker.postMessage(task);
  });
}
