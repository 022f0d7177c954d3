import { type Event, parentPath, sessionsProcess } from "../../../model/index.ts";
import { compareNumbers } from "../../../model/history/index.ts";
import {
  type Guarantee,
  type Tenure,
  clientOfProgram,
  isWaiting,
  oneLeader,
  programOf,
  tenuresIn,
  wasLost,
} from "../../../model/recipes/index.ts";
import type { BrokenGuarantee, GuaranteeCheck } from "../../verdicts/guarantee-check.ts";
import { nsPerMs } from "../../support/time-units.ts";
import type { Verdict } from "../../verdicts/verdict.ts";
import { unknownBlame } from "../../verdicts/blame.ts";
import type { NamedOverlap, RuleReport } from "../../verdicts/sentences/index.ts";
import { ProgramTimeline } from "./program-timeline.ts";
import { Sessions } from "./sessions.ts";
import { beginCheck, type CheckName } from "../../verdicts/checks/index.ts";
import { type Use, countContended } from "./contention.ts";

/**
 * Checks that one client at a time leads, or holds a lock: in a model, a run or a program
 * (model/recipes/claims.ts).
 *
 * A client cannot know at once that its session has expired. So an overlap is tolerated if the history shows
 * that one of the two sessions had ended before, and its client steps down when it can know. Only a fencing
 * token prevents harm in that time. A system without sessions shows nothing of the kind, so durations decide
 * there. O(n log n) if few tenures overlap.
 */
export function checkHolders(events: readonly Event[], { name }: Guarantee): Verdict {
  const guarantee = beginCheck(name as CheckName);
  const tenures = tenuresIn(events);
  guarantee.checked(tenures.length);
  // A program that loses each lock at once never overlaps with another, whatever it does.
  const claims = tenures
    .filter((tenure) => !wasLost(tenure))
    .map(({ key, process }): Use => ({ key, client: clientOfProgram(process) ?? process }));
  // A client that waits in vain is a contender too. Claims without a key are all about one role.
  const hasKeys = tenures.some(({ key }) => key !== undefined);
  const requests = events
    .filter(({ type, f }) => type === "invoke" && isWaiting(f))
    .map(({ value, process }): Use => ({ key: hasKeys ? value : undefined, client: process }));
  guarantee.covered(countContended(claims, [...claims, ...requests]));
  return checkOverlaps(guarantee, findOverlaps(tenures), events);
}

/**
 * Like `checkHolders`, for a caller that finds the overlaps itself. `events` may show the ends of sessions.
 */
export function checkOverlaps(
  guarantee: GuaranteeCheck,
  overlaps: Iterable<Overlap>,
  events: readonly Event[],
): Verdict {
  const role = guarantee.name === oneLeader.name ? "leader" : "lock";
  // The rules read the whole history, so they are made only if there is an overlap.
  let rules: OverlapRules | undefined;
  const toleratedDurationsMs: number[] = [];

  for (const overlap of overlaps) {
    rules ??= overlapRulesFor(events);
    const finding = rules({ ...overlap, role });
    if (finding === undefined) toleratedDurationsMs.push(durationMsOf(overlap, events));
    else guarantee.broken(finding);
  }

  guarantee.tolerate("overlaps with a zombie", toleratedDurationsMs.length);
  const verdict = guarantee.verdict("one at a time", "claims");
  if (verdict.verdict !== "holds" || toleratedDurationsMs.length === 0) return verdict;
  const longestOverlapMs = Math.ceil(toleratedDurationsMs.reduce((one, other) => Math.max(one, other)));
  const detail =
    `${verdict.detail}; ${toleratedDurationsMs.length} overlapped with a client that had yet to step down, ` +
    `for up to ${longestOverlapMs} ms: only a fencing token prevents harm then`;
  return { ...verdict, detail, evidence: { longestOverlapMs } };
}

function durationMsOf({ newer, end }: Overlap, events: readonly Event[]): number {
  const last = end ?? events.at(-1) ?? newer.begin;
  return (last.time - newer.begin.time) / nsPerMs;
}

