import { type Event, isRefusal, type Json, type Operation, pairOperations } from "../../model/index.ts";
import { unknownBlame } from "../blame.ts";
import { MinHeap } from "../min-heap.ts";
import type { Doubt } from "../sentences/index.ts";
import type { Verdict } from "../verdict.ts";
import { type BrokenGuarantee, GuaranteeCheck } from "../guarantee-check.ts";
import { groupBy } from "../group-by.ts";
import { lossesOf } from "./losses.ts";
import { signsOfLife } from "./signs-of-life.ts";
import { placeOfEvent } from "../event-names.ts";

/** The number of late participants' events that a violation shows. */
const lateShown = 20;

/**
 * Double barriers: `enter` and `leave` with `value` = the barrier's name or {barrier, size}. Nobody enters
 * before `size` participants have begun to enter (by default, all processes in the history). Nobody leaves
 * before all who entered have begun to leave. In both cases, max(call) <= min(return). O(n log n).
 *
 * An operation that returns `false` has begun, but did not get through.
 *
 * A barrier may be reused, and the history does not say which operations met. So they are assigned to rounds
 * of `size`, greedily: an operation that returns without a round takes those begun operations that return
 * soonest. That is the best choice, because the ones that return later can also fill a later round.
 * For example, with size 2: A, B and C begin, and A returns. It takes B, which returns next. If C then
 * returns before a fourth participant has begun, it has passed too early.
 *
 * Nobody waits for a participant to leave if its `enter` was not answered, or if its process `lost` its
 * session (an event as in `checkLocks`), because its znode may be gone. The same applies if its session
 * (evidence of its `leave`) showed no further sign of life: a client that loses its session loses its place,
 * and cannot know that.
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
  const hasSessions = operations.some(
    ({ f, invocation }) => f === "leave" && invocation.session !== undefined,
  );
  const alive = hasSessions ? signsOfLife(events) : new Map<string, number>();
  /** True if the operation is a leave whose session may have ended by the event at `index`. */
  const mayBeGone = ({ f, invocation: { session } }: Operation, index: number): boolean =>
    f === "leave" && session !== undefined && (alive.get(session) ?? -1) <= index;
  /** True if an `enter` did not succeed, or if its participant has lost a session. */
  const mayHaveNoZnode = ({ process, completion }: Operation): boolean =>
    completion?.type !== "ok" || lost.has(process) || lost.has(completion.session ?? process);

  const barriers = groupBy(operations, ({ invocation }) => barrierName(invocation.value));
  for (const [name, group] of barriers) {
    const entering = group.filter(({ f }) => f === "enter");
    const leaving = group.filter(({ f }) => f === "leave");
    const gone = entering.filter(mayHaveNoZnode).length;
    const size = inferSize(entering.length > 0 ? entering : leaving);
    checkRounds({ key: `enter ${name}`, operations: entering, ...size, gone: 0 }, mayBeGone, guarantee);
    checkRounds({ key: `leave ${name}`, operations: leaving, ...size, gone }, mayBeGone, guarantee);
  }
  return [guarantee.verdict("nobody passes a barrier before all have arrived", "barriers")];
}

/** The entries to a barrier, or the exits from it. */
interface Phase extends BarrierSize {
  readonly key: string;
  /** In call order. */
  readonly operations: readonly Operation[];
  /** The number of participants that nobody has to wait for. */
  readonly gone: number;
}

/** Assigns the operations to rounds, and reports the first one that returns before its round is full. */
function checkRounds(
  phase: Phase,
  mayBeGone: (operation: Operation, index: number) => boolean,
  guarantee: GuaranteeCheck,
): void {
  const { operations, size, gone } = phase;
  const returned = operations.filter(({ completion }) => completion?.type === "ok");
  if (returned.length === 0) return;
  guarantee.checked();

  returned.sort((a, b) => returnIndex(a) - returnIndex(b));
  // The operations that have begun and have no round yet, by their return.
  const waiting = new MinHeap(returnIndex);
  /** Operations that the others did not wait for. They do not form a round of their own. */
  const excused = new Set<Operation>();
  let begun = 0;
  let goneLeft = gone;
  for (const operation of returned) {
    const passedAt = returnIndex(operation);
    while (begun < operations.length && operations[begun]!.invocation.index <= passedAt) {
      waiting.push(operations[begun]!);
      begun++;
    }

    if (excused.has(operation)) continue;
    const arrived = takeRound(waiting, passedAt, size);
    if (arrived === undefined) continue;

    // A participant that is gone explains one empty place, in one round.
    const missing = size - arrived;
    if (missing <= goneLeft) {
      goneLeft -= missing;
      continue;
    }
    // Those that begin later explain the rest, if their sessions may have ended by now.
    const absent = operations.slice(begun).filter((other) => mayBeGone(other, passedAt));
    if (missing <= goneLeft + absent.length) {
      for (const other of absent) excused.add(other);
      continue;
    }
    const late = operations.slice(begun, begun + lateShown).map(({ invocation }) => invocation);
    guarantee.broken(reportEarlyPass(phase, operation, arrived, late));
    return;
  }
}

/**
 * Removes the operation that returns at `passedAt` and those that return next, up to `size` in all. Returns
 * their number, or undefined if an earlier round has taken that operation.
 */
function takeRound(waiting: MinHeap<Operation>, passedAt: number, size: number): number | undefined {
  if (waiting.popUntil(passedAt) === undefined) return undefined;
  for (let arrived = 1; ; arrived++) {
    if (arrived >= size) return arrived;
    const next = waiting.popUntil(Infinity);
    if (next === undefined) return arrived;
  }
}

function reportEarlyPass(
  { key, operations, size, doubt }: Phase,
  operation: Operation,
  arrived: number,
  late: readonly Event[],
): BrokenGuarantee {
  const completion = operation.completion!;
  const mayBeRetry = operations.some((other) => mayBeRetriedBy(other, operation));
  return {
    kind: "barrier-passed-early",
    details: {
      process: operation.process,
      barrier: key,
      passed: placeOfEvent(completion),
      there: arrived,
      size,
    },
    at: completion,
    with: [operation.invocation, ...late],
    blame: unknownBlame,
    doubt: doubt ?? (mayBeRetry ? "unanswered-arrival" : undefined),
  };
}

/** As in Jepsen, a client whose operation was not answered continues under another process number. */
function mayBeRetriedBy({ process, completion, invocation }: Operation, next: Operation): boolean {
  const isUnanswered = completion === undefined || completion.type === "info";
  return isUnanswered && typeof process === "number" && invocation.index < next.invocation.index;
}

function returnIndex({ completion }: Operation): number {
  return completion?.type === "ok" ? completion.index : Infinity;
}

function barrierName(value: Json): string {
  const fields = value as { readonly barrier?: Json } | null;
  return typeof fields === "object" && fields !== null
    ? JSON.stringify(fields.barrier ?? null)
    : JSON.stringify(value);
}

interface BarrierSize {
  readonly size: number;
  /** Why the real size may differ. */
  readonly doubt: Doubt | undefined;
}

/**
 * The least size that a call specifies; otherwise the number of processes, which is certain only if the
 * barrier was used once.
 */
function inferSize(operations: readonly Operation[]): BarrierSize {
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
