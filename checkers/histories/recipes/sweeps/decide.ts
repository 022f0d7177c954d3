import type { Call, SequentialSpecification } from "../../../../model/index.ts";
import { runUntil, terminated } from "../../../support/watchdog.ts";
import {
  ObjectCheck,
  type ObjectFinding,
  type TimedOperation,
  type VerifiedOperation,
  type Witness,
  anyState,
  verify,
} from "../../linearizability/index.ts";

/* For the checks of recipes, which derive their calls from a history, and word their own findings. */

/** A call that takes effect within its interval. `return` is Infinity if it need not. */
export interface IntervalCall extends Omit<Call, "result"> {
  readonly result?: Call["result"];
  readonly call: number;
  readonly return: number;
}

const bytesMax = 2 ** 30;
/** With this few calls, every step is quick, so the search needs no watchdog. */
const fewCalls = 60;
const origin = { algorithm: { name: "recipe", source: "" }, configurations: 0 };

/**
 * Searches for an order of the calls, which must be sorted by `call`, unless the verifier accepts the proposed one.
 * The default proposal keeps their order, and takes the first possible state after each call.
 */
export function decideCalls<State>(
  calls: readonly IntervalCall[],
  specification: SequentialSpecification<State>,
  deadline: number,
  proposed: Witness = { order: [...calls.keys()], states: calls.map(() => anyState) },
): ObjectFinding {
  const operations = calls.map(asOperation);
  const finding = runUntil(calls.length > fewCalls ? deadline : Infinity, (): ObjectFinding =>
    flawOf(operations, proposed, specification, deadline) === undefined
      ? { verdict: "holds", order: proposed.order, ...origin }
      : new ObjectCheck(operations, specification, true).run({ deadline, bytesMax }),
  );
  return finding === terminated ? { verdict: "unknown", ranOut: "time", passed: 0, ...origin } : finding;
}

/** Whether the verifier accepts a witness before the deadline. */
export function isLinearization<State>(
  calls: readonly IntervalCall[],
  witness: Witness,
  specification: SequentialSpecification<State>,
  deadline: number,
): boolean {
  return flawOf(calls.map(asOperation), witness, specification, deadline) === undefined;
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
  deadline: number = Infinity,
): string | undefined {
  const verification = verify(operations, witness, specification);
  for (;;) {
    const { done, value } = verification.next();
    if (done === true) return value;
    if (performance.now() > deadline) return "the time is over";
  }
}

function asOperation({ f, argument, result, call, return: end }: IntervalCall, at: number): TimedOperation {
  return { process: at, f, argument, result, call, return: end, invokedAt: at, completedAt: undefined };
}
