import {
  authenticate,
  isWrite,
  ZnodeServer,
  type LocalRequest,
  type WatchEvent,
  type ZnodeResponse,
  formatZxid,
  type ServerName,
} from "../../model/index.ts";
import type { SessionCredentials } from "../cluster.ts";
import type { ClientConnection, PendingRequest, ToServer } from "./client-connection.ts";
import type { LeaderRequest } from "./messages.ts";
import type { ServerVariant, Timing } from "./options.ts";
import type { Clients } from "./replica.ts";
import type { ServerId } from "./zab-state.ts";

/** The parts of a server that the client service uses. */
export interface ServingProcess {
  readonly id: ServerId;
  readonly name: ServerName;
  readonly tree: ZnodeServer<ClientConnection>;
  readonly timing: Timing;
  readonly variant: ServerVariant | undefined;
  /** The server's wall clock, in ms since 1970. */
  wallMs(): number;
  /** What a client must show to resume this session. All servers give the same answer. */
  passwordOf(session: string): string;
  /** Sends a request to the leader, which has to answer it. */
  submit(request: LeaderRequest): void;
  /** Asks the leader whether a session is alive. The response arrives in `onRevalidated`. */
  revalidate(session: string, token: object): void;
}

/**
 * Serves the clients of one server, like ZooKeeper's connections, FollowerRequestProcessor and
 * CommitProcessor. It answers reads from the server's own tree, and sends writes, session requests and syncs
 * to the leader. The requests of each connection are answered in arrival order.
 *
 *     the client asks for   this service sends            the answer arrives in
 *     a new session         `submit` of createSession     `onApplied`
 *     its old session       `revalidate`                  `onRevalidated`
 *     a write               `submit` of the write         `onApplied`
 *     a sync                `submit` of the sync          `onSynced`
 *     a read                nothing                       at once, or after the requests in `pending`
 */
export class ClientService implements Clients {
  readonly #server: ServingProcess;
  readonly #connections: Set<ClientConnection> = new Set();
  /** The connection of each session whose handshake is complete. */
  readonly #bySession: Map<string, ClientConnection> = new Map();
  /** The connections that wait to hear whether their session is alive, by the token of the question. */
  readonly #revalidations = new Map<
    object,
    { connection: ClientConnection; credentials: SessionCredentials }
  >();
  #serving = false;
  #sessionCounter = 0;
  /** Syncs that the leader has answered while an earlier request waits, each with its error. */
  readonly #earlySyncs = new WeakMap<PendingRequest, "SessionExpired" | "SessionMoved" | undefined>();

  constructor(server: ServingProcess) {
    this.#server = server;
  }

  get serving(): boolean {
    return this.#serving;
  }

  /** A tree that sends watch events to the connections with watches. */
  makeTree(): ZnodeServer<ClientConnection> {
    return new ZnodeServer<ClientConnection>({
      deliver: (connection: ClientConnection, event: WatchEvent) => {
        if (connection.open) connection.toClient.send({ type: "event", event });
      },
      identities: (connection: ClientConnection) => connection.identities,
      session: (connection: ClientConnection) => connection.session,
    });
  }

  start(): void {
    this.#serving = true;
  }

