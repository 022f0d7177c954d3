import { type Event, isRefusal, type Json, type Operation, pairOperations } from "../../model/index.ts";
import { unknownBlame } from "../blame.ts";
import { MinHeap } from "../min-heap.ts";
import type { Doubt } from "../sentences/index.ts";
import type { Verdict } from "../verdict.ts";
import { GuaranteeCheck } from "../guarantee-check.ts";
import { groupBy } from "../group-by.ts";
import { lossesOf } from "./losses.ts";
import { signsOfLife } from "./signs-of-life.ts";
import { placeOfEvent } from "../event-names.ts";

/** The number of late participants' events that a violation shows. */
const lateShown = 20;

/**
 * Double barriers: `enter` and `leave` with `value` = the barrier's name or {barrier, size}. Nobody enters before `size`
 * participants have begun to enter (by default, all processes in the history). Nobody leaves before all who entered have
 * begun to leave. In both cases, max(call) <= min(return). O(n log n).
 *
 * An operation that returns `false` has begun, but did not get through.
 *
 * A barrier may be reused. The operations are then assigned to rounds. When an operation without a round returns, it forms a
 * round with the begun operations that return first, because any others could take their places later.
 *
 * Nobody waits for a participant to leave if its `enter` was not answered, or if its process `lost` its session (an event as
 * in `checkLocks`), because its znode may be gone. The same applies if its session (evidence of its `leave`) showed no
 * further sign of life: a client that loses its session loses its place, and cannot know that.
 */
export function checkBarriers(events: readonly Event[]): Verdict[] {
  const guarantee = new GuaranteeCheck(
    "double-barrier",
    "Nobody enters or leaves a barrier before all others are there.",
  );
  const operations = pairOperations(events)
    .filter(({ f, completion }) => (f === "enter" || f === "leave") && completion?.type !== "fail")
    .map((operation) =>
      isRefusal(operation.completion?.value) ? { ...operation, completion: undefined } : operation,
    );
  const lost = lossesOf(events);
  const isTold = operations.some(({ f, invocation }) => f === "leave" && invocation.session !== undefined);
  const alive = isTold ? signsOfLife(events) : new Map<string, number>();
  /** True if its session may already have ended when it began to leave, as of an earlier event. */
  const mayBeGone = ({ f, invocation: { session } }: Operation, index: number): boolean =>
    f === "leave" && session !== undefined && (alive.get(session) ?? -1) <= index;
  const barriers = groupBy(operations, ({ invocation }) => nameOf(invocation.value));
  for (const [name, group] of barriers) {
    const entering = group.filter(({ f }) => f === "enter");
    const leaving = group.filter(({ f }) => f === "leave");
    const gone = entering.filter(
      ({ process, completion }) =>
        completion?.type !== "ok" || lost.has(process) || lost.has(completion.session ?? process),
    ).length;
    const size = sizeOf(entering.length > 0 ? entering : leaving);
    deal(`enter ${name}`, entering, size, 0, mayBeGone, guarantee);
    deal(`leave ${name}`, leaving, size, gone, mayBeGone, guarantee);
  }
  return [guarantee.verdict("nobody passes a barrier before all have arrived", "barriers")];
}

/** Operations are in call order. `gone` participants need not have begun, like those that `mayBeGone`. */
function deal(
  key: string,
  operations: readonly Operation[],
  { size, doubt }: Size,
  gone: number,
  mayBeGone: (operation: Operation, index: number) => boolean,
  guarantee: GuaranteeCheck,
): void {
  const returned = operations.filter(({ completion }) => completion?.type === "ok");
  if (returned.length === 0) return;
  guarantee.checked();
  returned.sort((a, b) => indexOf(a) - indexOf(b));
  const waiting = new MinHeap(indexOf);
  /** Operations that the others did not wait for. They do not form a round of their own. */
  const excused = new Set<Operation>();
  let [begun, left] = [0, gone];
  for (const operation of returned) {
    const through = indexOf(operation);
    for (; begun < operations.length; begun++) {
      const other = operations[begun] as Operation;
      if (other.invocation.index > through) break;
      waiting.push(other);
    }
    if (excused.has(operation)) continue;
    // It is already in a round if others return before it, or if it was counted as one of them.
    const first = waiting.popUntil(through);
    if (first === undefined) continue;
    let there = 1;
    while (there < size && waiting.popUntil(Infinity) !== undefined) there++;
    const missing = size - there;
    if (missing <= left) {
      left -= missing;
      continue;
    }
    const absent = operations.slice(begun).filter((other) => mayBeGone(other, through));
    if (missing <= left + absent.length) {
      for (const other of absent) excused.add(other);
      continue;
    }
    const late = operations.slice(begun, begun + lateShown).map(({ invocation }) => invocation);
    const mayBeBack = operations.some((other) => isFollowedBy(other, operation))
      ? "unanswered-arrival"
      : undefined;
    guarantee.broken({
      kind: "barrier-passed-early",
      details: {
        process: operation.process,
        barrier: key,
        passed: placeOfEvent(operation.completion!),
        there,
        size,
      },
      at: operation.completion as Event,
      with: [operation.invocation, ...late],
      blame: unknownBlame,
      doubt: doubt ?? mayBeBack,
    });
    return;
  }
}

/** As in Jepsen, a client whose operation was not answered continues under another process number. */
function isFollowedBy({ process, completion, invocation }: Operation, next: Operation): boolean {
  const isUnanswered = completion === undefined || completion.type === "info";
  return isUnanswered && typeof process === "number" && invocation.index < next.invocation.index;
}

function indexOf({ completion }: Operation): number {
  return completion?.type === "ok" ? completion.index : Infinity;
}

function nameOf(value: Json): string {
  const fields = value as { readonly barrier?: Json } | null;
  return typeof fields === "object" && fields !== null
    ? JSON.stringify(fields.barrier ?? null)
    : JSON.stringify(value);
}

interface Size {
  readonly size: number;
  /** Why the real size may differ. */
  readonly doubt: Doubt | undefined;
}

/**
 * The least size that a call specifies; otherwise the number of processes, which is certain only if the barrier was used
 * once.
 */
function sizeOf(operations: readonly Operation[]): Size {
  let named = Infinity;
  const processes = new Set<number | string>();
  for (const { process, invocation } of operations) {
    processes.add(process);
    const size = (invocation.value as { readonly size?: Json } | null)?.size;
    if (typeof size === "number" && size >= 1 && size < named) named = size;
  }
  if (named !== Infinity) return { size: named, doubt: undefined };
  const isUsedAgain = processes.size < operations.length;
  const doubt = isUsedAgain ? "reused-barrier" : undefined;
  return { size: processes.size, doubt };
}
