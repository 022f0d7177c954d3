import {
  type Acl,
  type ClientRequest,
  type EventDraft,
  type ZnodeOutcome,
  maskedAcl,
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
import { type Disguise, disguisedAuth, disguisedEntry, disguisedPath, newDisguise } from "./disguise.ts";
import { MessageStream, beginsHandshake, beginsReply, beginsRequest } from "./message-stream.ts";
import type { ProxyLegs } from "./proxy-legs.ts";
import { RecentMap } from "./recent-map.ts";
import type { TrafficAccount } from "./traffic-account.ts";

/** The fields of requests and results that list paths or names. `data` is such a list in setWatches. */
const pathLists = ["children", "ephemerals", "data", "exists", "persistent", "persistentRecursive"];

/** Where the events of all connections go, and what these connections know of each other. */
export class Recording {
  /** The passwords that servers have given out, by session. They stay in memory. */
  readonly passwords: RecentMap<string, string> = new RecentMap();
  /** The sessions that have created an ephemeral znode. Such a session is not local to one server. */
  readonly globalSessions: RecentMap<string, true> = new RecentMap();
  /** Replaces credentials, in the same way for all connections. */
  readonly disguiseId: Disguise = newDisguise();
  readonly options: RecordingOptions;
  readonly #free: number[] = [];
  #processes = 0;

  constructor(options: RecordingOptions) {
    this.options = options;
  }

  /** The process that the events of sessions and watches name. */
  get firstProcess(): number {
    return this.options.processes?.first ?? 0;
  }

  /** A process that has no operation in flight. */
  takeProcess(): number {
    const { first = 0, step = 1 } = this.options.processes ?? {};
    return this.#free.pop() ?? first + step * this.#processes++;
  }

  releaseProcess(process: number): void {
    this.#free.push(process);
  }
}

export interface RecordingOptions {
  /** Appends an event to the history. */
  readonly record: (event: EventDraft, source?: ConnectionDecoder) => void;
  /** Only captures have these two. */
  readonly legs?: ProxyLegs;
  readonly account?: TrafficAccount;
  /** Replaces the data of a znode. By default they are kept. */
  readonly disguise?: Disguise | undefined;
  /** Replaces the name of a znode. By default it is kept. */
  readonly disguiseName?: Disguise | undefined;
  /** True for the embedded ensemble. Its history shows who may do what, and its sessions are never local. */
  readonly isEmbedded?: boolean;
  /** The numbers of the processes, if other recordings write to the same history. */
  readonly processes?: { readonly first: number; readonly step: number };
}

interface InFlight {
  readonly xid: number;
  readonly type: number;
  readonly request: ClientRequest;
  readonly process: number;
}

const saslOpCode = 102;
/** A capture of one direction has no replies. */
const inFlightMax = 50_000;

/** The reason for the end of a connection that may well continue. */
export const captureEnded = "the capture ended";

/**
 * Turns the bytes of one client connection into events. After a gap, or after bytes that make no sense, the
 * history has the end of the connection. Each direction then continues at its next message.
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
  #mayBeHandshake: boolean;
  #connectionNumber = 0;
  #saslXid: number | undefined;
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

  /** `isWhole` is true if it gets the connection's bytes from the first one on. */
  constructor(recording: Recording, client: string, server: string, isWhole: boolean = false) {
    if (isWhole) for (const stream of [this.#requests, this.#replies]) stream.align();
    this.#mayBeHandshake = isWhole;
    this.#recording = recording;
    this.#server = server;
    this.#session = `from ${client} to ${server}`;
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
    if (this.#handshake !== undefined && reason !== missingPackets && reason !== captureEnded)
      this.#onRefusedHandshake(this.#handshake);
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
      session !== "0x0" && legs?.repeatsHandshake(this.#connectionNumber, `refused ${session}`) === true;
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
        this.decodedBytes += 4 + frame.length;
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
    if (frame.length >= 8 && frame.readInt32BE(4) === saslOpCode) {
      this.#saslXid = frame.readInt32BE(0);
      return;
    }
    const { xid, type, request: sent } = readRequest(new JuteReader(frame));
    if (sent === undefined) return;

    const request = this.#disguised(sent);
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
      const event = this.#disguised(readWatchEvent(reader, header.zxid));
      this.#isOpen = true;
      return this.#record(
        watchEventDraft(event, {
          session: this.#session,
          server: this.#server,
          process: this.#recording.firstProcess,
        }),
      );
    }

    const { globalSessions, options } = this.#recording;
    if (header.zxid > 0) options.account?.addReply(this.#server, header.zxid);
    if (header.xid === specialXid.ping) return this.#onPingReply(header.zxid);

    const at = this.#inFlight.findIndex(({ xid }) => xid === header.xid);
    const pending = this.#inFlight[at];
    if (pending === undefined) {
      // Without its request, a reply cannot be decoded.
      if (header.xid !== this.#saslXid) this.decodedBytes -= 4 + frame.length;
      return;
    }
    if (this.#isRepeatedWrite(pending, header)) return this.#endAsSecondLeg();

    const read = readResponse(reader, pending.request, pending.type, header);
    const response = read.error === null ? { ...read, result: this.#disguised(read.result) } : read;
    this.#inFlight.splice(at, 1);
    if (response.error === null && createsEphemeral(pending.request)) globalSessions.set(this.#session, true);
    // The end of a local session is answered with the zxid of another transaction.
    const isZxidUnreliable =
      pending.request.op === "closeSession" &&
      options.isEmbedded !== true &&
      globalSessions.get(this.#session) === undefined;
    this.#complete(pending, {
      outcome: "answered",
      xid: pending.xid,
      response: isZxidUnreliable ? { ...response, zxid: 0 } : response,
    });
  }

  #isRepeatedWrite({ request, xid }: InFlight, { zxid, error }: ReplyHeader): boolean {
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
    { session: requestedSession, password: given, lastZxidSeen }: ConnectRequest,
    { session, password, timeoutMs }: ConnectResponse,
  ): void {
    const { passwords, options } = this.#recording;
    this.#handshake = undefined;
    if (
      options.legs?.repeatsHandshake(
        this.#connectionNumber,
        timeoutMs > 0 ? session : `expired ${requestedSession}`,
      ) === true
    )
      return this.#endAsSecondLeg();
    if (timeoutMs <= 0) {
      // A wrong password gets the same response as an expired session.
      if (passwords.get(requestedSession) === given)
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
        resumed: requestedSession !== "0x0",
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

  /** A request, a result or a watch event without credentials, and with the disguises of the options. */
  #disguised<Part extends object>(part: Part): Part {
    const { disguiseId, options } = this.#recording;
    const { disguise = String, disguiseName, isEmbedded = false } = options;
    const path = (text: string): string => (disguiseName ? disguisedPath(text, disguiseName) : text);
    const change = (name: string, value: unknown): unknown => {
      if (typeof value === "string") {
        if (name === "auth") return isEmbedded ? disguisedAuth(value, disguiseId) : "";
        if (name === "data") return disguise(value);
        return name === "path" || name === "prefix" ? path(value) : value;
      }
      if (!Array.isArray(value)) return value;
      if (pathLists.includes(name)) return value.map(path);
      if (["operations", "results", "reads"].includes(name))
        return value.map((each: object) => this.#disguised(each));
      if (name !== "acl") return value;
      const acl = value.map((entry: Acl) => disguisedEntry(entry, disguiseId));
      return isEmbedded ? acl : maskedAcl(acl);
    };
    const copy = {} as Record<string, unknown>;
    for (const name in part) copy[name] = change(name, part[name]);
    return copy as Part;
  }
}
