import {
  type Event,
  isRecord,
  isRefusal,
  type Json,
  type Operation,
  pairOperations,
} from "../../../model/index.ts";
import { programOf } from "../../../model/recipes/index.ts";
import { unknownBlame } from "../../verdicts/blame.ts";
import { MinHeap } from "../../../model/min-heap.ts";
import type { Doubt } from "../../verdicts/sentences/index.ts";
import type { Verdict } from "../../verdicts/verdict.ts";
import type { BrokenGuarantee, GuaranteeCheck } from "../../verdicts/guarantee-check.ts";
import { hasFaults } from "./contention.ts";
import { ProgramSessions } from "./program-sessions.ts";
import { SessionEnds, lossAfter, lossesOf, signsOfLife } from "./session-ends.ts";
import { placeOfEvent } from "../../verdicts/event-names.ts";
import { beginCheck } from "../../verdicts/checks/index.ts";
import { canonicalJson } from "../../../model/key-order.ts";

const lateShown = 20;

/**
 * Double barriers: `enter` and `leave` with `value` = the barrier's name or {barrier, size}. Nobody enters
 * before `size` participants have begun to enter (by default, all processes in the history). Nobody leaves
 * before all who entered have begun to leave. In both cases, max(call) <= min(return). O(n log n).
 *
 * An operation that returns `false` has begun, but did not get through. Others may count it, but not the next
 * attempt of its own process.
 *
 * A barrier may be reused, and the history does not say which operations met. So they are assigned to rounds
 * of `size`, greedily: an operation that returns without a round takes those begun operations that return
 * soonest. That is the best choice, because the ones that return later can also fill a later round.
 * For example, with size 2: A, B and C begin, and A returns. It takes B, which returns next. If C then
 * returns before a fourth participant has begun, it has passed too early.
 *
 * Nobody waits for a participant to leave if its `enter` was not answered, or if its process `lost` its
 * session before its next `enter`, because its znode may be gone. The same applies if the session of its
 * `leave` has ended without a further sign of life: a client cannot know at once that it has lost its place.
 */
export function checkBarriers(events: readonly Event[]): Verdict[] {
  const guarantee = beginCheck("double-barrier");
  const isOfPrograms = programOf(events) !== undefined;
  const operations = barrierOperations(events, isOfPrograms);

  const allDropouts = findDropouts(events, operations, isOfPrograms ? lossTestOf(events) : () => false);
  const sessionAt = sessionStates(events);

  const barriers = [...byBarrier(operations)].flatMap(([name, group]) =>
    splitAtNewSizes(group).map((part) => [name, part] as const),
  );
  for (const [name, group] of barriers) {
    const entries = group.filter(({ f }) => f === "enter");
    const exits = group.filter(({ f }) => f === "leave");
    const size = inferSize(entries.length > 0 ? entries : exits);
    const dropouts = entries.filter((entry) => allDropouts.has(entry)).length;

    // A participant whose znode vanishes lets the others leave sooner, but never enter sooner. So only the
    // exits get excuses.
    checkRounds(
      { key: `enter ${name}`, operations: entries, ...size, dropouts: 0, sessionAt: () => "alive" },
      guarantee,
    );
    checkRounds({ key: `leave ${name}`, operations: exits, ...size, dropouts, sessionAt }, guarantee);
  }
  return [guarantee.verdict("nobody passes a barrier before all have arrived", "barriers")];
}

/**
 * The entries and exits that did not fail. A refused one has begun but not passed, so it loses its
 * completion. A program refuses with a failure, too.
 */
function barrierOperations(events: readonly Event[], isOfPrograms: boolean): Operation[] {
  const operations: Operation[] = [];
  for (const operation of pairOperations(events)) {
    const { f, completion } = operation;
    if (f !== "enter" && f !== "leave") continue;
    const hasFailed = completion?.type === "fail";
    if (hasFailed && !isOfPrograms) continue;
    const isRefused = hasFailed || isRefusal(completion?.value);
    operations.push(isRefused ? { ...operation, completion: undefined } : operation);
  }
  return operations;
}

/** By name. A `leave` without one is about the barrier that its process has entered last. */
function byBarrier(operations: readonly Operation[]): ReadonlyMap<string, readonly Operation[]> {
  const entered = new Map<Event["process"], Json>();
  return Map.groupBy(operations, ({ f, process, invocation: { value } }) => {
    if (f === "enter") entered.set(process, value);
    return barrierName(value ?? entered.get(process) ?? null);
  });
}

