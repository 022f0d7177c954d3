import type { Socket } from "node:net";
import { isWrite } from "../../model/index.ts";
import type { ClientConnection, ToClient, ToServer } from "../embedded/client-connection.ts";
import { Pipe } from "../embedded/network.ts";
import type { EmbeddedServer } from "../embedded/server.ts";
import type { VirtualClock } from "../embedded/virtual-clock.ts";
import { specialXid } from "../protocol/codes.ts";
import { ProtocolError } from "../protocol/errors.ts";
import { FrameReader } from "../protocol/frames.ts";
import { JuteReader } from "../protocol/jute-reader.ts";
import { JuteWriter } from "../protocol/jute-writer.ts";
import {
  readConnectRequest,
  writeConnectResponse,
  writeReplyHeader,
  writeWatchEvent,
} from "../protocol/records.ts";
import { writeResponse } from "../protocol/replies.ts";
import { type ReceivedRequest, readRequest } from "../protocol/requests.ts";
import type { ConnectionDecoder } from "../capture/index.ts";

/** ZooKeeper's default for jute.maxbuffer. A server hangs up on a longer request. */
const requestBytesMax = 0xfffff;

/**
 * A socket is not read while this many of its requests are outstanding (ZooKeeper's globalOutstandingLimit).
 */
const openMax = 1000;

/** A client that leaves this much data unread is disconnected. */
const unreadBytesMax = 64 * 1024 * 1024;

/** The session id in the handshake of a client without a session, and in the response to an expired one. */
const noSession = "0x0";
const expiredHandshake = { session: noSession, password: "00".repeat(16), timeoutMs: 0 };

/**
 * The unanswered requests of a client, by the xid under which the simulated server knows them.
 *
 * That is the client's own xid if possible, so that the server's log shows it as a real server's does. But
 * clients reuse negative xids, such as that of addAuth. So a negative or repeated xid gets a substitute.
 * Substitutes count down from -1, and never collide with an xid that was kept.
 */
class UnansweredRequests {
  readonly #byServerXid = new Map<number, ReceivedRequest>();
  #lastSubstitute = 0;

  get size(): number {
    return this.#byServerXid.size;
  }

  /** Returns the xid for the server. */
  add(received: ReceivedRequest): number {
    const isXidUnique = received.xid >= 0 && !this.#byServerXid.has(received.xid);
    const serverXid = isXidUnique ? received.xid : --this.#lastSubstitute;
    this.#byServerXid.set(serverXid, received);
    return serverXid;
  }

  get(serverXid: number): ReceivedRequest | undefined {
    return this.#byServerXid.get(serverXid);
  }

  delete(serverXid: number): void {
    this.#byServerXid.delete(serverXid);
  }

  clear(): void {
    this.#byServerXid.clear();
  }
}

/**
 * A client in another program, connected to a simulated server. Its input is untrusted until decoded. A
 * protocol violation ends the connection and affects nothing else.
 *
 * It translates between the socket's bytes and the simulation's messages. The first frame is the handshake. A
 * client may send requests right behind it, and those wait until the server has granted the session.
 */
export class ClientSocket {
  readonly #socket: Socket;
  readonly #server: EmbeddedServer;
  readonly #frames = new FrameReader(requestBytesMax);
  readonly #writer = new JuteWriter(1024);
  readonly #toServer: Pipe<ToServer>;
  readonly #connection: ClientConnection;
  readonly #open = new UnansweredRequests();
  /** Requests that wait until the session is established. */
  #earlyRequests: Buffer[] = [];
  readonly #decoder: ConnectionDecoder | undefined;
  #state: "new" | "connecting" | "connected" | "ended" = "new";
  /** Set by `loseNextReply`. */
  #losesReply = false;
  /** False for a client before 3.4. Its handshake lacks the flag `readOnly`, and so must the response. */
  #knowsReadOnly = true;
  /** Packet counts, as four-letter words report them. */
  received = 0;
  sent = 0;

