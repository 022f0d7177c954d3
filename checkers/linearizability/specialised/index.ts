import type { AnySpecification, SpecialisedAlgorithm } from "./algorithm.ts";
import { distinctPriorityQueue } from "./priority-queue.ts";
import { distinctQueue } from "./queue.ts";
import { growingList } from "./growing-list.ts";
import { growingSet } from "./growing-set.ts";
import { queueByDequeues } from "./queue-by-dequeues.ts";
import { distinctRegister } from "./registers.ts";
import { registerByCompletions } from "./register-by-completions.ts";
import { distinctSet } from "./set.ts";
import { distinctStack } from "./stack.ts";
import { stackByPops } from "./stack-by-pops.ts";
import { unwrittenValue } from "./unwritten.ts";
import type { SpecialisedDecision } from "./algorithm.ts";
import type { TimedOperation } from "../operations.ts";
import type { Json } from "../../../model/index.ts";

export type { Algorithm, SpecialisedDecision, SpecialisedAlgorithm } from "./algorithm.ts";

const algorithms: { readonly [dataType: string]: readonly SpecialisedAlgorithm[] } = {
  register: [distinctRegister, unwrittenValue, registerByCompletions],
  "cas-register": [distinctRegister, unwrittenValue, registerByCompletions],
  set: [growingSet, distinctSet],
  queue: [distinctQueue, queueByDequeues],
  stack: [distinctStack, stackByPops],
  "priority-queue": [distinctPriorityQueue],
  "append-list": [growingList],
};

/** The result of the first algorithm whose conditions hold; undefined if none applies and the search has to decide. */
export function decideSpecialised(
  specification: AnySpecification,
  operations: readonly TimedOperation[],
): { readonly algorithm: SpecialisedAlgorithm; readonly decision: SpecialisedDecision } | undefined {
  const initial = specification.begins ?? (specification.initial as Json);
  for (const algorithm of algorithms[specification.dataType ?? ""] ?? []) {
    const decision = algorithm.decide(operations, initial);
    if (decision !== undefined) return { algorithm, decision };
  }
  return undefined;
}
