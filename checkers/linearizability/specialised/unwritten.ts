import type { Json } from "../../../model/index.ts";
import type { TimedOperation } from "../operations.ts";
import type { SpecialisedDecision, SpecialisedAlgorithm } from "./algorithm.ts";
import { ValueIds } from "./value-ids.ts";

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
  // By the id of a value: the rank of the first call that writes it. The initial value precedes all calls.
  const firstCall = [-1];
  ids.idOf(initial);
  for (const { f, argument, result, call } of operations) {
    // Only a cas fails with the result false. The completion of `write false` may repeat its value.
    if (f === "read" || (f === "cas" && result === false)) continue;
    const id = ids.idOf(f === "cas" ? ((argument as readonly Json[])[1] as Json) : argument);
    if (id === firstCall.length) firstCall.push(call);
  }
  for (let at = 0; at < operations.length; at++) {
    const { f, result, return: returned } = operations[at]!;
    if (f !== "read" || returned === Infinity) continue;
    const id = ids.find(result as Json);
    if (id === undefined || firstCall[id]! > returned) return { verdict: "violated", involved: [at] };
  }
  return undefined;
}
