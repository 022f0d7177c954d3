import { firstAtLeast, searchFirst, searchIndex } from "../../../model/ascending.ts";
import { type Event, fieldsOf, parseWatchEvent } from "../../../model/index.ts";
import { clientOfProgram } from "../../../model/recipes/index.ts";
import { readEvents } from "../zookeeper/history/read-events.ts";
import { VanishedZnodes } from "./vanished-znodes.ts";

/* Times are indexes of events. Infinity is the time of what the history never shows. */

type Client = Event["process"];

/** The loss of a session is an unanswered `leave` or `release` of what it held. */
export interface Loss {
  /** When that is invoked: at the session's last sign of life. */
  readonly from: number;
  /** When the history first shows the loss. */
  readonly shownAt: number;
  /** The event in which the client says so itself. */
  readonly report: Event | undefined;
}

interface Evidence {
  /** The invocation of its last write. Reads prove nothing, because a server that is cut off answers them. */
  lastSign: number;
  /** The first event by which it had surely ended. */
  endedBy: number;
  /** The same, but the evidence is a missing znode that an unanswered delete may have removed. */
  perhapsEndedBy: number;
  /** The event from which its own client knows of its end. */
  notice?: Event;
  hasConnected?: true;
  isEndedByFault?: true;
}

/**
 * What a history shows about the life of sessions. A session has ended if somebody ended it, if a server said
 * so, or if one of its ephemeral znodes is gone although nobody deleted it. The history must have the deletes
 * of all clients. A client can also report its loss, by an `info` event `lost` or `gone`:
 *
 *     {process: "client-1"}                      its own
 *     {process: "losses", value: {process: 3}}   that of another process
 *     {session: "0x1f"}                          in addition to either: that of a session
 */
export class Sessions {
  readonly #events: readonly Event[];
  /** By process and by session. */
  readonly #reports = new Map<Client | undefined, Event[]>();
  /** For each program: the events at which it has connected, or has used another of its sessions. */
  readonly #changes = new Map<Client, { readonly indexes: number[]; readonly sessions: string[] }>();
  #evidence: Map<string | undefined, Evidence> | undefined;