  /** `decoder` records the connection. */
  constructor(socket: Socket, server: EmbeddedServer, clock: VirtualClock, decoder?: ConnectionDecoder) {
    this.#decoder = decoder;
    this.#socket = socket;
    this.#server = server;
    // The network between a client and its server is the real one.
    const latency = (): number => 0;
    this.#toServer = new Pipe<ToServer>({
      clock,
      host: server.host,
      latency,
      receive: (message) => server.receiveFromClient(this.#connection, message),
    });
    const toClient = new Pipe<ToClient>({
      clock,
      host: undefined,
      latency,
      receive: (message) => this.#sendToClient(message),
    });
    this.#connection = server.acceptClient(toClient);
  }

  get address(): string {
    return `${this.#socket.remoteAddress}:${this.#socket.remotePort}`;
  }

  get session(): string {
    return this.#connection.session;
  }

  get timeoutMs(): number {
    return this.#connection.timeoutMs;
  }

  get queued(): number {
    return this.#open.size;
  }

  receive(chunk: Buffer): void {
    if (this.#state === "ended") return;
    this.#decoder?.fromClient(chunk);
    try {
      this.#frames.push(chunk);
      for (let frame = this.#frames.next(); frame !== undefined; frame = this.#frames.next()) {
        this.#handleFrame(frame);
      }
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      this.#server.note(`hangs up on a client: ${error.message}`);
      this.end();
    }
  }

  /** Hangs up when the next successful write would be answered. */
  loseNextReply(): void {
    this.#losesReply = true;
  }

  /** The connection has ended, on the client's side or on ours. */
  end(): void {
    if (this.#state === "ended") return;
    this.#state = "ended";
    this.#earlyRequests = [];
    this.#open.clear();
    this.#decoder?.end("the connection was closed");
    this.#toServer.send({ type: "bye" });
    this.#socket.end();
    this.#socket.destroySoon();
  }

  #handleFrame(frame: Buffer): void {
    this.received++;
    if (this.#state === "new") return this.#connect(frame);
    // A request must not overtake those that still wait for the session.
    if (this.#earlyRequests.length === 0 && this.#state === "connected") this.#submitRequest(frame);
    else if (this.#state !== "ended") this.#earlyRequests.push(frame);
    if (this.#outstanding >= openMax) this.#socket.pause();
  }

  get #outstanding(): number {
    return this.#open.size + this.#earlyRequests.length;
  }

  #connect(frame: Buffer): void {
    const { session, password, timeoutMs, lastZxidSeen, readOnly } = readConnectRequest(
      new JuteReader(frame),
    );
    this.#knowsReadOnly = readOnly !== undefined;
    // A server refuses even a new session to a client that has seen more than it has.
    if (session === noSession && lastZxidSeen > this.#server.tree.tree.lastProcessedZxid) return this.end();
    this.#state = "connecting";
    const resume = session === noSession ? undefined : { session, password, timeoutMs, lastZxidSeen };
    this.#toServer.send({ type: "connect", timeoutMs, resume });
  }

  #submitRequest(frame: Buffer): void {
    const received = readRequest(new JuteReader(frame));
    // Only a ping has no request.
    if (received.request === undefined) return this.#toServer.send({ type: "ping" });
    const xid = this.#open.add(received);
    this.#toServer.send({ type: "request", xid, request: received.request });
  }

  #sendToClient(message: ToClient): void {
    if (this.#state === "ended") return;
    if (this.#losesReply && this.#confirmsWrite(message)) return this.end();
    this.sent++;
    switch (message.type) {
      case "connected":
        this.#writeHandshake(message);
        this.#state = "connected";
        this.#submitEarlyRequests();
        break;
      case "refused":
        // A client whose session is gone must be notified. Other clients try another server.
        if (message.failure === "expired") this.#writeHandshake(expiredHandshake);
        break;
      case "reply":
        this.#writeReply(message);
        // Resuming only at half the limit avoids a pause after every single request.
        if (this.#socket.isPaused() && this.#outstanding < openMax / 2) this.#socket.resume();
        break;
      case "event":
        this.#writer.frame((writer) => {
          writeReplyHeader(writer, { xid: specialXid.event, zxid: message.event.zxid, error: 0 });
          writeWatchEvent(writer, message.event);
        });
        break;
      case "pong":
        this.#writer.frame((writer) =>
          writeReplyHeader(writer, { xid: specialXid.ping, zxid: message.zxid, error: 0 }),
        );
        break;
      case "closed":
        this.#flush();
        return this.end();
    }
    this.#flush();
  }

  #confirmsWrite(message: ToClient): boolean {
    if (message.type !== "reply" || message.response.error !== null) return false;
    const request = this.#open.get(message.xid)?.request;
    return request !== undefined && isWrite(request) && request.op !== "closeSession";
  }

  /** Closes an open request, and answers it under the xid that the client chose. */
  #writeReply({ xid, response }: Extract<ToClient, { type: "reply" }>): void {
    const received = this.#open.get(xid);
    if (received === undefined) throw new Error(`${this.#server.name} answers request ${xid} twice`);
    this.#open.delete(xid);
    this.#writer.frame((writer) =>
      writeResponse(writer, received.xid, received.type, response, received.partTypes),
    );
  }

  #submitEarlyRequests(): void {
    try {
      while (this.#earlyRequests.length > 0 && this.#state === "connected")
        this.#submitRequest(this.#earlyRequests.shift()!);
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      this.end();
    }
  }

  #writeHandshake(session: {
    readonly session: string;
    readonly password: string;
    readonly timeoutMs: number;
  }): void {
    this.#writer.frame((writer) =>
      writeConnectResponse(writer, {
        protocolVersion: 0,
        readOnly: this.#knowsReadOnly ? false : undefined,
        ...session,
      }),
    );
  }

  #flush(): void {
    if (this.#writer.length === 0) return;
    const bytes = this.#writer.take();
    this.#decoder?.fromServer(bytes);
    this.#socket.write(bytes);
    if (this.#socket.writableLength > unreadBytesMax) this.#socket.destroy();
  }
}
