import { InputError } from "../../../model/errors.ts";
import type { Event, SequentialSpecification } from "../../../model/index.ts";
import { splitByIndependentKey } from "./independent.ts";
import { ObjectCheck, type ObjectFinding } from "./object-check.ts";
import { operationsOf, type Locate, type TimedOperation } from "./operations.ts";
import { buildVerdict, type KeyedObject, type LinearizabilityVerdict } from "./verdicts.ts";

export interface LinearizabilityOptions {
  /** Time for the whole check and its explanations, in ms; 5 minutes by default. */
  readonly timeMs?: number;
  /** Bytes that the search may hold, approximately; 2 GiB by default. */
  readonly memoryBytes?: number;
  /** Check every object, even after a violation. */
  readonly allKeys?: boolean;
  /** "search" skips the specialised algorithms. */
  readonly algorithm?: "auto" | "search";
  /**
   * If all values are tuples `[key value]`, treat them as Jepsen's independent keys, each a separate object.
   * Plain values can be pairs too, so `true` splits only if a read or a cas proves that there are keys.
   * "always" needs no proof, and makes it an InputError if a value is not such a tuple.
   */
  readonly independentKeys?: boolean | "always";
  /** How events are named in messages about bad input. */
  readonly locate?: Locate;
}

/**
 * Checks whether a history is linearizable (Herlihy & Wing, TOPLAS 12(3), 1990) with respect to a sequential
 * specification, which takes only a few lines to write:
 *
 * ```ts
 * import { linearizable } from "zabcheck/checkers";
 * import type { SequentialSpecification } from "zabcheck/model";
 *
 * /** `take` gives out tickets 1, 2, 3, ... *\/
 * const tickets: SequentialSpecification<number> = {
 *   name: "tickets",
 *   initial: 0,
 *   key: String,
 *   step: (given, call) => (call.result === undefined || call.result === given + 1 ? [given + 1] : []),
 * };
 *
 * const verdict = linearizable(events, tickets);
 * verdict.verdict; // "holds", "violated" or "unknown"
 * verdict.detail; // one sentence that says why
 * ```
 *
 * `info` completions and missing ones may have happened at any later time or never, `fail` never happened;
 * intervals are closed, at equal times invocations come first. Throws InputError for an invalid history (see
 * operationsOf) and for calls that the specification refuses. `violation` and `explanation` are computed when
 * first read.
 *
 * @example
 * import { linearizable } from "zabcheck/checkers";
 * import { HistoryBuilder, register } from "zabcheck/model";
 *
 * const { events } = new HistoryBuilder().invoke(0, "write", 1).ok(0).invoke(1, "read").ok(1, 1);
 * const { verdict } = linearizable(events, register()); // "holds"
 */
export function linearizable<State>(
  events: readonly Event[],
  specification: SequentialSpecification<State>,
  options: LinearizabilityOptions = {},
): LinearizabilityVerdict {
  const operations = operationsOf(events, options.locate);
  return linearizableOperations(operations, specification, options);
}

/** Like `linearizable`, for operations that are already paired, in call order. */
export function linearizableOperations<State>(
  operations: readonly TimedOperation[],
  specification: SequentialSpecification<State>,
  options: LinearizabilityOptions = {},
): LinearizabilityVerdict {
  const objects = splitIntoObjects(operations, specification, options);
  const startMs = performance.now();
  const deadline = startMs + (options.timeMs ?? timeMsDefault);
  const findings = decideAll(objects, deadline, options);
  return buildVerdict(objects, findings, specification, operations.length, { startMs, deadline });
}

/** The default limits of a check: its time in ms, and the bytes that it may hold. */
export const timeMsDefault: number = 300_000;
export const memoryBytesDefault: number = 2 ** 31;

/**
 * Splits a history twice: by Jepsen's independent keys (outer), then by the specification's keys (inner). A
 * history is linearizable exactly if that of each object is, and small histories are far cheaper to search.
 */
export function splitIntoObjects<State>(
  operations: readonly TimedOperation[],
  specification: SequentialSpecification<State>,
  options: LinearizabilityOptions,
): readonly KeyedObject<State>[] {
  const useSpecialised = options.algorithm !== "search";
  const objects: KeyedObject<State>[] = [];
  for (const [outerKey, outerOperations] of splitByOuterKey(operations, options)) {
    refuseUnknownCalls(outerOperations, specification, options.locate);
    const calls = specification.interpret?.(outerOperations) ?? outerOperations;
    for (const [innerKey, innerOperations] of splitByInnerKey(calls, specification)) {
      objects.push({
        key: joinKeys(outerKey, innerKey),
        isIndependent: outerKey !== notSplit,
        check: new ObjectCheck(innerOperations, specification, useSpecialised),
      });
    }
  }
  return objects;
}

/** Tells for any specification whether it refuses none of these operations. */
export function acceptedBy(
  operations: readonly TimedOperation[],
  options: LinearizabilityOptions,
): (specification: SequentialSpecification<unknown>) => boolean {
  const parts = [...splitByOuterKey(operations, options).values()];
  return (specification) =>
    parts.every((part) => part.every((call) => specification.refuse?.(call) === undefined));
}