/** The tenures come in the order of their beginnings. */
export function* findOverlaps(tenures: readonly Tenure[]): Generator<Overlap> {
  let openTenures: Tenure[] = [];
  for (const newer of tenures) {
    openTenures = openTenures.filter((olderTenure) => endIndex(olderTenure) > newer.begin.index);
    for (const older of openTenures) {
      if (!excludeEachOther(older, newer)) continue;
      const firstToEnd = endIndex(older) < endIndex(newer) ? older : newer;
      yield { older, newer, end: firstToEnd.end };
    }
    openTenures.push(newer);
  }
}

function excludeEachOther(one: Tenure, other: Tenure): boolean {
  const areBothReaders = one.shared === true && other.shared === true;
  return one.key === other.key && !areBothReaders;
}

/*
 * Decides whether an overlap of two leaders, or of two holders of a lock, is tolerated. A client cannot know
 * at once that its session has expired. So it may be a *zombie* for a while, and keep its role without a
 * session. A *program* is somebody else's client, which runs as its own process and needs time to react.
 *
 *     violation                                        kind             own       programs: sessions
 *                                                                       clients   with   without
 *     live sessions: neither session had ended         two-holders      x         x
 *     ignored expiry: a zombie was told, and went on   unaware-holder   x
 *     late step-down: a program outlasted its timeout  unaware-holder             x      x
 *     early takeover: the lease was still valid        two-holders                       x
 *
 * A program that relies on fencing may step down late. Its token must then be lower than its successor's.
 */

/**
 * How long a program may be awake and keep its role after its last contact with a server, in session
 * timeouts. The servers may end its session after one. The rest is a margin for its timers and its report.
 */
export const stepDownTimeoutsMax = 1.25;

/**
 * How long a lease surely lasts after its tenure began, in timeouts. Clients abandon a silent connection
 * after two thirds, so the grant was at most that old when it arrived. A quarter stays safely below the rest.
 */
const certainLease = 0.25;

/**
 * A *tenure* is the time in which a client claims to lead or to hold a lock. These two should exclude each
 * other:
 *
 *     older   |--------------|
 *     newer            |-----------|
 *     overlap          |-----|
 */
export interface Overlap {
  readonly older: Tenure;
  readonly newer: Tenure;
  /** Undefined if both last until the end of the history. */
  readonly end: Event | undefined;
  /**
   * For tenures that traffic implies: their election, and the response which shows that the older session
   * lived on.
   */
  readonly evidence?: { readonly path: string; readonly shownBy: Event };
  readonly doubt?: BrokenGuarantee["doubt"];
}

function endIndex({ end }: { readonly end?: Event | undefined }): number {
  return end?.index ?? Infinity;
}

interface RoleOverlap extends Overlap {
  readonly role: NamedOverlap["role"];
}

/** A column of the table at the top. Returns undefined if the overlap is tolerated. */
type OverlapRules = (overlap: RoleOverlap) => BrokenGuarantee | undefined;

function overlapRulesFor(events: readonly Event[]): OverlapRules {
  const program = programOf(events);
  if (program === undefined) return rulesForOwnClients(events, new Sessions(events));

  const timeline = new ProgramTimeline(events, program.sessionMs);
  const hasSessions = events.some(({ process }) => process === sessionsProcess);
  return hasSessions
    ? rulesForProgramsWithSessions(timeline, new Sessions(events))
    : rulesForProgramsWithoutSessions(timeline);
}

