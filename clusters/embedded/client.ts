import type { ClientRequest, ServerName } from "../../model/index.ts";
import type {
  ClusterClient,
  ConnectFailure,
  ConnectOptions,
  ConnectResult,
  RequestOutcome,
  SessionCredentials,
} from "../cluster.ts";
import type { ClientConnection, ToClient, ToServer } from "./client-connection.ts";
import { Pipe } from "./network.ts";
import type { EmbeddedServer } from "./server.ts";
import type { VirtualClock } from "./virtual-clock.ts";

const connectTimeoutDefaultMs = 5_000;
const requestTimeoutDefaultMs = 10_000;
/** As in ZooKeeper's protocol, these two requests have fixed xids. */
const authXid = -4;
const setWatchesXid = -8;

interface OpenRequest {
  readonly xid: number;
  readonly request: ClientRequest;
  /** In virtual ns. */
  readonly deadline: number;
  readonly settle: (outcome: RequestOutcome) => void;
}

/** A client begins as `connecting`. A failed handshake leads straight to `closed`. */
type Phase =
  | { readonly name: "connecting"; readonly settle: (result: ConnectResult) => void }
  | { readonly name: "connected" }
  | { readonly name: "closed"; readonly reason: string };

/** Opens a session on a server, or moves one there. */
export function connectEmbedded(
  clock: VirtualClock,
  server: EmbeddedServer,
  latency: () => number,
  options: ConnectOptions,
): Promise<ConnectResult> {
  return clock.waitFor((settle) => {
    // The constructor schedules the handshake, whose end passes the client to `settle`.
    new EmbeddedClient(clock, server, latency, options, settle);
  });
}

/**
 * A client's end of a connection. It behaves like the client in clusters/protocol: requests are answered in
 * order. The connection ends if a request takes too long, or if the server is silent for two thirds of the
 * session's timeout. Then the unanswered requests have an unknown outcome.
 */
class EmbeddedClient implements ClusterClient {
  readonly server: ServerName;
  readonly #clock: VirtualClock;
  readonly #options: ConnectOptions;
  readonly #requestTimeoutNs: number;
  readonly #toServer: Pipe<ToServer>;
  /** A server answers addAuth at once, so its replies overtake those in `#open`. */
  readonly #openAuth: OpenRequest[] = [];
  readonly #open: OpenRequest[] = [];
  #phase: Phase;
  /** The server's end of the connection, once the server has accepted it. */
  #serverEnd: ClientConnection | undefined;
  #session = "0x0";
  #password = "";
  #timeoutMs = 0;
  #lastZxidSeen: number;
  #xid = 0;
  #hasRequestedClose = false;
  #lastSentNs = 0;
  #lastReceivedNs = 0;
  /** Timers cannot be cancelled. Only the one for this time counts. */
  #wakeAtNs = Infinity;

