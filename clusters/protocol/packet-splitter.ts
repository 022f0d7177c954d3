import type { SessionCredentials } from "../cluster.ts";
import { opCode, specialXid } from "./codes.ts";
import { ProtocolError } from "./errors.ts";
import { FrameReader, frameBytesMaxDefault } from "./frames.ts";
import { JuteReader } from "./jute-reader.ts";
import { readConnectResponse } from "./records.ts";

/** These types are not operations of an application, so they get no `ClientPacket`. */
const housekeeping: readonly number[] = [
  opCode.ping,
  opCode.auth,
  opCode.createSession,
  opCode.closeSession,
  opCode.error,
];
/** The name of each other type. A later form of a request has the name of the first: create2 is "create". */
const namesByType: ReadonlyMap<number, string> = new Map(
  Object.entries(opCode)
    .filter(([, code]) => !housekeeping.includes(code))
    .map(([name, code]) => [code, name.replace(/2$/, "")]),
);

/*
 * The beginning of every frame after the handshake, with sizes in bytes:
 *
 *     request          length (4) | xid (4) | type (4) | ...
 *     reply or event   length (4) | xid (4) | ...
 */
const lengthBytes = 4;
const xidOffset = 4;
const typeOffset = 8;
/** The smallest `length`: a ping has only an xid and a type. */
const frameBytesMin = 8;

/** The values of `ClientPacket.op` for requests and replies. */
export const requestNames: readonly string[] = [...new Set(namesByType.values())];

/** True for the name of a request that changes znodes. */
export function isWriteRequest(op: string): boolean {
  return /^(?:create.*|delete|setData|setAcl|multi)$/i.test(op);
}

/** The xid of a frame after the handshake; NaN if the bytes are too short for one. */
export function xidOf(frame: Buffer): number {
  return frame.length < typeOffset ? Number.NaN : frame.readInt32BE(xidOffset);
}

/** A request, its reply, or a watch event, whose `op` is "watch". */
export interface ClientPacket {
  readonly kind: "request" | "reply" | "event";
  readonly op: string;
}

/**
 * Bytes to pass on. Handshakes, pings and whatever is not ZooKeeper's protocol in plain text have no
 * `packet`.
 */
export interface Piece {
  readonly bytes: Buffer;
  readonly packet?: ClientPacket | undefined;
}

/** Cuts the two streams of a client's connection into whole packets, without changing a byte. */
export class PacketSplitter {
  /** For each sender: the beginning of a frame whose end has not arrived yet. */
  readonly #rest: { client: Buffer; server: Buffer } = { client: Buffer.alloc(0), server: Buffer.alloc(0) };
  /** The first frame of each sender is its handshake. */
  readonly #frameCounts = { client: 0, server: 0 };
  /** The operations without a reply, by xid. */
  readonly #openOperations = new Map<number, string>();
  /** True after an impossible length, as with TLS. From then on, all bytes pass as they come. */
  #isOpaque = false;
  /** True once the client has sent closeSession, after which its server hangs up. */
  isClosing = false;

  get awaitsReply(): boolean {
    return this.#openOperations.size > 0;
  }

  /** Takes the next bytes of one stream, and returns the pieces that they complete. */
  split(from: "client" | "server", chunk: Buffer): readonly Piece[] {
    const pieces: Piece[] = [];
    let rest = Buffer.concat([this.#rest[from], chunk]);
    while (!this.#isOpaque && rest.length >= lengthBytes) {
      const length = rest.readUInt32BE(0);
      this.#isOpaque = length < frameBytesMin || length > frameBytesMaxDefault;
      if (this.#isOpaque || lengthBytes + length > rest.length) break;
      pieces.push(this.#piece(from, rest.subarray(0, lengthBytes + length)));
      rest = rest.subarray(lengthBytes + length);
    }
    if (this.#isOpaque && rest.length > 0) {
      pieces.push({ bytes: rest });
      rest = Buffer.alloc(0);
    }
    this.#rest[from] = rest;
    return pieces;
  }

  #piece(from: "client" | "server", bytes: Buffer): Piece {
    const isHandshake = this.#frameCounts[from]++ === 0;
    if (isHandshake) return { bytes };
    return { bytes, packet: from === "client" ? this.#trackRequest(bytes) : this.#trackReply(bytes) };
  }

  /** Describes a request, and remembers its operation for the reply, which has only the xid. */
  #trackRequest(bytes: Buffer): ClientPacket | undefined {
    const type = bytes.readInt32BE(typeOffset);
    this.isClosing ||= type === opCode.closeSession;
    const op = namesByType.get(type);
    if (op === undefined) return undefined;
    this.#openOperations.set(xidOf(bytes), op);
    return { kind: "request", op };
  }

  /** Describes a reply or an event. A reply closes its operation. */
  #trackReply(bytes: Buffer): ClientPacket | undefined {
    const xid = xidOf(bytes);
    if (xid === specialXid.event) return { kind: "event", op: "watch" };
    // The xid is unknown if this answers a request that `#trackRequest` skipped, such as a ping.
    const op = this.#openOperations.get(xid);
    this.#openOperations.delete(xid);
    return op === undefined ? undefined : { kind: "reply", op };
  }
}

/**
 * The session in the first bytes that a server sends on a connection; undefined if they are not a whole
 * handshake that grants one.
 */
export function grantedSession(bytes: Buffer): SessionCredentials | undefined {
  try {
    const frames = new FrameReader();
    frames.push(bytes);
    const frame = frames.next();
    if (frame === undefined) return undefined;
    const response = readConnectResponse(new JuteReader(frame));
    const isExpired = response.timeoutMs <= 0;
    return isExpired ? undefined : { ...response, lastZxidSeen: 0 };
  } catch (error) {
    if (error instanceof ProtocolError) return undefined;
    throw error;
  }
}
