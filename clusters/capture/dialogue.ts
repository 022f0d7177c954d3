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
} from "../../model/sequential/znodes/index.ts";
import { specialXid } from "../protocol/codes.ts";
import { FrameReader } from "../protocol/frames.ts";
import { ProtocolError } from "../protocol/index.ts";
import { JuteReader } from "../protocol/jute-reader.ts";
import {
  type ConnectRequest,
  type ConnectResponse,
  readConnectRequest,
  readConnectResponse,
  readReplyHeader,
  readWatchEvent,
} from "../protocol/records.ts";
import { readAnswer } from "../protocol/replies.ts";
import { readRequest } from "../protocol/requests.ts";
import { type Disguise, disguisedAuth, disguisedEntry, disguisedPath, newDisguise } from "./disguise.ts";

/** The fields of requests and results that list paths or names. `data` is such a list in setWatches. */
const pathLists = ["children", "ephemerals", "data", "exists", "persistent", "persistentRecursive"];

/** Where the events of all connections go, and what these connections know of each other. */
export class Recording {
  /** The passwords that servers have given out, by session. They stay in memory. */
  readonly passwords: Map<string, string> = new Map();
  /** The sessions that have created an ephemeral znode. Such a session is not local to one server. */
  readonly globalSessions: Set<string> = new Set();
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
  readonly record: (event: EventDraft) => void;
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

const sasl = 102;
/** Far above jute.maxbuffer's default, which installations raise. */
const frameBytesMax = 64 * 1024 * 1024;

/** True if these bytes begin with a whole handshake or request of a client. */
export function beginsWithRequest(bytes: Buffer): boolean {
  const frame = firstFrame(bytes);
  return frame !== undefined && (attempt(frame, readRequest) ?? attempt(frame, readHandshake)) !== undefined;
}

function firstFrame(bytes: Buffer): Buffer | undefined {
  const length = bytes.length < 12 ? -1 : bytes.readInt32BE(0);
  return length < 8 || length > bytes.length - 4 ? undefined : bytes.subarray(4, 4 + length);
}

function readHandshake(reader: JuteReader): ConnectRequest {
  const request = readConnectRequest(reader);
  if (request.protocolVersion !== 0) throw new ProtocolError("protocolVersion: expected 0");
  return request;
}

function attempt<Result>(frame: Buffer, read: (reader: JuteReader) => Result): Result | undefined {
  try {
    return read(new JuteReader(frame));
  } catch (error) {
    if (error instanceof ProtocolError) return undefined;
    throw error;
  }
}

/**
 * Turns the bytes of one client connection into events. After a gap, or after bytes that make no sense, the history has the end
 * of the connection. Each direction then continues at the next segment that begins with a message.
 */
export class Dialogue {
  readonly #recording: Recording;
  readonly #server: string;
  /** The session, or a name for the connection if its handshake is not in the capture. */
  #session: string;
  #requests: FrameReader | undefined;
  #replies: FrameReader | undefined;
  #handshake: ConnectRequest | undefined;
  #inFlight: InFlight[] = [];
  /** True if the history has something of this connection since its last gap. */
  #isOpen = false;

