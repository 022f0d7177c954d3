import type { Json } from "../../../model/index.ts";
import type { TimedOperation } from "../operations.ts";

/**
 * The operations that put one value into a container and took it out, and the ranks between which they
 * did.
 */
export interface ValueLifetime {
  readonly value: Json;
  readonly put: number;
  /** Undefined if it was never taken. */
  readonly take: number | undefined;
  readonly putFrom: number;
  /** Not after the take's return, because the put came first. */
  readonly putUntil: number;
  /** Not before the put's call. Infinity if it was never taken. */
  readonly takeFrom: number;
  readonly takeUntil: number;
}

export interface Container {
  readonly values: readonly ValueLifetime[];
  /** Operations that found it empty. */
  readonly empties: readonly number[];
  /** Unanswered takes, in call order. Each may have taken any remaining value. */
  readonly openTakes: readonly number[];
}

/** The container, or operations that contradict each other; undefined if values may not be distinct. */
export type Contents = Container | { readonly involved: readonly number[] } | undefined;

/**
 * Groups the operations on a container of distinct values by value. An unanswered put happened if and only if
 * its value was taken. In a part of a longer history, an unanswered take may know its response. If that value
 * was put in, the take removed it at an arbitrary later time, which is the same as never.
 */
export function groupByValue(
  operations: readonly TimedOperation[],
  putName: string,
  takeName: string,
): Contents {
  const puts = new Map<string, number>();
  const takes = new Map<string, number>();
  const empties: number[] = [];
  const openTakes: number[] = [];
  for (let at = 0; at < operations.length; at++) {
    const { f, argument, result, return: end } = operations[at]!;
    if (f !== putName && f !== takeName) return undefined;
    if (f === takeName && result === undefined) {
      openTakes.push(at);
      continue;
    }
    if (f === takeName && result === null) {
      if (end !== Infinity) empties.push(at);
      continue;
    }

    const byValue = f === putName ? puts : takes;
    const key = JSON.stringify(f === putName ? argument : result);
    // A take of the value null would look like one that found the container empty.
    if (key === "null") return undefined;
    const other = byValue.get(key);
    if (other !== undefined) {
      if (f === putName) return undefined;
      // The value was taken twice. That proves nothing if a take is unanswered, or if a second put follows.
      if (end === Infinity || operations[other]?.return === Infinity) return undefined;
      if (countCalls(operations, putName, key) > 1) return undefined;
      const put = puts.get(key);
      return { involved: put === undefined ? [other, at] : [put, other, at] };
    }
    byValue.set(key, at);
  }

  const values = pairPutsWithTakes(operations, puts, takes);
  return "involved" in values ? values : { values, empties, openTakes };
}

function countCalls(operations: readonly TimedOperation[], name: string, argumentJson: string): number {
  return operations.filter(({ f, argument }) => f === name && JSON.stringify(argument) === argumentJson)
    .length;
}

/** Finds a contradiction instead if a value was taken before it was put. The maps have indexes by value. */
function pairPutsWithTakes(
  operations: readonly TimedOperation[],
  puts: ReadonlyMap<string, number>,
  takes: ReadonlyMap<string, number>,
): readonly ValueLifetime[] | { readonly involved: readonly number[] } {
  for (const [key, take] of takes) {
    if (puts.has(key)) continue;
    if (operations[take]?.return !== Infinity) return { involved: [take] };
  }
  const values: ValueLifetime[] = [];
  for (const [key, put] of puts) {
    const take = takes.get(key);
    const putting = operations[put]!;
    const taking = take === undefined ? undefined : operations[take]!;
    const isTaken = taking !== undefined && taking.return !== Infinity;
    if (putting.return === Infinity && !isTaken) continue;
    const takeUntil = taking?.return ?? Infinity;
    if (takeUntil < putting.call) return { involved: [put, take!] };
    values.push({
      value: putting.argument,
      put,
      take,
      putFrom: putting.call,
      putUntil: Math.min(putting.return, takeUntil),
      takeFrom: taking === undefined ? Infinity : Math.max(taking.call, putting.call),
      takeUntil,
    });
  }
  return values;
}

/** The operations of values. */
export function operationsOn(values: Iterable<ValueLifetime>): number[] {
  return [...values].flatMap(({ put, take }) => (take === undefined ? [put] : [put, take]));
}