  constructor(events: readonly Event[]) {
    this.#events = events;
    const clients = new Map<string | undefined, Client>();
    for (const event of events) {
      const { process, type, f, value, session, index } = event;
      if (f === "lost" || f === "gone") {
        const loser = process === "losses" ? (fieldsOf(value)["process"] as Client | undefined) : process;
        for (const key of [loser, session])
          if (key !== undefined) this.#reports.getOrInsert(key, []).push(event);
      }
      const grantee = f === "session" ? clientOfProgram(process) : undefined;
      if (grantee !== undefined) clients.set(String(value), grantee);
      const client = grantee ?? (type === "invoke" ? clients.get(session) : undefined);
      if (client === undefined) continue;
      const { indexes, sessions } = this.#changes.getOrInsertComputed(client, () => ({
        indexes: [],
        sessions: [],
      }));
      if (grantee === undefined && sessions.at(-1) === session) continue;
      indexes.push(index);
      sessions.push(grantee === undefined ? session! : String(value));
    }
  }

  /**
   * How a client can have lost what it got by the event `grant`, and kept from `since` to `until`. Without a
   * session or a report, nothing is known of its life after `since`.
   */
  lossOf(grant: Event, since: number, until: number): Loss {
    const session = this.sessionAt(grant);
    const [report] = [grant.process, session]
      .flatMap((key) => searchFirst(this.#reports.get(key) ?? [], ({ index }) => index > since) ?? [])
      .filter(({ index }) => index < until)
      .sort((a, b) => a.index - b.index);
    const reportedAt = report?.index ?? Infinity;
    if (session === undefined) return { from: since, shownAt: reportedAt, report };
    const from = Math.min(reportedAt, this.lastSignOf(session));
    return { from, shownAt: Math.min(reportedAt, this.endOf(session)), report };
  }

  /** How many losses the process of this event has reported before it. */
  reportsBefore({ process, index }: Event): number {
    return searchIndex(this.#reports.get(process) ?? [], (report) => report.index > index);
  }

  /** Until when it surely lived; -1 if nothing shows that. */
  lastSignOf(session: string | undefined): number {
    return this.#evidenceOf(session).lastSign;
  }

  /** From when on it had surely ended. A later write overrules all other evidence. */
  endOf(session: string | undefined): number {
    return Math.max(this.#evidenceOf(session).endedBy, this.lastSignOf(session));
  }

  /** "perhaps ended" means that an unanswered delete explains the evidence just as well. */
  stateAt(session: string | undefined, { index }: Event): "ended" | "perhaps ended" | "not ended" {
    const { lastSign, perhapsEndedBy } = this.#evidenceOf(session);
    if (this.endOf(session) < index) return "ended";
    return Math.max(lastSign, perhapsEndedBy) < index ? "perhaps ended" : "not ended";
  }

  /** The event from which the session's own client knows of its end. */
  noticeOf(session: string | undefined): Event | undefined {
    return this.#evidenceOf(session).notice;
  }

  /** False if the history lacks the session's traffic. */
  isRecorded(session: string | undefined): boolean {
    return this.#evidenceOf(session).hasConnected === true;
  }

  /** The session of a client's event. The operations of a program name none, but its traffic does. */
  sessionAt({ process, index, session }: Event): string | undefined {
    const { indexes = [], sessions = [] } = this.#changes.get(process) ?? {};
    return sessions[firstAtLeast(indexes, index) - 1] ?? session;
  }

  /** The times at which a client's program has connected, or has changed its session. */
  connectionsOf(client: Client): readonly number[] {
    return this.#changes.get(client)?.indexes ?? [];
  }

  /** The session of a client's event, if the client uses no other one until this index. */
  onlySession(event: Event, to: number): string | undefined {
    const { indexes = [], sessions = [] } = this.#changes.get(event.process) ?? {};
    const later = sessions.slice(firstAtLeast(indexes, event.index), firstAtLeast(indexes, to));
    const session = this.sessionAt(event);
    return later.every((other) => other === session) ? session : undefined;
  }

  /** The first call replays all requests of the history. */
  #evidenceOf(session: string | undefined): Evidence {
    if (this.#evidence === undefined) this.#gatherEvidence();
    return this.#evidence!.getOrInsertComputed(session, () => ({
      lastSign: -1,
      endedBy: Infinity,
      perhapsEndedBy: Infinity,
    }));
  }

  #gatherEvidence(): void {
    this.#evidence = new Map();
    const { calls } = readEvents(this.#events);
    for (const { session, hasOwnZxid, invokedAt } of calls)
      if (hasOwnZxid) this.#evidenceOf(session).lastSign = invokedAt;

    const znodes = new VanishedZnodes(calls);
    let witness = 0;
    // A response proves that a znode was gone at its zxid, but it may have arrived late. The first event with
    // that zxid or a later one gives an earlier bound. The disappearances are in the order of their zxids.
    for (const { session, shownBy, provesSessionEnd } of znodes.disappearances) {
      while ((this.#events[witness]!.zxid ?? 0) < shownBy.zxid) witness++;
      this.#noteEnd(session, this.#events[witness]!.index, provesSessionEnd ? "endedBy" : "perhapsEndedBy");
    }
    for (const event of this.#events) this.#noteEvent(event, znodes);
  }

  #noteEvent(event: Event, znodes: VanishedZnodes): void {
    const { f, session, index, value, error } = event;
    if (f === "session-ended") {
      this.#noteEnd(String(value), index);
      this.#evidenceOf(String(value)).isEndedByFault = true;
    }
    if (session === undefined) return;

    const evidence = this.#evidenceOf(session);
    if (f === "connect") evidence.hasConnected = true;
    // A fault can end a session by a closeSession in its name, which its client never sees.
    if (f === "closeSession" && evidence.isEndedByFault) return;
    if (f === "session-expired" || f === "closeSession" || error === "SessionExpired") {
      this.#noteEnd(session, index);
      evidence.notice ??= event;
    }

    const watch = parseWatchEvent(event);
    const owner = watch?.type === "NodeDeleted" ? znodes.sessionEndedByDeletionOf(watch.path) : undefined;
    if (owner !== undefined) this.#noteEnd(owner, index);
  }

  #noteEnd(session: string, time: number, bound: "endedBy" | "perhapsEndedBy" = "endedBy"): void {
    const evidence = this.#evidenceOf(session);
    evidence[bound] = Math.min(evidence[bound], time);
  }
}