  /** `isWhole` is true if it gets the connection's bytes from the first one on. */
  constructor(recording: Recording, client: string, server: string, isWhole: boolean = false) {
    if (isWhole)
      [this.#requests, this.#replies] = [new FrameReader(frameBytesMax), new FrameReader(frameBytesMax)];
    this.#recording = recording;
    this.#server = server;
    this.#session = `from ${client} to ${server}`;
  }

  fromClient(bytes: Buffer): void {
    if (this.#requests === undefined && !beginsWithRequest(bytes)) return;
    this.#read((this.#requests ??= new FrameReader(frameBytesMax)), bytes, (frame) => this.#request(frame));
  }

  fromServer(bytes: Buffer): void {
    if (this.#replies === undefined && !this.#beginsWithReply(bytes)) return;
    this.#read((this.#replies ??= new FrameReader(frameBytesMax)), bytes, (frame) => this.#reply(frame));
  }

  /** Requests in flight stay unanswered. */
  end(reason: string): void {
    const [session, server] = [this.#session, this.#server];
    for (const each of this.#inFlight.splice(0))
      this.#complete(each, { outcome: "unknown", reason, xid: each.xid });
    if (this.#isOpen)
      this.#recording.options.record(
        sessionEventDraft({
          f: "disconnect",
          session,
          process: this.#recording.firstProcess,
          server,
          reason,
        }),
      );
    this.#isOpen = false;
    this.#requests = this.#replies = this.#handshake = undefined;
  }

  #beginsWithReply(bytes: Buffer): boolean {
    if (this.#handshake !== undefined) return true;
    const xid = bytes.length >= 20 && bytes.readInt32BE(0) >= 16 ? bytes.readInt32BE(4) : undefined;
    // A reply that was sent while its request was being skipped is skipped, too.
    return (
      this.#inFlight.some((each) => each.xid === xid) ||
      (xid === specialXid.event && bytes.readInt32BE(16) === 0) ||
      (xid === specialXid.ping && bytes.readInt32BE(0) === 16)
    );
  }

  #read(frames: FrameReader, bytes: Buffer, take: (frame: Buffer) => void): void {
    try {
      frames.push(bytes);
      for (let frame = frames.next(); frame !== undefined; frame = frames.next()) take(frame);
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      this.end(missingPackets);
    }
  }

  #request(frame: Buffer): void {
    const handshake = this.#isOpen ? undefined : attempt(frame, readHandshake);
    if (handshake !== undefined) return void (this.#handshake = handshake);
    if (frame.length >= 8 && frame.readInt32BE(4) === sasl) return;
    const { xid, type, request: sent } = readRequest(new JuteReader(frame));
    if (sent === undefined) return;
    const request = this.#disguised(sent);
    const process = this.#recording.takeProcess();
    this.#isOpen = true;
    this.#inFlight.push({ xid, type, request, process });
    this.#recording.options.record(
      Object.assign(znodeInvocation(process, request), { session: this.#session, server: this.#server }),
    );
  }

  #reply(frame: Buffer): void {
    const reader = new JuteReader(frame);
    if (this.#handshake !== undefined) return this.#greeted(this.#handshake, readConnectResponse(reader));
    const header = readReplyHeader(reader);
    if (header.xid === specialXid.event) {
      const event = this.#disguised(readWatchEvent(reader, header.zxid));
      this.#isOpen = true;
      return this.#recording.options.record(
        watchEventDraft(event, {
          session: this.#session,
          server: this.#server,
          process: this.#recording.firstProcess,
        }),
      );
    }
    if (header.xid === specialXid.ping) return this.#pinged(header.zxid);
    const at = this.#inFlight.findIndex(({ xid }) => xid === header.xid);
    const asked = this.#inFlight[at];
    if (asked === undefined) return;
    const read = readAnswer(reader, asked.request, asked.type, header);
    const answer = read.error === null ? { ...read, result: this.#disguised(read.result) } : read;
    this.#inFlight.splice(at, 1);
    const { globalSessions, options } = this.#recording;
    if (answer.error === null && createsEphemeral(asked.request)) globalSessions.add(this.#session);
    // The end of a local session is answered with the zxid of another transaction.
    const isPlaceUnknown =
      asked.request.op === "closeSession" &&
      options.isEmbedded !== true &&
      !globalSessions.has(this.#session);
    this.#complete(asked, {
      outcome: "answered",
      xid: asked.xid,
      answer: isPlaceUnknown ? { ...answer, zxid: 0 } : answer,
    });
  }

  /** An idle client sends only pings. Their zxids show that an event is overdue, or that an old epoch is still served. */
  #pinged(zxid: number): void {
    if (this.#inFlight.length > 0 || zxid <= 0) return;
    const process = this.#recording.takeProcess();
    const ping = { process, f: "ping", value: {}, session: this.#session, server: this.#server };
    this.#recording.options.record({ ...ping, type: "invoke" });
    this.#recording.options.record({ ...ping, type: "ok", zxid, xid: specialXid.ping });
    this.#recording.releaseProcess(process);
  }

  #greeted(
    { session: asked, password: given, lastZxidSeen }: ConnectRequest,
    { session, password, timeoutMs }: ConnectResponse,
  ): void {
    const { passwords, options } = this.#recording;
    this.#handshake = undefined;
    if (timeoutMs <= 0) {
      // A wrong password gets the same answer as an expired session.
      if (passwords.get(asked) === given)
        options.record(
          sessionEventDraft({ f: "session-expired", session: asked, process: this.#recording.firstProcess }),
        );
      return;
    }
    passwords.set(session, password);
    this.#session = session;
    this.#isOpen = true;
    this.#recording.options.record(
      sessionEventDraft({
        f: "connect",
        session,
        process: this.#recording.firstProcess,
        server: this.#server,
        resumed: asked !== "0x0",
        timeoutMs,
        lastZxidSeen,
      }),
    );
  }

  #complete({ process, request }: InFlight, outcome: ZnodeOutcome): void {
    this.#recording.options.record(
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
    const copy = { ...part } as Record<string, unknown>;
    for (const name of Object.keys(copy)) copy[name] = change(name, copy[name]);
    return copy as Part;
  }
}
