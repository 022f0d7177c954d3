import type { Json } from "../../../../model/index.ts";
import { isAnswered, type TimedOperation } from "../operations.ts";
import { canonicalJson } from "../../../../model/key-order.ts";

/*
 * Prepares the history of a container, such as a queue, for a specialised check. If no value is put in twice,
 * each take belongs to exactly one put, and the check can reason about values instead of trying orders.
 *
 * Operations are named by their indexes. Times are *ranks*, positions in the order of all calls and returns.
 * An unanswered operation returns at Infinity.
 */

/**
 * The put and the take of one value, and the ranks between which each took effect. The put comes first, which
 * can narrow both intervals: with a put during 2..9 and a take during 1..5, both took effect during 2..5.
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

/** Operations that no order can explain. */
interface Contradiction {
  readonly involved: readonly number[];
}

/**
 * Undefined if the specialised check does not apply: an operation is neither a put nor a take, a value is
 * null or is put twice, or two takes have the same result and one of them is unanswered.
 */
export type Contents = Container | Contradiction | undefined;

/**
 * Groups the operations on a container of distinct values by value. An unanswered put happened if and only if
 * its value was taken.
 *
 * If the operations are a prefix of a longer history, a take can be unanswered although we know its later
 * result. It is paired with that value, and may remove it at any time after its call, or never.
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

  for (const [index, operation] of operations.entries()) {
    switch (roleOf(operation, putName, takeName)) {
      case "unsupported":
        return undefined;
      case "put": {
        const key = canonicalJson(operation.argument);
        if (key === nullKey || puts.has(key)) return undefined;
        puts.set(key, index);
        break;
      }
      case "open-take":
        openTakes.push(index);
        break;
      case "empty-take":
        // An unanswered take that finds nothing has no effect, and need not have happened.
        if (isAnswered(operation)) empties.push(index);
        break;
      case "take-of-value": {
        const key = canonicalJson(operation.result);
        if (key === nullKey) return undefined;
        const earlierTake = takes.get(key);
        if (earlierTake !== undefined) {
          if (!isDuplicateDelivery(operations[earlierTake]!, operation, operations, putName))
            return undefined;
          return { involved: [puts.get(key), earlierTake, index].filter((each) => each !== undefined) };
        }
        takes.set(key, index);
        break;
      }
    }
  }

  const values = pairPutsWithTakes(operations, puts, takes);
  return "involved" in values ? values : { values, empties, openTakes };
}

/**
 * The JSON of null, and also of NaN and Infinity. Such a value is not supported, because its take would look
 * like one that found the container empty.
 */
const nullKey = "null";

function roleOf(
  { f, result }: TimedOperation,
  putName: string,
  takeName: string,
): "put" | "open-take" | "empty-take" | "take-of-value" | "unsupported" {
  if (f === putName) return "put";
  if (f !== takeName) return "unsupported";
  if (result === undefined) return "open-take";
  return result === null ? "empty-take" : "take-of-value";
}

/**
 * Two takes of one value prove nothing if one of them is unanswered, or if the value is also put twice. All
 * operations are searched, because `groupByValue` may not have reached the second put yet.
 */
function isDuplicateDelivery(
  firstTake: TimedOperation,
  secondTake: TimedOperation,
  operations: readonly TimedOperation[],
  putName: string,
): boolean {
  if (!isAnswered(firstTake) || !isAnswered(secondTake)) return false;

  const key = canonicalJson(firstTake.result);
  const puts = operations.filter(({ f, argument }) => f === putName && canonicalJson(argument) === key);
  return puts.length <= 1;
}

/** Finds a contradiction instead if a value was taken before it was put. The maps have indexes by value. */
function pairPutsWithTakes(
  operations: readonly TimedOperation[],
  puts: ReadonlyMap<string, number>,
  takes: ReadonlyMap<string, number>,
): readonly ValueLifetime[] | Contradiction {
  for (const [key, take] of takes) {
    if (!puts.has(key) && isAnswered(operations[take]!)) return { involved: [take] };
  }

  const values: ValueLifetime[] = [];
  for (const [key, put] of puts) {
    const take = takes.get(key);
    const putting = operations[put]!;
    const taking = take === undefined ? undefined : operations[take]!;
    const isTaken = taking !== undefined && isAnswered(taking);
    // Nothing shows that this put happened. Leaving its value out cannot hinder any other operation.
    if (!isAnswered(putting) && !isTaken) continue;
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

/** The values that were certainly in the container at some moment between two ranks. */
export function presentDuring(
  values: readonly ValueLifetime[],
  from: number,
  until: number,
): ValueLifetime[] {
  return values.filter(({ putUntil, takeFrom }) => Math.max(putUntil, from) < Math.min(takeFrom, until));
}

/** The operations of values. */
export function operationsOn(values: Iterable<ValueLifetime>): number[] {
  return [...values].flatMap(({ put, take }) => (take === undefined ? [put] : [put, take]));
}
