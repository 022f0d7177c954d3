import { opCode, specialXid } from "../protocol/codes.ts";
import { FrameReader } from "../protocol/frames.ts";

/*
 * A capture can begin in the middle of a message, and ZooKeeper's frames have no marker. So the next frame is
 * found by testing at each byte whether a plausible header begins there.
 */

/** Each frame begins with its length, which does not count these bytes. */
const prefixBytes = 4;

/** The offsets of the fields that are tested, in bytes from the beginning of that prefix. */
const offsets = {
  length: 0,
  xid: 4,
  handshake: { protocolVersion: 4, passwordLength: 28 },
  request: { type: 8, pathLength: 12, path: 16 },
  multi: { firstType: 12, firstPath: 25 },
  reply: { zxidHigh: 8, zxidLow: 12, error: 16 },
  watchEvent: { pathLength: 28, path: 32 },
};

/** The bytes of each kind of message, without its prefix and without its path or password. */
const fixedBytes = { handshake: 28, requestWithPath: 12, reply: 16, watchEvent: 28 };

/** The shortest message is a request with only an xid and a type. */
const lengthMin = 8;
/** Far above jute.maxbuffer's default, which installations raise. */
const frameBytesMax = 64 * 1024 * 1024;
/** This many bytes are enough to recognise the beginning of any message. */
const headBytes = offsets.watchEvent.path + 1;
/** ZooKeeper's error codes are negative, and above this number. */
const errorCodeFloor = -200;
/** Every path begins with it. */
const slash = "/".charCodeAt(0);
const opCodes: ReadonlySet<number> = new Set(Object.values(opCode));

/** Returns NaN beyond the end, so that a field which is cut off equals no expected value. */
function intAt(bytes: Buffer, offset: number): number {
  return offset + Int32Array.BYTES_PER_ELEMENT > bytes.length ? NaN : bytes.readInt32BE(offset);
}

/** True if the bytes begin like a ConnectRequest with its length. */
export function beginsHandshake(head: Buffer): boolean {
  const length = intAt(head, offsets.length);
  const protocolVersion = intAt(head, offsets.handshake.protocolVersion);
  // A null password has the length -1.
  const passwordBytes = Math.max(0, intAt(head, offsets.handshake.passwordLength));
  // Newer clients append one byte, the flag readOnly.
  const afterPassword = length - fixedBytes.handshake - passwordBytes;
  return protocolVersion === 0 && (afterPassword === 0 || afterPassword === 1);
}

/**
 * True if the bytes begin like a request. It is recognized by its path, its special xid, or its fixed length.
 * A request with none of these is missed, and the search continues with the next one.
 */
export function beginsRequest(head: Buffer): boolean {
  const length = intAt(head, offsets.length);
  const xid = intAt(head, offsets.xid);
  const type = intAt(head, offsets.request.type);
  if (type === opCode.ping) return length === lengthMin && xid === specialXid.ping;
  if (type === opCode.closeSession) return length === lengthMin;
  if (type === opCode.auth) return xid === specialXid.auth;
  if (type === opCode.setWatches || type === opCode.setWatches2) return xid === specialXid.setWatches;
  if (type === opCode.multi || type === opCode.multiRead) {
    return opCodes.has(intAt(head, offsets.multi.firstType)) && head[offsets.multi.firstPath] === slash;
  }

  const pathBytes = intAt(head, offsets.request.pathLength);
  const pathFits = pathBytes > 0 && fixedBytes.requestWithPath + pathBytes <= length;
  return opCodes.has(type) && pathFits && head[offsets.request.path] === slash;
}

