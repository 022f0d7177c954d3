import { type Event, parentPath, sessionsProcess } from "../../model/index.ts";
import { programOf, type Tenure } from "../../model/recipes/index.ts";
import { unknownBlame } from "../blame.ts";
import type { BrokenGuarantee } from "../guarantee-check.ts";
import type { NamedOverlap, RuleReport } from "../sentences/index.ts";
import { nsPerMs } from "../time-units.ts";
import { ProgramTimeline } from "./program-timeline.ts";
import { SessionEnds } from "./session-ends.ts";

/*
 * Decides whether an overlap of two leaders, or of two holders of a lock, is tolerated. A client cannot know
 * at once that its session has expired. So it may be a *zombie* for a while, and keep its role without a
 * session. A *program* is somebody else's client, which runs as its own process and needs time to react.
 *
 *     violation                                        kind             own       programs: sessions
 *                                                                       clients   with   without
 *     live sessions: neither session had ended         two-holders      x         x
 *     ignored expiry: a zombie was told, and went on   unaware-holder   x         x
 *     late step-down: a program went on far too long   unaware-holder             x      x
 *     early takeover: the lease was still valid        two-holders                       x
 */

/** All thresholds, in session timeouts. */
const thresholds = {
  /** How long a program may keep its role beside a successor while it hears nothing from the servers. */
  silentGrace: 2,
  /** The same, after a server has reported the end of its session. */
  notifiedGrace: 1,
  /** The same, while it leaves. Curator's LeaderLatch sends its delete just before it calls its listeners. */
  leavingGrace: 0.25,
  /**
   * How long a lease surely lasts after its tenure began. Clients abandon a silent connection after two
   * thirds of the timeout, so the grant was at most that old when it arrived. A third of the lease was left,
   * and a quarter stays safely below that.
   */
  certainLease: 0.25,
};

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

/** What has no end lasts beyond all events. */
export function endIndex({ end }: { readonly end?: Event | undefined }): number {
  return end?.index ?? Infinity;
}

/** An overlap, and the role that both clients claim. */
interface RoleOverlap extends Overlap {
  readonly role: NamedOverlap["role"];
}

/** The rules for one kind of clients: a column of the table at the top. */
export interface OverlapRules {
  /** True if the older client had been asked to leave, and stepped down just after its successor began. */
  isHandOver(overlap: Overlap): boolean;
  /** Undefined if the overlap is tolerated. */
  findingFor(overlap: RoleOverlap): BrokenGuarantee | undefined;
}

/** Chooses the rules for the clients of a history. */
export function overlapRulesFor(events: readonly Event[]): OverlapRules {
  const program = programOf(events);
  if (program === undefined) return rulesForOwnClients(events, new SessionEnds(events));

  const timeline = new ProgramTimeline(events, program.sessionMs);
  const hasSessions = events.some(({ process }) => process === sessionsProcess);
  return hasSessions
    ? rulesForProgramsWithSessions(timeline, new SessionEnds(events))
    : rulesForProgramsWithoutSessions(timeline);
}

/** A model's client, or one of ours, needs no time to react. It must step down before anybody acts again. */
function rulesForOwnClients(events: readonly Event[], sessionEnds: SessionEnds): OverlapRules {
  const checkZombie = (overlap: RoleOverlap, zombie: Tenure): BrokenGuarantee | undefined => {
    const notice = noticeBeforeEnd(overlap, zombie, sessionEnds);
    if (notice === undefined || endsBeforeNextAction(zombie, notice, events)) return undefined;
    return reportIgnoredExpiry(overlap, zombie, notice);
  };
  return {
    isHandOver: () => false,
    findingFor(overlap) {
      const zombies = tenuresWithSession("ended", overlap, sessionEnds);
      if (zombies.length > 0) return unlessExcused(zombies.map((zombie) => checkZombie(overlap, zombie)));

      const mayHaveEnded = tenuresWithSession("perhaps ended", overlap, sessionEnds).length > 0;
      return reportLiveSessions(overlap, { isInDoubt: mayHaveEnded });
    },
  };
}

/** A program gets time to react. The history may lack the traffic of its session, and so miss the end. */
function rulesForProgramsWithSessions(timeline: ProgramTimeline, sessionEnds: SessionEnds): OverlapRules {
  const checkZombie = (overlap: RoleOverlap, zombie: Tenure): BrokenGuarantee | undefined => {
    const notice = noticeBeforeEnd(overlap, zombie, sessionEnds);
    const graceMs = thresholds.notifiedGrace * timeline.sessionMs;
    if (notice !== undefined && timeline.awakeMs(zombie.process, notice, overlap.end) > graceMs)
      return reportIgnoredExpiry(overlap, zombie, notice);
    return checkLateStepDown(overlap, zombie, timeline);
  };
  return {
    isHandOver: (overlap) => isProgramHandOver(overlap, timeline),
    findingFor(overlap) {
      const zombies = tenuresWithSession("ended", overlap, sessionEnds);
      if (zombies.length > 0) return unlessExcused(zombies.map((zombie) => checkZombie(overlap, zombie)));

      const mayHaveEnded = tenuresWithSession("perhaps ended", overlap, sessionEnds).length > 0;
      const hasTraffic = [overlap.older, overlap.newer].every(({ session }) =>
        sessionEnds.isRecorded(session),
      );
      return reportLiveSessions(overlap, { isInDoubt: mayHaveEnded || !hasTraffic });
    },
  };
}

