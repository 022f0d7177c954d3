import {
  type ClientRequest,
  type EventDraft,
  type ZnodeOutcome,
  missingPackets,
  serverFactDraft,
  sessionEventDraft,
  watchEventDraft,
  znodeCompletion,
  znodeInvocation,
  isWrite,
} from "../../model/sequential/znodes/index.ts";
import { specialXid } from "../protocol/codes.ts";
import { ProtocolError, parseServerStatus } from "../protocol/index.ts";
import { JuteReader } from "../protocol/jute-reader.ts";
import {
  type ConnectRequest,
  type ConnectResponse,
  type ReplyHeader,
  readConnectRequest,
  readConnectResponse,
  readReplyHeader,
  readWatchEvent,
} from "../protocol/records.ts";
import { readResponse } from "../protocol/replies.ts";
import { readRequest } from "../protocol/requests.ts";
import { MessageStream, beginsHandshake, beginsReply, beginsRequest } from "./message-stream.ts";
import type { HandshakeOutcome, ProxyLeg } from "./proxy-legs.ts";
import type { Recording } from "./recording.ts";

interface InFlight {
  readonly xid: number;
  readonly type: number;
  readonly request: ClientRequest;
  readonly process: number;
}

/** A frame is skipped if it is a reply whose request the capture lacks. */
type FrameResult = "decoded" | "skipped";

const saslOpCode = 102;
/** The offsets in a request's header, and its size. */
const requestHeader = { xid: 0, type: 4, bytes: 8 };
/** The session in a handshake that asks for a new one. */
const noSession = "0x0";
/** The length before each frame. */
const prefixBytes = 4;
/** Bounds the memory for a capture of one direction only, in which no reply ever completes a request. */
const inFlightMax = 50_000;

/** The four-letter words whose response ends with the server's zxid and role. */
const statusWords = /^(?:srvr|stat)\s*$/;
/** `stat` first lists all connections, so only the end of a response is kept. */
const statusBytesMax = 1000;

/** The reason for the end of a connection that may well continue. */
export const captureEnded = "the capture ended";

/**
 * Turns the bytes of one client connection into events. After a gap, or after bytes that make no sense, the
 * history has the end of the connection. Each direction then continues at its next message.
 *
 * A request becomes an invocation, and stays *in flight* until the reply with its xid completes it. A capture
 * can begin anywhere, so each `MessageStream` first searches for the start of a message, unless `align` tells
 * it that one comes next.
 *
 * The handshake has no xid, and its response has no header. So the decoder tracks it apart from the requests:
 *
 *     the connection's first message may come next   `#mayBeHandshake` is true
 *     that message was a handshake                   `#pendingHandshake` holds it; the next reply answers it
 *     the server has accepted it                     `#sessionId` is known, and stays so after a gap
 *
 * A capture at a proxy has each request twice: on the *leg* from the client, and on the leg to the server.
 * `ProxyLegs` recognizes the repeated handshake or write, and the decoder of the second leg then stops.
 */
