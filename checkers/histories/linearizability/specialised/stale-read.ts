import type { Json } from "../../../../model/index.ts";
import { isAnswered, rankBeforeAll, type TimedOperation } from "../operations.ts";
import type { AnySpecification, SpecialisedAlgorithm, SpecialisedDecision } from "./algorithm.ts";
import { writtenValueOf } from "./unwritten.ts";
import { ValueIds } from "../value-ids.ts";

/*
 * A read is *stale* if a *barrier* lies wholly between it and every write that can have given it its value.
 * A barrier is an answered operation after which the register had another value. A successful cas counts both
 * as a read and as a write.
 *
 *     [write 1]   [write 2]   [read 1]
 *      source      barrier     stale
 *
 * No other operation matters, so this needs no search, however many clients there are.
 */

/** Registers of any values: finds a stale read. If there is none, nothing is decided. O(n log n). */
export const overwrittenValue: SpecialisedAlgorithm = {
  name: "overwritten values",
  source: "Lamport, Distributed Computing 1, 1986 (regular registers)",
  decide: (operations, initial) => decisionOf(findStale(operations, initial)),
};

/** The same for a register whose reads may return anything until it is written. */
export const overwrittenAfterUnclearStart: SpecialisedAlgorithm = {
  ...overwrittenValue,
  decide: (operations) => decisionOf(findStale(operations, unclear)),
};

const unclear = undefined;

function decisionOf(involved: readonly number[] | undefined): SpecialisedDecision | undefined {
  return involved && { verdict: "violated", involved };
}

/**
 * The indexes of the source, the barrier and the read, for the stale read that returns first. The initial
 * value has no source. Undefined if no read is stale, or the object is not a register.
 */
export function findStaleRead(
  { dataType, begins, initial }: AnySpecification,
  operations: readonly TimedOperation[],
): readonly number[] | undefined {
  if (dataType === "register-with-unclear-start") return findStale(operations, unclear);
  if (dataType !== "register" && dataType !== "cas-register") return undefined;
  return findStale(operations, begins ?? (initial as Json));
}

/** An operation, with the ids of the values that the register had directly before and after it, if known. */
interface Access {
  readonly index: number;
  readonly call: number;
  readonly return: number;
  readonly isWrite: boolean;
  readonly before: number | undefined;
  readonly after: number | undefined;
  readonly canBeBarrier: boolean;
  /** For a read: the latest call among the barriers that had returned when it began. */
  barrierCall: number;
}

function findStale(
  operations: readonly TimedOperation[],
  initial: Json | typeof unclear,
): readonly number[] | undefined {
  const ids = new ValueIds();
  const initialId = initial === unclear ? unclear : ids.idOf(initial);
  const accesses = operations.map((operation, index) => accessOf(operation, index, ids, initial));
  // By the id of a value: among its writes that have begun, the one that returns last.
  const sources: (Access | undefined)[] = [];
  const barriers = new LatestBarriers();
  let begun = 0;

  for (const access of accesses.filter(isAnswered).sort((a, b) => a.return - b.return)) {
    for (; begun < accesses.length && accesses[begun]!.call < access.return; begun++) {
      const next = accesses[begun]!;
      next.barrierCall = barriers.latestCallExcept(next.before);
      if (next.isWrite && next.return > returnOf(sources[next.after!])) sources[next.after!] = next;
    }
    if (access.canBeBarrier) barriers.add(access);
    if (access.before === undefined) continue;

    const source = sources[access.before];
    // A value that the register has never held is wrong without any barrier (unwritten.ts).
    const wasHeld = source !== undefined || initialId === unclear || initialId === access.before;
    if (wasHeld && returnOf(source) < access.barrierCall) return witnessOf(accesses, source, access);
  }
  return undefined;
}

function returnOf(source: Access | undefined): number {
  return source?.return ?? rankBeforeAll;
}

function accessOf(
  operation: TimedOperation,
  index: number,
  ids: ValueIds,
  initial: Json | typeof unclear,
): Access {
  const observed = observedValueOf(operation);
  const written = writtenValueOf(operation);
  const before = observed === undefined ? undefined : ids.idOf(observed);
  const after = written === undefined ? before : ids.idOf(written);
  const isWrite = written !== undefined;
  return {
    index,
    call: operation.call,
    return: operation.return,
    isWrite,
    before,
    after,
    // An unclear start only ends for certain with a write that is not a cas to the same value.
    canBeBarrier: initial === unclear ? after !== before : after !== undefined,
    barrierCall: rankBeforeAll,
  };
}

/** The value that a read has returned, or a cas has replaced. */
export function observedValueOf({ f, argument, result }: TimedOperation): Json | undefined {
  if (f === "read") return result;
  return f === "cas" && result !== false ? (argument as readonly Json[])[0] : undefined;
}

/** Of all barriers, the first write is the one that people look for. */
function witnessOf(accesses: readonly Access[], source: Access | undefined, read: Access): readonly number[] {
  const barriers = accesses
    .filter(({ canBeBarrier, after }) => canBeBarrier && after !== read.before)
    .filter((access) => access.call > returnOf(source) && access.return < read.call);
  const barrier = barriers.find(({ isWrite }) => isWrite) ?? barriers[0]!;
  return [source, barrier, read].flatMap((access) => access?.index ?? []);
}

/** The barrier with the latest call, and the latest with another value. One of them serves any read. */
class LatestBarriers {
  #latest: Access | undefined;
  #otherCall = rankBeforeAll;

  add(barrier: Access): void {
    if (this.#latest === undefined || barrier.call > this.#latest.call) {
      this.#otherCall = this.latestCallExcept(barrier.after);
      this.#latest = barrier;
    } else if (barrier.after !== this.#latest.after) {
      this.#otherCall = Math.max(this.#otherCall, barrier.call);
    }
  }

  latestCallExcept(value: number | undefined): number {
    return this.#latest === undefined || this.#latest.after === value ? this.#otherCall : this.#latest.call;
  }
}
