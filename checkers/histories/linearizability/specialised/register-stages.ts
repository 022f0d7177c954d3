import type { Json } from "../../../../model/index.ts";
import { isAnswered, type TimedOperation } from "../operations.ts";
import { canonicalJson } from "../../../../model/key-order.ts";

/*
 * Groups the operations on a register by value, provided that each value is written only once. An unanswered
 * write or cas then happened if and only if its value was observed, because nothing else can have written it.
 */

/** An operation, with its values as JSON. */
export interface RegisterAccess extends Pick<TimedOperation, "call" | "return"> {
  readonly index: number;
  /** What a read returned, or a cas found. */
  readonly observedValue: string | undefined;
  /** What a write or a cas left. */
  readonly newValue: string | undefined;
}

/** What happened while the register held one value. */
export interface ValueStage {
  /** The initial value has none. */
  readonly writer: RegisterAccess | undefined;
  readonly reads: RegisterAccess[];
  /** The stages of the cas operations that found this value. More than one is a contradiction. */
  readonly successors: ValueStage[];
  /** For an unanswered writer: the operation whose observation proved that it happened. */
  witness?: RegisterAccess;
}

export type StagesByValue = ReadonlyMap<string, ValueStage>;

/**
 * The operations without the unanswered reads. Undefined if a value is written twice, or a cas changes
 * nothing.
 */
export function distinctAccesses(
  operations: readonly TimedOperation[],
  initialValue: string,
): RegisterAccess[] | undefined {
  const accesses: RegisterAccess[] = [];
  const writtenValues = new Set([initialValue]);

  for (const [index, operation] of operations.entries()) {
    if (operation.f === "read" && !isAnswered(operation)) continue;
    if (operation.f === "cas" && operation.result === false) return undefined;

    const { observedValue, newValue } = valuesOf(operation);
    if (newValue !== undefined) {
      if (newValue === observedValue || writtenValues.has(newValue)) return undefined;
      writtenValues.add(newValue);
    }
    accesses.push({ index, call: operation.call, return: operation.return, observedValue, newValue });
  }
  return accesses;
}

function valuesOf({
  f,
  argument,
  result,
}: TimedOperation): Pick<RegisterAccess, "observedValue" | "newValue"> {
  if (f === "read") return { observedValue: canonicalJson(result), newValue: undefined };
  if (f === "write") return { observedValue: undefined, newValue: canonicalJson(argument) };

  const [expected, replacement] = argument as readonly Json[];
  return { observedValue: canonicalJson(expected), newValue: canonicalJson(replacement) };
}

/**
 * The stages of the values that the register has held, or else an operation that observed an unwritten value.
 */
export function buildStages(
  accesses: readonly RegisterAccess[],
  initialValue: string,
): StagesByValue | { readonly phantomObserver: RegisterAccess } {
  const stages = new Map<string, ValueStage>([
    [initialValue, { writer: undefined, reads: [], successors: [] }],
  ]);
  for (const writer of accesses) {
    if (writer.newValue !== undefined) stages.set(writer.newValue, { writer, reads: [], successors: [] });
  }

  // An operation that happened proves that the writer of what it observed happened, too.
  const unprovenWriters = new Set(accesses.filter((access) => !isAnswered(access)));
  const observersToFollow = accesses.filter(isAnswered);
  while (observersToFollow.length > 0) {
    const observer = observersToFollow.pop()!;
    if (observer.observedValue === undefined) continue;

    const stage = stages.get(observer.observedValue);
    if (stage === undefined) return { phantomObserver: observer };
    // `delete` returns true only for the first observer of an unanswered writer, so each is followed once.
    if (stage.writer !== undefined && unprovenWriters.delete(stage.writer)) {
      stage.witness = observer;
      observersToFollow.push(stage.writer);
    }
  }
  // Nobody observed these values, so we may assume that their writers never took effect.
  for (const { newValue } of unprovenWriters) stages.delete(newValue!);

  for (const access of accesses) {
    if (access.observedValue === undefined || unprovenWriters.has(access)) continue;
    const { reads, successors } = stages.get(access.observedValue)!;
    if (access.newValue === undefined) reads.push(access);
    else successors.push(stages.get(access.newValue)!);
  }
  return stages;
}

/**
 * The operations, followed by those that show that the unanswered ones among them happened. Without these
 * *witnesses*, a reported contradiction would not stand by itself.
 */
export function withWitnesses(accesses: readonly RegisterAccess[], stages: StagesByValue): RegisterAccess[] {
  const result = new Set(accesses);
  // The loop also visits what it adds, because a witness may be unanswered itself.
  for (const access of result) {
    if (isAnswered(access)) continue;
    const { reads, witness } = stages.get(access.newValue!)!;
    // A read needs no further witness, so it gives the smallest proof.
    result.add(reads[0] ?? witness!);
  }
  return [...result];
}
