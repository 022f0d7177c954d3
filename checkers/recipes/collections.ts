import {
  type Event,
  EventError,
  integerOf,
  type Json,
  type Operation,
  pairOperations,
} from "../../model/index.ts";
import { fifoQueue } from "../../model/sequential/index.ts";
import { unknownBlame } from "../blame.ts";
import { linearizableOperations, operationsOf, type TimedOperation } from "../linearizability/index.ts";
import type { Verdict } from "../verdict.ts";
import { GuaranteeCheck } from "../guarantee-check.ts";
import { placeOfEvent } from "../event-names.ts";
import { greatestBefore } from "./greatest-before.ts";

const queueFunctions: ReadonlySet<string> = new Set(["enqueue", "dequeue", "drain"]);

/**
 * A queue: `enqueue v`, `dequeue` -> v or null, `drain` -> everything that it dequeued until the queue was
 * empty. No element comes out more often than it went in. No acknowledged element is missing once the queue
 * is found empty with no other operation in progress. The linearizability checker verifies FIFO order. O(n
 * log n) if the elements are distinct.
 */
export function checkQueue(events: readonly Event[]): Verdict[] {
  const guarantee = new GuaranteeCheck("queue-elements", "Each element is dequeued once, and none is lost.");
  const queue = fifoQueue();
  const calls = operationsOf(events.filter(({ f }) => queueFunctions.has(f)));
  // This splits each drain into single dequeues.
  const operations = queue.interpret?.(calls) ?? calls;
  const elements = elementsOf(operations);
  for (const element of elements.values()) checkElement(element, guarantee);
  checkLost(operations, elements, guarantee);
  const order = linearizableOperations(operations, queue);
  return [
    guarantee.verdict("each element is dequeued once, and none is lost", "elements"),
    {
      ...order,
      name: "queue-order",
      meaning: "Elements are dequeued in FIFO order.",
    },
  ];
}

/** The operations on elements with one value. */
interface Element {
  readonly name: string;
  /** In call order. */
  readonly enqueues: TimedOperation[];
  /** In the order of their responses. */
  readonly dequeues: TimedOperation[];
}

function elementsOf(operations: readonly TimedOperation[]): ReadonlyMap<string, Element> {
  const elements = new Map<string, Element>();
  const elementFor = (value: Json): Element => {
    const name = JSON.stringify(value);
    let element = elements.get(name);
    if (element === undefined) elements.set(name, (element = { name, enqueues: [], dequeues: [] }));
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
  for (const [at, operation] of dequeues.entries()) {
    const source = enqueues[at];
    if (source !== undefined && source.call < operation.return) continue;
    const before = dequeues[at - 1];
    guarantee.broken({
      kind: before === undefined ? "dequeued-before-enqueue" : "repeated-dequeue",
      details: { element: name },
      at: operation.completion as Event,
      with: [operation.invocation, before?.invocation, before?.completion],
      blame: unknownBlame,
    });
  }
}

/**
 * At the last dequeue that found the queue empty, every element put in before it began must be out or being
 * taken out.
 */
function checkLost(
  operations: readonly TimedOperation[],
  elements: ReadonlyMap<string, Element>,
  guarantee: GuaranteeCheck,
): void {
  const dequeues = operations.filter(({ f }) => f === "dequeue");
  const empty = dequeues.findLast(({ result }) => result === null);
  // An unanswered dequeue may have taken any element.
  if (empty === undefined || dequeues.some(({ result }) => result === undefined)) return;
  guarantee.checked();
  for (const element of elements.values()) {
    const { name, enqueues } = element;
    // Equal elements cannot be told apart, so they are counted. With n dequeues, enqueue n + 1 was lost.
    const enqueuedBefore = enqueues.filter((operation) => operation.return < empty.call);
    const lost = enqueuedBefore[element.dequeues.length];
    if (lost === undefined) continue;
    guarantee.broken({
      kind: "lost-queue-element",
      details: { case: "queue-found-empty", element: name, put: placeOfEvent(lost.completion!) },
      at: empty.completion as Event,
      with: [lost.completion, empty.invocation],
      blame: unknownBlame,
    });
  }
}

export interface UniqueIdsOptions {
  /** Later ids have to be greater. */
  readonly increasing?: boolean;
  /** The ids are 32-bit counters of ZooKeeper, in which -2147483648 follows 2147483647. */
  readonly wraps?: boolean;
}

/**
 * A source of unique ids: `generate` -> id, or null for none. No id is issued twice. With `increasing`, an id
 * requested after another was issued is greater (ids are numbers, or text with a number at its end). Throws
 * InputError for any other id if the order is checked. O(n log n).
 */
export function checkUniqueIds(events: readonly Event[], options: UniqueIdsOptions = {}): Verdict[] {
  const unique = new GuaranteeCheck("unique-ids", "No id is issued twice.");
  const byId = new Map<string, Operation>();
  const answered = pairOperations(events).filter(
    ({ f, completion }) => f === "generate" && completion?.type === "ok" && completion.value !== null,
  );
  for (const operation of answered) {
    const completion = operation.completion as Event;
    const id = JSON.stringify(completion.value);
    unique.checked();
    const other = byId.get(id);
    if (other !== undefined) {
      unique.broken({
        kind: "repeated-id",
        details: { id },
        at: completion,
        with: [operation.invocation, other.invocation, other.completion],
        blame: unknownBlame,
      });
    }
    byId.set(id, operation);
  }
  const verdicts = [unique.verdict("no id is issued twice", "ids")];
  if (options.increasing === true) verdicts.push(checkIncreasing(answered, options));
  return verdicts;
}

function checkIncreasing(operations: readonly Operation[], { wraps }: UniqueIdsOptions): Verdict {
  const guarantee = new GuaranteeCheck("increasing-ids", "An id that is asked for later is greater.");
  // As in serial number arithmetic, a counter that wraps is greater if it is less than half the range ahead.
  const isGreater = (one: bigint, other: bigint): boolean =>
    wraps === true ? BigInt.asIntN(32, one - other) > 0n : one > other;
  const issued = operations.map((operation) => ({
    invocation: operation.invocation,
    completion: operation.completion,
    id: numericId(operation),
  }));
  const greatest = greatestBefore(issued, (one, other) => isGreater(one.id, other.id));
  for (const [at, { invocation, completion, id }] of issued.entries()) {
    guarantee.checked();
    const earlier = greatest[at];
    if (earlier === undefined || isGreater(id, earlier.id)) continue;
    guarantee.broken({
      kind: "falling-id",
      details: { id: String(id), earlier: String(earlier.id) },
      at: completion,
      with: [invocation, earlier.completion],
      blame: unknownBlame,
    });
  }
  return guarantee.verdict("later ids are greater", "ids");
}

/** Reads 7, "-7" and "id-0000000007". In the last one, the hyphen is not a sign. */
function parseId(value: Json): bigint | undefined {
  if (typeof value === "number") return integerOf(value);
  const digits = typeof value === "string" ? /^-?\d+$|\d+$/.exec(value)?.[0] : undefined;
  return digits === undefined ? undefined : BigInt(digits);
}

function numericId({ completion }: Operation): bigint {
  const value = completion?.value ?? null;
  const number = parseId(value);
  if (number !== undefined) return number;
  throw new EventError(
    completion?.index ?? 0,
    `the id ${JSON.stringify(value)} has no order; expected an integer, or text with one at its end`,
    "Check without asking for increasing ids.",
  );
}
