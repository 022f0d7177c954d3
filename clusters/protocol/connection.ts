import type { Duplex } from "node:stream";
import type { ConnectionOptions as TlsOptions } from "node:tls";
import {
  InputError,
  type WatchEvent,
  type ZnodeResponse,
  type ClientRequest,
  type ServerName,
  type ProtocolBreach,
} from "../../model/index.ts";
import type { ClusterClient, ConnectOptions, RequestOutcome, SessionCredentials } from "../cluster.ts";
import { Alarm } from "./alarm.ts";
import { type Dialect, opCode, specialXid } from "./codes.ts";
import { ProtocolError, UnexpectedXid } from "./errors.ts";
import type { FrameReader } from "./frames.ts";
import { JuteReader } from "./jute-reader.ts";
import { JuteWriter } from "./jute-writer.ts";
import { type ConnectResponse, type ReplyHeader, readReplyHeader, readWatchEvent } from "./records.ts";
import { readResponse } from "./replies.ts";
import { RequestQueue } from "./request-queue.ts";
import { fixedXid, requestType, whyUnsupported, writeRequest } from "./requests.ts";

export interface ConnectionOptions extends ConnectOptions {
  readonly host: string;
  readonly port: number;
  /** Replaces the TCP connection to that port. Like a socket, it emits "connect" or an error. */
  readonly dial?: (port: number) => Duplex;
  /** For a server's secureClientPort. */
  readonly tls?: TlsOptions;
  /** "user:password", to authenticate with SASL before the first request. */
  readonly sasl?: string;
  /** The server's dialect; the newest by default. */
  readonly dialect?: Dialect;
  /** The longest accepted frame; 4 MiB by default. */
  readonly frameBytesMax?: number;
  /** The maximum number of outstanding requests; 10,000 by default. Requests beyond it are `unsent`. */
  readonly openRequestsMax?: number;
}

const requestTimeoutDefaultMs = 10_000;
/** Node's timers count whole milliseconds, so they can fire this much before their time. */
const timerPrecisionMs = 1;
const openRequestsMaxDefault = 10_000;
/**
 * Sufficient for a request of jute.maxbuffer's size. Requests beyond it are `unsent`, so a caller that is
 * faster than the socket notices it.
 */
const unsentBytesMax = 16 * 1024 * 1024;

/** A request, from `request()` until its outcome is known. */
interface OpenRequest {
  readonly request: ClientRequest;
  readonly type: number;
  readonly xid: number;
  /** In ms, as in performance.now(). */
  readonly deadline: number;
  readonly resolve: (outcome: RequestOutcome) => void;
  /** True once its first byte was passed to the socket. */
  isSent: boolean;
}

/**
 * A connection is `draining` if its socket has ended while frames were deferred. It then refuses new
 * requests, and closes when it has processed those frames.
 */
type Phase = { readonly name: "open" } | { readonly name: "draining" | "closed"; readonly reason: string };

/**
 * How the connection treats the next frame. `#resume` leads back to `direct`.
 *
 * - `direct`: no caller has a reply that it may not have seen, so an event is delivered at once.
 * - `after-reply`: the callers of some replies may not have run yet, so an event is deferred. This lasts
 *   beyond the current chunk, because a socket can deliver two chunks before any promise settles.
 * - `deferred`: no frame is processed until the next turn of the event loop.
 */
type Delivery = "direct" | "after-reply" | "deferred";

/**
 * One session's connection to one server.
 *
 * Requests are answered in order. A reply out of order ends the connection, and so does everything else that
 * violates the protocol. A watch event is delivered before the replies that came after it, and after the
 * callers of those that came before it have run.
 *
 * A reply resolves a promise, so its caller runs later, while an event is a direct call. If one chunk has
 * [reply 1, event, reply 2], the event would overtake reply 1. So the connection *defers*: it stops at the
 * event, and delivers it in the next turn of the event loop.
 *
 * When the connection ends, an open request is `unknown` if the socket got any of it, and `unsent` otherwise.
 * One timer serves the pings and all deadlines; it is set to the earliest of them.
 */
