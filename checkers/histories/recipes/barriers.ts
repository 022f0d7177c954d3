import {
  type Event,
  EventError,
  isRecord,
  isRefusal,
  type Json,
  type Operation,
  pairOperations,
} from "../../../model/index.ts";
import { programOf } from "../../../model/recipes/index.ts";
import { unknownBlame } from "../../verdicts/blame.ts";
import type { Doubt } from "../../verdicts/sentences/index.ts";
import type { Verdict } from "../../verdicts/verdict.ts";
import type { BrokenGuarantee, GuaranteeCheck } from "../../verdicts/guarantee-check.ts";
import { assignExits } from "./barrier-exits.ts";
import { type Arrival, assignRounds, type EarlyPass, inNoRound, type Rounds } from "./barrier-rounds.ts";
import { hasFaults } from "./contention.ts";
import { ProgramSessions } from "./program-sessions.ts";
import { SessionEnds, lossAfter, lossesOf, signsOfLife } from "./session-ends.ts";
import { placeOfEvent } from "../../verdicts/event-names.ts";
import { beginCheck } from "../../verdicts/checks/index.ts";
import { canonicalJson } from "../../../model/key-order.ts";
import { firstAtLeast, searchIndex } from "../../../model/ascending.ts";

const lateShown = 20;

/**
 * Double barriers: `enter` and `leave` with `value` = the barrier's name or {barrier, size}. Nobody enters
 * before `size` participants have begun to enter (by default, all processes in the history). Nobody leaves
 * before all who entered have begun to leave. In both cases, max(call) <= min(return).
 *
 * An operation that returns `false` has begun, but did not get through. Others may count it, until its process
 * tries again. A barrier may be reused, and the history does not say which operations met, so they are assigned
 * to rounds. If each process leaves only after it has entered, those who enter together must leave together.
 * Otherwise a participant may leave as another process, as with a pool of threads.
 *
 * Nobody waits for a participant to leave if its `enter` was not answered, or if its process `lost` its
 * session before its next `enter`, because its znode may be gone. The same applies if the session of its
 * `leave` has ended without a further sign of life: a client cannot know at once that it has lost its place.
 */
export function checkBarriers(events: readonly Event[]): Verdict[] {
  const guarantee = beginCheck("double-barrier");
  const isOfPrograms = programOf(events) !== undefined;
  const operations = barrierOperations(events, isOfPrograms);

  const dropouts = findDropouts(events, operations, isOfPrograms ? lossTestOf(events) : () => false);
  const excuse = excuseBySessions(events);

  for (const [name, group] of byBarrier(operations)) {
    const entries = group.filter(({ f }) => f === "enter");
    const { size, doubt: ofSize } = inferSize(entries.length > 0 ? entries : group);
    const { enter, leave } = arrivalsOf(group, size, dropouts);
    const isMixed = hasMixedSizes(enter, size);
    const doubt = ofSize ?? (isMixed ? "mixed-sizes" : undefined);
    // A participant whose znode vanishes lets the others leave sooner, but never enter sooner. So only the
    // exits get excuses.
    checkRounds({ key: `enter ${name}`, arrivals: enter, doubt }, guarantee);
    const exits = { key: `leave ${name}`, arrivals: withLongerSpares(leave), doubt, excuse };
    checkRounds(isMixed ? exits : { ...exits, entries: enter }, guarantee);
  }
  return [guarantee.verdict("nobody passes a barrier before all have arrived", "barriers")];
}

/**
 * The entries and exits that did not fail. A refused one has begun but not passed, so it is kept, and
 * counts as failed. A program refuses with a failure, too.
 */
