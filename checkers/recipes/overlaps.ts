import { type Event, parentPath, sessionsProcess } from "../../model/index.ts";
import { clientOfProgram, programOf, type ProgramStart, type Tenure } from "../../model/recipes/index.ts";
import { unknownBlame } from "../blame.ts";
import type { BrokenGuarantee } from "../guarantee-check.ts";
import type { NamedOverlap, RuleReport } from "../sentences/index.ts";
import { nsPerMs } from "../time-units.ts";
import { awakeFor, pausesOf } from "./program-pauses.ts";
import { SessionEnds } from "./session-ends.ts";

/** How long a program that is not frozen may keep its role beside a successor, in session timeouts. */
const graceTimeouts = {
  /** While it hears nothing from the servers. */
  silence: 2,
  /** After a server has reported the end of its session. */
  notified: 1,
  /** While it leaves. Curator's LeaderLatch sends its delete just before it calls its listeners. */
  leaving: 0.25,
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

/**
 * Decides whether an overlap is tolerated. A client cannot know at once that its session has expired. So it
 * may be a *zombie* for a while, and keep its tenure without a session. These are the violations:
 *
 *     neither session had ended                           two-holders
 *     a zombie was told of its expiry, and continued      unaware-holder
 *     a zombie was not told, and continued far too long   unaware-holder
 *
 * A *program* is somebody else's client, which runs as its own process and needs time to react.
 */
export class OverlapChecker {
  readonly #events: readonly Event[];
  readonly #role: "leader" | "lock";
  /** Undefined if the clients are a model's, or our own. */
  readonly #program: ProgramStart | undefined;
  /** Undefined for a system without sessions. */
  readonly #sessionEnds: SessionEnds | undefined;
  /** By program: when it was frozen, and when it was cut off from the servers. */
  readonly #freezes: ReturnType<typeof pausesOf>;
  readonly #partitions: ReturnType<typeof pausesOf>;
  readonly #leaveRequests: readonly Event[];

  constructor(events: readonly Event[], role: "leader" | "lock") {
    this.#events = events;
    this.#role = role;
    this.#program = programOf(events);
    // Models and our own clients always have sessions. A program has them only if the history records some.
    const hasSessions =
      this.#program === undefined || events.some(({ process }) => process === sessionsProcess);
    this.#sessionEnds = hasSessions ? new SessionEnds(events) : undefined;
    this.#freezes = pausesOf(events, "frozen", "awake");
    this.#partitions = pausesOf(events, "cut", "mended");
    this.#leaveRequests = events.filter(({ type, f }) => type === "invoke" && f === "leave");
  }

  durationMs(overlap: Overlap): number {
    return (this.#endNs(overlap) - overlap.newer.begin.time) / nsPerMs;
  }

  /** True if the older program had been asked to leave, and stepped down just after its successor began. */
  isHandOver({ older, newer }: Overlap): boolean {
    if (this.#program === undefined || older.end === undefined) return false;
    const client = clientOfProgram(older.process);
    const isBeforeTakeover = ({ index }: Event): boolean =>
      older.begin.index < index && index < newer.begin.index;
    const isLeaving = this.#leaveRequests.some(
      (request) => request.process === client && isBeforeTakeover(request),
    );

    const lateMs = this.#awakeMs({ older, newer, end: older.end }, older, newer.begin.time);
    return isLeaving && lateMs <= graceTimeouts.leaving * this.#program.sessionMs;
  }

  /** Undefined if the overlap is tolerated. */
  findingFor(overlap: Overlap): BrokenGuarantee | undefined {
    const { older, newer } = overlap;
    const sessionEnds = this.#sessionEnds;
    // A system without sessions shows no expiry, so only durations can decide.
    if (sessionEnds === undefined)
      return this.#checkEarlyTakeover(overlap) ?? this.#checkLateStepDown(overlap, older);

    // The newer tenure can be the zombie, too: its session may have ended before its client made the claim.
    const zombies = [older, newer].filter(
      ({ session }) => sessionEnds.stateAt(session, newer.begin) === "ended",
    );
    return zombies.length > 0
      ? this.#checkZombies(overlap, zombies)
      : this.#reportLiveSessions(overlap, sessionEnds);
  }

  /**
   * Nothing shows that either session had ended. That is in doubt if the history could have missed an end.
   */
  #reportLiveSessions(overlap: Overlap, sessionEnds: SessionEnds): BrokenGuarantee {
    const { older, newer } = overlap;
    const details = { case: "live-sessions", overlap: this.#describeOverlap(overlap, older) } as const;
    const finding = withEvidence(overlap, { kind: "two-holders", details });

    const mayHaveEndedUnseen = ({ session }: Tenure): boolean => {
      const lacksTraffic = this.#program !== undefined && !sessionEnds.isRecorded(session);
      return lacksTraffic || sessionEnds.stateAt(session, newer.begin) === "perhaps ended";
    };
    return [older, newer].some(mayHaveEndedUnseen) ? { ...finding, doubt: "session-unseen" } : finding;
  }

  /** One zombie that has stepped down in time excuses the overlap. Otherwise the first one is reported. */
  #checkZombies(overlap: Overlap, zombies: readonly Tenure[]): BrokenGuarantee | undefined {
    const findings = zombies.map(
      (zombie) => this.#checkIgnoredExpiry(overlap, zombie) ?? this.#checkLateStepDown(overlap, zombie),
    );
    const isExcused = findings.some((finding) => finding === undefined);
    return isExcused ? undefined : findings[0];
  }

  /** The client keeps its claim, although it was told that its session has ended. */
  #checkIgnoredExpiry(overlap: Overlap, zombie: Tenure): BrokenGuarantee | undefined {
    const notice = this.#sessionEnds?.noticeOf(zombie.session);
    // The client cannot be blamed for ignoring a notice that came only after the overlap.
    if (notice === undefined || notice.index > endIndex(overlap)) return undefined;
    if (this.#reactsInTime(overlap, zombie, notice)) return undefined;

    const details = { case: "ignored-expiry", overlap: this.#describeOverlap(overlap, zombie) } as const;
    return withEvidence(overlap, { kind: "unaware-holder", details }, notice);
  }

  #reactsInTime(overlap: Overlap, zombie: Tenure, notice: Event): boolean {
    if (this.#program !== undefined) {
      return this.#awakeMs(overlap, zombie, notice.time) <= graceTimeouts.notified * this.#program.sessionMs;
    }

    // A model's client, or one of ours, needs no time to react. It must step down before anybody acts again.
    if (zombie.end === undefined) return false;
    const isAction = ({ type, f }: Event): boolean => type === "invoke" || f === "believes";
    const nextAction = this.#events.find((event) => event.index > notice.index && isAction(event));
    return nextAction === undefined || zombie.end.index < nextAction.index;
  }

  /** The program keeps its claim for longer than any client library takes to give up a silent connection. */
  #checkLateStepDown(overlap: Overlap, zombie: Tenure): BrokenGuarantee | undefined {
    if (this.#program === undefined) return undefined;
    const { sessionMs } = this.#program;
    const awakeMs = this.#awakeMs(overlap, zombie, overlap.newer.begin.time);
    if (awakeMs <= graceTimeouts.silence * sessionMs) return undefined;

    const details = {
      overlap: this.#describeOverlap(overlap, zombie),
      awakeMs,
      sessionMs,
      isEndless: overlap.end === undefined,
    };
    return withEvidence(overlap, { kind: "unaware-holder", details });
  }

  /**
   * For a system without sessions: reports a takeover within a quarter of the timeout after the older tenure
   * began. Its lease cannot have expired by then. Clients abandon a silent connection after two thirds of the
   * timeout, so the grant was at most that old when it arrived, unless the holder was frozen or cut off.
   * So a third of the lease was left, and a quarter stays safely below that.
   */
  #checkEarlyTakeover(overlap: Overlap): BrokenGuarantee | undefined {
    const { older, newer } = overlap;
    const sessionMs = this.#program?.sessionMs ?? 0;
    const afterMs = Math.round((newer.begin.time - older.begin.time) / nsPerMs);
    if (afterMs >= sessionMs / 4) return undefined;

    // A holder that was frozen or cut off may have received its grant late, when little of the lease was
    // left.
    const earliestGrantNs = older.begin.time - sessionMs * nsPerMs;
    const pauses = [this.#freezes, this.#partitions].flatMap(
      (byProgram) => byProgram.get(older.process) ?? [],
    );
    const wasPaused = pauses.some(({ from, to }) => to >= earliestGrantNs && from <= newer.begin.time);
    if (wasPaused) return undefined;

    const details = {
      case: "role-within-session",
      overlap: this.#describeOverlap(overlap, older),
      afterMs,
      sessionMs,
    } as const;
    return withEvidence(overlap, { kind: "two-holders", details });
  }

  /** For how long the tenure's program was not frozen, between `from` (in ns) and the end of the overlap. */
  #awakeMs(overlap: Overlap, { process }: Tenure, from: number): number {
    return awakeFor({ from, to: this.#endNs(overlap) }, this.#freezes.get(process) ?? []) / nsPerMs;
  }

  #endNs({ end }: Overlap): number {
    return (end ?? this.#events.at(-1))!.time;
  }

  /** A sentence speaks about the client in the field `older`, so the subject goes there in either case. */
  #describeOverlap({ older, newer }: Overlap, subject: Tenure): NamedOverlap {
    const other = subject === older ? newer : older;
    return { older: subject.process, newer: other.process, role: this.#role };
  }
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