export class ServerConnection implements ClusterClient {
  readonly server: ServerName;
  readonly isReadOnly: boolean;
  readonly #options: ConnectionOptions;
  readonly #socket: Duplex;
  readonly #frames: FrameReader;
  readonly #handshake: ConnectResponse;
  readonly #dialect: Dialect;
  readonly #requestTimeoutMs: number;
  readonly #open = new RequestQueue<OpenRequest>();
  /** Authentications are answered at once, before earlier requests. */
  readonly #openAuth = new RequestQueue<OpenRequest>();
  /** The bytes that wait for the socket, and the requests in them. */
  readonly #sendBuffer = new JuteWriter(4096);
  #bufferedRequests: OpenRequest[] = [];
  #flushScheduled = false;
  #lastZxidSeen: number;
  #xid = 0;
  #phase: Phase = { name: "open" };
  #delivery: Delivery = "direct";
  #hasRequestedClose = false;
  #lastSent = performance.now();
  #lastReceived = performance.now();
  readonly #alarm = new Alarm(() => this.#onAlarm());

  constructor(options: ConnectionOptions, socket: Duplex, frames: FrameReader, response: ConnectResponse) {
    this.server = options.server;
    this.isReadOnly = response.readOnly === true;
    this.#options = options;
    this.#socket = socket;
    this.#frames = frames;
    this.#handshake = response;
    this.#dialect = options.dialect ?? "3.6";
    this.#requestTimeoutMs = options.requestTimeoutMs ?? requestTimeoutDefaultMs;
    this.#lastZxidSeen = options.resume?.lastZxidSeen ?? 0;
    this.#xid = options.resume?.lastXid ?? 0;
    socket.on("data", (chunk: Buffer) => this.#receive(chunk));
    socket.on("drain", () => this.#flush());
    socket.on("error", (error) => this.#onSocketEnd(`the connection broke: ${error.message}`));
    socket.on("close", () => this.#onSocketEnd("the server closed the connection"));
    this.#setAlarm();
    // Data that arrived with the handshake reply waits until the caller has the client.
    this.#delivery = "deferred";
    socket.pause();
    setImmediate(() => this.#resume());
  }

  get connected(): boolean {
    return this.#phase.name === "open";
  }

  get #isClosed(): boolean {
    return this.#phase.name === "closed";
  }

  get #isDeferred(): boolean {
    return this.#delivery === "deferred";
  }

  get credentials(): SessionCredentials {
    const { session, password, timeoutMs } = this.#handshake;
    return { session, password, timeoutMs, lastZxidSeen: this.#lastZxidSeen, lastXid: this.#xid };
  }

  request(request: ClientRequest): Promise<RequestOutcome> {
    const refusal = this.#refusal(request);
    if (refusal !== undefined) return Promise.resolve({ outcome: "unsent", reason: refusal });
    const xid = fixedXid(request) ?? this.#nextXid();
    try {
      this.#sendBuffer.frame((writer) => writeRequest(writer, request, xid, this.#dialect));
    } catch (error) {
      if (error instanceof InputError) return Promise.reject(error);
      throw error;
    }
    if (request.op === "closeSession") this.#hasRequestedClose = true;
    return new Promise((resolve) => {
      const type = requestType(request, this.#dialect);
      const deadline = performance.now() + this.#requestTimeoutMs;
      const openRequest: OpenRequest = { request, type, xid, deadline, resolve, isSent: false };
      (xid === specialXid.auth ? this.#openAuth : this.#open).push(openRequest);
      this.#bufferedRequests.push(openRequest);
      this.#scheduleFlush();
      this.#alarm.ringBy(deadline);
    });
  }

  async close(): Promise<void> {
    if (this.connected && !this.#hasRequestedClose) await this.request({ op: "closeSession" });
    this.#end("closed by the client");
  }

  disconnect(): void {
    this.#end("disconnected by the client");
  }

  #refusal(request: ClientRequest): string | undefined {
    if (this.#phase.name !== "open") return `not connected: ${this.#phase.reason}`;
    const openMax = this.#options.openRequestsMax ?? openRequestsMaxDefault;
    if (this.#open.length >= openMax) return `${openMax} requests are open already`;
    if (this.#sendBuffer.length >= unsentBytesMax)
      return `${this.#sendBuffer.length} bytes wait to be sent already`;
    return whyUnsupported(request, this.#dialect);
  }

  #nextXid(): number {
    // An xid is a Java int, and negative ones have special meanings. So it wraps around to 1.
    this.#xid = this.#xid === 0x7fff_ffff ? 1 : this.#xid + 1;
    return this.#xid;
  }

  // ---- sending

  /** Sends the requests of one turn of the event loop in one write. */
  #scheduleFlush(): void {
    if (this.#flushScheduled) return;
    this.#flushScheduled = true;
    queueMicrotask(() => {
      this.#flushScheduled = false;
      this.#flush();
    });
  }

  #flush(): void {
    // While the socket is full, requests stay in our buffer, where they still count as unsent. "drain"
    // retries.
    if (this.#sendBuffer.length === 0 || this.#isClosed || this.#socket.writableNeedDrain) return;
    for (const openRequest of this.#bufferedRequests) openRequest.isSent = true;
    this.#bufferedRequests = [];
    this.#lastSent = performance.now();
    this.#socket.write(this.#sendBuffer.take());
  }

  #ping(): void {
    this.#sendBuffer.frame((writer) => {
      writer.i32(specialXid.ping);
      writer.i32(opCode.ping);
    });
    this.#lastSent = performance.now();
    this.#flush();
  }

  // ---- receiving

  #receive(chunk: Buffer): void {
    this.#lastReceived = performance.now();
    this.#endOnProtocolError(() => {
      this.#frames.push(chunk);
      this.#handleFrames();
    });
  }

  #resume(): void {
    this.#delivery = "direct";
    this.#socket.resume();
    this.#endOnProtocolError(() => this.#handleFrames());
    // `#handleFrames` may have deferred again at another event. The close then waits for the next `#resume`.
    if (!this.#isDeferred && this.#phase.name === "draining") this.#end(this.#phase.reason);
  }

  #endOnProtocolError(step: () => void): void {
    try {
      step();
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      this.#end(`${this.server} broke the protocol: ${error.message}`, error);
    }
  }

  #handleFrames(): void {
    while (!this.#isDeferred && !this.#isClosed) {
      const frame = this.#frames.next();
      if (frame === undefined) return;
      this.#handleFrame(frame);
    }
  }

  #handleFrame(frame: Buffer): void {
    const reader = new JuteReader(frame);
    const header = readReplyHeader(reader);
    if (header.xid === specialXid.event) {
      const event = readWatchEvent(reader, header.zxid);
      if (this.#delivery === "after-reply") this.#deferEvent(event);
      else this.#options.onEvent?.(event);
      return;
    }
    if (header.xid === specialXid.ping) return;
    const queue = header.xid === specialXid.auth ? this.#openAuth : this.#open;
    const openRequest = requestAnsweredBy(queue, header);
    // The request stays in the queue until its response has been read. If that fails, it still needs an
    // outcome.
    const response = readResponse(reader, openRequest.request, openRequest.type, header);
    queue.shift();
    if (header.zxid > this.#lastZxidSeen) this.#lastZxidSeen = header.zxid;
    this.#resolveRequest(openRequest, response);
  }

  #resolveRequest(openRequest: OpenRequest, response: ZnodeResponse): void {
    this.#delivery = "after-reply";
    openRequest.resolve({ outcome: "answered", response, xid: openRequest.xid });
    if (openRequest.request.op === "closeSession") this.#end("the session was closed");
  }

  /**
   * Lets the callers of earlier replies run before the event. Promises settle only when this turn has ended.
   */
  #deferEvent(event: WatchEvent): void {
    this.#delivery = "deferred";
    this.#socket.pause();
    setImmediate(() => {
      if (!this.#isClosed) this.#options.onEvent?.(event);
      this.#resume();
    });
  }

  // ---- time

  /** Like Apache's client, it pings after a third of the session's timeout without a request. */
  get #nextPingTime(): number {
    return this.#options.pings === false ? Infinity : this.#lastSent + this.#handshake.timeoutMs / 3;
  }

  /** Like Apache's client, it gives up on a server that is silent for two thirds of the session's timeout. */
  get #silenceDeadline(): number {
    return this.#lastReceived + (this.#handshake.timeoutMs * 2) / 3;
  }