/** The key of the only part, if a history was not split. */
const notSplit = undefined;

type OperationsByKey = ReadonlyMap<string | typeof notSplit, readonly TimedOperation[]>;

function asOnePart(operations: readonly TimedOperation[]): OperationsByKey {
  return new Map([[notSplit, operations]]);
}

/** Splits by Jepsen's independent keys. Throws InputError if keys are declared but missing. */
function splitByOuterKey(
  operations: readonly TimedOperation[],
  { independentKeys = false }: LinearizabilityOptions,
): OperationsByKey {
  if (independentKeys === false) return asOnePart(operations);

  const isDeclared = independentKeys === "always";
  const byKey = splitByIndependentKey(operations, isDeclared);
  if (byKey === undefined && isDeclared)
    throw new InputError(
      "--independent-keys: expected [key value] in every invocation and completion",
      "leave it out",
    );
  return byKey ?? asOnePart(operations);
}

function joinKeys(outer: string | undefined, inner: string | undefined): string | undefined {
  if (outer === notSplit) return inner;
  return inner === notSplit ? outer : `${outer} ${inner}`;
}

/** Splits by the specification's `partition`, such as the elements of a set. */
function splitByInnerKey<State>(
  operations: readonly TimedOperation[],
  specification: SequentialSpecification<State>,
): OperationsByKey {
  if (specification.partition === undefined) return asOnePart(operations);
  const byKey = new Map<string, TimedOperation[]>();
  for (const operation of operations) {
    const key = specification.partition(operation);
    // One operation that spans keys, such as a read of a whole set, ties all objects together.
    if (key === undefined) return asOnePart(operations);
    const keyOperations = byKey.get(key);
    if (keyOperations === undefined) byKey.set(key, [operation]);
    else keyOperations.push(operation);
  }
  return byKey;
}

function refuseUnknownCalls<State>(
  operations: readonly TimedOperation[],
  specification: SequentialSpecification<State>,
  locate: Locate = (event) => `event ${event.index}`,
): void {
  if (specification.refuse === undefined) return;
  for (const operation of operations) {
    const reason = specification.refuse(operation);
    if (reason === undefined) continue;
    // If the call is accepted without its result, the completion is at fault.
    const isResultRefused = specification.refuse({ ...operation, result: undefined }) === undefined;
    const event = (isResultRefused ? operation.completion : undefined) ?? operation.invocation;
    throw new InputError(
      `${locate(event)}: ${specification.name} has no such operation: ${reason}`,
      "Choose the data type that the history is about with --as.",
    );
  }
}

/**
 * An object's first time slice, in ms. It doubles in each round, so that a hard object does not block the
 * others.
 */
const firstTurnMs = 100;

/**
 * Checks the objects in rounds of growing time slices, and returns the latest finding of each. Without
 * `allKeys`, the first violation ends the check. An object that has had no turn by then has no finding.
 */
export function decideAll<State>(
  objects: readonly KeyedObject<State>[],
  deadline: number,
  options: LinearizabilityOptions,
  roundsMax: number = Infinity,
): (ObjectFinding | undefined)[] {
  const memoryBytes = options.memoryBytes ?? memoryBytesDefault;
  const findings: (ObjectFinding | undefined)[] = objects.map(() => undefined);
  // Small objects are decided even without time, but many of them must not add up.
  const finalDeadline = Math.max(deadline, performance.now() + firstTurnMs);
  let pending = objects.map(({ check }, index) => ({ check, index }));

  for (let round = 0; pending.length > 0 && round < roundsMax; round++) {
    const turnMs = firstTurnMs * 2 ** round;
    // An undecided search keeps its memory between its turns, so all pending objects share the limit.
    const bytesMax = memoryBytes / pending.length;
    for (const { check, index } of pending) {
      const nowMs = performance.now();
      const turn = { deadline: Math.min(deadline, nowMs + turnMs), finalDeadline, bytesMax };
      const finding = nowMs > finalDeadline ? (findings[index] ?? notBegun) : check.run(turn);
      findings[index] = finding;
      if (finding.verdict === "violated" && options.allKeys !== true) return findings;
    }

    // An object that lacked memory gets a larger share once others are decided. If all lacked memory, their
    // shares stay the same, and another round cannot help.
    const isStuck = pending.every(({ index }) => lacksMemory(findings[index]));
    if (performance.now() >= deadline || isStuck) break;
    pending = pending.filter(({ index }) => findings[index]?.verdict === "unknown");
  }
  return findings;
}

const notBegun: ObjectFinding = {
  verdict: "unknown",
  ranOut: "time",
  passed: 0,
  configurations: 0,
  algorithm: { name: "none", source: "" },
};

function lacksMemory(finding: ObjectFinding | undefined): boolean {
  return finding?.verdict === "unknown" && finding.ranOut === "memory";
}
