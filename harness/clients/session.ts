import { omitUndefined } from "../../checkers/support/collections.ts";
import type {
  ClusterClient,
  ConnectOptions,
  ConnectResult,
  RequestOutcome,
  SessionCredentials,
} from "../../clusters/cluster.ts";
import {
  serviceFactDraft,
  sessionEventDraft,
  watchEventDraft,
  znodeCompletion,
  znodeInvocation,
  type InvocationOptions,
  type WatchEvent,
  type ZnodeResponse,
  type ClientRequest,
  type ServerName,
  OperationError,
  createsEphemeral,
  type ProtocolBreach,
  withoutPasswords,
} from "../../model/index.ts";
import type { Random } from "../../model/random.ts";
import { checkRequest } from "./check-request.ts";
import { ClientWatches } from "./client-watches.ts";
import { departures } from "./departures.ts";
import { ProcessLanes, mainLane } from "./process-lanes.ts";
import type { RunContext } from "./run-context.ts";
import { sendRequest, withUncertainAsUnknown } from "./send-request.ts";
import { ServerChoice } from "./server-choice.ts";

/**
 * How an operation ended for its caller. `none` means that nothing was sent, because no connection was
 * possible in time.
 */
export type Performed =
  | { readonly type: "ok"; readonly response: Extract<ZnodeResponse, { error: null }> }
  | { readonly type: "fail"; readonly error: string }
  | { readonly type: "info"; readonly reason: string }
  | { readonly type: "none" };

export interface SessionOptions {
  readonly process: number;
  readonly random: Random;
  /** Connect only to this server; by default to any, and to another one after each disconnection. */
  readonly only?: ServerName;
  /** The first server. */
  readonly first?: ServerName;
  /** If an operation finds the session expired, it ends, and the next one opens a new session. */
  readonly pausesAtExpiry?: boolean;
  /** Keep trying to connect until this time, in ns of the cluster's clock, even if the run is ending. */
  readonly untilNs?: number;
  /** The same until this is true. */
  readonly givesUp?: () => boolean;
  /** With `only`: the history shows each failed handshake, and so for how long the client has tried. */
  readonly recordsRefusals?: boolean;
  /** These replace the run's own. */
  readonly patience?: Pick<ConnectOptions, "sessionTimeoutMs" | "requestTimeoutMs" | "pings">;
  /** "user:password". Each connection begins with an addAuth of the scheme digest. */
  readonly digest?: string | undefined;
  /** Also accept a server without a leader, which only answers reads. That needs local sessions. */
  readonly readOnly?: boolean;
  readonly onWatch?: (event: WatchEvent) => void;
  /** Called when the session has expired. Its ephemeral nodes and watches are gone. */
  readonly onExpired?: () => void;
  /** Called when the connection is lost. The session may continue. */
  readonly onDisconnected?: () => void;
}

const handshakeMs = 1000;
const idlePollMs = 50;

/** Far longer than the end of any run takes. A user's workload that never stops would fill the disk. */
const overtimeNs = 900e9;

/** The maximum number of connection attempts before one operation. There is a pause after each failed one. */
const attemptsMax = 10_000;
const retryMs: readonly [min: number, max: number] = [20, 120];
/**
 * A real server logs a stack trace for each client that it refuses. In a long outage, that would slow its
 * recovery.
 */
const backOff = { afterAttempts: 10, factor: 4 };

type HandshakeFailure = Extract<ConnectResult, { connected: false }>["failure"];

interface Connection {
  readonly client: ClusterClient;
  /** False once its end was recorded. Later messages are ignored. */
  isOpen: boolean;
}

/**
 * A client's session across its connections. It records each operation before it is sent and after it is
 * answered. After a disconnection, the session moves to another server with its credentials. It authenticates
 * and sets its watches again, like ZooKeeper's own client.
 *
 *     no session --handshake--> connected --#endConnection--> disconnected --handshake--> connected ...
 *
 * `#connection` is set while it is connected, and `#credentials` while it has a session. An expiry, `crash`
 * and `close` lead back to the start. Nothing reconnects in the background: the next operation does that.
 *
 * If the servers have local sessions, each new session is *local*: only the server that opened it knows it.
 * It becomes *global* when it creates an ephemeral znode. While a session is local, this class does not
 * resume it, does not record its expiry, and sends no closeSession in `close`.
 */
