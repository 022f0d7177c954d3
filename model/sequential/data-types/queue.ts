import { type Json, fieldsOf } from "../../json.ts";
import type { Call, RecordedCall, SequentialSpecification } from "../specification.ts";
import { refusal, withoutRefused } from "./refusal.ts";

/**
 * The elements of a queue, head first; and for each drain in progress, how many of its dequeues have
 * happened.
 */
export interface QueueState {
  readonly values: readonly Json[];
  readonly drains: { readonly [drain: number]: number };
}

/** The place of a dequeue in an unordered drain: any but the last. */
const anyPlace = -1;

/** The argument of a dequeue that is part of a drain: these come one after the other. */
interface PartOfDrain {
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
    interpret: (recorded) => withoutDrains(withoutRefused(recorded, "enqueue")),
    refuse: (call) => refusal(call, ["enqueue", "dequeue", "drain"]) ?? refuseNoDrained(call),
    initial: { values: initial, drains: {} },
    key: ({ values, drains }) => JSON.stringify([values, drains]),
    step: (state, call) => {
      const { values, drains } = state;
      if (call.f === "enqueue") return [{ values: [...values, call.argument], drains }];
      if (call.f !== "dequeue") return [];

      const part = partOfDrain(call);
      const done = part === undefined ? 0 : (drains[part.drain] ?? 0);
      if (part !== undefined && part.place !== anyPlace && part.place !== done) return [];
      const nextDrains = part === undefined ? drains : { ...drains, [part.drain]: done + 1 };

      const [first, ...rest] = values;
      if (first === undefined)
        return call.result === undefined || call.result === null ? [{ values, drains: nextDrains }] : [];
      const isFirst = call.result === undefined || JSON.stringify(call.result) === JSON.stringify(first);
      return isFirst ? [{ values: rest, drains: nextDrains }] : [];
    },
    readOnly: (call) => call.f === "dequeue" && call.result === null && partOfDrain(call) === undefined,
    effect: (call) => (call.f === "enqueue" ? "total" : undefined),
    describeState: ({ values }) => `[${values.map((value) => JSON.stringify(value)).join(" ")}]`,
    describeCall: ({ f, argument, result }) => {
      const what = f === "enqueue" ? `${f} ${JSON.stringify(argument)}` : f;
      return `${what} -> ${result === undefined ? "?" : JSON.stringify(result)}`;
    },
  };
}

/** The drain that a dequeue is part of; dequeues of one drain come in the order of their places. */
export function partOfDrain({ f, argument }: Call): PartOfDrain | undefined {
  if (f !== "dequeue" || typeof argument !== "object" || argument === null) return undefined;
  return "drain" in argument ? (argument as unknown as PartOfDrain) : undefined;
}

/**
 * Each drain as the dequeues that it consists of, the last of which found the queue empty. One that was not
 * answered may have taken anything: it becomes as many unanswered dequeues as there are enqueues.
 */
function withoutDrains<Recorded extends RecordedCall>(calls: readonly Recorded[]): readonly Recorded[] {
  if (!calls.some(({ f }) => f === "drain")) return calls;
  const enqueues = calls.filter(({ f }) => f === "enqueue").length;
  return calls.flatMap((call, drain): readonly Recorded[] => {
    if (call.f !== "drain") return [call];
    const dequeue = { ...call, f: "dequeue" };
    if (call.result === undefined)
      return Array.from({ length: enqueues }, () => ({ ...dequeue, argument: null }));
    const { unordered } = fieldsOf(call.result);
    const taken = (unordered ?? call.result) as readonly Json[];
    const parts = taken.map((result, at) => ({ place: unordered === undefined ? at : anyPlace, result }));
    const findsEmpty = { place: taken.length, result: null };
    return [...parts, findsEmpty].map(({ place, result }) => ({
      ...dequeue,
      argument: { drain, place },
      result,
    }));
  });
}

function refuseNoDrained({ f, result }: Call): string | undefined {
  if (f !== "drain" || result === undefined || Array.isArray(fieldsOf(result)["unordered"] ?? result))
    return undefined;
  return `drain answers the list of what it took, not ${JSON.stringify(result)}`;
}