function barrierOperations(events: readonly Event[], isOfPrograms: boolean): Operation[] {
  const operations: Operation[] = [];
  for (const operation of pairOperations(events)) {
    const { f, completion } = operation;
    if (f !== "enter" && f !== "leave") continue;
    if (completion?.type === "fail" && !isOfPrograms) continue;
    const isRefused = completion?.type === "ok" && isRefusal(completion.value);
    operations.push(isRefused ? { ...operation, completion: { ...completion, type: "fail" } } : operation);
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

/** The stays at one barrier, in call order. A dropout that a round can have waits at the exit from its entry on. */
function arrivalsOf(
  operations: readonly Operation[],
  usualSize: number,
  dropouts: ReadonlySet<Operation>,
): Record<"enter" | "leave", readonly Arrival[]> {
  const ends = endsOfStays(operations);
  const enter: Arrival[] = [];
  const leave: Arrival[] = [];
  const lastEntries = new Map<Event["process"], Arrival>();
  // One who is inside with a smaller size has opened the barrier for all.
  const insideBySize = new Map<number, Set<Event["process"]>>();
  for (const operation of operations) {
    const { f, process, invocation, completion } = operation;
    for (const [size, inside] of insideBySize)
      if (inside.delete(process) && inside.size === 0) insideBySize.delete(size);
    const ownSize = declaredSize(operation) ?? usualSize;
    if (f === "enter" && completion?.type === "ok")
      insideBySize.getOrInsertComputed(ownSize, () => new Set()).add(process);

    const entry = f === "leave" ? lastEntries.get(process) : undefined;
    if (entry !== undefined && dropouts.has(entry.operation)) continue;
    const end = ends.get(operation)!;
    const arrival: Arrival = {
      operation,
      from: invocation.index,
      since: entry?.since ?? invocation.index,
      size: entry?.size ?? Math.min(ownSize, ...insideBySize.keys()),
      ...(completion?.type === "ok"
        ? { outcome: "passed", until: completion.index }
        : { outcome: "not passed", until: end }),
    };
    (f === "enter" ? enter : leave).push(arrival);
    if (f === "enter") lastEntries.set(process, arrival);
    if (dropouts.has(operation)) leave.push({ ...arrival, outcome: "lost", until: end });
  }
  const unmet = new Set(inNoRound(enter).map(({ operation }) => operation));
  // After a timeout, a client may leave as another process, although it never got in.
  const counts = ({ operation }: Arrival): boolean =>
    !unmet.has(operation) || operation.completion?.type === "info";
  return { enter, leave: leave.filter(counts) };
}

/** Whether participants that may have met wait for different numbers. Then a round can have any of them. */
function hasMixedSizes(entries: readonly Arrival[], usualSize: number): boolean {
  const lastEnds = new Map<number, number>();
  for (const { operation, since, until, size } of entries) {
    if (size !== (declaredSize(operation) ?? usualSize)) return true;
    if (lastEnds.entries().some(([other, end]) => other !== size && end > since)) return true;
    lastEnds.set(size, Math.max(until, lastEnds.get(size) ?? 0));
  }
  return false;
}

/** Who has begun to leave, or is lost, holds up nobody who had entered by the end of that stay. */
function withLongerSpares(exits: readonly Arrival[]): readonly Arrival[] {
  const passes = exits
    .filter(({ outcome }) => outcome === "passed")
    .sort((one, other) => one.since - other.since);
  const lastReturns = [0];
  for (const { until } of passes) lastReturns.push(Math.max(until, lastReturns.at(-1)!));
  return exits.map((exit) => {
    if (exit.outcome === "passed") return exit;
    const enteredCount = searchIndex(passes, ({ since }) => since >= exit.until);
    return { ...exit, until: Math.max(exit.until, lastReturns[enteredCount]!) };
  });
}

/** For each operation: when its process begins the same again, or has passed the barrier's other side. */
function endsOfStays(operations: readonly Operation[]): ReadonlyMap<Operation, number> {
  const ends = new Map<Operation, number>();
  const next = new Map<Event["process"], Record<string, number>>();
  for (const operation of operations.toReversed()) {
    const { f, process, invocation, completion } = operation;
    const own = next.getOrInsertComputed(process, () => ({}));
    ends.set(operation, own[f] ?? Infinity);
    own[f] = invocation.index;
    if (completion?.type === "ok") own[f === "enter" ? "leave" : "enter"] = completion.index;
  }
  return ends;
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

/** Lets the others count an exit from its session's last sign of life on: if that has ended, or if it may have. */
type Excuse = (exit: Arrival, session: "ended" | "unknown") => Arrival;

function excuseBySessions(events: readonly Event[]): Excuse {
  // These read the whole history, so they are made only if somebody is late.
  let lastSigns: ReadonlyMap<string, number> | undefined;
  let ends: SessionEnds | undefined;
  return (exit, state) => {
    const { session } = exit.operation.invocation;
    if (session === undefined) return exit;
    lastSigns ??= signsOfLife(events);
    ends ??= new SessionEnds(events);
    if (state === "ended" && ends.endOf(session) === Infinity) return exit;
    const entered = exit.since < exit.from ? exit.since : -1;
    return { ...exit, from: Math.min(exit.from, Math.max(entered, lastSigns.get(session) ?? -1)) };
  };
}

/** The entries to a barrier, or the exits from it. */
interface Phase extends Pick<BarrierSize, "doubt"> {
  readonly key: string;
  /** In call order. */
  readonly arrivals: readonly Arrival[];
  readonly excuse?: Excuse;
  /** Of exits: the entries whose rounds they must keep. */
  readonly entries?: readonly Arrival[];
}

/** Reports the first operation that returns before its round is full. */
function checkRounds(phase: Phase, guarantee: GuaranteeCheck): void {
  const { arrivals, excuse, entries } = phase;
  const assign = (all: readonly Arrival[]): Rounds =>
    entries ? assignExits(all, entries) : assignRounds(all);
  // Nobody can pass a barrier for one too early.
  if (arrivals.some(({ outcome, size }) => outcome === "passed" && size > 1)) guarantee.checked();

  let rounds = assign(arrivals);
  if ("earlyPass" in rounds && excuse) rounds = assign(arrivals.map((exit) => excuse(exit, "ended")));
  if ("lostCount" in rounds) return guarantee.tolerate("lost participants", rounds.lostCount);

  const atBest = excuse ? assign(arrivals.map((exit) => excuse(exit, "unknown"))) : rounds;
  guarantee.broken(
    "earlyPass" in atBest
      ? {
          ...reportEarlyPass(phase, atBest.earlyPass),
          doubt: atBest.isUndecided ? "many-rounds" : doubtAbout(phase, atBest.earlyPass),
        }
      : { ...reportEarlyPass(phase, rounds.earlyPass), doubt: "unseen-expiry" },
  );
}

function doubtAbout(
  { arrivals, doubt, entries = [] }: Phase,
  { pass, size, count }: EarlyPass,
): Doubt | undefined {
  if (doubt !== undefined) return doubt;
  const begun = arrivals.filter(({ from }) => from < pass.until).map(({ operation }) => operation.process);
  // A retry may pass at once, because its first attempt has already met the others.
  const isRetry = new Set(begun).size >= size && mayHaveRetry([pass], arrivals);
  // It then seems to have entered with a later round.
  const inside = entries.filter(({ outcome, from }) => outcome === "passed" && from < pass.until);
  return isRetry || (count === undefined && mayHaveRetry(inside, entries)) ? "unanswered-arrival" : undefined;
}

function reportEarlyPass(
  { key: barrier, arrivals }: Phase,
  { pass, count, size }: EarlyPass,
): BrokenGuarantee {
  const latecomers = arrivals.filter(({ from, outcome }) => from > pass.until && outcome !== "lost");
  const { process, invocation, completion } = pass.operation;
  return {
    kind: "barrier-passed-early",
    details: { process, barrier, passed: placeOfEvent(completion!), there: count, size },
    at: completion!,
    with: [invocation, ...latecomers.slice(0, lateShown).map(({ operation }) => operation.invocation)],
    blame: unknownBlame,
  };
}

/** As in Jepsen, a client whose operation was not answered continues under another process number. */
function mayHaveRetry(passes: readonly Arrival[], arrivals: readonly Arrival[]): boolean {
  const calls = passes.map(({ operation }) => operation.invocation.index);
  return arrivals.some(({ operation: { process, invocation, completion }, outcome, until }) => {
    if (outcome !== "not passed" || typeof process !== "number") return false;
    if (completion?.type === "fail") return calls[firstAtLeast(calls, until)] === until;
    return invocation.index <= (calls.at(-1) ?? -1);
  });
}

function barrierName(value: Json): string {
  if (!isRecord(value)) return canonicalJson(value);
  return canonicalJson(value["barrier"] ?? value["name"] ?? null);
}

/** Throws InputError for a size that is not a positive integer. */
function declaredSize({ invocation: { value, index } }: Operation): number | undefined {
  const size = isRecord(value) ? (value["size"] ?? undefined) : undefined;
  if (size === undefined || (typeof size === "number" && Number.isInteger(size) && size >= 1)) return size;
  throw new EventError(
    index,
    `the size of a barrier is ${JSON.stringify(size)}; expected a positive integer`,
    "Give the number of participants, without quotes.",
  );
}

interface BarrierSize {
  readonly size: number;
  /** Why the real size may differ. */
  readonly doubt: Doubt | undefined;
}

/**
 * The size for calls that give none: the least that another gives; otherwise the number of processes, which is certain only if the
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