  /** The server no longer has a leader, or is shutting down. */
  stop(reason: string): void {
    this.#serving = false;
    for (const connection of [...this.#connections]) this.#closeConnection(connection, reason);
    this.#revalidations.clear();
  }

  /** Adds a new connection. */
  accept(connection: ClientConnection): void {
    this.#connections.add(connection);
  }

  receive(connection: ClientConnection, message: ToServer): void {
    if (!connection.open) return;
    connection.wasActive = true;
    switch (message.type) {
      case "connect":
        return this.#connect(connection, message);
      case "request":
        return this.#onRequest({ connection, xid: message.xid, request: message.request });
      case "ping":
        return connection.toClient.send({ type: "pong", zxid: this.#server.tree.tree.lastProcessedZxid });
      case "bye":
        return this.#closeConnection(connection, "left by the client");
    }
  }

  /**
   * Called before a write of one of these clients is applied. Commits travel in batches, so the write can
   * overtake the leader's response to an earlier sync of its connection. The commit shows that this server
   * has caught up, so the sync is answered now. That keeps the responses in order.
   */
  beforeApply(write: PendingRequest): void {
    const { pending } = write.connection;
    while (pending[0]?.request.op === "sync" && pending.includes(write)) this.onSynced(pending[0]);
  }

  /** A transaction of a client of this server was applied. */
  onApplied(pendingRequest: PendingRequest, response: ZnodeResponse): void {
    const { connection, request } = pendingRequest;
    if (!connection.open) return;
    if (request.op === "createSession") return this.#completeHandshake(connection);
    this.#complete(pendingRequest, response);
  }

  /** The leader has returned a sync and everything before it is applied, or it has refused the sync. */
  onSynced(pendingRequest: PendingRequest, error?: "SessionExpired" | "SessionMoved"): void {
    // `beforeApply` may have answered this sync already. The leader's late response is then ignored.
    if (!pendingRequest.connection.pending.includes(pendingRequest) || pendingRequest.request.op !== "sync")
      return;
    // A leader that commits without a quorum can answer before it has proposed the connection's earlier write.
    if (pendingRequest.connection.pending[0] !== pendingRequest)
      return void this.#earlySyncs.set(pendingRequest, error);
    const zxid = this.#server.tree.tree.lastProcessedZxid;
    const { path } = pendingRequest.request;
    this.#complete(
      pendingRequest,
      error === undefined ? { error: null, zxid, result: { path } } : { error, zxid },
    );
  }

  onRevalidated(token: object, valid: boolean): void {
    const waiting = this.#revalidations.get(token);
    this.#revalidations.delete(token);
    if (waiting === undefined || !waiting.connection.open) return;
    const { connection, credentials } = waiting;
    if (valid) this.#adoptSession(connection, credentials);
    else this.#refuse(connection, "expired", "the session has expired");
  }

  /** The transaction that closes the session was applied. */
  onSessionClosed(session: string): void {
    const connection = this.#bySession.get(session);
    if (connection !== undefined) this.#closeConnection(connection, "the session was closed");
  }

  /** The sessions that were active since the last call, for the leader. */
  takeActiveSessions(): string[] {
    const heard: string[] = [];
    for (const connection of this.#connections) {
      if (!connection.wasActive || !connection.hasSession) continue;
      connection.wasActive = false;
      heard.push(connection.session);
    }
    return heard;
  }

  #connect(
    connection: ClientConnection,
    { timeoutMs, resume }: Extract<ToServer, { type: "connect" }>,
  ): void {
    if (!this.#serving) this.#refuse(connection, "closed", `${this.#server.name} is not serving`);
    else if (resume === undefined) this.#createSession(connection, timeoutMs);
    else this.#resumeSession(connection, resume);
  }

  /** A new session is a transaction. The client hears of it when that is applied here. */
  #createSession(connection: ClientConnection, timeoutMs: number): void {
    connection.session = this.#newSession();
    connection.timeoutMs = this.#negotiateTimeout(timeoutMs);
    this.#server.submit({
      kind: "createSession",
      session: connection.session,
      xid: 0,
      server: this.#server.id,
      origin: { connection, xid: 0, request: { op: "createSession" } },
      timeoutMs: connection.timeoutMs,
    });
  }