export class Session {
  readonly #context: RunContext;
  readonly #options: SessionOptions;
  /**
   * A process has at most one open operation, so overlapping requests each use a "lane" with its own process.
   */
  readonly #lanes: ProcessLanes;
  #connection: Connection | undefined;
  #credentials: SessionCredentials | undefined;
  readonly #serverChoice: ServerChoice;
  readonly #watches = new ClientWatches();
  /** True while the session is local. The handshake of each new session sets it again. */
  #isLocal = false;
  /** Is in `context.connections` while there is a connection, so that the run can end it. */
  readonly #hangUp = (): void => this.#disconnect(departures.close);

  constructor(context: RunContext, options: SessionOptions) {
    this.#context = context;
    this.#options = options;
    this.#lanes = new ProcessLanes(context, options.process);
    this.#serverChoice = new ServerChoice(options.random, options.first);
    if (options.only !== undefined) this.#serverChoice.pin(options.only);
  }

  /** True with `--connect`. The session then sees the run's folder as its root, which has no /zookeeper. */
  get isGuest(): boolean {
    return this.#context.cluster.has("folder");
  }

  /** Changes after each operation that ended with `info`: as in Jepsen, that process has no more events. */
  get process(): number {
    return this.#lanes.processOf(mainLane);
  }

  /** In hex; undefined before the first connection and after an expiry. */
  get id(): string | undefined {
    return this.#credentials?.session;
  }

  get connectedTo(): ServerName | undefined {
    return this.#connection?.client.server;
  }

