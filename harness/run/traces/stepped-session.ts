import { omitUndefined } from "../../../checkers/support/collections.ts";
import type { ClusterClient, RequestOutcome, SessionCredentials } from "../../../clusters/cluster.ts";
import {
  assert,
  formatZxid,
  sessionEventDraft,
  watchEventDraft,
  znodeCompletion,
  znodeInvocation,
  type ServerName,
  type WatchEvent,
  type ZnodeResponse,
  type ZnodeRequest,
  type Zxid,
} from "../../../model/index.ts";
import type { TraceService } from "./trace-service.ts";
import { SteppedWatches } from "./stepped-watches.ts";

/** Thrown if the servers do something else than the script says, so that it cannot continue. */
export class OffScript extends Error {}

/** Only the script may end a session or lose a request, however busy the machine is. */
const longTimeouts = { sessionTimeoutMs: 40_000, connectTimeoutMs: 20_000, requestTimeoutMs: 20_000 };

/** The pause between two syncs to a server that lags. */
const syncIntervalMs = 10;

/** The highest zxid in any reply so far. All sessions of a script share it. */
export interface HighWaterMark {
  zxid: Zxid;
}

/** A request, and whether the history marks it as following a sync. */
export interface SteppedRequest {
  readonly request: ZnodeRequest;
  readonly synced: boolean;
}

/** How far a session's request has got. A session has at most one request at a time. */
type RequestProgress =
  | { readonly phase: "idle" }
  | ({ readonly phase: "sent" } & SteppedRequest)
  | ({ readonly phase: "served"; readonly reply: RequestOutcome } & SteppedRequest);

/**
 * A session that does nothing by itself. Unlike `Session`, it lets its caller decide when a reply or a watch
 * event is delivered or lost, and when it connects again. It records the same events.
 *
 * A request passes three phases. `send` records its invocation, and `takeReply` its completion:
 *
 *     idle --send--> sent --serve--> served --takeReply--> idle
 *
 * A watch event passes three, too. It is recorded when it arrives:
 *
 *     in transit --serve or catchUp--> arrived --takeEvent--> delivered
 *
 * `disconnect` can come in any phase.
 */
export class SteppedSession {
  readonly #service: TraceService;
  readonly #server: ServerName;
  readonly #nextProcess: () => number;
  readonly #highWaterMark: HighWaterMark;
  #process: number;
  #connection: ClusterClient | undefined;
  #credentials: SessionCredentials | undefined;
  #progress: RequestProgress = { phase: "idle" };
  #isEnded = false;
  readonly #watches = new SteppedWatches();
  /** Events that the server has sent, and that count as still in the network. */
  #inTransit: WatchEvent[] = [];

  constructor(
    service: TraceService,
    server: ServerName,
    nextProcess: () => number,
    highWaterMark: HighWaterMark,
  ) {
    this.#service = service;
    this.#server = server;
    this.#nextProcess = nextProcess;
    this.#highWaterMark = highWaterMark;
    this.#process = nextProcess();
  }

  /** Known after the first connection. */
  get id(): string {
    return this.#credentials!.session;
  }

  get #origin(): { readonly session: string; readonly server: string; readonly process: number } {
    return { session: this.id, server: this.#server, process: this.#process };
  }

  /** Connects if necessary, and sets the watches again. */
  async connect(): Promise<void> {
    if (this.#connection !== undefined) return;
    const resume = this.#credentials;
    // Each connection has its own list, so that late events of an earlier one are lost.
    const inTransit: WatchEvent[] = [];
    this.#inTransit = inTransit;
    const onEvent = (event: WatchEvent): void => void inTransit.push(event);
    const result = await this.#service.connect({
      server: this.#server,
      ...longTimeouts,
      ...omitUndefined({ resume }),
      onEvent,
    });
    if (!result.connected) throw new OffScript(`no connection to ${this.#server}: ${result.reason}`);

