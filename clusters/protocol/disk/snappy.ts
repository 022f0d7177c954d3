import { ProtocolError } from "../errors.ts";

/** The first bytes of snappy-java's SnappyOutputStream. */
const streamMagic = Buffer.from([0x82, 0x53, 0x4e, 0x41, 0x50, 0x50, 0x59, 0x00]);
/** The magic bytes and two version numbers. */
const headerBytes = 16;

function hasHeaderAt(bytes: Buffer, at: number): boolean {
  return bytes.length - at >= headerBytes && bytes.subarray(at, at + streamMagic.length).equals(streamMagic);
}

/**
 * Decompresses the output of snappy-java's SnappyOutputStream: the magic bytes, two version numbers, then
 * blocks in Snappy's raw format (google/snappy, format_description.txt), each after its length. Throws
 * ProtocolError for a corrupt stream, and RangeError if its blocks together exceed `outputBytesMax`.
 */
export function unpackSnappyStream(bytes: Buffer, outputBytesMax: number): Buffer {
  if (!hasHeaderAt(bytes, 0)) {
    throw new ProtocolError(`expected a Snappy stream, found bytes ${bytes.toString("hex", 0, 8)}`);
  }
  const blocks: Buffer[] = [];
  let total = 0;
  for (let at = headerBytes; at < bytes.length;) {
    // If a stream was appended to, the header occurs again.
    if (hasHeaderAt(bytes, at)) {
      at += headerBytes;
      continue;
    }
    if (bytes.length - at < 4) throw new ProtocolError(`expected a Snappy block's length at byte ${at}`);
    const length = bytes.readInt32BE(at);
    at += 4;
    if (length < 0 || length > bytes.length - at) {
      throw new ProtocolError(
        `expected a Snappy block of at most ${bytes.length - at} bytes at byte ${at}, found ${length}`,
      );
    }
    const block = unpackSnappyBlock(bytes.subarray(at, at + length), outputBytesMax);
    blocks.push(block);
    total += block.length;
    if (total > outputBytesMax) {
      throw new RangeError(`expected at most ${outputBytesMax} unpacked bytes, found more`);
    }
    at += length;
  }
  return Buffer.concat(blocks, total);
}

/*
 * A block has its unpacked size, and then elements. A literal contains its bytes. A copy repeats the output
 * from some distance back. So "ababab" is the literal "ab", and a copy with distance 2 and length 4.
 *
 * Each element begins with a tag byte, whose two lowest bits are its kind:
 *
 *   tag        kind        length   after the tag
 *   LLLLLL00   literal     L + 1    its bytes; if L is 60 to 63, the real L comes first, in 1 to 4 bytes
 *   DDDLLL01   short copy  L + 4    the distance's low byte; D has its high bits
 *   LLLLLL10   copy        L + 1    the distance in 2 bytes
 *   LLLLLL11   copy        L + 1    the distance in 4 bytes
 */
const kindMask = 0b11;
const literal = 0;
const shortCopy = 1;
const distanceBytesByKind = [0, 1, 2, 4];
/** The highest L that a literal's tag holds itself. */
const inlineLengthMax = 59;

/** A block that is being unpacked. */
interface Cursor {
  readonly input: Buffer;
  readonly output: Buffer;
  /** The position of the next tag in the input. */
  inputOffset: number;
  /** The number of bytes written to the output. */
  outputOffset: number;
}

/** Decompresses one raw Snappy block. Throws ProtocolError. */
export function unpackSnappyBlock(bytes: Buffer, outputBytesMax: number): Buffer {
  const { value: size, next } = readVarint(bytes);
  // No element unpacks to more than 64 bytes for each byte of its own. A larger size is therefore corrupt,
  // and is rejected before the output is allocated.
  if (size > outputBytesMax || size > bytes.length * 64) {
    throw new ProtocolError(`expected at most ${outputBytesMax} unpacked bytes, found ${size}`);
  }
  const cursor: Cursor = { input: bytes, output: Buffer.alloc(size), inputOffset: next, outputOffset: 0 };
  while (cursor.inputOffset < bytes.length) {
    const tag = bytes[cursor.inputOffset]!;
    if ((tag & kindMask) === literal) unpackLiteral(cursor, tag);
    else unpackCopy(cursor, tag);
  }
  if (cursor.outputOffset !== size)
    throw new ProtocolError(`expected ${size} unpacked bytes, found ${cursor.outputOffset}`);
  return cursor.output;
}

function unpackLiteral(cursor: Cursor, tag: number): void {
  const { input, output, inputOffset, outputOffset } = cursor;
  const inlineLength = tag >> 2;
  // L = 60 means that the real L follows in 1 byte, and L = 63 that it follows in 4.
  const lengthBytes = Math.max(0, inlineLength - inlineLengthMax);
  requireInput(input, inputOffset, 1 + lengthBytes);
  const length = (lengthBytes === 0 ? inlineLength : input.readUIntLE(inputOffset + 1, lengthBytes)) + 1;

  const start = inputOffset + 1 + lengthBytes;
  requireInput(input, start, length);
  requireOutputSpace(output.length, outputOffset, length);
  input.copy(output, outputOffset, start, start + length);
  cursor.outputOffset += length;
  cursor.inputOffset = start + length;
}

function unpackCopy(cursor: Cursor, tag: number): void {
  const { input, output, inputOffset, outputOffset } = cursor;
  const kind = tag & kindMask;
  const distanceBytes = distanceBytesByKind[kind]!;
  requireInput(input, inputOffset, 1 + distanceBytes);
  const length = kind === shortCopy ? ((tag >> 2) & 0b111) + 4 : (tag >> 2) + 1;
  const highBits = kind === shortCopy ? (tag >> 5) << 8 : 0;
  const distance = highBits + input.readUIntLE(inputOffset + 1, distanceBytes);
  if (distance === 0 || distance > outputOffset) {
    throw new ProtocolError(
      `expected a copy from 1 to ${outputOffset} bytes back at byte ${inputOffset}, found ${distance}`,
    );
  }

  requireOutputSpace(output.length, outputOffset, length);
  // A copy may read what it has just written, so it goes byte by byte.
  for (let to = outputOffset; to < outputOffset + length; to += 1) output[to] = output[to - distance]!;
  cursor.outputOffset += length;
  cursor.inputOffset += 1 + distanceBytes;
}

/** Each byte has seven bits of the number, the lowest first. Its high bit says that another byte follows. */
function readVarint(bytes: Buffer): { value: number; next: number } {
  let value = 0;
  for (let index = 0; index < 5; index += 1) {
    const byte = bytes[index];
    if (byte === undefined) break;
    value += (byte & 0x7f) * 2 ** (7 * index);
    if (byte < 0x80) return { value, next: index + 1 };
  }
  throw new ProtocolError("expected the unpacked length of a Snappy block");
}

function requireInput(bytes: Buffer, at: number, count: number): void {
  if (count > bytes.length - at) {
    throw new ProtocolError(
      `expected ${count} more bytes of the Snappy block at byte ${at}, found ${bytes.length - at}`,
    );
  }
}

function requireOutputSpace(size: number, filled: number, length: number): void {
  if (length > size - filled) {
    throw new ProtocolError(`expected at most ${size} unpacked bytes, found ${filled + length}`);
  }
}
