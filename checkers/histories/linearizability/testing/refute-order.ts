import type { SequentialSpecification } from "../../../../model/index.ts";
import { type VerifiedOperation, verify } from "../verify.ts";

/** Runs the verifier to its end. Returns why the order is not a linearization; undefined if it is one. */
export function refuteOrder<State>(
  operations: readonly VerifiedOperation[],
  order: readonly number[],
  specification: SequentialSpecification<State>,
  states?: readonly unknown[],
): string | undefined {
  const verification = verify(operations, { order, states }, specification);
  for (;;) {
    const { done, value } = verification.next();
    if (done === true) return value;
  }
}
