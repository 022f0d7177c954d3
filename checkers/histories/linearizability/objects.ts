import { InputError } from "../../../model/errors.ts";
import type { SequentialSpecification } from "../../../model/index.ts";
import { splitByIndependentKey } from "./independent.ts";
import { ObjectCheck, type ObjectFinding, type Turn } from "./object-check.ts";
import { isAnswered, type PairedHistory, type TimedOperation } from "./operations.ts";

/** As in `LinearizabilityOptions`. */
interface SplitOptions {
  readonly algorithm?: "auto" | "search";
  readonly independentKeys?: boolean | "always";
}

/** A history that is split into independent objects. It is linearizable exactly if each object's is. */
export interface SplitHistory<State> {
  readonly history: PairedHistory;
  readonly specification: SequentialSpecification<State>;
  readonly objects: readonly KeyedObject<State>[];
  /** Whether the objects' keys begin with one of Jepsen's independent keys. */
  readonly isIndependent: boolean;
  /** The number of responses that could have been wrong. */
  readonly covered: number;
}

/** One independent object. Its operations are made for its check, and forgotten when that has decided. */
export class KeyedObject<State> {
  readonly key: string | undefined;
  /** For each operation: the position of its invocation. */
  readonly invocations: ArrayLike<number>;
  readonly #load: () => readonly TimedOperation[];
  readonly #begin: (operations: readonly TimedOperation[]) => ObjectCheck<State>;
  #check: ObjectCheck<State> | undefined;
  #decision: ObjectFinding | undefined;

  constructor(
    { key, invocations, load }: Part,
    begin: (operations: readonly TimedOperation[]) => ObjectCheck<State>,
  ) {
    this.key = key;
    this.invocations = invocations;
    this.#load = load;
    this.#begin = begin;
  }

  /** In call order. This may make them again, so keep the result while it is needed. */
  operations(): readonly TimedOperation[] {
    return this.#check?.operations ?? this.#load();
  }

  /** Like `ObjectCheck.run`. */
  run(turn: Turn): ObjectFinding {
    if (this.#decision !== undefined) return this.#decision;
    this.#check ??= this.#begin(this.#load());
    const finding = this.#check.run(turn);
    if (finding.verdict !== "unknown") [this.#decision, this.#check] = [finding, undefined];
    return finding;
  }

  /** Drops the check's data. Its next turn begins again, unless this gives it a last finding. */
  abandon(lastFinding: ObjectFinding | undefined): void {
    this.#check = undefined;
    this.#decision ??= lastFinding;
  }
}

/** The operations of one key. It is undefined for the only part of a history that was not split. */
interface Part {
  readonly key: string | undefined;
  readonly invocations: ArrayLike<number>;
  readonly load: () => readonly TimedOperation[];
}

/**
 * Splits a history twice: by Jepsen's independent keys (outer), then by the specification's keys (inner).
 * Small histories are far cheaper to search. Throws InputError for a call that the specification refuses.
 */
export function splitIntoObjects<State>(
  history: PairedHistory,
  specification: SequentialSpecification<State>,
  options: SplitOptions,
): SplitHistory<State> {
  const byKey = splitByOuterKey(history, options);
  const hasKeys = byKey !== undefined;
  const outerParts = [...(byKey ?? [[undefined, history.invocations] as const])].map(
    ([key, invocations]): Part => ({
      key,
      invocations,
      load: () => history.operationsAt(invocations, hasKeys),
    }),
  );

  // An operation with an `effect`, such as a plain write, is possible in every state.
  const canBeWrong = (operation: TimedOperation): boolean =>
    isAnswered(operation) && specification.effect?.(operation) === undefined;
  let covered = 0;
  for (let at = 0; at < history.invocations.length; at++) {
    const operation = history.operationAt(history.invocations[at]!, hasKeys);
    const reason = specification.refuse?.(operation);
    if (reason !== undefined) throw refusalError(history, operation, specification, reason);
    if (canBeWrong(operation)) covered++;
  }

  let parts = outerParts;
  if (specification.interpret !== undefined || specification.partition !== undefined) {
    parts = outerParts.flatMap((part) => innerParts(part, specification));
    // The specification may have replaced calls.
    covered = parts.reduce((sum, { load }) => sum + load().filter(canBeWrong).length, 0);
  }

  const begin = (operations: readonly TimedOperation[]): ObjectCheck<State> =>
    new ObjectCheck(operations, specification, options.algorithm !== "search");
  const objects = parts.map((part) => new KeyedObject(part, begin));
  return { history, specification, objects, isIndependent: hasKeys, covered };
}

/** Tells for any specification whether it refuses none of these operations. */
export function acceptedBy(
  history: PairedHistory,
  options: SplitOptions,
): (specification: SequentialSpecification<unknown>) => boolean {
  const hasKeys = splitByOuterKey(history, options) !== undefined;
  return (specification) =>
    history.invocations.every((at) => specification.refuse?.(history.operationAt(at, hasKeys)) === undefined);
}

/** Undefined if there are no independent keys. Throws InputError if they are declared but missing. */
function splitByOuterKey(
  history: PairedHistory,
  { independentKeys = false }: SplitOptions,
): ReadonlyMap<string, Int32Array> | undefined {
  if (independentKeys === false) return undefined;

  const isDeclared = independentKeys === "always";
  const byKey = splitByIndependentKey(history, isDeclared);
  if (byKey === undefined && isDeclared)
    throw new InputError(
      "--independent-keys: expected [key value] in every invocation and completion",
      "leave it out",
    );
  return byKey;
}

/** What `interpret` returns cannot be made again from the events, so these parts keep their operations. */
function innerParts<State>(outer: Part, specification: SequentialSpecification<State>): readonly Part[] {
  const recorded = outer.load();
  const calls = specification.interpret?.(recorded) ?? recorded;
  const byKey = splitByInnerKey(calls, specification) ?? [[undefined, calls] as const];
  return [...byKey].map(([key, operations]) => ({
    key: outer.key === undefined || key === undefined ? (outer.key ?? key) : `${outer.key} ${key}`,
    invocations: operations.map(({ invokedAt }) => invokedAt),
    load: () => operations,
  }));
}

/** Splits by the specification's `partition`, such as the elements of a set; undefined if it cannot. */
function splitByInnerKey<State>(
  operations: readonly TimedOperation[],
  specification: SequentialSpecification<State>,
): ReadonlyMap<string, readonly TimedOperation[]> | undefined {
  if (specification.partition === undefined) return undefined;
  const byKey = new Map<string, TimedOperation[]>();
  for (const operation of operations) {
    const key = specification.partition(operation);
    // One operation that spans keys, such as a read of a whole set, ties all objects together.
    if (key === undefined) return undefined;
    const keyOperations = byKey.get(key);
    if (keyOperations === undefined) byKey.set(key, [operation]);
    else keyOperations.push(operation);
  }
  return byKey;
}

function refusalError<State>(
  history: PairedHistory,
  operation: TimedOperation,
  specification: SequentialSpecification<State>,
  reason: string,
): InputError {
  // If the call is accepted without its result, the completion is at fault.
  const isResultRefused = specification.refuse?.({ ...operation, result: undefined }) === undefined;
  const position = (isResultRefused ? operation.completedAt : undefined) ?? operation.invokedAt;
  return new InputError(
    `${history.locate(position)}: ${specification.name} has no such operation: ${reason}`,
    "Choose the data type that the history is about with --as.",
  );
}