/** Once everybody has left a barrier, its name may serve one with another size. */
function splitAtNewSizes(operations: readonly Operation[]): readonly (readonly Operation[])[] {
  const parts: Operation[][] = [[]];
  const inside = new Set<Event["process"]>();
  let lastReturn = -1;
  let size: number | undefined;
  for (const operation of operations) {
    const { f, process, invocation } = operation;
    if (f === "enter") {
      const declared = declaredSize(operation) ?? size;
      const isEmpty = inside.size === 0 && lastReturn < invocation.index;
      if (isEmpty && size !== undefined && declared !== size) parts.push([]);
      size = declared;
      inside.add(process);
    } else inside.delete(process);
    lastReturn = Math.max(lastReturn, returnIndex(operation));
    parts.at(-1)!.push(operation);
  }
  return parts;
}

/** Whether the session of an entry may have ended before this exit began. */
type LossTest = (entry: Operation, exit: Operation) => boolean;

/**
 * A program tells of a lost session only when its `leave` does not succeed. That excuses nobody without a fault
 * or an expiry, or if the session with which it entered still writes.
 */
function lossTestOf(events: readonly Event[]): LossTest {
  const sessions = new ProgramSessions(events);
  const lastSigns = signsOfLife(events);
  const hasCause = hasFaults(events) || events.some(({ f }) => f === "session-expired");
  return (entry, { invocation, completion }) => {
    if (completion?.type === "ok" || !hasCause) return false;
    const session = sessions.sessionAt(entry.invocation);
    return session === undefined || (lastSigns.get(session) ?? -1) < invocation.index;
  };
}

/** The entries whose znode may be gone before their client leaves. */
function findDropouts(
  events: readonly Event[],
  operations: readonly Operation[],
  mayBeLost: LossTest,
): ReadonlySet<Operation> {
  const losses = lossesOf(events);
  const dropouts = new Set<Operation>();
  const nextEntryAt = new Map<Event["process"], number>();
  const nextExit = new Map<Event["process"], Operation>();
  for (const entry of operations.toReversed()) {
    const { f, process, invocation, completion } = entry;
    if (f === "leave") {
      nextExit.set(process, entry);
      continue;
    }
    const isLost = [process, completion?.session ?? process].some(
      (loser) =>
        (lossAfter(losses, loser, invocation)?.index ?? Infinity) < (nextEntryAt.get(process) ?? Infinity),
    );
    const exit = nextExit.get(process);
    if (completion?.type !== "ok" || isLost || (exit !== undefined && mayBeLost(entry, exit)))
      dropouts.add(entry);
    nextExit.delete(process);
    nextEntryAt.set(process, invocation.index);
  }
  return dropouts;
}

function sessionStates(events: readonly Event[]): Phase["sessionAt"] {
  // These read the whole history, so they are made only if somebody is late.
  let lastSigns: ReadonlyMap<string, number> | undefined;
  let ends: SessionEnds | undefined;
  return ({ invocation: { session } }, index) => {
    if (session === undefined) return "alive";
    lastSigns ??= signsOfLife(events);
    if ((lastSigns.get(session) ?? -1) > index) return "alive";
    ends ??= new SessionEnds(events);
    return ends.endOf(session) === Infinity ? "unknown" : "ended";
  };
}

/** The entries to a barrier, or the exits from it. */
interface Phase extends BarrierSize {
  readonly key: string;
  /** In call order. */
  readonly operations: readonly Operation[];
  /** The number of participants that nobody has to wait for. */
  readonly dropouts: number;
  /** What is known about an operation's session at the event with this index. */
  readonly sessionAt: (operation: Operation, index: number) => "alive" | "ended" | "unknown";
}