  /**
   * A server refuses a session that has seen newer data than its own, so that no client goes back in time.
   */
  #resumeSession(connection: ClientConnection, resume: SessionCredentials): void {
    const { variant, tree } = this.#server;
    const last = tree.tree.lastProcessedZxid;
    if (resume.lastZxidSeen > last) {
      // This seeded defect leaves the check out.
      if (variant === "session-from-the-future") return this.#adoptSession(connection, resume);
      const reason = `the session has seen ${formatZxid(resume.lastZxidSeen)}, ${this.#server.name} only ${formatZxid(last)}`;
      return this.#refuse(connection, "refused", reason);
    }
    if (resume.password !== this.#server.passwordOf(resume.session)) {
      // Like ZooKeeper, this answers a wrong password as if the session had expired.
      return this.#refuse(connection, "expired", "the password is not the session's");
    }
    // Only the token's identity matters: it links the leader's answer to this connection.
    const token = {};
    this.#revalidations.set(token, { connection, credentials: resume });
    this.#server.revalidate(resume.session, token);
  }

  #adoptSession(connection: ClientConnection, { session, timeoutMs }: SessionCredentials): void {
    connection.session = session;
    connection.timeoutMs = this.#negotiateTimeout(timeoutMs);
    this.#completeHandshake(connection);
  }

  #completeHandshake(connection: ClientConnection): void {
    const { session, timeoutMs } = connection;
    const earlierConnection = this.#bySession.get(session);
    if (earlierConnection !== undefined && earlierConnection !== connection)
      this.#closeConnection(earlierConnection, "the session has moved");
    this.#bySession.set(session, connection);
    const password = this.#server.passwordOf(session);
    connection.toClient.send({ type: "connected", session, password, timeoutMs });
  }

  #refuse(connection: ClientConnection, failure: "expired" | "refused" | "closed", reason: string): void {
    connection.toClient.send({ type: "refused", failure, reason });
    this.#closeConnection(connection, reason);
  }

  #onRequest(pendingRequest: PendingRequest): void {
    const { connection, xid } = pendingRequest;
    const request = pendingRequest.request;
    // Only `#createSession` makes such a request. A client cannot send it.
    if (request.op === "createSession") return;
    if (request.op === "addAuth") return this.#authenticate(connection, xid, request);
    if (isWrite(request) || request.op === "sync") {
      connection.pending.push(pendingRequest);
      const source = { session: connection.session, xid, server: this.#server.id, origin: pendingRequest };
      if (request.op === "sync") return this.#server.submit({ kind: "sync", ...source });
      return this.#server.submit({ kind: "write", write: request, ...source });
    }
    // A read waits for the earlier writes of its connection.
    if (connection.pending.length > 0) connection.pending.push(pendingRequest);
    else this.#answerLocally(connection, xid, request);
  }

  #answerLocally(connection: ClientConnection, xid: number, request: LocalRequest): void {
    connection.toClient.send({
      type: "reply",
      xid,
      response: this.#server.tree.respond(request, connection),
    });
  }

  #authenticate(
    connection: ClientConnection,
    xid: number,
    request: Extract<LocalRequest, { op: "addAuth" }>,
  ): void {
    const identity = authenticate(request.scheme, request.auth);
    this.#answerLocally(connection, xid, request);
    if (identity === undefined)
      this.#closeConnection(connection, `unknown authentication scheme ${request.scheme}`);
    else connection.identities = [...connection.identities, identity];
  }

  /** Answers the oldest request of its connection, and the reads that waited for it. */
  #complete(done: PendingRequest, response: ZnodeResponse): void {
    const { connection } = done;
    const { pending } = connection;
    if (pending[0] !== done) throw new Error(`${this.#server.name} answers a request out of order`);
    pending.shift();
    connection.toClient.send({ type: "reply", xid: done.xid, response });
    for (let next = pending[0]; next !== undefined; next = pending[0]) {
      const { request, xid } = next;
      if (this.#earlySyncs.has(next)) return this.onSynced(next, this.#earlySyncs.get(next));
      // This request waits for the leader, and all later ones wait for it.
      if (request.op === "createSession" || request.op === "sync" || isWrite(request)) return;
      pending.shift();
      this.#answerLocally(connection, xid, request);
    }
  }

  #closeConnection(connection: ClientConnection, reason: string): void {
    connection.close(reason);
    this.#connections.delete(connection);
    // The session may belong to another connection by now, whose entry must stay.
    if (this.#bySession.get(connection.session) === connection) this.#bySession.delete(connection.session);
    this.#server.tree.disconnect(connection);
  }

  /** ZooKeeper grants a session timeout of at least two ticks, and at most its configured maximum. */
  #negotiateTimeout(timeoutMs: number): number {
    const { tickMs, maxSessionTimeoutMs } = this.#server.timing;
    return Math.min(maxSessionTimeoutMs, Math.max(2 * tickMs, Math.round(timeoutMs)));
  }

  /** Like ZooKeeper's session ids: the server in the highest byte, then the time, then a counter. */
  #newSession(): string {
    const high = BigInt(this.#server.id + 1) << 56n;
    const time = (BigInt(this.#server.wallMs()) & 0xff_ffff_ffffn) << 16n;
    return `0x${(high | time | BigInt(this.#sessionCounter++ & 0xffff)).toString(16)}`;
  }
}