export class ConnectionDecoder {
  readonly #recording: Recording;
  readonly #server: string;
  /** "from CLIENT to SERVER". */
  readonly #connectionName: string;
  /** Undefined until a handshake has succeeded. The capture may lack the handshake. */
  #sessionId: string | undefined;
  readonly #requests: MessageStream = new MessageStream((head, isFirst) =>
    this.#recognizeRequest(head, isFirst),
  );
  /** The search for a reply accepts only the xid of a request in flight. */
  readonly #replies = new MessageStream((head) =>
    beginsReply(head, (xid) => this.#inFlight.some((request) => request.xid === xid)),
  );
  /** True if the next request is the connection's first message, and so may be a handshake. */
  #mayBeHandshake = false;
  /** Identifies this connection in `ProxyLegs`, which assigns the number at the first message. */
  #connectionNumber: number | undefined;
  /** SASL is not recorded, but its reply counts as decoded. */
  #saslXid: number | undefined;
  /** A handshake that waits for its response. */
  #pendingHandshake: ConnectRequest | undefined;
  #inFlight: InFlight[] = [];
  #unansweredPings = 0;
  /** The process of the oldest unanswered ping, if that one is recorded. */
  #pingProcess: number | undefined;
  /** True if something was recorded since the last gap. Only then does `end` record a disconnect. */
  #needsDisconnect = false;
  /** The response so far, if the client has asked for the server's status. */
  #statusText: string | undefined;

  // `Flow` reads the following fields to find the server's end, and to account for the connection's bytes.
  decodedBytes = 0;
  hasHandshake = false;
  hasReplies = false;
  /** True if a message made no sense, although the one before it did. */
  hasMalformed = false;
  /** True if another connection has the same requests. Nothing more is recorded of this one. */
  isSecondLeg = false;

  constructor(recording: Recording, client: string, server: string) {
    this.#recording = recording;
    this.#server = server;
    this.#connectionName = `from ${client} to ${server}`;
  }

  /** Declares that the decoder gets the connection's bytes from the first one on, as behind a proxy. */
  expectHandshake(): this {
    this.#requests.align();
    this.#replies.align();
    this.#mayBeHandshake = true;
    return this;
  }

  fromClient(bytes: Buffer): void {
    if (this.decodedBytes === 0 && bytes.length <= 6 && statusWords.test(bytes.toString("latin1")))
      this.#statusText = "";
    this.#read(this.#requests, bytes, (frame) => {
      this.#decodeRequest(frame);
      return "decoded";
    });
    if (this.#inFlight.length > inFlightMax) this.end(missingPackets);
  }

  fromServer(bytes: Buffer): void {
    if (this.#statusText !== undefined) this.#readStatus(bytes);
    this.#read(this.#replies, bytes, (frame) => {
      const result = this.#decodeReply(frame);
      this.hasReplies = true;
      return result;
    });
  }

  /**
   * Records the end of the connection, or a gap in it. Requests in flight stay unanswered. The reasons
   * `missingPackets` and `captureEnded` mean that the connection may continue. Any other counts as its close.
   */
  end(reason: string): void {
    this.#recording.messageBytes = 0;
    for (const request of this.#inFlight.splice(0)) {
      this.#complete(request, { outcome: "unknown", reason, xid: request.xid });
    }
    this.#completePing({ type: "info", error: reason });
    this.#unansweredPings = 0;
    if (this.#needsDisconnect) this.#record(sessionEventDraft({ f: "disconnect", ...this.#origin, reason }));
    this.#needsDisconnect = false;

    // A server refuses a handshake by closing the connection without a response.
    const wasClosed = reason !== missingPackets && reason !== captureEnded;
    if (this.#pendingHandshake !== undefined && wasClosed) this.#onRefusedHandshake(this.#pendingHandshake);
    this.#pendingHandshake = undefined;

    this.#requests.reset();
    this.#replies.reset();
  }

  /** The session as events name it. If its id is unknown, the connection stands for it. */
  get #session(): string {
    return this.#sessionId ?? this.#connectionName;
  }

  /** The common fields of the events that belong to no request. */
  get #origin(): { readonly session: string; readonly process: number; readonly server: string } {
    return { session: this.#session, process: this.#recording.firstProcess, server: this.#server };
  }

  #record(event: EventDraft): void {
    this.#recording.options.record(event, this);
  }

  #readStatus(bytes: Buffer): void {
    this.#statusText = (this.#statusText + bytes.toString("latin1")).slice(-statusBytesMax);
    const { role, zxid: lastZxid } = parseServerStatus(this.#statusText);
    if (role === "none" || lastZxid === undefined) return;
    this.#statusText = undefined;
    this.#record(serverFactDraft({ f: "role", server: this.#server, role, lastZxid }));
  }

  #onRefusedHandshake({ session, lastZxidSeen }: ConnectRequest): void {
    // All clients without a session send the same handshake, so a repetition of that one proves nothing.
    const leg = session === noSession ? "first" : this.#reportHandshake({ kind: "refused", session });
    this.isSecondLeg = leg === "second";
    if (this.isSecondLeg) return;
    this.#recording.options.account?.addRefusal({ session, server: this.#server, lastZxidSeen });
  }

  #endAsSecondLeg(): void {
    this.isSecondLeg = true;
    this.end("another connection has the same requests");
  }

  #read(stream: MessageStream, bytes: Buffer, decode: (frame: Buffer) => FrameResult): void {
    if (this.isSecondLeg) return;
    try {
      stream.write(bytes, (frame) => {
        this.#connectionNumber ??= this.#recording.options.legs?.addConnection();
        this.#recording.messageBytes = frame.length;
        if (decode(frame) === "decoded") this.decodedBytes += prefixBytes + frame.length;
      });
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      // If the very first frame fails, the search may only have mistaken other bytes for a header.
      this.hasMalformed ||= stream.framesInARow > 0;
      this.end(missingPackets);
    }
  }

  /** True if a message of the client begins here. Tells `#decodeRequest` whether it is a handshake. */
  #recognizeRequest(head: Buffer, isFirst: boolean): boolean {
    this.#mayBeHandshake = isFirst && beginsHandshake(head);
    return this.#mayBeHandshake || beginsRequest(head);
  }

  #decodeRequest(frame: Buffer): void {
    // A handshake has its protocol version, 0, where any other request has its xid.
    const isHandshake = this.#mayBeHandshake && new JuteReader(frame).i32("protocolVersion") === 0;
    this.#mayBeHandshake = false;
    if (isHandshake) {
      this.#pendingHandshake = readConnectRequest(new JuteReader(frame));
      this.hasHandshake = true;
      // The server sends nothing before the handshake, so its next byte begins a frame.
      return this.#replies.align();
    }
    if (frame.length >= requestHeader.bytes && frame.readInt32BE(requestHeader.type) === saslOpCode) {
      this.#saslXid = frame.readInt32BE(requestHeader.xid);
      return;
    }
    const { xid, type, request: sent } = readRequest(new JuteReader(frame));
    if (sent === undefined) return this.#onPing();

    const request = this.#recording.disguise(sent);
    const process = this.#recording.takeProcess();
    this.#needsDisconnect = true;
    this.#inFlight.push({ xid, type, request, process });
    this.#record(
      Object.assign(znodeInvocation(process, request), { session: this.#session, server: this.#server }),
    );
  }

  #decodeReply(frame: Buffer): FrameResult {
    const reader = new JuteReader(frame);
    if (this.#pendingHandshake !== undefined) {
      this.#onConnectResponse(this.#pendingHandshake, readConnectResponse(reader));
      return "decoded";
    }

    const header = readReplyHeader(reader);
    if (header.xid === specialXid.event) {
      const event = this.#recording.disguise(readWatchEvent(reader, header.zxid));
      this.#needsDisconnect = true;
      this.#record(watchEventDraft(event, this.#origin));
      return "decoded";
    }

    if (header.zxid > 0) this.#recording.options.account?.addReply(this.#server, header.zxid);
    if (header.xid === specialXid.ping) {
      this.#unansweredPings = Math.max(0, this.#unansweredPings - 1);
      this.#completePing({ type: "ok", ...(header.zxid > 0 && { zxid: header.zxid }), xid: header.xid });
      return "decoded";
    }

    // The format of a reply depends on its request.
    const pending = this.#inFlight.find(({ xid }) => xid === header.xid);
    if (pending === undefined) return header.xid === this.#saslXid ? "decoded" : "skipped";
    if (this.#reportWrite(pending, header) === "second") this.#endAsSecondLeg();
    else this.#onResponse(pending, header, reader);
    return "decoded";
  }

  #onResponse(pending: InFlight, header: ReplyHeader, body: JuteReader): void {
    let response = readResponse(body, pending.request, pending.type, header);
    if (response.error === null)
      response = { ...response, result: this.#recording.disguise(response.result) };
    this.#inFlight.splice(this.#inFlight.indexOf(pending), 1);

    this.#complete(pending, { outcome: "answered", xid: pending.xid, response });
  }

  /** Tells `ProxyLegs` how the handshake has ended, and returns which leg this connection is. */
  #reportHandshake(outcome: HandshakeOutcome): ProxyLeg {
    const { legs } = this.#recording.options;
    if (legs === undefined || this.#connectionNumber === undefined) return "first";
    return legs.addHandshake(this.#connectionNumber, outcome);
  }

  /** Tells `ProxyLegs` of a request that is a successful write. Returns which leg this connection is. */
  #reportWrite({ request, xid }: InFlight, { zxid, error }: ReplyHeader): ProxyLeg {
    const { legs } = this.#recording.options;
    if (legs === undefined || this.#connectionNumber === undefined) return "first";
    if (zxid <= 0 || !isWrite(request)) return "first";
    // The reply to a failed write or to closeSession may carry the zxid of another transaction.
    if (error !== 0 || request.op === "closeSession") return "first";
    return legs.addWrite(zxid, {
      connection: this.#connectionNumber,
      session: this.#sessionId,
      xid,
      request: "path" in request ? `${request.op} ${request.path}` : request.op,
    });
  }

  /**
   * An idle client sends only pings. Their zxids show that an event is overdue, or that an old epoch is still
   * served. A reply may be late, so it proves only that the session lived after the ping was sent.
   */
  #onPing(): void {
    if (this.#unansweredPings++ > 0 || this.#inFlight.length > 0) return;
    this.#pingProcess = this.#recording.takeProcess();
    this.#record({ ...this.#pingBy(this.#pingProcess), type: "invoke" });
  }

  #completePing(outcome: Pick<EventDraft, "type" | "error" | "zxid" | "xid">): void {
    const process = this.#pingProcess;
    if (process === undefined) return;
    this.#pingProcess = undefined;
    this.#record({ ...this.#pingBy(process), ...outcome });
    if (outcome.type === "ok") this.#recording.releaseProcess(process);
  }

  #pingBy(process: number): Omit<EventDraft, "type"> {
    return { process, f: "ping", value: {}, session: this.#session, server: this.#server };
  }

  #onConnectResponse(
    { session: requestedSession, password: sentPassword, lastZxidSeen }: ConnectRequest,
    { session, password, timeoutMs }: ConnectResponse,
  ): void {
    const { passwords } = this.#recording;
    this.#pendingHandshake = undefined;
    // A server answers the handshake of an expired session with a timeout of 0.
    const isExpired = timeoutMs <= 0;
    const outcome: HandshakeOutcome = isExpired
      ? { kind: "expired", session: requestedSession }
      : { kind: "accepted", session };
    if (this.#reportHandshake(outcome) === "second") return this.#endAsSecondLeg();
    if (isExpired) {
      // A wrong password gets the same response. So only the right password proves that the session expired.
      if (passwords.get(requestedSession) === sentPassword)
        this.#record(
          sessionEventDraft({
            f: "session-expired",
            session: requestedSession,
            process: this.#recording.firstProcess,
          }),
        );
      return;
    }

    passwords.set(session, password);
    this.#sessionId = session;
    this.#needsDisconnect = true;
    this.#record(
      sessionEventDraft({
        f: "connect",
        ...this.#origin,
        resumed: requestedSession !== noSession,
        timeoutMs,
        lastZxidSeen,
      }),
    );
  }

  #complete({ process, request }: InFlight, outcome: ZnodeOutcome): void {
    this.#record(
      znodeCompletion(process, request, outcome, { session: this.#session, server: this.#server }),
    );
    // An unanswered operation may still take effect, so its process ends, and its number is never reused.
    if (outcome.outcome === "answered") this.#recording.releaseProcess(process);
  }
}
