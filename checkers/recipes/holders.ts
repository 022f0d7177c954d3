import { type Event, parentPath, sessionsProcess } from "../../model/index.ts";
import {
  clientOfProgram,
  type Guarantee,
  oneLeader,
  programOf,
  type ProgramStart,
  type Tenure,
  tenuresIn,
} from "../../model/recipes/index.ts";
import { unknownBlame } from "../blame.ts";
import { type BrokenGuarantee, GuaranteeCheck } from "../guarantee-check.ts";
import type { NamedOverlap, RuleReport } from "../sentences/index.ts";
import type { Verdict } from "../verdict.ts";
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

/**
 * Checks that one client at a time leads, or holds a lock: in a model, a run or a program
 * (model/recipes/claims.ts).
 *
 * A client cannot know at once that its session has expired. So an overlap is tolerated if the history shows
 * that one of the two sessions had ended before, and its client steps down when it can know. Only a fencing
 * token prevents harm in that time. A system without sessions shows nothing of the kind, so durations decide
 * there. O(n log n) if few tenures overlap.
 */
export function checkHolders(events: readonly Event[], { name, meaning }: Guarantee): Verdict {
  const guarantee = new GuaranteeCheck(name, meaning);
  const tenures = tenuresIn(events);
  guarantee.checked(tenures.length);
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
  let checker: OverlapChecker | undefined;
  let tolerated = 0;
  let longestMs = 0;
  for (const overlap of overlaps) {
    checker ??= new OverlapChecker(events, guarantee.name === oneLeader.name ? "leader" : "lock");
    if (checker.isHandOver(overlap)) {
      guarantee.count("brief overlaps with a leaving leader");
      continue;
    }
    const finding = checker.findingFor(overlap);
    if (finding === undefined) {
      tolerated++;
      longestMs = Math.max(longestMs, checker.durationMs(overlap));
    } else guarantee.broken(finding);
  }
  guarantee.count("tolerated overlaps", tolerated);
  const verdict = guarantee.verdict("one at a time", "claims");
  if (verdict.verdict !== "holds" || tolerated === 0) return verdict;
  const remark = `${tolerated} overlapped with a client that did not know yet that its session had expired, for up to ${Math.ceil(longestMs)} ms`;
  return { ...verdict, detail: `${verdict.detail}; ${remark}: only a fencing token prevents harm then` };
}

function* findOverlaps(tenures: readonly Tenure[]): Generator<Overlap> {
  let open: Tenure[] = [];
  for (const newer of tenures) {
    open = open.filter((older) => endIndex(older) > newer.begin.index);
    for (const older of open) {
      if (older.key !== newer.key || (older.shared === true && newer.shared === true)) continue;
      yield { older, newer, end: endIndex(older) < endIndex(newer) ? older.end : newer.end };
    }
    open.push(newer);
  }
}

function endIndex({ end }: { readonly end?: Event | undefined }): number {
  return end?.index ?? Infinity;
}

/**
 * Decides whether an overlap is tolerated. A *zombie* is a tenure whose session has ended. A *program* is
 * somebody else's client, which runs as its own process and needs time to react.
 */
class OverlapChecker {
  readonly #events: readonly Event[];
  readonly #role: "leader" | "lock";
  /** Undefined if the clients are a model's, or our own. */
  readonly #program: ProgramStart | undefined;
  /** Undefined for a system without sessions. */
  readonly #ends: SessionEnds | undefined;
  /** By program: when it was frozen, and when it was cut off from the servers. */
  readonly #frozen: ReturnType<typeof pausesOf>;
  readonly #cut: ReturnType<typeof pausesOf>;
  readonly #leaves: readonly Event[];

