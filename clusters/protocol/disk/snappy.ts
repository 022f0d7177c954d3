import { ProtocolError } from "../errors.ts";

/** The first bytes of snappy-java's SnappyOutputStream. */
const streamMagic = Buffer.from([0x82, 0x53, 0x4e, 0x41, 0x50, 0x50, 0x59, 0x00]);

/**
 * Decompresses the output of snappy-java's SnappyOutputStream: the magic bytes, two version numbers, then
 * blocks in Snappy's raw format (google/snappy, format_description.txt), each after its length. Throws
 * ProtocolError.
 */
export function unpackSnappyStream(bytes: Buffer, outputBytesMax: number): Buffer {
  if (bytes.length < 16 || !bytes.subarray(0, 8).equals(streamMagic)) {
    throw new ProtocolError(`expected a Snappy stream, found bytes ${bytes.toString("hex", 0, 8)}`);
  }
  const blocks: Buffer[] = [];
  let total = 0;
  for (let at = 16; at < bytes.length;) {
    // If a stream was appended to, the magic bytes occur again.
    if (bytes.length - at >= 16 && bytes.subarray(at, at + 8).equals(streamMagic)) {
      at += 16;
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
    const block = unpackSnappyBlock(bytes.subarray(at, at + length), outputBytesMax - total);
    blocks.push(block);
    total += block.length;
    at += length;
  }
  return Buffer.concat(blocks, total);
}

/*
 * A block consists of literals and of copies of earlier output. The two lowest bits of an element's tag are
 * its kind.
 */
const literal = 0;
/**
 * The tag of a short copy has three bits of the length minus 4, and the three highest bits of the distance.
 */
const shortCopy = 1;
const offsetBytesByKind = [0, 1, 2, 4];

/** Decompresses one raw Snappy block. Throws ProtocolError. */
export function unpackSnappyBlock(bytes: Buffer, outputBytesMax: number): Buffer {
  const { value: size, next } = readVarint(bytes);
  // Three bytes of input give at most 64 bytes of output.
  if (size > outputBytesMax || size > bytes.length * 64) {
    throw new ProtocolError(`expected at most ${outputBytesMax} unpacked bytes, found ${size}`);
  }
  const output = Buffer.alloc(size);
  let filled = 0;
  for (let at = next; at < bytes.length;) {
    const tag = bytes[at]!;
    const kind = tag & 3;
    if (kind === literal) {
      // The upper six bits are the length minus 1. The values 60 to 63 say that it follows in 1 to 4 bytes.
      const extraBytes = Math.max(0, (tag >> 2) - 59);
      requireInput(bytes, at, 1 + extraBytes);
      const length = (extraBytes === 0 ? tag >> 2 : bytes.readUIntLE(at + 1, extraBytes)) + 1;
      requireInput(bytes, at + 1 + extraBytes, length);
      requireOutputSpace(size, filled, length);
      bytes.copy(output, filled, at + 1 + extraBytes, at + 1 + extraBytes + length);
      filled += length;
      at += 1 + extraBytes + length;
      continue;
    }

    const extraBytes = offsetBytesByKind[kind]!;
    requireInput(bytes, at, 1 + extraBytes);
    const length = kind === shortCopy ? ((tag >> 2) & 7) + 4 : (tag >> 2) + 1;
    const low = bytes.readUIntLE(at + 1, extraBytes);
    const distance = kind === shortCopy ? ((tag >> 5) << 8) | low : low;
    if (distance === 0 || distance > filled) {
      throw new ProtocolError(
        `expected a copy from 1 to ${filled} bytes back at byte ${at}, found ${distance}`,
      );
    }
    requireOutputSpace(size, filled, length);
    for (let count = 0; count < length; count += 1)
      output[filled + count] = output[filled - distance + count]!;
    filled += length;
    at += 1 + extraBytes;
  }
  if (filled !== size) throw new ProtocolError(`expected ${size} unpacked bytes, found ${filled}`);
  return output;
}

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