/** A model's client, or one of ours, needs no time to react. It must step down before anybody acts again. */
function rulesForOwnClients(events: readonly Event[], sessions: Sessions): OverlapRules {
  const checkZombie = (overlap: RoleOverlap, zombie: Tenure): BrokenGuarantee | undefined => {
    const notice = sessions.noticeOf(zombie.session);
    if (notice === undefined || notice.index > endIndex(overlap)) return undefined;
    if (endsBeforeNextAction(zombie, notice, events)) return undefined;
    const details = { case: "ignored-expiry", overlap: nameClients(overlap, zombie) } as const;
    return withEvidence(overlap, { kind: "unaware-holder", details }, notice);
  };
  return (overlap) => {
    const zombies = tenuresWithSession("ended", overlap, sessions);
    if (zombies.length > 0) return zombies.flatMap((zombie) => checkZombie(overlap, zombie) ?? [])[0];

    const mayHaveEnded = tenuresWithSession("perhaps ended", overlap, sessions).length > 0;
    return reportLiveSessions(overlap, { isInDoubt: mayHaveEnded });
  };
}

/** A program gets time to react. The history may lack the traffic of its session, and so miss the end. */
function rulesForProgramsWithSessions(timeline: ProgramTimeline, sessions: Sessions): OverlapRules {
  return (overlap) => {
    const zombies = tenuresWithSession("ended", overlap, sessions);
    if (zombies.length > 0 && isFenced(overlap, timeline))
      return checkFence(overlap, zombies.toSorted((a, b) => compareNumbers(a.token!, b.token!))[0]!);
    if (zombies.length > 0)
      return zombies.flatMap((zombie) => checkLateStepDown(overlap, zombie, timeline) ?? [])[0];

    const tenures = [overlap.older, overlap.newer];
    const mayHaveEnded = tenuresWithSession("perhaps ended", overlap, sessions).length > 0;
    const hasTraffic = tenures.every(({ session }) => sessions.isRecorded(session));
    if (mayHaveEnded || !hasTraffic) return reportLiveSessions(overlap, { isInDoubt: true });

    const renewed = tenures.find((tenure) => timeline.hasEmptyNewSession(tenure));
    if (renewed !== undefined) return reportTwoHolders("new-session", overlap, renewed);
    const isLeaving = timeline.wasAskedToLeave(overlap.older, overlap.newer.begin);
    return reportTwoHolders(isLeaving ? "leaving-leader" : "live-sessions", overlap, overlap.older);
  };
}

/** A system without sessions shows no expiry, so only durations can decide. */
function rulesForProgramsWithoutSessions(timeline: ProgramTimeline): OverlapRules {
  return (overlap) =>
    checkEarlyTakeover(overlap, timeline) ??
    (isFenced(overlap, timeline) ? undefined : checkOvertaken(overlap, timeline));
}

/**
 * A takeover shows that the older grant has ended. So the older client must step down in time, however soon
 * the newer one does. But a newer client that was frozen or cut off may claim with a grant that has expired.
 * Then only the overlap itself counts.
 */
function checkOvertaken(overlap: RoleOverlap, timeline: ProgramTimeline): BrokenGuarantee | undefined {
  const { older, newer } = overlap;
  const { sessionMs } = timeline;
  const end = mayHaveOldGrant(newer, newer.begin, timeline) ? overlap.end : older.end;
  const awakeMs = timeline.awakeMs(older.process, newer.begin, end);
  if (awakeMs <= stepDownTimeoutsMax * sessionMs) return undefined;
  const details = { case: "overtaken", overlap: nameClients(overlap, older), awakeMs, sessionMs } as const;
  return withEvidence(overlap, { kind: "unaware-holder", details });
}

/** A client that was frozen or cut off may have got its grant when little of the lease was left. */
function mayHaveOldGrant({ process, begin }: Tenure, until: Event, timeline: ProgramTimeline): boolean {
  return timeline.wasFrozenOrCutOff(process, begin.time - timeline.sessionMs * nsPerMs, until.time);
}

/**
 * The tenures whose session was in this state when the overlap began. The newer tenure can be a zombie, too:
 * its session may have ended before its client made the claim.
 */
function tenuresWithSession(
  state: "ended" | "perhaps ended",
  { older, newer }: Overlap,
  sessions: Sessions,
): readonly Tenure[] {
  return [older, newer].filter(({ session }) => sessions.stateAt(session, newer.begin) === state);
}

function isFenced({ older, newer }: Overlap, { reliesOnFencing }: ProgramTimeline): boolean {
  return reliesOnFencing && older.token !== undefined && newer.token !== undefined;
}