    this.#connection = result.client;
    this.#credentials = result.client.credentials;
    const handshake = {
      resumed: resume !== undefined,
      timeoutMs: this.#credentials.timeoutMs,
      lastZxidSeen: resume?.lastZxidSeen ?? 0,
    };
    this.#service.record(sessionEventDraft({ f: "connect", ...this.#origin, ...handshake }));
    await this.#setWatchesAgain();
  }

  async #setWatchesAgain(): Promise<void> {
    // Each watch has its own zxid, so it needs its own request. We take all watches out, and put each back
    // just before its request. Otherwise an event that an earlier request triggers could use it up.
    const none = { data: [], exists: [], children: [], persistent: [], persistentRecursive: [] };
    for (const watch of this.#watches.takeAll()) {
      this.#watches.restore(watch);
      await this.perform({ op: "setWatches", relativeZxid: watch.zxid, ...none, [watch.kind]: [watch.path] });
    }
  }

  /**
   * Puts a request into the network, unless one is there or there is no connection. No server gets it yet.
   */
  send({ request, synced }: SteppedRequest): void {
    if (this.#progress.phase !== "idle" || this.#connection === undefined) return;
    this.#progress = { phase: "sent", request, synced };
    this.#service.record({ ...znodeInvocation(this.#process, request, { synced }), ...this.#origin });
  }

  /** Lets an up-to-date server answer a request. The reply stays in the network. */
  async serve(outgoing: SteppedRequest): Promise<void> {
    await this.connect();
    this.send(outgoing);
    await this.catchUp();
    const sent = this.#progress;
    assert(sent.phase !== "idle", "a connected session to have sent its request");
    const reply = await this.#connection!.request(outgoing.request);
    if (reply.outcome === "answered")
      this.#highWaterMark.zxid = Math.max(this.#highWaterMark.zxid, reply.response.zxid);
    this.#progress = { phase: "served", request: sent.request, synced: sent.synced, reply };
    this.#recordEvents();
  }

  /** Delivers the reply to the request that was served. */
  takeReply(): ZnodeResponse {
    const served = this.#progress;
    assert(served.phase === "served", "a request that was served");
    const { request, synced, reply } = served;
    this.#progress = { phase: "idle" };
    this.#service.record(znodeCompletion(this.#process, request, reply, this.#origin, { synced }));
    const response = responseIn(reply);
    this.#watches.addFrom(request, response);
    return response;
  }

  async perform(request: ZnodeRequest): Promise<ZnodeResponse> {
    await this.serve({ request, synced: false });
    return this.takeReply();
  }

  /**
   * Waits until the server has applied every commit, and its watch events have arrived. The syncs are not
   * recorded.
   *
   * One sync is not enough. The leader answers the sync of its own client like a read, and a follower may
   * have applied a commit before the leader has.
   */
  async catchUp(): Promise<void> {
    if (this.#connection === undefined) return;
    const awaitedZxid = this.#highWaterMark.zxid;
    for (let waitedMs = 0; waitedMs < longTimeouts.requestTimeoutMs; waitedMs += syncIntervalMs) {
      const { zxid } = responseIn(await this.#connection.request({ op: "sync", path: "/" }));
      this.#recordEvents();
      if (zxid >= awaitedZxid) return;
      await this.#service.sleep(syncIntervalMs);
    }
    throw new OffScript(`${this.#server} has not applied zxid ${formatZxid(awaitedZxid)}`);
  }

  /** Delivers this watch event. The server must have sent it. */
  async takeEvent(type: WatchEvent["type"], path: string): Promise<void> {
    await this.catchUp();
    const hasArrived = this.#watches.takeEvent(type, path);
    if (!hasArrived) throw new OffScript(`${this.#server} has not sent ${type} ${path}`);
  }

  /** Loses the connection, with the open request or its reply, and with the events that were not taken. */
  disconnect(reason: string): void {
    this.#watches.loseEvents();
    this.#closeConnection(reason);
  }

  /** Closes the session from a second connection. For the servers, that is the transaction of an expiry. */
  async end(): Promise<void> {
    await this.catchUp();
    this.#closeConnection("the session is being ended");
    // Discard the watches, so that the second connection does not set them again.
    this.#watches.takeAll();
    await this.perform({ op: "closeSession" });
    this.#closeConnection("the session was closed");
    this.#isEnded = true;
  }

  /** Abandons the session. If the session has ended, a server must report it as expired. */
  async giveUp(): Promise<void> {
    if (!this.#isEnded) return this.#closeConnection("the client gave its session up");
    const result = await this.#service.connect({
      server: this.#server,
      ...longTimeouts,
      resume: this.#credentials!,
    });
    if (result.connected) result.client.disconnect();
    if (result.connected || result.failure !== "expired")
      throw new OffScript(`${this.#server} does not say that the session has expired`);
    this.#service.record(
      sessionEventDraft({ f: "session-expired", session: this.id, process: this.#process }),
    );
  }

  #closeConnection(reason: string): void {
    if (this.#connection === undefined) return;
    this.#loseRequest(reason);
    this.#service.record(sessionEventDraft({ f: "disconnect", ...this.#origin, reason }));
    this.#credentials = this.#connection.credentials;
    this.#connection.disconnect();
    this.#connection = undefined;
  }

  /**
   * The client never gets the reply to its open request, even if the server has sent one. So the outcome is
   * unknown, and as in Jepsen, the client continues as a new process.
   */
  #loseRequest(reason: string): void {
    const lost = this.#progress;
    if (lost.phase === "idle") return;
    const xid = lost.phase === "served" && lost.reply.outcome === "answered" ? { xid: lost.reply.xid } : {};
    const invocation = znodeInvocation(this.#process, lost.request, { synced: lost.synced });
    this.#service.record({ ...invocation, type: "info", ...this.#origin, ...xid, error: reason });
    this.#process = this.#nextProcess();
    this.#progress = { phase: "idle" };
  }

  #recordEvents(): void {
    for (const event of this.#inTransit.splice(0)) {
      this.#service.record(watchEventDraft(event, this.#origin));
      this.#watches.fire(event);
    }
  }
}

function responseIn(reply: RequestOutcome): ZnodeResponse {
  if (reply.outcome !== "answered") throw new OffScript(`a request got no reply: ${reply.reason}`);
  return reply.response;
}
