import { createsEphemeral } from "../../../../model/sequential/znodes/index.ts";
import { epochOf } from "../../../../model/zxid.ts";
import { searchIndex } from "../../../../model/ascending.ts";
import { appendTo } from "../../../support/collections.ts";
import { nsPerMs } from "../../../support/time-units.ts";
import { unknownBlame } from "../../../verdicts/blame.ts";
import type { BrokenGuarantee, GuaranteeCheck } from "../../../verdicts/guarantee-check.ts";
import { EventReference } from "../../../verdicts/recorded-events.ts";
import type { Tolerance } from "../../../verdicts/tolerances/index.ts";
import { responseOf } from "../history/moments.ts";
import { isUnknownSession, type ZnodeCall, unknownServer } from "../history/calls.ts";
import type { OtherResponse, SessionCall, ZookeeperHistory } from "../history/zookeeper-history.ts";
import { Closes, expirySlackMsDefault } from "./closes.ts";

/*
 * A session's timeout counts from the last time at which the leader heard of it. A history shows only when a
 * server served it. So an early end has one of three kinds of evidence:
 *
 * - It came within the timeout after the session was *opened*. A quorum has committed the opening, so no
 *   fault explains that.
 * - It came within the timeout after a request of which the leader *must have heard* (see `#findContact`).
 * - It came within half the timeout after a request was *served*. That is `unknown`, because that server may
 *   have been cut off from its leader.
 *
 * A recorded fault explains the last two. A follower reports its sessions only with its next ping, which a
 * fault can prevent. And a deposed leader extends a session that the new one expires (seen on 3.9.5). But a
 * fault explains nothing if writes flowed through the session's server all along, and pings with them.
 */

/** A session that has ended without being closed. */
export interface Expiry {
  readonly session: string;
  /** The index of the response or event that shows it. */
  readonly seenAt: number;
}

export interface EarlyEndOptions {
  /** False if the history may lack requests, as a capture does. */
  readonly isWhole: boolean;
  readonly hasOneClock: boolean;
  /** True if the history has every fault that the servers suffered. */
  readonly hasAllFaults?: boolean | undefined;
  /** What a run knows of all its servers. By default, the history decides. */
  readonly localSessions?: boolean | undefined;
  /** The expiries that the tree or the log shows. Those that clients were told are added. */
  readonly expiries?: readonly Expiry[] | undefined;
  readonly slackMs?: number | undefined;
}

/** Two ticks of zoo_sample.cfg. It is assumed if the history lacks the handshake. */
const shortestTimeoutMs = 4000;

type Handshake = SessionCall & { readonly event: { readonly f: "connect" } };

/** An expiry, with what led up to it. */
interface SessionEnd extends Expiry {
  readonly seenNs: number;
  readonly timeoutMs: number;
  readonly opening: Handshake | undefined;
  /** The responses to the requests that it sent within its last timeout, in the order of the requests. */
  readonly recent: readonly OtherResponse[];
}

/** Finds the sessions that have ended too early. */
export class EarlyEnds {
  readonly #history: ZookeeperHistory;
  readonly #options: EarlyEndOptions;
  readonly #guarantee: GuaranteeCheck;
  readonly #closes: Closes;
  readonly #sessionEvents: ReadonlyMap<string, readonly SessionCall[]>;
  readonly #unjudged = new Set<string>();
  #globalServers: ReadonlySet<string> | undefined;

  constructor(history: ZookeeperHistory, options: EarlyEndOptions, guarantee: GuaranteeCheck) {
    this.#history = history;
    this.#options = options;
    this.#guarantee = guarantee;
    this.#closes = Closes.of(history);
    this.#sessionEvents = Map.groupBy(history.sessions, ({ event }) => event.session);
  }