/** Assigns the operations to rounds, and reports the first one that returns before its round is full. */
function checkRounds(phase: Phase, guarantee: GuaranteeCheck): void {
  const passes = phase.operations.filter(({ completion }) => completion?.type === "ok");
  if (passes.length === 0) return;
  // Nobody can pass a barrier for one too early.
  if (phase.size > 1) guarantee.checked();

  const arrivals = new Arrivals(phase.operations);
  /** Operations that the others did not wait for. They do not form a round of their own. */
  const excused = new Set<Operation>();
  let unusedDropouts = phase.dropouts;

  for (const operation of passes.sort((a, b) => returnIndex(a) - returnIndex(b))) {
    if (excused.has(operation)) continue;
    const passIndex = returnIndex(operation);
    const arrivedCount = arrivals.takeRound(operation, phase.size);
    if (arrivedCount === "in an earlier round") continue;

    const emptyPlaces = phase.size - arrivedCount;
    if (emptyPlaces === 0) continue;

    // A dropout, or a latecomer whose session has ended, explains one empty place in one round.
    const latecomers = arrivals.latecomers.filter((other) => !excused.has(other));
    const expired = latecomers.filter((other) => phase.sessionAt(other, passIndex) === "ended");
    if (emptyPlaces > unusedDropouts + expired.length) {
      const lateInvocations = latecomers.slice(0, lateShown).map(({ invocation }) => invocation);
      // A retry may pass at once, because its first attempt has already met the others.
      const mayBeRetry =
        arrivals.processCount >= phase.size &&
        phase.operations.some((other) => mayBeRetriedBy(other, operation));
      const doubt = phase.doubt ?? (mayBeRetry ? "unanswered-arrival" : undefined);
      const report = reportEarlyPass({ ...phase, doubt }, operation, arrivedCount, lateInvocations);
      const silent = latecomers.filter((other) => phase.sessionAt(other, passIndex) !== "alive");
      const isCertain = emptyPlaces > unusedDropouts + silent.length;
      guarantee.broken(isCertain ? report : { ...report, doubt: "unseen-expiry" });
      return;
    }
    guarantee.tolerate("lost participants", emptyPlaces);
    for (const other of expired.slice(0, emptyPlaces)) excused.add(other);
    unusedDropouts -= Math.max(0, emptyPlaces - expired.length);
  }
}

/** Lets operations arrive in call order, and hands them out in rounds. */
class Arrivals {
  readonly #operations: readonly Operation[];
  /** The operations that have begun and have no round yet, by their return. */
  readonly #waiting = new MinHeap<Operation>((one, other) => returnIndex(one) - returnIndex(other));
  /** For each process: the last return of its operations that have begun. */
  readonly #lastReturns = new Map<Event["process"], number>();
  #begunCount = 0;

  constructor(operations: readonly Operation[]) {
    this.#operations = operations;
  }

  /** The operations that had not begun at the last `takeRound`. */
  get latecomers(): readonly Operation[] {
    return this.#operations.slice(this.#begunCount);
  }

  /** The number of processes that had begun at the last `takeRound`. */
  get processCount(): number {
    return this.#lastReturns.size;
  }

  /** Takes an operation that passes, and those that return next. Returns how many participants there are. */
  takeRound(pass: Operation, sizeMax: number): number | "in an earlier round" {
    const passIndex = returnIndex(pass);
    this.#admitUpTo(passIndex);
    // The operations that returned earlier have their rounds. So this one is first in the heap, unless an
    // earlier round has taken it.
    if (this.#waiting.popIf((first) => returnIndex(first) <= passIndex) === undefined)
      return "in an earlier round";

    const round = [pass.process];
    for (let next; round.length < sizeMax && (next = this.#waiting.pop()) !== undefined;)
      round.push(next.process);
    if (new Set(round).size === round.length) return round.length;
    // Another assignment may give this round different processes, but only those that had not passed before.
    const present = this.#lastReturns.values().filter((index) => index > pass.invocation.index);
    return present.take(round.length).toArray().length;
  }

  #admitUpTo(index: number): void {
    while (this.#begunCount < this.#operations.length) {
      const next = this.#operations[this.#begunCount]!;
      if (next.invocation.index > index) return;
      this.#waiting.push(next);
      const { process } = next;
      this.#lastReturns.set(process, Math.max(returnIndex(next), this.#lastReturns.get(process) ?? -1));
      this.#begunCount++;
    }
  }
}

function reportEarlyPass(
  { key, size, doubt }: Phase,
  operation: Operation,
  arrived: number,
  lateEvents: readonly Event[],
): BrokenGuarantee {
  const completion = operation.completion!;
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
    with: [operation.invocation, ...lateEvents],
    blame: unknownBlame,
    doubt,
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
  if (!isRecord(value)) return canonicalJson(value);
  return canonicalJson(value["barrier"] ?? value["name"] ?? null);
}

function declaredSize({ invocation: { value } }: Operation): number | undefined {
  const size = isRecord(value) ? value["size"] : undefined;
  return typeof size === "number" && size >= 1 ? size : undefined;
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
  const declaredSizes = operations.flatMap((operation) => declaredSize(operation) ?? []);
  if (declaredSizes.length > 0)
    return { size: declaredSizes.reduce((a, b) => Math.min(a, b)), doubt: undefined };

  const processCount = new Set(operations.map(({ process }) => process)).size;
  const isReused = processCount < operations.length;
  return { size: processCount, doubt: isReused ? "reused-barrier" : undefined };
}
