import { searchIndex } from "../../../../model/ascending.ts";
import type { LastWrite } from "../../../../model/index.ts";
import { rankBeforeAll, type TimedOperation } from "../operations.ts";
import type { Contradiction } from "./contradiction.ts";
import { refuteFewestWrites } from "./fewest-writes.ts";

/** A read of all values is compared with each of them, so only this many are. */
const wholeReadsMax = 8;
/** The search can try this many writes without a response by itself. */
const fewUnanswered = 8;

/**
 * Finds a read that fits no write which can have been the last one. A write cannot if another one lies wholly
 * between it and the read (Lamport, Distributed Computing 1, 1986).
 */
export function refuteLastWrite<State>(
  operations: readonly TimedOperation[],
  projection: LastWrite<State>,
  initial: State,
): Contradiction[] {
  const tests = operations.map((operation) =>
    operation.return < Infinity ? projection.readBy(operation) : undefined,
  );
  const byKey = Map.groupBy(operations.keys(), (at) =>
    projection.keyOf ? projection.keyOf(operations[at]!) : "",
  );
  const whole = (byKey.get(undefined) ?? []).filter((at) => tests[at] !== undefined);
  const sample = whole.filter(
    (_, at) => (whole.length - 1 - at) % Math.ceil(whole.length / wholeReadsMax) === 0,
  );

  const limits = limitsOfStaleReads(operations, projection, (at) => tests[at]?.(undefined, initial, ""));

  return [...byKey].flatMap(([key, indexes]) => {
    if (key === undefined) return [];
    const writes = new Writes(
      operations,
      indexes.filter((at) => projection.isWrite(operations[at]!)),
    );
    const reads = [...indexes, ...sample]
      .filter((at) => tests[at] !== undefined)
      .map((at): Read => {
        const read = operations[at]!;
        const from = limits[at]?.from ?? read.call;
        return { at, from, to: read.return, seen: projection.seenBy?.(read) };
      });
    const otherBefore = projection.seenBy && otherValueBefore(reads);
    for (const read of reads) {
      const fits = (write: number | undefined): boolean =>
        write !== read.at && tests[read.at]!(operations[write ?? -1], initial, key);
      const found = writes.contradict(read, limits[read.at] ?? otherBefore?.(read), fits);
      if (found !== undefined) return { ...found, involved: [...found.involved, read.at] };
    }
    return writes.areScarce ? refuteFewestWrites(operations, projection) : [];
  });
}

/** An operation that has seen a value at some moment of this interval. */
interface Read {
  readonly at: number;
  readonly from: number;
  readonly to: number;
  readonly seen: string | number | undefined;
}

/** An operation which shows that a read comes after some write that was called at `from` or later. */
interface Limit {
  readonly at: number | undefined;
  readonly from: number;
}

/** A stale read comes after the last write of its process, and after the first write of each value that this has read. */
function limitsOfStaleReads<State>(
  operations: readonly TimedOperation[],
  projection: LastWrite<State>,
  fitsInitial: (at: number) => boolean | undefined,
): readonly (Limit | undefined)[] {
  if (projection.hasStaleReads !== true) return [];
  const firstCalls = new Map<Read["seen"], number>();
  for (const write of operations)
    if (projection.isWrite(write)) firstCalls.getOrInsert(projection.writtenBy!(write), write.call);
  const byProcess = new Map<TimedOperation["process"], Limit>();
  return operations.map((operation, at) => {
    if (operation.return === Infinity) return undefined;
    const limit = byProcess.get(operation.process) ?? { at: undefined, from: rankBeforeAll };
    const isWrite = projection.isWrite(operation);
    const from = isWrite ? operation.call : (firstCalls.get(projection.seenBy!(operation)) ?? rankBeforeAll);
    if (from > limit.from && (isWrite || !fitsInitial(at))) byProcess.set(operation.process, { at, from });
    return isWrite ? undefined : limit;
  });
}

