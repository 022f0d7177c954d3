import { InputError } from "../../../model/errors.ts";
import type { SequentialSpecification } from "../../../model/index.ts";
import { ObjectCheck, type ObjectFinding, type Turn } from "./object-check.ts";
import { isAnswered, type PairedHistory, type TimedOperation } from "./operations.ts";
import { type ReadHistory, type Reading, readAs } from "./readings/index.ts";

/** As in `LinearizabilityOptions`. */
interface SplitOptions {
  readonly algorithm?: "auto" | "search";
}

/** A history that is split into independent objects. It is linearizable exactly if each object's is. */
export interface SplitHistory<State> {
  readonly history: PairedHistory;
  readonly specification: SequentialSpecification<State>;
  readonly objects: readonly KeyedObject<State>[];
  /** Whether the objects' keys begin with one of Jepsen's independent keys. */
  readonly isIndependent: boolean;
  /** The number of responses that could have been wrong, and of those on objects that two processes use. */
  readonly answered: number;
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
 * Splits a history twice: by the keys of the reading (outer), then by the specification's keys (inner).
 * Small histories are far cheaper to search. Throws InputError for a call that the specification refuses.
 */
export function splitIntoObjects<State>(
  history: PairedHistory,
  specification: SequentialSpecification<State>,
  reading: Reading,
  options: SplitOptions,
): SplitHistory<State> {
  const read = readAs(history, specification.forms ?? {}, reading);
  // An operation with an `effect`, such as a plain write, is possible in every state.
  const canBeWrong = (operation: TimedOperation): boolean =>
    isAnswered(operation) && specification.effect?.(operation) === undefined;
  const hasInnerParts = specification.interpret !== undefined || specification.partition !== undefined;

  const parts: Part[] = [];
  let [answered, covered] = [0, 0];
  const count = (responses: number, isContended: boolean): void => {
    answered += responses;
    if (isContended) covered += responses;
  };
  for (const { key, invocations, isContended } of read.objects) {
    let responses = 0;
    for (let at = 0; at < invocations.length; at++) {
      const operation = read.operationAt(invocations[at]!);
      const reason = specification.refuse?.(operation);
      if (reason !== undefined) throw refusalError(history, operation, specification, reason);
      if (canBeWrong(operation)) responses++;
    }
    const outer = { key, invocations, load: () => operationsAt(read, invocations) };
    if (!hasInnerParts) count(responses, isContended);
    for (const part of hasInnerParts ? innerParts(outer, specification) : [outer]) {
      parts.push(part);
      // The specification may have replaced calls. The elements of a set are parts, but no objects of their own.
      if (!hasInnerParts) continue;
      const operations = part.load();
      count(
        operations.filter(canBeWrong).length,
        specification.forms?.hasOwnKeys ? hasTwoProcesses(operations) : isContended,
      );
    }
  }

  const begin = (operations: readonly TimedOperation[]): ObjectCheck<State> =>
    new ObjectCheck(operations, specification, options.algorithm !== "search");
  const objects = parts.map((part) => new KeyedObject(part, begin));
  return { history, specification, objects, isIndependent: reading.key === "pair", answered, covered };
}

function operationsAt(read: ReadHistory, invocations: Int32Array): readonly TimedOperation[] {
  const operations: TimedOperation[] = [];
  for (let at = 0; at < invocations.length; at++) operations.push(read.operationAt(invocations[at]!));
  return operations;
}

function hasTwoProcesses(operations: readonly TimedOperation[]): boolean {
  return operations.some(({ process }) => process !== operations[0]!.process);
}

/** True if the specification refuses none of the operations under this reading. */
export function isAcceptedBy(
  history: PairedHistory,
  specification: SequentialSpecification<unknown>,
  reading: Reading,
): boolean {
  const read = readAs(history, specification.forms ?? {}, reading);
  return read.objects.every(({ invocations }) =>
    invocations.every((position) => specification.refuse?.(read.operationAt(position)) === undefined),
  );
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
