import type { Json } from "../../../../model/index.ts";
import type { TimedOperation } from "../operations.ts";
import type { AnySpecification, SpecialisedAlgorithm, SpecialisedDecision } from "./algorithm.ts";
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
): { readonly algorithm: SpecialisedAlgorithm; readonly decision: SpecialisedDecision } | undefined {
  if (specification.dataType === undefined) return undefined;
  const initial = specification.begins ?? (specification.initial as Json);
  for (const algorithm of algorithms[specification.dataType] ?? []) {
    const decision = algorithm.decide(operations, initial, deadline);
    if (decision !== undefined) return { algorithm, decision };
  }
  return undefined;
}
