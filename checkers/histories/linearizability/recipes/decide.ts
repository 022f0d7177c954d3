import type { Call, SequentialSpecification } from "../../../../model/index.ts";
import { findEarliestFailure } from "../explanation.ts";
import { ObjectCheck, type ObjectFinding } from "../object-check.ts";
import type { TimedOperation } from "../operations.ts";
import { Oracle } from "../oracle.ts";
import { type VerifiedOperation, type Witness, verify } from "../verify.ts";

/* For the checks of recipes, which derive their calls from a history, and word their own findings. */

/** A call that takes effect within its interval. `return` is Infinity if it need not. */
export interface IntervalCall extends Omit<Call, "result"> {
  readonly result?: Call["result"];
  readonly call: number;
  readonly return: number;
}

const bytesMax = 2 ** 30;

/** Searches for an order of the calls, which must be sorted by `call`, unless the verifier accepts the proposed one. */
export function decideCalls<State>(
  calls: readonly IntervalCall[],
  specification: SequentialSpecification<State>,
  deadline: number,
  proposed?: Witness,
): ObjectFinding {
  const operations = calls.map(asOperation);
  if (proposed !== undefined && flawOf(operations, proposed, specification) === undefined)
    return {
      verdict: "holds",
      order: proposed.order,
      algorithm: { name: "proposal", source: "" },
      configurations: 0,
    };
  return new ObjectCheck(operations, specification, true).run({ deadline, bytesMax });
}

/** The index of the first call by whose return the calls have no order. `suspect` is the search's guess. */
export function earliestFailure<State>(
  calls: readonly IntervalCall[],
  specification: SequentialSpecification<State>,
  suspect: number | undefined,
  deadline: number,
): number {
  const oracle = new Oracle(specification, deadline) as Oracle<unknown>;
  return findEarliestFailure(calls.map(asOperation), suspect, oracle).earliest;
}

/** Replays the order that a sweep has found. If that fails, the sweep has a bug. */
export function assertLinearization<State>(
  calls: readonly Pick<Call, "f" | "argument">[],
  specification: SequentialSpecification<State>,
): void {
  const operations = calls.map(({ f, argument }, at) => ({
    f,
    argument,
    result: null,
    call: at,
    return: at,
  }));
  const flaw = flawOf(operations, { order: [...calls.keys()] }, specification);
  if (flaw !== undefined) throw new Error(`the sweep for ${specification.name} is wrong: ${flaw}`);
}

function flawOf<State>(
  operations: readonly VerifiedOperation[],
  witness: Witness,
  specification: SequentialSpecification<State>,
): string | undefined {
  const verification = verify(operations, witness, specification);
  for (;;) {
    const { done, value } = verification.next();
    if (done === true) return value;
  }
}

function asOperation({ f, argument, result, call, return: end }: IntervalCall, at: number): TimedOperation {
  return { process: at, f, argument, result, call, return: end, invokedAt: at, completedAt: undefined };
}
