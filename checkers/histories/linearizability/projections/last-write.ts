import { searchIndex } from "../../../../model/ascending.ts";
import type { LastWrite } from "../../../../model/index.ts";
import { rankBeforeAll, type TimedOperation } from "../operations.ts";
import type { Contradiction } from "./contradiction.ts";

/** A read of all values is compared with each of them, so only this many are. */
const wholeReadsMax = 8;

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

  return [...byKey].flatMap(([key, indexes]) => {
    if (key === undefined) return [];
    const writes = new Writes(
      operations,
      indexes.filter((at) => projection.isWrite(operations[at]!)),
    );
    for (const at of [...indexes, ...sample]) {
      const [read, test] = [operations[at]!, tests[at]];
      const fits = (write: number | undefined): boolean =>
        write !== at && test!(operations[write ?? -1], initial, key);
      const involved =
        test && writes.contradict(projection.staleSince?.(read) ?? read.call, read.return, fits);
      if (involved !== undefined) return { involved: [...involved, at] };
    }
    return [];
  });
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

  constructor(operations: readonly TimedOperation[], writes: readonly number[]) {
    this.#operations = operations;
    this.#unanswered = writes.filter((at) => operations[at]!.return === Infinity);
    this.#answered = writes.filter((at) => operations[at]!.return < Infinity);
    this.#byReturn = this.#answered.toSorted((a, b) => operations[a]!.return - operations[b]!.return);
    for (const at of this.#answered)
      this.#latestReturns.push(Math.max(operations[at]!.return, this.#latestReturns.at(-1) ?? 0));
    for (const at of this.#byReturn) this.#lastCalled.push(Math.max(at, this.#lastCalled.at(-1) ?? 0));
  }

  /** Undefined if a write that fits can be the last one within this interval. Otherwise, the writes that show it. */
  contradict(from: number, to: number, fits: (write: number | undefined) => boolean): number[] | undefined {
    const operations = this.#operations;
    const later = this.#lastCalled[searchIndex(this.#byReturn, (at) => operations[at]!.return >= from) - 1];
    if (later === undefined && fits(undefined)) return undefined;
    const since = operations[later ?? -1]?.call ?? rankBeforeAll;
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
    for (let position = openCount - 1; position >= 0; position--)
      if (fits(this.#unanswered[position])) return undefined;

    const source = this.#answered.slice(0, begunCount).findLast(fits);
    return [source, later].filter((at) => at !== undefined);
  }
}