  /** Enforces the timeouts, and pings. */
  #onAlarm(): void {
    // While frames are deferred, an overdue reply may already be among them. So no timeout is reported now.
    if (this.#isClosed || this.#isDeferred) return this.#setAlarm();
    const now = performance.now();
    const lateRequest = this.#overdueRequest(now);
    if (lateRequest !== undefined) {
      this.#end(
        `no reply to ${lateRequest.request.op} (xid ${lateRequest.xid}) within ${this.#requestTimeoutMs} ms`,
      );
      return;
    }
    if (now > this.#silenceDeadline) {
      this.#end(`nothing came from the server for ${Math.round(now - this.#lastReceived)} ms`);
      return;
    }
    if (now >= this.#nextPingTime - timerPrecisionMs) this.#ping();
    this.#setAlarm();
  }

  #overdueRequest(now: number): OpenRequest | undefined {
    return [this.#open.first(), this.#openAuth.first()].find(
      (openRequest) => openRequest !== undefined && openRequest.deadline <= now,
    );
  }

  #setAlarm(): void {
    if (this.#isClosed) return;
    const due = Math.min(
      this.#nextPingTime,
      this.#silenceDeadline + timerPrecisionMs,
      this.#open.first()?.deadline ?? Infinity,
      this.#openAuth.first()?.deadline ?? Infinity,
    );
    this.#alarm.set(Math.max(due, performance.now() + timerPrecisionMs));
  }

  // ---- the end

  /** The socket has ended. Data that arrived earlier is still processed, in order. */
  #onSocketEnd(reason: string): void {
    if (!this.#isDeferred) this.#end(reason);
    else if (this.#phase.name === "open") this.#phase = { name: "draining", reason };
  }

  #end(reason: string, error?: ProtocolError): void {
    if (this.#isClosed) return;
    this.#phase = { name: "closed", reason };
    this.#alarm.cancel();
    this.#socket.removeAllListeners();
    // Without a listener, a late error of the socket would end the process.
    this.#socket.on("error", () => {});
    this.#socket.destroy();
    const unansweredRequests = [...this.#open.drain()];
    for (const openRequest of [...unansweredRequests, ...this.#openAuth.drain()]) {
      openRequest.resolve(
        openRequest.isSent
          ? { outcome: "unknown", reason, xid: openRequest.xid }
          : { outcome: "unsent", reason },
      );
    }
    this.#bufferedRequests = [];
    this.#options.onClose?.(reason, error && breachOf(error, unansweredRequests));
  }
}

/** Replies come in the order of their requests. */
function requestAnsweredBy(queue: RequestQueue<OpenRequest>, { xid, zxid }: ReplyHeader): OpenRequest {
  const first = queue.first();
  if (first === undefined) {
    throw new ProtocolError(`xid: expected an event or a ping, as no request is open, found ${xid}`);
  }
  if (first.xid !== xid) throw new UnexpectedXid(first.xid, xid, zxid);
  return first;
}

/**
 * A reply to a later open request means that the server has skipped one. Any other error is a malformed
 * reply.
 */
function breachOf(error: ProtocolError, unansweredRequests: readonly OpenRequest[]): ProtocolBreach {
  return error instanceof UnexpectedXid && unansweredRequests.some(({ xid }) => xid === error.found)
    ? { kind: "skipped", skippedXid: error.expected, answeredXid: error.found, zxid: error.zxid }
    : { kind: "malformed" };
}