/** A system without sessions shows no expiry, so only durations can decide. */
function rulesForProgramsWithoutSessions(timeline: ProgramTimeline): OverlapRules {
  return {
    isHandOver: (overlap) => isProgramHandOver(overlap, timeline),
    findingFor: (overlap) =>
      checkEarlyTakeover(overlap, timeline) ?? checkLateStepDown(overlap, overlap.older, timeline),
  };
}

/**
 * The tenures whose session was in this state when the overlap began. The newer tenure can be a zombie, too:
 * its session may have ended before its client made the claim.
 */
function tenuresWithSession(
  state: "ended" | "perhaps ended",
  { older, newer }: Overlap,
  sessionEnds: SessionEnds,
): readonly Tenure[] {
  return [older, newer].filter(({ session }) => sessionEnds.stateAt(session, newer.begin) === state);
}

/** One zombie that has stepped down in time excuses the overlap. Otherwise the first one is reported. */
function unlessExcused(findings: readonly (BrokenGuarantee | undefined)[]): BrokenGuarantee | undefined {
  return findings.includes(undefined) ? undefined : findings[0];
}

/** The event that told a zombie of its expiry. A notice that came only after the overlap does not count. */
function noticeBeforeEnd(overlap: Overlap, zombie: Tenure, sessionEnds: SessionEnds): Event | undefined {
  const notice = sessionEnds.noticeOf(zombie.session);
  return notice !== undefined && notice.index <= endIndex(overlap) ? notice : undefined;
}

function endsBeforeNextAction(zombie: Tenure, notice: Event, events: readonly Event[]): boolean {
  if (zombie.end === undefined) return false;
  const isAction = ({ type, f }: Event): boolean => type === "invoke" || f === "believes";
  const nextAction = events.find((event) => event.index > notice.index && isAction(event));
  return nextAction === undefined || zombie.end.index < nextAction.index;
}

function isProgramHandOver({ older, newer }: Overlap, timeline: ProgramTimeline): boolean {
  if (older.end === undefined) return false;
  const isLeaving = timeline.wasAskedToLeave(older.process, older.begin, newer.begin);
  const lateMs = timeline.awakeMs(older.process, newer.begin, older.end);
  return isLeaving && lateMs <= thresholds.leavingGrace * timeline.sessionMs;
}

/** The program keeps its claim for longer than any client library takes to give up a silent connection. */
function checkLateStepDown(
  overlap: RoleOverlap,
  zombie: Tenure,
  timeline: ProgramTimeline,
): BrokenGuarantee | undefined {
  const { sessionMs } = timeline;
  const awakeMs = timeline.awakeMs(zombie.process, overlap.newer.begin, overlap.end);
  if (awakeMs <= thresholds.silentGrace * sessionMs) return undefined;

  const isEndless = overlap.end === undefined;
  const details = { overlap: nameClients(overlap, zombie), awakeMs, sessionMs, isEndless };
  return withEvidence(overlap, { kind: "unaware-holder", details });
}

/** The newer tenure begins so soon after the older one that the older lease cannot have expired. */
function checkEarlyTakeover(overlap: RoleOverlap, timeline: ProgramTimeline): BrokenGuarantee | undefined {
  const { older, newer } = overlap;
  const { sessionMs } = timeline;
  const afterMs = Math.round((newer.begin.time - older.begin.time) / nsPerMs);
  if (afterMs >= thresholds.certainLease * sessionMs) return undefined;

  // A holder that was frozen or cut off may have received its grant late, when little of the lease was left.
  const earliestGrantNs = older.begin.time - sessionMs * nsPerMs;
  if (timeline.wasFrozenOrCutOff(older.process, earliestGrantNs, newer.begin.time)) return undefined;

  const details = {
    case: "role-within-session",
    overlap: nameClients(overlap, older),
    afterMs,
    sessionMs,
  } as const;
  return withEvidence(overlap, { kind: "two-holders", details });
}

function reportLiveSessions(overlap: RoleOverlap, { isInDoubt }: { isInDoubt: boolean }): BrokenGuarantee {
  const details = { case: "live-sessions", overlap: nameClients(overlap, overlap.older) } as const;
  const finding = withEvidence(overlap, { kind: "two-holders", details });
  return isInDoubt ? { ...finding, doubt: "session-unseen" } : finding;
}

function reportIgnoredExpiry(overlap: RoleOverlap, zombie: Tenure, notice: Event): BrokenGuarantee {
  const details = { case: "ignored-expiry", overlap: nameClients(overlap, zombie) } as const;
  return withEvidence(overlap, { kind: "unaware-holder", details }, notice);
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