  constructor(
    clock: VirtualClock,
    server: EmbeddedServer,
    latency: () => number,
    options: ConnectOptions,
    settle: (result: ConnectResult) => void,
  ) {
    this.server = server.name;
    this.#clock = clock;
    this.#options = options;
    this.#phase = { name: "connecting", settle };
    this.#lastZxidSeen = options.resume?.lastZxidSeen ?? 0;
    this.#xid = options.resume?.lastXid ?? 0;
    this.#requestTimeoutNs = (options.requestTimeoutMs ?? requestTimeoutDefaultMs) * 1e6;
    const toClient = new Pipe<ToClient>({
      clock,
      host: undefined,
      latency,
      receive: (message) => this.#receive(message),
    });
    this.#toServer = new Pipe<ToServer>({
      clock,
      host: server.host,
      latency,
      receive: (message) => {
        if (this.#serverEnd !== undefined) server.receiveFromClient(this.#serverEnd, message);
      },
    });
    const timeoutMs = options.connectTimeoutMs ?? connectTimeoutDefaultMs;
    // This timer always fires. After the handshake has ended, `#failHandshake` does nothing.
    clock.schedule(timeoutMs * 1e6, {
      fire: () => this.#failHandshake("timeout", `no session within ${timeoutMs} ms`),
    });
    clock.schedule(latency(), { fire: () => this.#dial(server, toClient) });
  }

  get connected(): boolean {
    return this.#phase.name === "connected";
  }

  get credentials(): SessionCredentials {
    return {
      session: this.#session,
      password: this.#password,
      timeoutMs: this.#timeoutMs,
      lastZxidSeen: this.#lastZxidSeen,
      lastXid: this.#xid,
    };
  }

  request(request: ClientRequest): Promise<RequestOutcome> {
    if (this.#phase.name === "closed") return unsent(`not connected: ${this.#phase.reason}`);
    if (this.#hasRequestedClose) return unsent("the session is being closed");
    if (request.op === "closeSession") this.#hasRequestedClose = true;
    return this.#clock.waitFor((settle) => {
      const now = this.#clock.now();
      const deadline = now + this.#requestTimeoutNs;
      const xid = this.#xidFor(request);
      (xid === authXid ? this.#openAuth : this.#open).push({ xid, request, deadline, settle });
      this.#lastSentNs = now;
      this.#toServer.send({ type: "request", xid, request });
      if (deadline < this.#wakeAtNs) this.#setTimer(deadline);
    });
  }

  async close(): Promise<void> {
    if (this.connected && !this.#hasRequestedClose) await this.request({ op: "closeSession" });
    this.#closeConnection("closed by the client");
  }

  disconnect(): void {
    this.#closeConnection("disconnected by the client");
  }

  #xidFor(request: ClientRequest): number {
    if (request.op === "addAuth") return authXid;
    if (request.op === "setWatches") return setWatchesXid;
    return ++this.#xid;
  }

  /** The packets that open the connection have arrived. They are accepted if the process is running. */
  #dial(server: EmbeddedServer, toClient: Pipe<ToClient>): void {
    if (this.#phase.name === "closed") return;
    if (!server.listens) return this.#failHandshake("refused", `${server.name} is down: connection refused`);
    this.#serverEnd = server.acceptClient(toClient);
    const { sessionTimeoutMs, resume } = this.#options;
    this.#toServer.send({ type: "connect", timeoutMs: sessionTimeoutMs, resume });
  }

  #receive(message: ToClient): void {
    if (this.#phase.name === "closed") return;
    this.#lastReceivedNs = this.#clock.now();
    switch (message.type) {
      case "connected":
        return this.#completeHandshake(message);
      case "refused":
        return this.#failHandshake(message.failure, message.reason);
      case "reply":
        return this.#reply(message);
      case "event":
        this.#clock.yieldToUserCode();
        return this.#options.onEvent?.(message.event);
      case "pong":
        return;
      case "closed":
        return this.#end(message.reason);
    }
  }

  #completeHandshake({ session, password, timeoutMs }: Extract<ToClient, { type: "connected" }>): void {
    if (this.#phase.name !== "connecting") return;
    const { settle } = this.#phase;
    this.#phase = { name: "connected" };
    this.#session = session;
    this.#password = password;
    this.#timeoutMs = timeoutMs;
    this.#lastSentNs = this.#clock.now();
    this.#setTimer(this.#lastSentNs + (timeoutMs / 3) * 1e6);
    settle({ connected: true, client: this });
  }

  #reply({ xid, response }: Extract<ToClient, { type: "reply" }>): void {
    const openRequest = (xid === authXid ? this.#openAuth : this.#open).shift();
    if (openRequest === undefined || openRequest.xid !== xid)
      throw new Error(`${this.server} answered out of order`);
    if (response.zxid > this.#lastZxidSeen) this.#lastZxidSeen = response.zxid;
    openRequest.settle({ outcome: "answered", response, xid });
    if (openRequest.request.op === "closeSession") this.#closeConnection("the session was closed");
  }

  /** Sets the timer. It replaces the previous one. */
  #setTimer(time: number): void {
    this.#wakeAtNs = time;
    this.#clock.scheduleAt(time, { fire: () => this.#wake(time) });
  }

  /** Enforces the timeouts, and pings after a third of the session's timeout without a request. */
  #wake(time: number): void {
    const isReplaced = time !== this.#wakeAtNs;
    if (this.#phase.name === "closed" || isReplaced) return;
    const now = this.#clock.now();

    const oldestRequests = [this.#open[0], this.#openAuth[0]].filter(
      (openRequest) => openRequest !== undefined,
    );
    const lateRequest = oldestRequests.find(({ deadline }) => deadline <= now);
    if (lateRequest !== undefined) {
      const reason = `no reply to ${lateRequest.request.op} (xid ${lateRequest.xid}) within ${this.#requestTimeoutNs / 1e6} ms`;
      return this.#closeConnection(reason);
    }

    const pingIntervalNs = Math.round((this.#timeoutMs / 3) * 1e6);
    const silenceMaxNs = 2 * pingIntervalNs;
    const silenceNs = now - this.#lastReceivedNs;
    if (silenceNs > silenceMaxNs) {
      return this.#closeConnection(`nothing came from the server for ${Math.round(silenceNs / 1e6)} ms`);
    }
    if (now - this.#lastSentNs >= pingIntervalNs) {
      this.#lastSentNs = now;
      this.#toServer.send({ type: "ping" });
    }

    const nextPing = this.#lastSentNs + pingIntervalNs;
    const silenceExceeded = this.#lastReceivedNs + silenceMaxNs + 1;
    const nextDue = Math.min(nextPing, silenceExceeded, ...oldestRequests.map(({ deadline }) => deadline));
    // The timer is at least 1 ns ahead, so that it cannot fire again and again while time stands still.
    this.#setTimer(Math.max(now + 1, nextDue));
  }

  #failHandshake(failure: ConnectFailure, reason: string): void {
    if (this.#phase.name !== "connecting") return;
    const { settle } = this.#phase;
    this.#phase = { name: "closed", reason };
    if (this.#serverEnd !== undefined) this.#toServer.send({ type: "bye" });
    settle({ connected: false, failure, reason });
  }

  /** The client closes the connection. */
  #closeConnection(reason: string): void {
    if (this.#phase.name === "closed") return;
    this.#toServer.send({ type: "bye" });
    this.#end(reason);
  }

  /** The connection has ended. Unanswered requests may have been executed. */
  #end(reason: string): void {
    if (this.#phase.name === "connecting") return this.#failHandshake("closed", reason);
    if (this.#phase.name === "closed") return;
    this.#phase = { name: "closed", reason };
    for (const { settle, xid } of [...this.#open.splice(0), ...this.#openAuth.splice(0)]) {
      settle({ outcome: "unknown", reason, xid });
    }
    this.#clock.yieldToUserCode();
    this.#options.onClose?.(reason);
  }
}

function unsent(reason: string): Promise<RequestOutcome> {
  return Promise.resolve({ outcome: "unsent", reason });
}
