import { statSync } from "node:fs";
import { getHeapStatistics } from "node:v8";
import { machineMemory } from "../../checkers/index.ts";
import { InputError } from "../../model/index.ts";
import type { RunDirectory } from "../../results/index.ts";
import type { Schedule } from "../faults/schedule.ts";
import { formatDuration } from "../terminal/command-line.ts";
import { chosenHeapBytes, heapShareMax } from "../terminal/larger-heap.ts";
import { type RunSpec, hasPrograms } from "./spec.ts";

/*
 * A run's events go to disk, but its check needs them all in the heap. docs/runs.md has the measurements
 * behind these figures.
 */

const mebibyte = 2 ** 20;

/** The heap that a run needs besides its events. */
const baseBytes = 48 * mebibyte;
/** What one operation adds to the history and to the servers' messages. */
const fileBytesPerOperation = 900;
/**
 * An operation of a recipe, such as a lock, is several requests. Clients then often wait for each other and
 * miss their rate, so this factor refuses no run. It only makes sure that a suggestion fits.
 */
const recipeFactor = 4;
const plainWorkloads = ["register", "compare-and-set", "set"];

/** The heap that the check needs for each byte of these files. It also reads every server's log. */
function heapPerByte(servers: number): number {
  return 3 + Math.max(3, servers);
}

/** The heap in bytes that is left for a run's events. */
function availableHeapBytes(): number {
  const limit = Math.min(
    chosenHeapBytes() ?? getHeapStatistics().heap_size_limit,
    heapShareMax * machineMemory(),
  );
  return Math.max(mebibyte, limit - baseBytes);
}

/** Throws InputError, with a rate and a time that fit, if the check of this run would not fit into memory. */
export function requireMemory(spec: RunSpec, schedule: Schedule | undefined): void {
  const { rate, time, app, servers = 0, observers = 0 } = spec;
  // Programs choose their own rate, and `end` its own time. `isMemoryFull` guards these.
  if (hasPrograms(spec) || app !== undefined || schedule?.steps.some((step) => step.do === "end") === true)
    return;
  const operations = Math.round((rate * time) / 1000);
  const neededBytes = operations * fileBytesPerOperation * heapPerByte(servers + observers);
  if (neededBytes <= availableHeapBytes()) return;

  // The share of this run that would fit.
  const share =
    availableHeapBytes() / neededBytes / (plainWorkloads.includes(spec.workload) ? 1 : recipeFactor);
  const needed = Math.ceil((neededBytes + baseBytes) / mebibyte);
  const available = Math.ceil((availableHeapBytes() + baseBytes) / mebibyte);
  const remedies: string[] = [];
  if (share * time >= 1000)
    remedies.push(`--time ${formatDuration(1000 * Math.floor((share * time) / 1000))}`);
  if (share * rate >= 1) remedies.push(`--rate ${Math.floor(share * rate)}`);
  if (neededBytes + baseBytes < heapShareMax * machineMemory())
    remedies.push(`NODE_OPTIONS=--max-old-space-size=${needed}`);
  remedies.push("several shorter runs");
  throw new InputError(
    `the check of ${operations.toLocaleString("en")} operations needs about ${needed} MiB of memory, and this process has ${available} MiB`,
    `use ${remedies.join(", or ")}`,
  );
}

/**
 * True if a run must end now, so that its check still fits. Its operations may be larger or faster than was
 * expected.
 */
export function isMemoryFull(directory: RunDirectory): boolean {
  const size = (file: "history" | "messages"): number =>
    statSync(directory.file(file), { throwIfNoEntry: false })?.size ?? 0;
  return (
    (size("history") + size("messages")) * heapPerByte(directory.manifest.cluster.servers.length) >
    availableHeapBytes()
  );
}
