import {
  type Event,
  EventError,
  type Json,
  type Operation,
  isRecord,
  pairOperations,
} from "../../../model/index.ts";
import { canonicalJson } from "../../../model/key-order.ts";
import { programOf } from "../../../model/recipes/index.ts";

/* Reads the calls of `enter` and `leave`, and sorts them by their barriers. Times are indexes of events. */

/** One call of `enter` or `leave` that may have had an effect. */
export interface Attempt {
  readonly f: "enter" | "leave";
  readonly process: Event["process"];
  readonly invocation: Event;
  readonly completion: Event | undefined;
  readonly outcome: "passed" | "refused" | "timed out" | "open";
  readonly size: number;
  /** Whether it is the first of its process, at any barrier. */
  readonly isFirst: boolean;
  /** Whether its process is heard of again, also by a call that fails. */
  readonly isFollowed: boolean;
  /** When its process next enters any barrier; Infinity if never. */
  readonly nextEntryAt: number;
}

export interface AttemptsAtBarrier {
  readonly name: string;
  /** In call order. */
  readonly attempts: readonly Attempt[];
}

export function callOf({ invocation }: Attempt): number {
  return invocation.index;
}

/** The time of its last event. */
export function endOf({ invocation, completion = invocation }: Attempt): number {
  return completion.index;
}

/** Throws InputError for a size that is not a positive integer. */
export function* attemptsByBarrier(events: readonly Event[]): Generator<AttemptsAtBarrier> {
  for (const [name, unsized] of readAttempts(events)) {
    const size = defaultSize(unsized);
    const attempts = unsized.map((each) => ({ ...each, size: sizeOf(each.invocation) ?? size }));
    const firstEntry = attempts.findIndex(({ f }) => f === "enter");
    // Exits whose entries the history lacks are a barrier of their own, with only one side.
    const exits = attempts.splice(0, firstEntry === -1 ? attempts.length : firstEntry);
    if (exits.length > 0) yield { name, attempts: exits.map((exit) => ({ ...exit, f: "enter" })) };
    if (attempts.length > 0) yield { name, attempts };
  }
}

/** The size that an invocation gives. Throws InputError if that is not a positive integer. */
export function sizeOf({ value, index }: Event): number | undefined {
  const size = isRecord(value) ? (value["size"] ?? null) : null;
  if (size === null) return undefined;
  if (typeof size === "number" && Number.isInteger(size) && size >= 1) return size;
  const message = `the size of a barrier is ${JSON.stringify(size)}; expected a positive integer`;
  throw new EventError(index, message, "Give the number of participants, without quotes.");
}

type UnsizedAttempt = Omit<Attempt, "size">;

/** By the names of their barriers. A `leave` without a name is about the barrier that its process has entered last. */
function readAttempts(events: readonly Event[]): Map<string, UnsizedAttempt[]> {
  const operations = pairOperations(events);
  const lastOperations = new Map(operations.map((operation) => [operation.process, operation]));
  const nextEntries = nextEntryTimes(operations);
  const entered = new Map<Event["process"], Json>();
  const seen = new Set<Event["process"]>();
  const byName = new Map<string, UnsizedAttempt[]>();
  const isOfPrograms = programOf(events) !== undefined;

  for (const [at, operation] of operations.entries()) {
    const { f, process, invocation, completion } = operation;
    // A call that has failed had no effect. But a program refuses with a failure, too.
    if ((f !== "enter" && f !== "leave") || (completion?.type === "fail" && !isOfPrograms)) continue;
    if (f === "enter") entered.set(process, invocation.value);
    byName.getOrInsert(nameIn(invocation.value ?? entered.get(process) ?? null), []).push({
      f,
      process,
      invocation,
      completion,
      outcome: outcomeOf(completion),
      isFirst: !seen.has(process),
      isFollowed: lastOperations.get(process) !== operation,
      nextEntryAt: nextEntries[at]!,
    });
    seen.add(process);
  }
  return byName;
}

function nextEntryTimes(operations: readonly Operation[]): Float64Array {
  const times = new Float64Array(operations.length);
  const byProcess = new Map<Event["process"], number>();
  for (let at = operations.length - 1; at >= 0; at--) {
    const { f, process, invocation, completion } = operations[at]!;
    times[at] = byProcess.get(process) ?? Infinity;
    if (f === "enter" && completion?.type !== "fail") byProcess.set(process, invocation.index);
  }
  return times;
}

function nameIn(value: Json): string {
  return canonicalJson(isRecord(value) ? (value["barrier"] ?? value["name"] ?? null) : value);
}

function outcomeOf(completion: Event | undefined): Attempt["outcome"] {
  if (completion === undefined) return "open";
  if (completion.type === "info") return "timed out";
  return completion.type === "ok" && completion.value !== false ? "passed" : "refused";
}

/** The least size that any call gives, or else the number of processes. */
function defaultSize(attempts: readonly UnsizedAttempt[]): number {
  const sizes = attempts.flatMap(({ invocation }) => sizeOf(invocation) ?? []);
  if (sizes.length > 0) return sizes.reduce((least, size) => Math.min(least, size));
  const entries = attempts.filter(({ f }) => f === "enter");
  return new Set((entries.length > 0 ? entries : attempts).map(({ process }) => process)).size;
}
