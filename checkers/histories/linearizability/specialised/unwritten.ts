import type { Json } from "../../../../model/index.ts";
import { isAnswered, rankBeforeAll, type TimedOperation } from "../operations.ts";
import type { SpecialisedDecision, SpecialisedAlgorithm } from "./algorithm.ts";
import { ValueIds } from "../value-ids.ts";

/**
 * Registers of any values: finds a read of a value whose write had not begun. Such a read is a violation by
 * itself. If there is none, nothing is decided. O(n).
 */
export const unwrittenValue: SpecialisedAlgorithm = {
  name: "values from nowhere",
  source: "Gibbons & Korach, SIAM J. Comput. 26(4), 1997 (each read needs its write)",
  decide: findUnwritten,
};

function findUnwritten(
  operations: readonly TimedOperation[],
  initial: Json,
): SpecialisedDecision | undefined {
  const ids = new ValueIds();
  // By the id of a value: the rank of the first call that writes it. Operations come in call order.
  const firstWriteCalls: number[] = [];
  firstWriteCalls[ids.idOf(initial)] = rankBeforeAll;
  for (const operation of operations) {
    const value = writtenValueOf(operation);
    if (value !== undefined) firstWriteCalls[ids.idOf(value)] ??= operation.call;
  }

  const read = operations.findIndex((operation) => {
    if (operation.f !== "read" || !isAnswered(operation)) return false;
    const id = ids.find(operation.result as Json);
    return id === undefined || firstWriteCalls[id]! > operation.return;
  });
  return read === -1 ? undefined : { verdict: "violated", involved: [read] };
}

/** The value that an operation may have written; undefined for a read or a failed cas. */
export function writtenValueOf({ f, argument, result }: TimedOperation): Json | undefined {
  if (f === "read") return undefined;
  // Only a cas fails with the result false. The completion of `write false` may repeat its value.
  if (f !== "cas") return argument;
  const [, replacement] = argument as readonly [Json, Json];
  return result === false ? undefined : replacement;
}