/** For a read, the latest one wholly before it that has seen another value. Some write lies between the two. */
function otherValueBefore(reads: readonly Read[]): (read: Read) => Read | undefined {
  const byEnd = reads.toSorted((a, b) => a.to - b.to);
  // Up to each: the latest read, and the latest with another value than that.
  let two: readonly Read[] = [];
  const latest = byEnd.map((read) => {
    const [first, ...rest] = [...two, read].sort((a, b) => b.from - a.from);
    return (two = [first!, ...rest.filter(({ seen }) => seen !== first!.seen).slice(0, 1)]);
  });
  return ({ from, seen }) =>
    latest[searchIndex(byEnd, ({ to }) => to >= from) - 1]?.find((other) => other.seen !== seen);
}

/** The writes of one value, by their indexes. */
class Writes {
  readonly #operations: readonly TimedOperation[];
  readonly #unanswered: readonly number[];
  /** In call order, and the latest return up to each. */
  readonly #answered: readonly number[];
  readonly #latestReturns: number[] = [];
  /** In the order of their returns, and the one with the latest call up to each. */
  readonly #byReturn: readonly number[];
  readonly #lastCalled: number[] = [];
  /** For each value: how many unanswered writes its reads have needed, and the end of the last of those reads. */
  readonly #needed = new Map<Read["seen"], { count: number; until: number }>();
  #neededCount = 0;
  /** True once the reads have needed over half of the unanswered writes. Only then is an exact count worth its time. */
  areScarce = false;

  constructor(operations: readonly TimedOperation[], writes: readonly number[]) {
    this.#operations = operations;
    this.#unanswered = writes.filter((at) => operations[at]!.return === Infinity);
    this.#answered = writes.filter((at) => operations[at]!.return < Infinity);
    this.#byReturn = this.#answered.toSorted((a, b) => operations[a]!.return - operations[b]!.return);
    for (const at of this.#answered)
      this.#latestReturns.push(Math.max(operations[at]!.return, this.#latestReturns.at(-1) ?? 0));
    for (const at of this.#byReturn) this.#lastCalled.push(Math.max(at, this.#lastCalled.at(-1) ?? 0));
  }

  /**
   * Undefined if a write that fits can be the last one within this interval. Otherwise, the writes that show it.
   * Two reads with another value between them cannot rest on the same unanswered one, so those are counted.
   */
  contradict(
    { from, to, seen }: Read,
    other: Limit | undefined,
    fits: (write: number | undefined) => boolean,
  ): Contradiction | undefined {
    const operations = this.#operations;
    const write = this.#lastCalled[searchIndex(this.#byReturn, (at) => operations[at]!.return >= from) - 1];
    const writtenSince = operations[write ?? -1]?.call ?? rankBeforeAll;
    const [later, since] =
      other && other.from > writtenSince ? [other.at, other.from] : [write, writtenSince];
    if (later === undefined && fits(undefined)) return undefined;
    const begunCount = searchIndex(this.#answered, (at) => operations[at]!.call > to);
    for (
      let position = begunCount - 1;
      position >= 0 && this.#latestReturns[position]! >= since;
      position--
    ) {
      const at = this.#answered[position]!;
      if (operations[at]!.return >= since && fits(at)) return undefined;
    }
    const openCount = searchIndex(this.#unanswered, (at) => operations[at]!.call > to);
    const needed = this.#needed.get(seen) ?? { count: 0, until: -Infinity };
    const isFurther = seen !== undefined && later !== undefined && since > needed.until;
    let fitting = 0;
    for (let position = openCount - 1; position >= 0; position--) {
      if (!fits(this.#unanswered[position]) || (isFurther && ++fitting <= needed.count)) continue;
      if (!isFurther) return undefined;
      this.#needed.set(seen, { count: fitting, until: to });
      this.areScarce ||= ++this.#neededCount > fewUnanswered + openCount / 2;
      return undefined;
    }
    if (fitting > 0) return { involved: [later!], count: { writes: fitting } };

    const source = this.#answered.slice(0, begunCount).findLast(fits);
    return { involved: [source, later].filter((at) => at !== undefined) };
  }
}
