import type { Json } from "../../../../model/index.ts";
import { identityOf } from "../../../../model/sequential/data-types/index.ts";
import { isAnswered, type TimedOperation } from "../operations.ts";
import { canonicalJson } from "../../../../model/key-order.ts";
import type { SpecialisedDecision, SpecialisedAlgorithm } from "./algorithm.ts";
import { decideByOrder } from "./order-search.ts";
import { DequeueOrder } from "./queue-by-dequeues.ts";

/** A search that never backtracks needs one step for each dequeue. */
const stepsMax = (operations: number): number => Math.max(200_000, 5 * operations);

/**
 * Append-only lists that are read whole. Each list read is a prefix of every longer one, which orders the
 * reads and the elements between them. So the list is checked as a queue that each read drains of its new
 * elements. It only remains to find the order of equal elements.
 *
 * For example, reads of [a] and [a, b, c] become these dequeues: a, empty; then b, c, empty. Each dequeue has
 * the interval of its read. The empty one says that nothing more had been appended when the read took effect.
 */
export const growingList: SpecialisedAlgorithm = {
  name: "growing list",
  source: "after Kingsbury & Alvaro, VLDB 2020 (lists show the order of their appends)",
  decide: decideList,
};

/** An enqueue or a dequeue. Its values are JSON texts, so that even the element null differs from `empty`. */
interface QueueOperation extends TimedOperation {
  /** The index of the append or the read that it was made from. */
  readonly origin: number;
}

/** The result of a dequeue that finds the queue empty. */
const empty = null;

function decideList(
  operations: readonly TimedOperation[],
  initial: Json,
  deadline?: number,
): SpecialisedDecision | undefined {
  const dequeues = readsAsDequeues(operations, initial);
  if ("involved" in dequeues) return { verdict: "violated", involved: dequeues.involved };
  const queueOperations = [...appendsAsEnqueues(operations), ...dequeues];

  // All dequeues are in one sequence, so they keep the order in which they were listed.
  const onlySequence = 0;
  const ordering = new DequeueOrder(queueOperations, () => onlySequence);
  const decision = decideByOrder(
    ordering,
    queueOperations.length,
    stepsMax(queueOperations.length),
    deadline,
  );
  if (decision?.verdict !== "holds") return decision;

  // An append takes effect with its enqueue, and a read with its last dequeue.
  const order = decision.order
    .map((index) => queueOperations[index]!)
    .filter(({ f, result }) => f === "enqueue" || result === empty)
    .map(({ origin }) => origin);
  return { verdict: "holds", order };
}

function appendsAsEnqueues(operations: readonly TimedOperation[]): QueueOperation[] {
  const enqueues: QueueOperation[] = [];
  for (const [origin, operation] of operations.entries()) {
    if (operation.f !== "append") continue;
    enqueues.push({ ...operation, f: "enqueue", argument: canonicalJson(operation.argument), origin });
  }
  return enqueues;
}

/**
 * The dequeues of all answered reads, beginning with the shortest read. If a read does not extend the list
 * before it, the result names the reads that contradict each other instead.
 */
function readsAsDequeues(
  operations: readonly TimedOperation[],
  initial: Json,
): QueueOperation[] | { readonly involved: readonly number[] } {
  const dequeues: QueueOperation[] = [];
  const list = (initial as readonly Json[]).map(identityOf);
  let previousRead: number | undefined;
  for (const { read, elements } of readsByLength(operations)) {
    const extendsList =
      elements.length >= list.length &&
      list.every((element, index) => element === identityOf(elements[index]!));
    if (!extendsList) return { involved: previousRead === undefined ? [read] : [previousRead, read] };

    const newElements = elements.slice(list.length);
    for (const result of [...newElements.map((element) => canonicalJson(element)), empty]) {
      dequeues.push({ ...operations[read]!, f: "dequeue", argument: null, result, origin: read });
    }
    for (const element of newElements) list.push(identityOf(element));
    previousRead = read;
  }
  return dequeues;
}

/** The answered reads. Those of equal length stay in call order. */
function readsByLength(operations: readonly TimedOperation[]): { read: number; elements: readonly Json[] }[] {
  const reads = [];
  for (const [read, operation] of operations.entries()) {
    if (operation.f !== "read" || !isAnswered(operation)) continue;
    reads.push({ read, elements: operation.result as readonly Json[] });
  }
  return reads.sort((a, b) => a.elements.length - b.elements.length || a.read - b.read);
}
