import { statSync } from "node:fs";
import { clientsOf } from "../../results/index.ts";
import { sumBy } from "../../checkers/support/collections.ts";
import { InputError, formatCount } from "../../model/index.ts";
import type { RunDirectory } from "../../results/index.ts";
import { effectOfRun } from "./dimensions/choose.ts";
import type { Schedule } from "../schedules/schedule.ts";
import { formatDuration } from "../io/terminal/command-line.ts";
import { chosenHeapBytes, largestHeapBytes, usableHeapBytes } from "../io/terminal/larger-heap.ts";
import { type RunSpec, clusterKindOf } from "./spec.ts";

/* A run's events go to disk, but its check needs them all in the heap. */

const mebibyte = 2 ** 20;

/** The heap that a run needs besides its events. */
const baseBytes = 48 * mebibyte;
/** The size of a run: the bytes of two of its files, and the number of its writes. */
interface RunSize {
  readonly history: number;
  readonly messages: number;
  readonly writes: number;
}

/** What one operation usually adds. */
const sizeOfOperation: RunSize = { history: 600, messages: 300, writes: 0.5 };
/**
 * An operation of a recipe, such as a lock, is several requests, and so needs this many times more memory.
 * But clients of recipes often wait for each other and miss their rate. So no run is refused because of this
 * factor. It only lowers the time and the rate that the error suggests.
 */
const recipeFactor = 4;
/** More requests a second than a run can record. */
const ownRateMax = 50_000;
/** The workloads to which `recipeFactor` does not apply. */
const plainWorkloads = ["register", "compare-and-set", "set"];

/**
 * The heap that a run's check needs, with room for the garbage collector. A write also has a transaction, and a
 * place in a search. Each further server has a log, and connections to the others. The messages are freed before
 * the logs are read.
 */
function heapFor({ history, messages, writes }: RunSize, servers: number): number {
  const further = Math.max(0, servers - 3);
  return 1.5 * history + Math.max((4 + further) * messages, (2000 + 200 * further) * writes);
}

function heapPerOperation(spec: RunSpec): number {
  const { servers = 0, observers = 0 } = spec;
  const hasMessages = spec.messages && clusterKindOf(spec) === "docker";
  return heapFor(hasMessages ? sizeOfOperation : { ...sizeOfOperation, messages: 0 }, servers + observers);
}

/** The heap in bytes that is left for a run's events. */
function availableHeapBytes(): number {
  return Math.max(mebibyte, usableHeapBytes() - baseBytes);
}

/** The most heap that a run may need; 0 if the user has chosen its size. */
export function heapBytesMax(spec: RunSpec): number {
  if (chosenHeapBytes() !== undefined) return 0;
  const { workload, rate, time } = spec;
  const hasOwnRate = clientsOf(spec).has("processes") || rate === 0;
  const requestsPerSecond = hasOwnRate ? ownRateMax : rate * factorOf(workload);
  return baseBytes + ((requestsPerSecond * time) / 1000 + weightOfLoads(spec)) * heapPerOperation(spec);
}

/** The memory that the loads of a run's dimensions add, as a number of ordinary operations. */
export function weightOfLoads(spec: RunSpec): number {
  return sumBy(effectOfRun(spec).loads, ({ weight = 0 }) => weight);
}

function factorOf(workload: string): number {
  return plainWorkloads.includes(workload) ? 1 : recipeFactor;
}

/** Throws InputError, with a rate and a time that fit, if the check of this run would not fit into memory. */
export function requireMemory(spec: RunSpec, schedule: Schedule | undefined): void {
  const { rate, time } = spec;
  // The number of operations is unknown if programs choose their own rate, or if the step `end` decides how
  // long the run takes. `isMemoryFull` guards such runs while they work.
  const hasOwnRate = clientsOf(spec).has("realTime");
  const hasOwnEnd = schedule?.steps.some((step) => step.do === "end") === true;
  if (hasOwnRate || hasOwnEnd) return;

  const operations = Math.round((rate * time) / 1000);
  const neededBytes = operations * heapPerOperation(spec);
  if (neededBytes <= availableHeapBytes()) return;

  const needed = totalMebibytes(neededBytes);
  const available = totalMebibytes(availableHeapBytes());
  throw new InputError(
    `the check of ${formatCount(operations)} operations needs about ${needed} MiB of memory, and this process has ${available} MiB`,
    `use ${remediesFor(spec, neededBytes).join(", or ")}`,
  );
}

/** The size of a heap that has these bytes for events. */
function totalMebibytes(eventBytes: number): number {
  return Math.ceil((eventBytes + baseBytes) / mebibyte);
}

/** The changes of which each would let the check fit, such as "--time 40s" and "--rate 500". */
function remediesFor({ workload, time, rate }: RunSpec, neededBytes: number): readonly string[] {
  const fittingShare = availableHeapBytes() / neededBytes / factorOf(workload);
  const fittingSeconds = Math.floor((fittingShare * time) / 1000);
  const fittingRate = Math.floor(fittingShare * rate);

  const remedies: string[] = [];
  if (fittingSeconds >= 1) remedies.push(`--time ${formatDuration(1000 * fittingSeconds)}`);
  if (fittingRate >= 1) remedies.push(`--rate ${fittingRate}`);
  if (neededBytes + baseBytes < largestHeapBytes())
    remedies.push(`NODE_OPTIONS=--max-old-space-size=${totalMebibytes(neededBytes)}`);
  remedies.push("several shorter runs");
  return remedies;
}

/**
 * True if a run must end now, so that its check still fits. Its operations may be larger or faster than was
 * expected.
 */
export function isMemoryFull(directory: RunDirectory, writes: number): boolean {
  const size = (file: "history" | "messages"): number =>
    statSync(directory.file(file), { throwIfNoEntry: false })?.size ?? 0;
  const sizes = { history: size("history"), messages: size("messages"), writes };
  return heapFor(sizes, directory.manifest.cluster.servers.length) > availableHeapBytes();
}