  /**
   * Connects if necessary, and sets the watches again. Returns false if that fails or if the session has
   * expired.
   */
  async connect(): Promise<boolean> {
    return (await this.#ensureConnected()) !== undefined;
  }

  /**
   * Performs one operation, connecting first if necessary. With `synced`, a sync comes first, as part of the
   * operation.
   */
  async perform(request: ClientRequest, options: InvocationOptions = {}): Promise<Performed> {
    const connection = await this.#ensureConnected();
    if (connection === undefined) return { type: "none" };
    return this.#performOn(connection, request, options);
  }

  /**
   * Sends the requests on one connection without waiting for responses in between. Returns their results, in
   * order.
   */
  async pipeline(requests: readonly ClientRequest[]): Promise<readonly Performed[]> {
    const connection = await this.#ensureConnected();
    if (connection === undefined) return requests.map(() => ({ type: "none" }));
    while (this.#lanes.count < requests.length) this.#lanes.add();
    return Promise.all(requests.map((request, lane) => this.#performOn(connection, request, { lane })));
  }

  /** Performs one operation only if there is a connection. */
  async performConnected(request: ClientRequest): Promise<Performed> {
    const connection = this.#connection;
    return connection === undefined ? { type: "none" } : this.#performOn(connection, request);
  }

  /** Like `performConnected`, while earlier operations may be in flight. */
  async post(request: ClientRequest): Promise<Performed> {
    const connection = this.#connection;
    if (connection === undefined) return { type: "none" };
    return this.#performOn(connection, request, { lane: this.#lanes.add() });
  }

  /**
   * Leaves its server, and sends one handshake to this one. Returns false if that is not accepted in time.
   */
  async connectOnce(server: ServerName, timeoutMs: number): Promise<boolean> {
    this.#serverChoice.pin(server);
    this.move();
    return (await this.#handshake(server, this.#credentials, timeoutMs)) === "connected";
  }

  /** Leaves the server. The next operation moves the session to another one. */
  move(): void {
    this.#disconnect(departures.move);
  }

  /** Leaves its server, and asks one for the session with a password in which one digit is wrong. */
  async tryWrongPassword(): Promise<void> {
    const { cluster, options } = this.#context;
    const { random } = this.#options;
    this.move();
    if (this.#credentials === undefined) return;

    const { session, password } = this.#credentials;
    const wrong = withOneWrongDigit(password, random);
    const server = random.pick(cluster.servers);
    const result = await cluster.connect({
      server,
      sessionTimeoutMs: options.sessionTimeoutMs,
      connectTimeoutMs: handshakeMs,
      resume: { ...this.#credentials, password: wrong },
    });
    // A server rejects a wrong password by saying that the session has expired. Other failures show nothing.
    if (result.connected) result.client.disconnect();
    else if (result.failure !== "expired") return;
    const attempt = { session, process: this.process, server, accepted: result.connected };
    this.#context.record(sessionEventDraft({ f: "wrong-password", ...attempt }));
  }

  /** Connects only to this server from now on. */
  moveTo(server: ServerName): void {
    this.#serverChoice.pin(server);
    if (this.connectedTo !== server) this.move();
  }

  /**
   * As if the client's machine died: nobody closes the session, so it has to expire. The next operation opens
   * a new one.
   */
  crash(): void {
    this.#disconnect(departures.crash);
    this.#forget();
    this.#lanes.renew(mainLane);
  }

  /** Closes the session if there is a connection, then the connection. */
  async close(): Promise<void> {
    // Closing a local session is not a transaction, so the response would carry the zxid of another write.
    if (!this.#isLocal) await this.performConnected({ op: "closeSession" });
    this.#disconnect(departures.close);
    this.#forget();
  }

  async #performOn(
    connection: Connection,
    request: ClientRequest,
    { lane = mainLane, ...options }: InvocationOptions & { readonly lane?: number } = {},
  ): Promise<Performed> {
    const process = this.#lanes.begin(lane);
    const { client } = connection;
    const where = { server: client.server, session: client.credentials.session };
    const redacted = withoutPasswords(request);
    const invocation = znodeInvocation(process, redacted, options);
    checkRequest(invocation);
    this.#context.record({ ...invocation, ...where });

    let outcome = withUncertainAsUnknown(await sendRequest(client, request, options));
    // A failed request may have made a local session global, and its close a transaction. Only the servers'
    // logs show that, so the close is recorded as unknown.
    const closesLocalSession = request.op === "closeSession" && this.#isLocal;
    if (closesLocalSession && outcome.outcome === "answered")
      outcome = { outcome: "unknown", reason: departures.closed, xid: outcome.xid };

    const completion = znodeCompletion(process, redacted, outcome, where, options);
    this.#context.record(completion);
    this.#lanes.end(process, completion.type);
    return this.#handleOutcome(connection, request, outcome, lane);
  }

  /** Updates the session after a request has ended, and translates the outcome for the caller. */
  #handleOutcome(
    connection: Connection,
    request: ClientRequest,
    outcome: RequestOutcome,
    lane: number,
  ): Performed {
    if (outcome.outcome === "unknown") {
      // The request may still take effect, so its process ends, and the lane continues under a new number.
      this.#lanes.renew(lane);
      this.#endConnection(connection, outcome.reason);
      return { type: "info", reason: outcome.reason };
    }
    if (outcome.outcome === "unsent") {
      this.#endConnection(connection, outcome.reason);
      return { type: "fail", error: outcome.reason };
    }

    const { response } = outcome;
    this.#watches.onResponse(request, response);
    if (response.error === null) {
      // A server makes a local session global before it creates an ephemeral znode.
      if (createsEphemeral(request)) this.#isLocal = false;
      return { type: "ok", response };
    }
    if (response.error === "SessionExpired") this.#onExpired();
    else if (response.error === "SessionMoved") this.#endConnection(connection, "the session moved");
    return { type: "fail", error: response.error };
  }

  /**
   * The current connection, or else a new one that is authenticated and has its watches again. Undefined if
   * the time or the attempts are used up, or after an expiry with `pausesAtExpiry`.
   */
  async #ensureConnected(): Promise<Connection | undefined> {
    if (this.#context.now() > this.#context.stoppedNs + overtimeNs)
      throw new OperationError(
        "workload",
        "a client is still working long after the run's end",
        "let it stop when worker.pace() returns false",
      );

    for (let attempt = 0; attempt < attemptsMax; attempt++) {
      while (this.#isResting) await this.#context.sleep(idlePollMs);
      if (this.#connection?.client.connected === true) return this.#connection;
      this.#disconnect("the connection was lost");
      if (this.#givesUp()) return undefined;

      const { servers } = this.#context.cluster;
      const resume = this.#credentials;
      // Only its own server knows a local session, and forgets it when it loses its leader. So we never try
      // to resume one, and treat it as expired.
      const isLost = resume !== undefined && this.#isLocal;
      const result = isLost ? "expired" : await this.#handshake(this.#serverChoice.next(servers), resume);
      if (result === "connected") {
        // The new connection may have ended again while we awaited the handshake. Then the loop retries.
        const connection = this.#connection;
        const isRestored = connection !== undefined && (await this.#restore(connection, resume));
        if (isRestored && !this.#context.isIdle) return connection;
      } else if (result === "expired") {
        this.#onExpired();
        if (this.#options.pausesAtExpiry === true) return undefined;
      } else {
        const { only: server, recordsRefusals } = this.#options;
        if (recordsRefusals === true && server !== undefined)
          this.#context.record(serviceFactDraft({ f: "refuses", server }));
        await this.#context.sleep(this.#drawRetryMs(attempt));
      }
    }
    return undefined;
  }

  /** In an idle phase, a session only stays alive: it reconnects if it must, but no new one is opened. */
  get #isResting(): boolean {
    if (!this.#context.isIdle) return false;
    return this.#credentials === undefined || this.#connection?.client.connected === true;
  }

  #drawRetryMs(attempt: number): number {
    const backsOff = attempt >= backOff.afterAttempts && this.#context.cluster.has("build");
    return this.#options.random.between(...retryMs) * (backsOff ? backOff.factor : 1);
  }

  /** Makes one attempt to resume a session, or without `resume` to open one. A success sets `#connection`. */
  async #handshake(
    server: ServerName,
    resume: SessionCredentials | undefined,
    connectTimeoutMs: number = handshakeMs,
  ): Promise<"connected" | HandshakeFailure> {
    const { sessionTimeoutMs, requestTimeoutMs } = this.#context.options;
    let connection: Connection | undefined;
    // Events can arrive before `connect` resolves. They wait, so that the history has the connect first.
    const earlyEvents: WatchEvent[] = [];
    this.#serverChoice.recordAttempt(server);
    const probesReadOnly = resume !== undefined && this.#canProbeReadOnly;
    const acceptsReadOnly = this.#options.readOnly === true || probesReadOnly;

    const result = await this.#context.cluster.connect({
      server,
      sessionTimeoutMs,
      connectTimeoutMs,
      requestTimeoutMs,
      ...this.#options.patience,
      ...omitUndefined({ resume, readOnly: acceptsReadOnly ? true : undefined }),
      onEvent: (event) => {
        if (connection === undefined) earlyEvents.push(event);
        else this.#watchFired(connection, event);
      },
      onClose: (reason, breach) => {
        if (connection !== undefined) this.#endConnection(connection, reason, breach);
      },
    });
    if (!result.connected) {
      if (resume !== undefined) this.#recordFailedResume(resume, server, result.failure);
      return result.failure;
    }

    if (resume === undefined) this.#isLocal = this.#context.opensLocalSessions(server);
    const { client } = result;
    connection = this.#adoptConnection(client);
    const withoutLeader = probesReadOnly && client.isReadOnly === true;
    this.#recordConnect(client, resume, withoutLeader);
    if (withoutLeader) {
      // The server should have refused. The history now shows that it did not, and the client tries again.
      this.move();
      return "refused";
    }
    for (const event of earlyEvents) this.#watchFired(connection, event);
    return "connected";
  }

  /**
   * A read-only server has no leader to validate a global session, so it must refuse to resume one. If this
   * is true, a resuming client tests that: it says that it would accept a read-only server.
   */
  get #canProbeReadOnly(): boolean {
    return this.#context.cluster.has("build") && !this.#context.traits.localSessions;
  }

  /** Only a handshake that may have reached the server matters to the checks. */
  #recordFailedResume({ session }: SessionCredentials, server: ServerName, failure: HandshakeFailure): void {
    if (failure !== "timeout" && failure !== "closed") return;
    this.#context.record(sessionEventDraft({ f: "connect-failed", session, process: this.process, server }));
  }

  #adoptConnection(client: ClusterClient): Connection {
    // If an overlapping handshake has succeeded meanwhile, its connection ends here.
    this.move();
    this.#connection = { client, isOpen: true };
    this.#context.connections.add(this.#hangUp);
    this.#credentials = client.credentials;
    return this.#connection;
  }

  #recordConnect(
    { server, credentials }: ClusterClient,
    resume: SessionCredentials | undefined,
    withoutLeader: boolean,
  ): void {
    this.#context.record(
      sessionEventDraft({
        f: "connect",
        session: credentials.session,
        process: this.process,
        server,
        resumed: resume !== undefined,
        timeoutMs: credentials.timeoutMs,
        lastZxidSeen: resume?.lastZxidSeen ?? 0,
        ...(withoutLeader ? { withoutLeader } : {}),
      }),
    );
  }

  #givesUp(): boolean {
    const { untilNs, givesUp } = this.#options;
    if (givesUp !== undefined) return givesUp();
    return untilNs === undefined ? this.#context.stopping : this.#context.cluster.clock.now() > untilNs;
  }

  /** Authenticates a new connection and sets the watches again. Returns false if one of these fails. */
  async #restore(connection: Connection, resume: SessionCredentials | undefined): Promise<boolean> {
    const { digest } = this.#options;
    const requests: ClientRequest[] = [];
    if (digest !== undefined) requests.push({ op: "addAuth", scheme: "digest", auth: digest });
    const setWatches = resume && this.#watches.setWatches(resume.lastZxidSeen);
    if (setWatches !== undefined) requests.push(setWatches);

    for (const request of requests) {
      const performed = await this.#performOn(connection, request);
      if (performed.type !== "ok") return false;
    }
    return true;
  }

  #watchFired(connection: Connection, event: WatchEvent): void {
    if (!connection.isOpen) return;
    const { server, credentials } = connection.client;
    const { session } = credentials;
    this.#context.record(watchEventDraft(event, { session, server, process: this.process }));
    this.#watches.onWatchEvent(event);
    this.#options.onWatch?.(event);
  }

