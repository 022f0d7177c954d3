import type { Json } from "../../../../model/index.ts";
import type { TimedOperation } from "../operations.ts";
import { findContradiction } from "../projections/index.ts";
import type { Algorithm, AnySpecification, SpecialisedAlgorithm, SpecialisedDecision } from "./algorithm.ts";
import { growingList } from "./growing-list.ts";
import { growingSet } from "./growing-set.ts";
import { distinctPriorityQueue } from "./priority-queue.ts";
import { queueByDequeues } from "./queue-by-dequeues.ts";
import { distinctQueue } from "./queue.ts";
import { registerByCompletions } from "./register-by-completions.ts";
import { distinctRegister } from "./registers.ts";
import { distinctSet } from "./set.ts";
import { setWithTimeouts } from "./set-with-timeouts.ts";
import { distinctStack } from "./stack.ts";
import { overwrittenAfterUnclearStart, overwrittenValue } from "./stale-read.ts";
import { unwrittenValue } from "./unwritten.ts";

export type { Algorithm, SpecialisedDecision, SpecialisedAlgorithm } from "./algorithm.ts";
export { findStaleRead, observedValueOf } from "./stale-read.ts";

const algorithms: { readonly [dataType: string]: readonly SpecialisedAlgorithm[] } = {
  register: [distinctRegister, unwrittenValue, registerByCompletions, overwrittenValue],
  "cas-register": [distinctRegister, unwrittenValue, registerByCompletions, overwrittenValue],
  "register-with-unclear-start": [overwrittenAfterUnclearStart],
  set: [growingSet, distinctSet, setWithTimeouts],
  queue: [distinctQueue, queueByDequeues],
  stack: [distinctStack],
  "priority-queue": [distinctPriorityQueue],
  "append-list": [growingList],
};

/**
 * The result of the first algorithm whose conditions hold; undefined if none applies and the search has to
 * decide.
 */
export function decideSpecialised(
  specification: AnySpecification,
  operations: readonly TimedOperation[],
  deadline: number = Infinity,
): { readonly algorithm: Algorithm; readonly decision: SpecialisedDecision } | undefined {
  const initial = specification.begins ?? (specification.initial as Json);
  const [fastest, ...others] = algorithms[specification.dataType ?? ""] ?? [];
  const bySweep: SpecialisedAlgorithm = {
    ...sweeps,
    decide() {
      const contradiction = findContradiction(specification, operations);
      return (
        contradiction && { verdict: "violated", contradiction, unexplained: contradiction.involved.at(-1)! }
      );
    },
  };
  // The sweeps take about as long as the fastest algorithm, and some others search. Those for registers do not.
  const isRegister = fastest === distinctRegister;
  const ordered = isRegister ? [fastest, ...others, bySweep] : [fastest ?? [], bySweep, others].flat();
  for (const algorithm of ordered) {
    const decision = algorithm.decide(operations, initial, deadline);
    if (decision !== undefined) return { algorithm, decision };
  }
  return undefined;
}

const sweeps: Algorithm = {
  name: "sweeps",
  source: "necessary conditions; see model/sequential/projections.ts",
};
