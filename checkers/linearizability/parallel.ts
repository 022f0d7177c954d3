import { existsSync } from "node:fs";
import { availableParallelism } from "node:os";
import type { Worker } from "node:worker_threads";
import type { Event, Json, SequentialSpecification } from "../../model/index.ts";
import {
  decideAll,
  memoryBytesDefault,
  splitIntoObjects,
  timeMsDefault,
  type LinearizabilityOptions,
} from "./linearizable.ts";
import type { ObjectFinding } from "./object-check.ts";
import { operationsOf, type TimedOperation } from "./operations.ts";
import { buildVerdict, type LinearizabilityVerdict } from "./verdicts.ts";

/** What a worker is asked to decide. The specification is passed by name, because functions can't be sent. */
export interface WorkerTask {
  readonly specification: string;
  readonly initial: Json | undefined;
  readonly operations: readonly TimedOperation[];
  readonly useSpecialised: boolean;
  readonly timeMs: number;
  readonly bytesMax: number;
}

/**
 * Like `linearizable`, for a specification of the model's table (`specificationNamed(name, initial)`):
 * objects that are not decided at once are given to worker threads. The first violation ends the run unless
 * `allKeys` is set.
 */
export async function linearizableInParallel<State>(
  events: readonly Event[],
  specification: SequentialSpecification<State>,
  named: { readonly name: string; readonly initial: Json | undefined },
  options: LinearizabilityOptions = {},
): Promise<LinearizabilityVerdict> {
  const deadline = performance.now() + (options.timeMs ?? timeMsDefault);
  const operations = operationsOf(events, options.locate);
  const objects = splitIntoObjects(operations, specification, options);
  // One short round on this thread decides the easy objects.
  const roundsMax = 1;
  const findings = decideAll(objects, deadline, options, roundsMax);
  const ended = options.allKeys !== true && findings.some((finding) => finding?.verdict === "violated");
  const open = ended ? [] : [...objects.keys()].filter((at) => findings[at]?.verdict === "unknown");
  if (open.length === 0) return buildVerdict(objects, findings, specification, operations.length);

  const file = workerFile();
  const workers = Math.min(open.length, availableParallelism());
  if (workers < 2 || file === undefined) {
    return buildVerdict(objects, decideAll(objects, deadline, options), specification, operations.length);
  }
  const taskFor = (at: number): WorkerTask => ({
    specification: named.name,
    initial: named.initial,
    operations: objects[at]!.check.operations,
    useSpecialised: options.algorithm !== "search",
    timeMs: Math.max(0, deadline - performance.now()),
    bytesMax: (options.memoryBytes ?? memoryBytesDefault) / workers,
  });
  await decideInWorkers(file, workers, open, taskFor, findings, options.allKeys === true);
  return buildVerdict(objects, findings, specification, operations.length);
}

/** The compiled worker: beside this file, or in `dist` when tests run the source. */
function workerFile(): URL | undefined {
  const places = ["./parallel-worker.js", "../../dist/checkers/linearizability/parallel-worker.js"];
  return places.map((place) => new URL(place, import.meta.url)).find((file) => existsSync(file));
}

/** Decides the objects whose indexes are `open`, and writes their results into `findings`. */
async function decideInWorkers(
  file: URL,
  count: number,
  open: readonly number[],
  taskFor: (at: number) => WorkerTask,
  findings: (ObjectFinding | undefined)[],
  allKeys: boolean,
): Promise<void> {
  const { Worker } = await import("node:worker_threads");
  const waiting = [...open];
  const workers = Array.from({ length: count }, () => new Worker(file));
  let isOver = false;
  const work = async (worker: Worker): Promise<void> => {
    for (let at = waiting.shift(); at !== undefined && !isOver; at = waiting.shift()) {
      const finding = await responseOf(worker, taskFor(at));
      if (finding === undefined) return;
      findings[at] = finding;
      if (finding.verdict !== "violated" || allKeys) continue;
      isOver = true;
      await Promise.all(workers.map((worker) => worker.terminate()));
    }
  };
  try {
    await Promise.all(workers.map(work));
  } finally {
    await Promise.all(workers.map((worker) => worker.terminate()));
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