  /** Reports its findings. Returns the sessions that it has examined, and those whose end it cannot judge. */
  check(): { readonly examined: readonly string[]; readonly unjudged: ReadonlySet<string> } {
    const examined: string[] = [];
    for (const end of this.#findEnds()) {
      const finding = this.#beforeFirstTimeout(end) ?? this.#whileServed(end);
      examined.push(end.session);
      if (finding === undefined) continue;
      if (this.#mayBeLocal(end)) this.#leaveUnjudged(end, "ends of local sessions");
      else if (this.#closes.explain(end.session, end.seenNs, this.#options.slackMs))
        this.#leaveUnjudged(end, "expiries after a close");
      else this.#guarantee.broken({ ...finding, blame: unknownBlame, session: end.session });
    }
    return { examined, unjudged: this.#unjudged };
  }

  /** Faults and local sessions can explain most ends of a healthy run, so their share has no limit. */
  #leaveUnjudged({ session }: SessionEnd, tolerance: Tolerance): undefined {
    this.#unjudged.add(session);
    return this.#tolerate(tolerance);
  }

  /** The first sign of each session's end, in order. Seeing it late cannot cause a false finding. */
  #findEnds(): readonly SessionEnd[] {
    const { answered, otherResponses, sessions, events } = this.#history;
    const reports = sessions.filter(({ event }) => event.f === "session-expired");
    // A recorder that leaves out the handshakes may leave out the closes, too.
    const shown = this.#options.expiries?.filter(({ session }) => this.#handshakesOf(session).length > 0);
    const signs = [
      ...(shown ?? []),
      ...reports.map(({ index, event }) => ({ session: event.session, seenAt: index })),
      ...answered
        .filter(isRefusalOfSession)
        .map(({ session, completedAt }) => ({ session, seenAt: completedAt })),
    ].sort((a, b) => a.seenAt - b.seenAt);
    const firstSigns = Map.groupBy(signs, ({ session }) => session);
    if (firstSigns.size === 0) return [];

    const served = new Map<string, OtherResponse[]>();
    for (const call of answered)
      if (firstSigns.has(call.session) && !call.error?.startsWith("Session"))
        appendTo(served, call.session, responseOf(call));
    for (const other of otherResponses)
      if (firstSigns.has(other.session)) appendTo(served, other.session, other);

    return [...firstSigns].map(([session, [first]]) => {
      const { seenAt } = first!;
      const seenNs = events.timeAt(seenAt);
      const handshakes = this.#handshakesOf(session).filter(({ index }) => index < seenAt);
      const timeoutMs = handshakes.at(-1)?.event.timeoutMs ?? shortestTimeoutMs;
      const recent = (served.get(session) ?? [])
        .filter(({ invokedAt }) => invokedAt < seenAt && this.#msBetween(invokedAt, seenAt) < timeoutMs)
        .sort((a, b) => a.invokedAt - b.invokedAt);
      const opening = handshakes.findLast(({ event }) => !event.resumed);
      return { session, seenAt, seenNs, timeoutMs, opening, recent };
    });
  }

  #beforeFirstTimeout({ session, seenAt, opening }: SessionEnd): BrokenGuarantee | undefined {
    if (opening === undefined) {
      this.#guarantee.count("in part");
      return undefined;
    }
    const { timeoutMs } = opening.event;
    const afterMs = this.#msBetween(opening.index, seenAt);
    if (afterMs >= timeoutMs) return undefined;
    if (afterMs >= timeoutMs - (this.#options.slackMs ?? expirySlackMsDefault))
      return this.#tolerate("slightly early expiries");
    return {
      kind: "early-expiry",
      details: { session, timeoutMs, afterMs },
      at: this.#refer(seenAt),
      with: [this.#refer(opening.index)],
      doubt: this.#shareClock(opening.index, seenAt) ? undefined : "unknown-clocks",
    };
  }

  #whileServed(end: SessionEnd): BrokenGuarantee | undefined {
    const { session, seenAt, seenNs, timeoutMs, recent } = end;
    const [first, last] = [recent[0], recent.at(-1)];
    if (first === undefined || last === undefined) return undefined;
    // The timeout before the first request must be free of faults, too.
    const { faults } = this.#history;
    const fromNs = seenNs - 2 * timeoutMs * nsPerMs;
    const isNearFault = faults.overlap(fromNs, seenNs);
    const mayHaveStalled = isNearFault || this.#options.hasAllFaults !== true;
    const write = faults.selectiveOverlap(fromNs, seenNs)
      ? undefined
      : this.#findContact(end, mayHaveStalled);

    const at = this.#refer(seenAt);
    if (write !== undefined) {
      const afterNs = this.#msBetween(first.invokedAt, seenAt) * nsPerMs;
      return {
        kind: "live-session-expired",
        details: {
          session,
          timeoutNs: timeoutMs * nsPerMs,
          afterNs: Math.round(afterNs),
          server: first.server,
        },
        at,
        with: [this.#refer(first.index), write.reply, this.#refer(last.index)],
      };
    }

    if (isNearFault) return this.#leaveUnjudged(end, "expiries near faults");

    // The server served the request some time after it was sent, so this can only overstate the silence.
    const afterMs = this.#msBetween(last.invokedAt, seenAt);
    if (afterMs >= timeoutMs / 2) return this.#tolerate("expiries after half a timeout");
    return {
      kind: "live-session-expired",
      details: { case: "busy-session-expired", session, afterMs, server: last.server },
      at,
      with: [this.#refer(last.invokedAt)],
      doubt: "unseen-partition",
    };
  }

  /**
   * A write which proves that the leader has heard of the session's first recent request, and so has renewed
   * its timeout. A leader asks each follower for its sessions twice in a tick, and a timeout is at least two
   * ticks. So the write must have gone through the session's server a quarter of the timeout later, or more.
   * And the session must have been served after it, all in one epoch.
   *
   * Near a fault, or if faults may be missing from the history, the leader or the link may have stood still
   * until that write. Then it must come half a timeout later and be quick, and the server must have applied
   * transactions all that time.
   */
  #findContact({ session, recent, timeoutMs }: SessionEnd, mayHaveStalled: boolean): ZnodeCall | undefined {
    const { isWhole } = this.#options;
    const [first, last] = [recent[0]!, recent.at(-1)!];
    const isThere = ({ server, zxid }: ZnodeCall | OtherResponse): boolean =>
      server === first.server && epochOf(zxid) === epochOf(first.zxid);
    if (!isWhole || this.#handshakesOf(session).length === 0) return undefined;
    if (first.server === unknownServer || first.zxid <= 0 || !recent.every(isThere)) return undefined;

    const { answered } = this.#history;
    const after = (index: number): number => searchIndex(answered, ({ completedAt }) => completedAt > index);
    const pingMs = timeoutMs / 4;
    let newest = first;
    for (const call of answered.slice(after(first.index), after(last.invokedAt)).filter(isThere)) {
      if (mayHaveStalled && this.#msBetween(newest.index, call.completedAt) > pingMs) return undefined;
      if (call.zxid > newest.zxid) newest = responseOf(call);
      const isLateEnough = this.#msBetween(first.index, call.invokedAt) >= (mayHaveStalled ? 2 : 1) * pingMs;
      const isQuickEnough = !mayHaveStalled || this.#msBetween(call.invokedAt, call.completedAt) <= pingMs;
      if (
        isLateEnough &&
        isQuickEnough &&
        call.hasOwnZxid &&
        call.outcome === "ok" &&
        call.op !== "closeSession"
      )
        return call;
    }
    return undefined;
  }

  /**
   * A local session exists only on the server that has opened it. Every other server says that it has
   * expired, and so does its own after an election. Either way, its connection has ended before.
   */
  #mayBeLocal({ session, seenAt, opening }: SessionEnd): boolean {
    const { facts, globalSessions } = this.#history;
    const before = this.#sessionEvents.get(session)?.filter(({ index }) => index < seenAt) ?? [];
    if (before.at(-1)?.event.f !== "disconnect" || globalSessions.has(session) || this.#hasMoved(session))
      return false;
    const server = opening?.event.server ?? this.#handshakesOf(session)[0]?.event.server ?? unknownServer;
    return (
      this.#options.localSessions ?? facts.hasLocalSessions(server) ?? !this.#opensGlobalSessions(server)
    );
  }

  /** True if a session of this server has moved, although it never asked for an ephemeral znode. */
  #opensGlobalSessions(server: string): boolean {
    if (this.#globalServers === undefined) {
      const upgrades = this.#history.calls.filter((call) => call.parts.some(createsEphemeral));
      const upgraded = new Set(upgrades.map(({ session }) => session));
      const moved = [...this.#sessionEvents.keys()].filter(
        (each) => !upgraded.has(each) && this.#hasMoved(each),
      );
      const firsts = moved.map((session) => this.#handshakesOf(session)[0]!.event);
      this.#globalServers = new Set(firsts.filter(({ resumed }) => !resumed).map((event) => event.server));
    }
    return this.#globalServers.has(server);
  }

  #hasMoved(session: string): boolean {
    return new Set(this.#handshakesOf(session).map(({ event }) => event.server)).size > 1;
  }

  #handshakesOf(session: string): readonly Handshake[] {
    return (
      this.#sessionEvents.get(session)?.filter((each): each is Handshake => each.event.f === "connect") ?? []
    );
  }

  #tolerate(tolerance: Tolerance): undefined {
    this.#guarantee.tolerate(tolerance);
  }

  #shareClock(one: number, other: number): boolean {
    const { events } = this.#history;
    return this.#options.hasOneClock || events.at(one).server === events.at(other).server;
  }

  #msBetween(from: number, to: number): number {
    const { events } = this.#history;
    return (events.timeAt(to) - events.timeAt(from)) / nsPerMs;
  }

  #refer(index: number): EventReference {
    return new EventReference(this.#history.events, index);
  }
}

/**
 * True if a server has said that the call's session has expired. Not every client reports that as an end. A
 * live local session gets the same error if it fails to become global; `transactions` reports that.
 */
export function isRefusalOfSession(call: ZnodeCall): boolean {
  if (call.error !== "SessionExpired" || isUnknownSession(call.session)) return false;
  return !call.parts.some(createsEphemeral);
}