  constructor(events: readonly Event[], role: "leader" | "lock") {
    this.#events = events;
    this.#role = role;
    this.#program = programOf(events);
    const hasSessions =
      this.#program === undefined || events.some(({ process }) => process === sessionsProcess);
    this.#ends = hasSessions ? new SessionEnds(events) : undefined;
    this.#frozen = pausesOf(events, "frozen", "awake");
    this.#cut = pausesOf(events, "cut", "mended");
    this.#leaves = events.filter(({ type, f }) => type === "invoke" && f === "leave");
  }

  durationMs(overlap: Overlap): number {
    return (this.#endNs(overlap) - overlap.newer.begin.time) / nsPerMs;
  }

  /** True if the older program had been asked to leave, and stepped down just after its successor began. */
  isHandOver({ older, newer }: Overlap): boolean {
    if (this.#program === undefined || older.end === undefined) return false;
    const client = clientOfProgram(older.process);
    const isLeaving = this.#leaves.some(
      ({ process, index }) => process === client && older.begin.index < index && index < newer.begin.index,
    );
    const lateMs = this.#awakeMs({ older, newer, end: older.end }, older, newer.begin.time);
    return isLeaving && lateMs <= graceTimeouts.leaving * this.#program.sessionMs;
  }

  /** Undefined if the overlap is tolerated. */
  findingFor(overlap: Overlap): BrokenGuarantee | undefined {
    const { older, newer } = overlap;
    const ends = this.#ends;
    if (ends === undefined)
      return this.#checkEarlyTakeover(overlap) ?? this.#checkLateStepDown(overlap, older);
    const states = [older, newer].map(({ session }) => ends.stateAt(session, newer.begin));
    const zombies = [older, newer].filter((_, i) => states[i] === "ended");
    if (zombies.length > 0) return this.#checkZombies(overlap, zombies);

    // Nothing shows that either session had ended. That is in doubt if the history could have missed an end.
    const details = { case: "live-sessions", overlap: this.#describeOverlap(overlap, older) } as const;
    const finding = withEvidence(overlap, { kind: "two-holders", details });
    const isUnseen =
      this.#program !== undefined && [older, newer].some(({ session }) => !ends.isRecorded(session));
    return isUnseen || states.includes("perhaps ended") ? { ...finding, doubt: "session-unseen" } : finding;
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
    const notice = this.#ends?.noticeOf(zombie.session);
    if (notice === undefined || notice.index > endIndex(overlap)) return undefined;
    const isInTime =
      this.#program === undefined
        ? this.#isWithdrawnAtOnce(zombie, notice)
        : this.#awakeMs(overlap, zombie, notice.time) <= graceTimeouts.notified * this.#program.sessionMs;
    if (isInTime) return undefined;
    const details = { case: "ignored-expiry", overlap: this.#describeOverlap(overlap, zombie) } as const;
    return withEvidence(overlap, { kind: "unaware-holder", details }, notice);
  }

  /** A model's client, or one of ours, needs no time to react: nobody acts in between. */
  #isWithdrawnAtOnce({ end }: Tenure, notice: Event): boolean {
    const acts = ({ type, f }: Event): boolean => type === "invoke" || f === "believes";
    const next = this.#events.find((event) => event.index > notice.index && acts(event));
    return end !== undefined && end.index < (next?.index ?? Infinity);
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
    const pauses = [this.#frozen, this.#cut].flatMap((byProgram) => byProgram.get(older.process) ?? []);
    const wasPaused = pauses.some(
      ({ from, to }) => to >= older.begin.time - sessionMs * nsPerMs && from <= newer.begin.time,
    );
    if (afterMs >= sessionMs / 4 || wasPaused) return undefined;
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
    return awakeFor({ from, to: this.#endNs(overlap) }, this.#frozen.get(process) ?? []) / nsPerMs;
  }

  #endNs({ end }: Overlap): number {
    return (end ?? this.#events.at(-1))!.time;
  }

  /** `first` is the client that a sentence speaks about. */
  #describeOverlap({ older, newer }: Overlap, first: Tenure): NamedOverlap {
    return { older: first.process, newer: (first === older ? newer : older).process, role: this.#role };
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
