import {
  type ClientRequest,
  type EventDraft,
  type ZnodeOutcome,
  missingPackets,
  sessionEventDraft,
  watchEventDraft,
  znodeCompletion,
  znodeInvocation,
  createsEphemeral,
  isWrite,
} from "../../model/sequential/znodes/index.ts";
import { specialXid } from "../protocol/codes.ts";
import { ProtocolError } from "../protocol/index.ts";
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
import type { Recording } from "./recording.ts";

interface InFlight {
  readonly xid: number;
  readonly type: number;
  readonly request: ClientRequest;
  readonly process: number;
}

const saslOpCode = 102;
/** The session in a handshake that asks for a new one. */
const noSession = "0x0";
/** The length before each frame. */
const prefixBytes = 4;
/** A capture of one direction has no replies. */
const inFlightMax = 50_000;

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
 * A capture at a proxy has each request twice: on the *leg* from the client, and on the leg to the server.
 * `ProxyLegs` recognizes the repeated handshake or write, and the decoder of the second leg then stops.
 */
export class ConnectionDecoder {
  readonly #recording: Recording;
  readonly #server: string;
  /** The session, or a name for the connection if its handshake is not in the capture. */
  #session: string;
  readonly #requests = new MessageStream((head, isFirst) => {
    this.#mayBeHandshake = isFirst && beginsHandshake(head);
    return this.#mayBeHandshake || beginsRequest(head);
  });
  // A reply that was sent while its request was being skipped is skipped, too.
  readonly #replies = new MessageStream((head) =>
    beginsReply(head, (xid) => this.#inFlight.some((each) => each.xid === xid)),
  );
  /** True if the next request is the connection's first message. */
  #mayBeHandshake = false;
  /** From `ProxyLegs`, at the first message. */
  #connectionNumber = 0;
  /** SASL is not recorded, but its reply counts as decoded. */
  #saslXid: number | undefined;
  /** A handshake that waits for its response. */
  #handshake: ConnectRequest | undefined;
  #inFlight: InFlight[] = [];
  /** True if the history has something of this connection since its last gap. */
  #isOpen = false;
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
    this.#session = `from ${client} to ${server}`;
  }

  /** Declares that the decoder gets the connection's bytes from the first one on, as behind a proxy. */
  expectHandshake(): this {
    this.#requests.align();
    this.#replies.align();
    this.#mayBeHandshake = true;
    return this;
  }

  fromClient(bytes: Buffer): void {
    this.#read(this.#requests, bytes, (frame) => this.#decodeRequest(frame));
    if (this.#inFlight.length > inFlightMax) this.end(missingPackets);
  }

  fromServer(bytes: Buffer): void {
    this.#read(this.#replies, bytes, (frame) => this.#decodeReply(frame));
  }

  /** Requests in flight stay unanswered. */
  end(reason: string): void {
    const session = this.#session;
    const server = this.#server;
    for (const each of this.#inFlight.splice(0))
      this.#complete(each, { outcome: "unknown", reason, xid: each.xid });
    if (this.#isOpen)
      this.#record(
        sessionEventDraft({
          f: "disconnect",
          session,
          process: this.#recording.firstProcess,
          server,
          reason,
        }),
      );
    this.#isOpen = false;
    const wasClosed = reason !== missingPackets && reason !== captureEnded;
    if (this.#handshake !== undefined && wasClosed) this.#onRefusedHandshake(this.#handshake);
    this.#handshake = undefined;
    this.#requests.reset();
    this.#replies.reset();
  }

  #record(event: EventDraft): void {
    this.#recording.options.record(event, this);
  }

  #onRefusedHandshake({ session, lastZxidSeen }: ConnectRequest): void {
    const { legs, account } = this.#recording.options;
    // All clients without a session send the same handshake.
    this.isSecondLeg =
      session !== noSession && legs?.repeatsHandshake(this.#connectionNumber, `refused ${session}`) === true;
    if (!this.isSecondLeg) account?.addRefusal({ session, server: this.#server, lastZxidSeen });
  }

  #endAsSecondLeg(): void {
    this.isSecondLeg = true;
    this.end("another connection has the same requests");
  }

  #read(stream: MessageStream, bytes: Buffer, take: (frame: Buffer) => void): void {
    if (this.isSecondLeg) return;
    try {
      stream.write(bytes, (frame) => {
        this.#connectionNumber ||= this.#recording.options.legs?.nextConnection() ?? 0;
        take(frame);
        this.decodedBytes += prefixBytes + frame.length;
        this.hasReplies ||= stream === this.#replies;
      });
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      this.hasMalformed ||= stream.framesInARow > 0;
      this.end(missingPackets);
    }
  }

  #decodeRequest(frame: Buffer): void {
    const isHandshake = this.#mayBeHandshake && new JuteReader(frame).i32("protocolVersion") === 0;
    this.#mayBeHandshake = false;
    if (isHandshake) {
      this.#handshake = readConnectRequest(new JuteReader(frame));
      this.hasHandshake = true;
      return this.#replies.align();
    }
    // A request begins with its xid and its type.
    if (frame.length >= 8 && frame.readInt32BE(4) === saslOpCode) {
      this.#saslXid = frame.readInt32BE(0);
      return;
    }
    const { xid, type, request: sent } = readRequest(new JuteReader(frame));
    if (sent === undefined) return;

    const request = this.#recording.disguise(sent);
    const process = this.#recording.takeProcess();
    this.#isOpen = true;
    this.#inFlight.push({ xid, type, request, process });
    this.#record(
      Object.assign(znodeInvocation(process, request), { session: this.#session, server: this.#server }),
    );
  }

  #decodeReply(frame: Buffer): void {
    const reader = new JuteReader(frame);
    if (this.#handshake !== undefined)
      return this.#onConnectResponse(this.#handshake, readConnectResponse(reader));
    const header = readReplyHeader(reader);
    if (header.xid === specialXid.event) {
      const event = this.#recording.disguise(readWatchEvent(reader, header.zxid));
      this.#isOpen = true;
      return this.#record(
        watchEventDraft(event, {
          session: this.#session,
          server: this.#server,
          process: this.#recording.firstProcess,
        }),
      );
    }

    if (header.zxid > 0) this.#recording.options.account?.addReply(this.#server, header.zxid);
    if (header.xid === specialXid.ping) return this.#onPingReply(header.zxid);

    const at = this.#inFlight.findIndex(({ xid }) => xid === header.xid);
    const pending = this.#inFlight[at];
    if (pending === undefined) {
      // Without its request, a reply cannot be decoded. This takes back what `#read` counts for it.
      if (header.xid !== this.#saslXid) this.decodedBytes -= prefixBytes + frame.length;
      return;
    }
    if (this.#noteWriteAndDetectRepeat(pending, header)) return this.#endAsSecondLeg();

    const read = readResponse(reader, pending.request, pending.type, header);
    const response = read.error === null ? { ...read, result: this.#recording.disguise(read.result) } : read;
    this.#inFlight.splice(at, 1);
    if (response.error === null && createsEphemeral(pending.request))
      this.#recording.globalSessions.set(this.#session, true);
    // The end of a local session is answered with the zxid of another transaction.
    const isZxidUnreliable = pending.request.op === "closeSession" && this.#mayBeLocalSession;
    this.#complete(pending, {
      outcome: "answered",
      xid: pending.xid,
      response: isZxidUnreliable ? { ...response, zxid: 0 } : response,
    });
  }

  /** A local session exists on one server only. It becomes global when it creates an ephemeral znode. */
  get #mayBeLocalSession(): boolean {
    const { globalSessions, options } = this.#recording;
    return options.isEmbedded !== true && globalSessions.get(this.#session) === undefined;
  }

  /** Tells `ProxyLegs` of a successful write. Returns true if another connection has had the same one. */
  #noteWriteAndDetectRepeat({ request, xid }: InFlight, { zxid, error }: ReplyHeader): boolean {
    const { legs } = this.#recording.options;
    if (legs === undefined || zxid <= 0 || !isWrite(request)) return false;
    // The reply to a failed write or to closeSession may carry the zxid of another transaction.
    if (error !== 0 || request.op === "closeSession") return false;
    return legs.repeatsWrite(zxid, {
      connection: this.#connectionNumber,
      session: this.#session.startsWith("0x") ? this.#session : undefined,
      xid,
      request: "path" in request ? `${request.op} ${request.path}` : request.op,
    });
  }

  /**
   * An idle client sends only pings. Their zxids show that an event is overdue, or that an old epoch is still
   * served.
   */
  #onPingReply(zxid: number): void {
    if (this.#inFlight.length > 0 || zxid <= 0) return;
    const process = this.#recording.takeProcess();
    const ping = { process, f: "ping", value: {}, session: this.#session, server: this.#server };
    this.#record({ ...ping, type: "invoke" });
    this.#record({ ...ping, type: "ok", zxid, xid: specialXid.ping });
    this.#recording.releaseProcess(process);
  }

  #onConnectResponse(
    { session: requestedSession, password: sentPassword, lastZxidSeen }: ConnectRequest,
    { session, password, timeoutMs }: ConnectResponse,
  ): void {
    const { passwords, options } = this.#recording;
    this.#handshake = undefined;
    const isExpired = timeoutMs <= 0;
    const outcome = isExpired ? `expired ${requestedSession}` : session;
    if (options.legs?.repeatsHandshake(this.#connectionNumber, outcome) === true)
      return this.#endAsSecondLeg();
    if (isExpired) {
      // A wrong password gets the same response as an expired session.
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
    this.#session = session;
    this.#isOpen = true;
    this.#record(
      sessionEventDraft({
        f: "connect",
        session,
        process: this.#recording.firstProcess,
        server: this.#server,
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
    if (outcome.outcome === "answered") this.#recording.releaseProcess(process);
  }
}
