import { opCode } from "./codes.ts";
import { ProtocolError } from "./errors.ts";
import { FrameReader } from "./frames.ts";
import { JuteReader } from "./jute-reader.ts";
import { readConnectResponse } from "./records.ts";

const { create, create2, createContainer, createTTL, setData, multi } = opCode;
const creates: ReadonlySet<number> = new Set([create, create2, createContainer, createTTL]);
const others: ReadonlySet<number> = new Set([setData, multi, opCode.delete]);

export type WriteKind = "create" | "other";

/**
 * Returns a function that takes what a client sends on one connection, piece by piece, and says which writes a piece
 * completes. It finds none in a stream that is not ZooKeeper's protocol in plain text.
 */
export function writeDetector(): (bytes: Buffer) => readonly WriteKind[] {
  let reader: FrameReader | undefined = new FrameReader();
  let frames = 0;
  return (bytes) => {
    const found: WriteKind[] = [];
    try {
      reader?.push(bytes);
      // The first frame is the handshake. The others begin with an xid and an operation's code.
      for (let frame = reader?.next(); frame !== undefined; frame = reader?.next()) {
        const code = frames++ > 0 && frame.length >= 8 ? frame.readInt32BE(4) : 0;
        if (creates.has(code) || others.has(code)) found.push(creates.has(code) ? "create" : "other");
      }
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      reader = undefined;
    }
    return found;
  };
}

/** The session in the first bytes that a server sends on a connection; undefined if they are not a whole handshake that grants one. */
export function grantedSession(bytes: Buffer): string | undefined {
  try {
    const frames = new FrameReader();
    frames.push(bytes);
    const frame = frames.next();
    const session = frame && readConnectResponse(new JuteReader(frame)).session;
    return session === "0x0" ? undefined : session;
  } catch (error) {
    if (error instanceof ProtocolError) return undefined;
    throw error;
  }
}