  #onExpired(): void {
    const session = this.#credentials?.session;
    // The expiry of a local session is usually our own assumption (see `#ensureConnected`), so it is not
    // recorded.
    if (session !== undefined && !this.#isLocal) {
      this.#context.record(sessionEventDraft({ f: "session-expired", session, process: this.process }));
    }
    this.#disconnect("the session expired");
    this.#forget();
    this.#lanes.renew(mainLane);
    this.#options.onExpired?.();
  }

  #disconnect(reason: string): void {
    if (this.#connection !== undefined) this.#endConnection(this.#connection, reason);
  }

  /** Records the end of a connection once, and closes it. */
  #endConnection(connection: Connection, reason: string, breach?: ProtocolBreach): void {
    if (!connection.isOpen) return;
    connection.isOpen = false;
    const { client } = connection;
    const { session } = client.credentials;
    if (this.#connection === connection) {
      this.#connection = undefined;
      this.#context.connections.delete(this.#hangUp);
      // These credentials have the last zxid seen on this connection, which the next handshake must send.
      this.#credentials = client.credentials;
    }

    const details = omitUndefined({ session, process: this.process, server: client.server, reason, breach });
    this.#context.record(sessionEventDraft({ f: "disconnect", ...details }));
    client.disconnect();
    this.#options.onDisconnected?.();
  }

  #forget(): void {
    this.#credentials = undefined;
    this.#watches.clear();
  }
}

function withOneWrongDigit(password: string, random: Random): string {
  const index = random.below(password.length);
  const wrongDigit = password[index] === "0" ? "1" : "0";
  return password.slice(0, index) + wrongDigit + password.slice(index + 1);
}
