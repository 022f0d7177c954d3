import type { Json } from "../../../model/index.ts";
import type { TimedOperation } from "../operations.ts";
import type { SpecialisedDecision, SpecialisedAlgorithm } from "./algorithm.ts";
import { decideByOrder } from "./order-search.ts";
import { DequeueOrder } from "./queue-by-dequeues.ts";

const stepsMax = 200_000;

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

function decideList(operations: readonly TimedOperation[], initial: Json): SpecialisedDecision | undefined {
  const reads = [...operations.keys()].filter((at) => {
    const { f, return: end } = operations[at]!;
    return f === "read" && end !== Infinity;
  });
  const shownBy = (read: number): readonly Json[] => operations[read]!.result as readonly Json[];
  reads.sort((a, b) => shownBy(a).length - shownBy(b).length || a - b);

  const dequeues: Dequeue[] = [];
  let list = (initial as readonly Json[]).map((element) => JSON.stringify(element));
  let previousRead: number | undefined;
  for (const read of reads) {
    const shown = shownBy(read).map((element) => JSON.stringify(element));
    const extendsList = list.every((element, index) => element === shown[index]);
    if (!extendsList)
      return { verdict: "violated", involved: previousRead === undefined ? [read] : [previousRead, read] };
    // Elements are JSON texts, so even the element null differs from the null of the empty dequeue.
    for (const element of [...shown.slice(list.length), null])
      dequeues.push({ ...operations[read]!, f: "dequeue", argument: null, result: element, read });
    list = shown;
    previousRead = read;
  }

  const appends = operations.flatMap((operation, append): Append[] =>
    operation.f === "append"
      ? [{ ...operation, f: "enqueue", argument: JSON.stringify(operation.argument), append }]
      : [],
  );
  const all = [...appends, ...dequeues];
  // All dequeues are in one sequence, so they keep the order in which they were listed.
  const decision = decideByOrder(new DequeueOrder(all, () => 0), all.length, stepsMax);
  if (decision?.verdict !== "holds") return decision;

  const found = decision.order.map((at) => all[at] as Append | Dequeue);
  const order: number[] = [];
  for (const operation of found) {
    if ("append" in operation) order.push(operation.append);
    // A read takes effect with its last dequeue, which finds the queue empty.
    else if (operation.result === null) order.push(operation.read);
  }
  return { verdict: "holds", order };
}

/** An element that a read was the first to show, or null for its end. */
type Dequeue = TimedOperation & { readonly read: number };
type Append = TimedOperation & { readonly append: number };
