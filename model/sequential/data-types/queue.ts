import { type Json, fieldsOf } from "../../json.ts";
import { type MutableObject, stepInPlace } from "../in-place.ts";
import { withProjections } from "../projections.ts";
import type { Call, RecordedCall, SequentialSpecification } from "../specification.ts";
import { contents, mayReturn } from "./collections.ts";
import { refusal, refuseNullElement, withNilAs } from "./refusal.ts";

/*
 * A *drain* dequeues until the queue is empty. It is not atomic, so it is checked as several dequeues:
 * `drain -> [a, b]` becomes `dequeue -> a`, `dequeue -> b` and `dequeue -> null`. These share the drain's
 * time interval, so time does not order them. Each has a *place* instead, and the state counts whose turn it
 * is.
 */

export interface QueueState {
  /** The elements, head first. */
  readonly values: readonly Json[];
  readonly drains: DrainProgress;
}

/** For each drain that has begun, how many of its dequeues have happened. */
type DrainProgress = { readonly [drain: number]: number };

/**
 * The dequeues of an unordered drain have this place, except for the last one, which finds the queue empty.
 */
const anyPlace = -1;

/** The argument of a dequeue that is part of a drain: these come one after the other. */
interface PartOfDrain {
  /** Identifies the drain: its index among the history's calls. */
  readonly drain: number;
  /** From 0, or `anyPlace`. */
  readonly place: number;
}

/**
 * A first-in first-out queue: `enqueue v`, `dequeue` -> v, or null when it was empty; `drain` -> the list of
 * what it dequeued, one after the other, until it found the queue empty, or `{unordered: list}` if their
 * order is unknown.
 */
export function fifoQueue(initial: readonly Json[] = []): SequentialSpecification<QueueState> {
  return {
    name: "queue",
    dataType: "queue",
    begins: initial,
    forms: {},
    interpret: (recorded) => expandDrains(withNilAs(recorded, "drain", []), initial.length),
    refuse: (call) =>
      refusal(call, ["enqueue", "dequeue", "drain"]) ??
      refuseNullElement(call, "enqueue") ??
      refuseMalformedDrain(call),
    initial: { values: initial, drains: {} },
    key: ({ values, drains }) => JSON.stringify([values, drains]),
    step: withProjections(
      stepInPlace(mutableQueue),
      ...contents<QueueState>("enqueue", ({ values }) => values),
      { kind: "fifo", valuesIn: ({ values }) => values, isPut: ({ f }) => f === "enqueue" },
    ),
    // The last dequeue of a drain takes nothing, but it still changes `drains`.
    readOnly: (call) => call.f === "dequeue" && call.result === null && partOfDrain(call) === undefined,
    effect: (call) => (call.f === "enqueue" ? "total" : undefined),
    describeState: ({ values }) => `[${values.map((value) => JSON.stringify(value)).join(" ")}]`,
    describeCall: ({ f, argument, result }) => {
      const what = f === "enqueue" ? `${f} ${JSON.stringify(argument)}` : f;
      return `${what} -> ${result === undefined ? "?" : JSON.stringify(result)}`;
    },
  };
}

function mutableQueue(state: QueueState): MutableObject<QueueState> {
  const values = [...state.values];
  let head = 0;
  const drains = { ...state.drains };

  /** Counts a dequeue for its drain, if it has one. False if it is not this dequeue's turn. */
  const takeTurn = (dequeue: Call): boolean => {
    const part = partOfDrain(dequeue);
    if (part === undefined) return true;
    const dequeuesDone = drains[part.drain] ?? 0;
    drains[part.drain] = dequeuesDone + 1;
    return part.place === anyPlace || part.place === dequeuesDone;
  };

  return {
    apply(call) {
      if (call.f === "dequeue")
        return takeTurn(call) && mayReturn(call, head < values.length ? values[head++]! : null);
      values.push(call.argument);
      return call.f === "enqueue";
    },
    snapshot: () => ({ values: values.slice(head), drains: { ...drains } }),
  };
}

/** The drain that a dequeue is part of; dequeues of one drain come in the order of their places. */
export function partOfDrain({ f, argument }: Call): PartOfDrain | undefined {
  if (f !== "dequeue" || typeof argument !== "object" || argument === null) return undefined;
  return "drain" in argument ? (argument as unknown as PartOfDrain) : undefined;
}

/** True for a dequeue that took an element in a drain whose order is unknown. */
export function isInUnorderedDrain(call: Call): boolean {
  return partOfDrain(call)?.place === anyPlace;
}

/** Replaces each drain by the dequeues that it consists of. */
function expandDrains<Recorded extends RecordedCall>(
  calls: readonly Recorded[],
  initialLength: number,
): readonly Recorded[] {
  if (!calls.some(({ f }) => f === "drain")) return calls;
  const elements = initialLength + calls.filter(({ f }) => f === "enqueue").length;
  return calls.flatMap((call, drain): readonly Recorded[] => {
    if (call.f !== "drain") return [call];
    if (call.result !== undefined) return dequeuesOfDrain(call, drain);
    // An unanswered drain may have taken everything, so it becomes one unanswered dequeue for each element.
    return Array.from({ length: elements }, () => ({ ...call, f: "dequeue", argument: null }));
  });
}

/** An answered drain has a dequeue for each element that it took, and one that found the queue empty. */
function dequeuesOfDrain<Recorded extends RecordedCall>(call: Recorded, drain: number): readonly Recorded[] {
  const dequeueAt = (place: number, result: Json): Recorded => ({
    ...call,
    f: "dequeue",
    argument: { drain, place },
    result,
  });

  const { unordered } = fieldsOf(call.result);
  const taken = (unordered ?? call.result) as readonly Json[];
  const isOrdered = unordered === undefined;
  const dequeues = taken.map((element, place) => dequeueAt(isOrdered ? place : anyPlace, element));
  // Dequeues with `anyPlace` are counted too, so this place puts the empty one last in either case.
  return [...dequeues, dequeueAt(taken.length, null)];
}

function refuseMalformedDrain({ f, result }: Call): string | undefined {
  if (f !== "drain" || result === undefined || result === null) return undefined;
  const taken = fieldsOf(result)["unordered"] ?? result;
  if (Array.isArray(taken)) return undefined;
  return `drain answers the list of what it took, not ${JSON.stringify(result)}`;
}