/** True if the bytes begin like a watch event, or like the reply to a ping or to a request in flight. */
export function beginsReply(head: Buffer, isInFlight: (xid: number) => boolean): boolean {
  const length = intAt(head, offsets.length);
  const xid = intAt(head, offsets.xid);
  const error = intAt(head, offsets.reply.error);
  if (xid === specialXid.event) {
    const expectedLength = fixedBytes.watchEvent + intAt(head, offsets.watchEvent.pathLength);
    return error === 0 && length === expectedLength && head[offsets.watchEvent.path] === slash;
  }
  if (xid === specialXid.ping) return error === 0 && length === fixedBytes.reply;

  const isErrorPlausible = error <= 0 && error > errorCodeFloor;
  const hasZxid = intAt(head, offsets.reply.zxidHigh) !== 0 || intAt(head, offsets.reply.zxidLow) !== 0;
  // The reply to a request with a special xid, such as auth, may have the zxid 0.
  const isZxidPlausible = hasZxid || xid < 0;
  return length >= fixedBytes.reply && isErrorPlausible && isZxidPlausible && isInFlight(xid);
}

/** The stream does not know where a frame begins, and tests each byte for a header. */
interface Searching {
  readonly phase: "searching";
  /** The last bytes searched. A header may begin in them, and end in the next chunk. */
  tail: Buffer;
  /** True once bytes were dropped, so that `tail` no longer begins at the stream's first byte. */
  hasSkipped: boolean;
}

/** The stream has found a frame. The length of each frame leads to the next. */
interface Aligned {
  readonly phase: "aligned";
  readonly frames: FrameReader;
}

/**
 * Splits one direction of a connection into frames. It may begin in the middle of one, and then looks for the
 * next.
 */
export class MessageStream {
  readonly #begins: (head: Buffer, isFirst: boolean) => boolean;
  #state: Searching | Aligned = { phase: "searching", tail: Buffer.alloc(0), hasSkipped: false };
  /** The number of frames since the stream last had to search for one. */
  framesInARow = 0;

  /** `begins` recognises a message. `isFirst` is true at the stream's first byte. */
  constructor(begins: (head: Buffer, isFirst: boolean) => boolean) {
    this.#begins = begins;
  }

  /** Ends the search, because the next byte is known to begin a frame. */
  align(): void {
    if (this.#state.phase === "searching")
      this.#state = { phase: "aligned", frames: new FrameReader(frameBytesMax) };
  }

  /** Begins a new search, because the next byte may be anywhere in a frame. */
  reset(): void {
    this.#state = { phase: "searching", tail: Buffer.alloc(0), hasSkipped: true };
    this.framesInARow = 0;
  }

  /** Passes on the frames that these bytes complete. Throws ProtocolError. */
  write(bytes: Buffer, onFrame: (frame: Buffer) => void): void {
    if (this.#state.phase === "aligned") this.#state.frames.push(bytes);
    else this.#search(this.#state, bytes);

    // `onFrame` may call `reset`, so the state is read again for each frame.
    while (this.#state.phase === "aligned") {
      const frame = this.#state.frames.next();
      if (frame === undefined) return;
      onFrame(frame);
      this.framesInARow++;
    }
  }

  /** Aligns the stream at the first plausible header. Without one, it remembers where to continue. */
  #search(search: Searching, chunk: Buffer): void {
    const bytes = Buffer.concat([search.tail, chunk]);
    for (let start = 0; start + prefixBytes + lengthMin <= bytes.length; start++) {
      const length = bytes.readInt32BE(start);
      if (length < lengthMin || length > frameBytesMax) continue;
      const candidate = bytes.subarray(start, start + prefixBytes + length);
      const isFirst = start === 0 && !search.hasSkipped;
      if (!this.#begins(candidate, isFirst)) continue;
      const frames = new FrameReader(frameBytesMax);
      this.#state = { phase: "aligned", frames };
      frames.push(bytes.subarray(start));
      return;
    }

    // Nothing was found. The tail is copied, so that it does not keep the whole chunk in memory.
    search.hasSkipped ||= bytes.length > headBytes;
    search.tail = Buffer.from(bytes.subarray(-headBytes));
  }
}
