import type { SessionCredentials } from "../cluster.ts";
import { opCode, specialXid } from "./codes.ts";
import { ProtocolError } from "./errors.ts";
import { FrameReader, frameBytesMaxDefault } from "./frames.ts";
import { JuteReader } from "./jute-reader.ts";
import { readConnectResponse } from "./records.ts";

const { ping, auth, createSession, closeSession, error: failure } = opCode;
const housekeeping: readonly number[] = [ping, auth, createSession, closeSession, failure];
const names: ReadonlyMap<number, string> = new Map(
  Object.entries(opCode)
    .filter(([, code]) => !housekeeping.includes(code))
    .map(([name, code]) => [code, name.replace(/2$/, "")]),
);

/** The values of `ClientPacket.op` for requests and replies. */
export const requestNames: readonly string[] = [...new Set(names.values())];

/** A request, its reply, or a watch event, whose `op` is "watch". */
export interface ClientPacket {
  readonly kind: "request" | "reply" | "event";
  readonly op: string;
  readonly setsWatch?: boolean;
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
  readonly #rest: { client: Buffer; server: Buffer } = { client: Buffer.alloc(0), server: Buffer.alloc(0) };
  readonly #frames = { client: 0, server: 0 };
  /** The operations without a reply, by xid. */
  readonly #asked = new Map<number, string>();
  #isOpaque = false;

  get awaitsReply(): boolean {
    return this.#asked.size > 0;
  }

  split(from: "client" | "server", chunk: Buffer): readonly Piece[] {
    const pieces: Piece[] = [];
    let rest = Buffer.concat([this.#rest[from], chunk]);
    while (rest.length >= (this.#isOpaque ? 1 : 4)) {
      this.#isOpaque ||= rest.readUInt32BE(0) < 8 || rest.readUInt32BE(0) > frameBytesMaxDefault;
      const length = this.#isOpaque ? rest.length : 4 + rest.readUInt32BE(0);
      if (length > rest.length) break;
      const bytes = rest.subarray(0, length);
      const isPacket = !this.#isOpaque && this.#frames[from]++ > 0;
      pieces.push(
        isPacket
          ? { bytes, packet: from === "client" ? this.#request(bytes) : this.#reply(bytes) }
          : { bytes },
      );
      rest = rest.subarray(length);
    }
    this.#rest[from] = rest;
    return pieces;
  }

  #request(bytes: Buffer): ClientPacket | undefined {
    const op = names.get(bytes.readInt32BE(8));
    if (op === undefined) return undefined;
    this.#asked.set(bytes.readInt32BE(4), op);
    return {
      kind: "request",
      op,
      setsWatch: ["exists", "getData", "getChildren"].includes(op) && bytes.at(-1) === 1,
    };
  }

  #reply(bytes: Buffer): ClientPacket | undefined {
    const xid = bytes.readInt32BE(4);
    if (xid === specialXid.event) return { kind: "event", op: "watch" };
    const op = this.#asked.get(xid);
    this.#asked.delete(xid);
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
    const granted = frame && readConnectResponse(new JuteReader(frame));
    return granted === undefined || granted.timeoutMs <= 0 ? undefined : { ...granted, lastZxidSeen: 0 };
  } catch (error) {
    if (error instanceof ProtocolError) return undefined;
    throw error;
  }
}
