import { type Event, EventTable, type Json } from "../../../model/index.ts";
import { fifoQueue } from "../../../model/sequential/index.ts";
import { sumBy } from "../../support/collections.ts";
import { unknownBlame } from "../../verdicts/blame.ts";
import { linearizableTable, operationsOf, type RecordedOperation } from "../linearizability/index.ts";
import type { Verdict } from "../../verdicts/verdict.ts";
import type { GuaranteeCheck } from "../../verdicts/guarantee-check.ts";
import { placeOfEvent } from "../../verdicts/event-names.ts";
import { beginCheck, declared } from "../../verdicts/checks/index.ts";
import { concludeAs } from "../../verdicts/conclude.ts";
import type { RecipeOptions } from "./options.ts";
import { canonicalJson } from "../../../model/key-order.ts";

const queueFunctions: ReadonlySet<string> = new Set(["enqueue", "dequeue", "drain"]);

/**
 * A queue: `enqueue v`, `dequeue` -> v or null, `drain` -> everything that it dequeued until the queue was
 * empty. No element comes out more often than it went in. No acknowledged element is missing once the queue
 * is found empty with no other operation in progress. The linearizability checker verifies FIFO order. O(n
 * log n) if the elements are distinct.
 */
export function checkQueue(events: readonly Event[], options: RecipeOptions = {}): Verdict[] {
  const guarantee = beginCheck("queue-elements");
  const queue = fifoQueue();
  const queueEvents = events.filter(({ f }) => queueFunctions.has(f));
  const calls = operationsOf(queueEvents);
  // This splits each drain into single dequeues.
  const operations = queue.interpret?.(calls) ?? calls;
  const elements = elementsOf(operations);
  for (const element of elements.values()) checkElement(element, guarantee);
  checkLost(operations, elements, guarantee);
  const order = linearizableTable(EventTable.of(queueEvents), queue, options);
  return [
    guarantee.verdict("each element is dequeued once, and none is lost", "elements"),
    concludeAs(declared("queue-order"), order, countChoices(operations)),
  ];
}

/** The dequeues that could have taken another element. With one element at a time, every order is FIFO. */
function countChoices(operations: readonly RecordedOperation[]): number {
  const enqueuedAt = operations.filter(({ f }) => f === "enqueue").map(({ call }) => call);
  const taken = operations.filter(
    ({ f, result }) => f === "dequeue" && result !== undefined && result !== null,
  );
  enqueuedAt.sort((a, b) => a - b);
  taken.sort((a, b) => a.return - b.return);
  // With k elements taken before it, a dequeue has a choice if enqueue k + 2 has begun.
  return taken.filter((dequeue, before) => (enqueuedAt[before + 1] ?? Infinity) < dequeue.return).length;
}

/** The operations on elements with one value. */
interface Element {
  readonly name: string;
  /** In call order. */
  readonly enqueues: RecordedOperation[];
  /** In the order of their responses. */
  readonly dequeues: RecordedOperation[];
}

function elementsOf(operations: readonly RecordedOperation[]): ReadonlyMap<string, Element> {
  const elements = new Map<string, Element>();
  const elementFor = (value: Json): Element => {
    const name = canonicalJson(value);
    const element = elements.get(name) ?? { name, enqueues: [], dequeues: [] };
    elements.set(name, element);
    return element;
  };
  for (const operation of operations) {
    const { f, argument, result } = operation;
    if (f === "enqueue") elementFor(argument).enqueues.push(operation);
    else if (result !== undefined && result !== null) elementFor(result).dequeues.push(operation);
  }
  for (const { dequeues } of elements.values()) dequeues.sort((a, b) => a.return - b.return);
  return elements;
}

/** The k-th of several equal elements cannot come out before the k-th was put in. */
function checkElement({ name, enqueues, dequeues }: Element, guarantee: GuaranteeCheck): void {
  guarantee.checked(dequeues.length);
  for (const [position, dequeue] of dequeues.entries()) {
    const enqueue = enqueues[position];
    if (enqueue !== undefined && enqueue.call < dequeue.return) continue;

    // Too few enqueues had begun. If the value has come out before, this dequeue is a duplicate.
    const previousDequeue = dequeues[position - 1];
    guarantee.broken({
      kind: previousDequeue === undefined ? "dequeued-before-enqueue" : "repeated-dequeue",
      details: { element: name },
      at: dequeue.completion as Event,
      with: [dequeue.invocation, previousDequeue?.invocation, previousDequeue?.completion],
      blame: unknownBlame,
    });
  }
}

/**
 * At the last dequeue that found the queue empty, every element put in before it began must be out or being
 * taken out.
 */
function checkLost(
  operations: readonly RecordedOperation[],
  elements: ReadonlyMap<string, Element>,
  guarantee: GuaranteeCheck,
): void {
  const dequeues = operations.filter(({ f }) => f === "dequeue");
  const empty = dequeues.findLast(({ result }) => result === null);
  if (empty === undefined) return;
  // Each unanswered dequeue may have taken one element.
  const unanswered = dequeues.filter(
    ({ result, call }) => result === undefined && call < empty.return,
  ).length;
  const missing = sumBy([...elements.values()], ({ enqueues, dequeues }) =>
    Math.max(0, enqueues.filter((each) => each.return < empty.call).length - dequeues.length),
  );
  if (unanswered > 0 && missing <= unanswered)
    return guarantee.tolerate("elements of unanswered dequeues", missing);
  guarantee.checked();
  for (const element of elements.values()) {
    const { name, enqueues } = element;
    // Equal elements cannot be told apart, so they are counted. With n dequeues, enqueue n + 1 was lost. Even
    // dequeues after `empty` count: such an element is late but not lost, which the check of the order
    // reports.
    const enqueuedBefore = enqueues.filter((operation) => operation.return < empty.call);
    const lostOperation = enqueuedBefore[element.dequeues.length];
    if (lostOperation === undefined) continue;
    guarantee.broken({
      kind: "lost-queue-element",
      details: { case: "queue-found-empty", element: name, put: placeOfEvent(lostOperation.completion!) },
      at: empty.completion as Event,
      with: [lostOperation.completion, empty.invocation],
      blame: unknownBlame,
    });
  }
}
