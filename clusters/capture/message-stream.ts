import { opCode, specialXid } from "../protocol/codes.ts";
import { FrameReader } from "../protocol/frames.ts";

/*
 * A capture can begin in the middle of a message, and ZooKeeper's frames have no marker. So the next frame is
 * found by testing at each byte whether a plausible header begins there. The offsets in this file, in bytes:
 *
 *   ConnectRequest  0 length, 4 protocolVersion, 8 lastZxidSeen, 16 timeOut, 20 sessionId, 28 password's
 *                   length
 *   request         0 length, 4 xid, 8 type, 12 path's length, 16 path
 *   multi           0 length, 4 xid, 8 type, 12 first operation's type, 21 path's length, 25 path
 *   reply           0 length, 4 xid, 8 zxid, 16 error (0, or a code above -200)
 *   watch event     as a reply, then 20 type, 24 state, 28 path's length, 32 path
 *
 * The length does not count its own 4 bytes.
 */

/** Far above jute.maxbuffer's default, which installations raise. */
const frameBytesMax = 64 * 1024 * 1024;
/** This many bytes are enough to recognise the beginning of any message. */
const headBytes = 33;
const slash = 0x2f;
const opCodes: ReadonlySet<number> = new Set(Object.values(opCode));

/** The shortest message is a request with only an xid and a type. */
const lengthMin = 8;

/** NaN beyond the end, so that it equals no expected value. */
const intAt = (bytes: Buffer, at: number): number => (at + 4 > bytes.length ? NaN : bytes.readInt32BE(at));

/** The bytes of each kind of message, without its length and without its path or password. */
const fixedBytes = { handshake: 28, requestWithPath: 12, reply: 16, watchEvent: 28 };

/** True if the bytes begin like a ConnectRequest with its length. */
export function beginsHandshake(head: Buffer): boolean {
  const length = intAt(head, 0);
  const protocolVersion = intAt(head, 4);
  const passwordBytes = Math.max(0, intAt(head, 28));
  // Newer clients append one byte, the flag readOnly.
  const afterPassword = length - fixedBytes.handshake - passwordBytes;
  return protocolVersion === 0 && (afterPassword === 0 || afterPassword === 1);
}

/** True if the bytes begin like a request. Those with little to recognise them by are left out. */
export function beginsRequest(head: Buffer): boolean {
  const length = intAt(head, 0);
  const xid = intAt(head, 4);
  const type = intAt(head, 8);
  if (type === opCode.ping) return length === lengthMin && xid === specialXid.ping;
  if (type === opCode.closeSession) return length === lengthMin;
  if (type === opCode.auth) return xid === specialXid.auth;
  if (type === opCode.setWatches || type === opCode.setWatches2) return xid === specialXid.setWatches;
  if (type === opCode.multi || type === opCode.multiRead) {
    const firstOperation = intAt(head, 12);
    return opCodes.has(firstOperation) && head[25] === slash;
  }
  const pathBytes = intAt(head, 12);
  const pathFits = pathBytes > 0 && fixedBytes.requestWithPath + pathBytes <= length;
  return opCodes.has(type) && pathFits && head[16] === slash;
}

/** True if the bytes begin like a watch event, or like the reply to a ping or to an open request. */
export function beginsReply(head: Buffer, isOpen: (xid: number) => boolean): boolean {
  const length = intAt(head, 0);
  const xid = intAt(head, 4);
  const error = intAt(head, 16);
  if (xid === specialXid.event) {
    const pathBytes = intAt(head, 28);
    return error === 0 && length === fixedBytes.watchEvent + pathBytes && head[32] === slash;
  }
  if (xid === specialXid.ping) return error === 0 && length === fixedBytes.reply;

  const isErrorPlausible = error <= 0 && error > -200;
  const hasZxid = intAt(head, 8) !== 0 || intAt(head, 12) !== 0;
  // The reply to a request with a special xid, such as auth, may have the zxid 0.
  const isZxidPlausible = hasZxid || xid < 0;
  return length >= fixedBytes.reply && isErrorPlausible && isZxidPlausible && isOpen(xid);
}

/**
 * Splits one direction of a connection into frames. It may begin in the middle of one, and then looks for the
 * next.
 */
export class MessageStream {
  readonly #begins: (head: Buffer, isFirst: boolean) => boolean;
  /** Undefined while the stream looks for the beginning of a frame. */
  #frames: FrameReader | undefined;
  /** The last bytes searched. A header may begin in them, and end in the next chunk. */
  #tail: Buffer = Buffer.alloc(0);
  /** True once bytes were dropped, so that `#tail` no longer begins at the stream's first byte. */
  #hasSkipped = false;
  /** The frames since it last had to look for one. */
  framesInARow = 0;

  /** `begins` recognises a message. `isFirst` is true at the stream's first byte. */
  constructor(begins: (head: Buffer, isFirst: boolean) => boolean) {
    this.#begins = begins;
  }

  /** The next byte is known to begin a frame. */
  align(): void {
    this.#frames ??= new FrameReader(frameBytesMax);
  }

  /** The next byte may be anywhere in a frame. */
  reset(): void {
    this.#frames = undefined;
    this.#tail = Buffer.alloc(0);
    this.#hasSkipped = true;
    this.framesInARow = 0;
  }

  /** Passes on the frames that these bytes complete. Throws ProtocolError. */
  write(bytes: Buffer, onFrame: (frame: Buffer) => void): void {
    const rest = this.#frames === undefined ? this.#search(bytes) : bytes;
    if (rest === undefined) return;
    this.align();
    this.#frames!.push(rest);
    // `onFrame` may reset the stream.
    for (let frame = this.#frames?.next(); frame !== undefined; frame = this.#frames?.next()) {
      onFrame(frame);
      this.framesInARow++;
    }
  }

  /** The bytes from the first plausible header on. */
  #search(chunk: Buffer): Buffer | undefined {
    const bytes = Buffer.concat([this.#tail, chunk]);
    for (let at = 0; at + 4 + lengthMin <= bytes.length; at++) {
      const length = bytes.readInt32BE(at);
      if (length < lengthMin || length > frameBytesMax) continue;
      if (this.#begins(bytes.subarray(at, at + 4 + length), at === 0 && !this.#hasSkipped))
        return bytes.subarray(at);
    }
    this.#hasSkipped ||= bytes.length > headBytes;
    this.#tail = Buffer.from(bytes.subarray(-headBytes));
    return undefined;
  }
}