function endsBeforeNextAction(zombie: Tenure, notice: Event, events: readonly Event[]): boolean {
  if (zombie.end === undefined) return false;
  const isAction = ({ type, f }: Event): boolean => type === "invoke" || f === "believes";
  const nextAction = events.find((event) => event.index > notice.index && isAction(event));
  return nextAction === undefined || zombie.end.index < nextAction.index;
}

/** A resource that has seen the other client's token must be able to refuse the zombie's. */
function checkFence(overlap: RoleOverlap, zombie: Tenure): BrokenGuarantee | undefined {
  const { process, token = 0 } = zombie === overlap.older ? overlap.newer : overlap.older;
  const earlier = zombie.token ?? 0;
  if (compareNumbers(token, earlier) > 0) return undefined;
  const details = { case: "falling-fence", process, token, other: zombie.process, earlier } as const;
  return withEvidence(overlap, { kind: "falling-token", details });
}

/** The program keeps its claim when it can no longer know that its session lives. */
function checkLateStepDown(
  overlap: RoleOverlap,
  zombie: Tenure,
  timeline: ProgramTimeline,
): BrokenGuarantee | undefined {
  const { sessionMs } = timeline;
  // Without its traffic, we know only that its last contact came before the other claim.
  const contact = timeline.lastContact(zombie.session, endIndex(overlap)) ?? overlap.newer.begin;
  const awakeMs = timeline.awakeMs(zombie.process, contact, overlap.end);
  if (awakeMs <= stepDownTimeoutsMax * sessionMs) return undefined;

  const isEndless = overlap.end === undefined;
  const details = { overlap: nameClients(overlap, zombie), awakeMs, sessionMs, isEndless };
  return withEvidence(overlap, { kind: "unaware-holder", details });
}

/** The newer tenure begins so soon after the older one that the older lease cannot have expired. */
function checkEarlyTakeover(overlap: RoleOverlap, timeline: ProgramTimeline): BrokenGuarantee | undefined {
  const { older, newer } = overlap;
  const { sessionMs } = timeline;
  const afterMs = Math.round((newer.begin.time - older.begin.time) / nsPerMs);
  if (afterMs >= certainLease * sessionMs || mayHaveOldGrant(older, newer.begin, timeline)) return undefined;

  const details = {
    case: "role-within-session",
    overlap: nameClients(overlap, older),
    afterMs,
    sessionMs,
  } as const;
  return withEvidence(overlap, { kind: "two-holders", details });
}

function reportLiveSessions(overlap: RoleOverlap, { isInDoubt }: { isInDoubt: boolean }): BrokenGuarantee {
  const finding = reportTwoHolders("live-sessions", overlap, overlap.older);
  return isInDoubt ? { ...finding, doubt: "session-unseen" } : finding;
}

function reportTwoHolders(
  reason: "live-sessions" | "new-session" | "leaving-leader",
  overlap: RoleOverlap,
  culprit: Tenure,
): BrokenGuarantee {
  const details = { case: reason, overlap: nameClients(overlap, culprit) };
  return withEvidence(overlap, { kind: "two-holders", details });
}

/**
 * The two clients as a stored finding has them. Its keys are a part of the stable JSON, where `older` means
 * the client that should have stepped down, and `newer` means the other one.
 */
function nameClients({ older, newer, role }: RoleOverlap, shouldStepDown: Tenure): NamedOverlap {
  const other = shouldStepDown === older ? newer : older;
  return { older: shouldStepDown.process, newer: other.process, role };
}

function withEvidence(
  { older, newer, evidence, doubt }: Overlap,
  report: RuleReport,
  notice?: Event,
): BrokenGuarantee {
  const path = evidence?.path ?? (newer.znode && parentPath(newer.znode));
  return {
    ...report,
    at: newer.begin,
    with: [older.begin, older.end, notice, evidence?.shownBy],
    path,
    doubt,
    blame: unknownBlame,
  };
}
