import { ProtocolError } from "../errors.ts";
import { adler32, adlerModulus } from "./adler32.ts";
import type { ByteSource } from "./byte-source.ts";

/*
 * The framing of a transaction log (FileTxnLog), with sizes in bytes. All numbers are big-endian.
 *
 *     file      "ZKLG" (4) | version (4) | database id (8) | record ... | zeros, which are preallocated
 *     record    zeros (4) | Adler-32 of the payload (4) | length (4) | payload | 0x42
 *     payload   session (8) | cxid (4) | zxid (8) | time (8) | type (4) | the transaction's body
 *
 * A record is *torn* if it was not written completely, and *damaged* if it is complete but wrong.
 */

const magicBytes = Buffer.from("ZKLG");
export const logMagic: number = magicBytes.readInt32BE(0);
export const logHeaderBytes = 16;

// The offsets of the fields that are read, and the size of each header.
const recordHeader = { zeros: 0, checksum: 4, length: 8, bytes: 12 };
export const transactionHeader = { epoch: 12, counter: 16, type: 28, bytes: 32 };

/** Java writes the checksum as a long. That is why four zeros come before it. */
const longBytes = 8;
const endOfRecord = 0x42;

/** What a log has at the offset where a record should begin. */
type Frame =
  | { readonly kind: "record"; readonly payload: Buffer; readonly next: number }
  | { readonly kind: "end" }
  | { readonly kind: "torn"; readonly reason: string; readonly length?: number }
  | { readonly kind: "damaged"; readonly reason: string; readonly isPadded?: true };

/**
 * The reason why the file's header is incomplete, for example after a full disk or a power cut; undefined if
 * it is complete. Throws ProtocolError if the file is not a transaction log.
 */
export function findHeaderProblem(source: ByteSource): string | undefined {
  if (source.size === 0) return "the file is empty";
  const header = source.read(0, logHeaderBytes);
  if (isAllZeros(header)) return "the file begins with zeros in place of a header";

  // The file may be shorter than the magic number, so only the bytes that it has are compared.
  const magic = header.subarray(0, magicBytes.length);
  if (!magic.equals(magicBytes.subarray(0, magic.length))) {
    throw new ProtocolError(
      `expected a transaction log, which begins with "ZKLG", found bytes ${magic.toString("hex")}`,
    );
  }
  if (header.length < logHeaderBytes) return `the file ends ${header.length} bytes into its header`;
  return undefined;
}

/** Reads the record at an offset, and verifies its length, its last byte and its checksum. */
export function frameAt(source: ByteSource, offset: number, recordBytesMax: number): Frame {
  const header = source.read(offset, recordHeader.bytes);
  if (header.length < recordHeader.bytes) {
    if (isAllZeros(header)) return { kind: "end" };
    return { kind: "torn", reason: `the file ends ${header.length} bytes into the record` };
  }

  const checksumHigh = header.readUInt32BE(recordHeader.zeros);
  const expected = header.readUInt32BE(recordHeader.checksum);
  const length = header.readInt32BE(recordHeader.length);
  // A length of 0 is the beginning of the preallocated zeros.
  if (length === 0) return { kind: "end" };
  const torn = (reason: string): Frame => ({ kind: "torn", reason, length });
  if (length < 0 || length > recordBytesMax) {
    return torn(`expected a length from 0 to ${recordBytesMax}, found ${length}`);
  }

  const payloadOffset = offset + recordHeader.bytes;
  // The one extra byte is the end marker.
  const body = source.read(payloadOffset, length + 1);
  const lastByte = body[length];
  if (lastByte === undefined) return torn(`the file ends ${body.length} bytes into a payload of ${length}`);
  if (lastByte !== endOfRecord) {
    return torn(`expected 0x42 at the end of the record, found 0x${lastByte.toString(16).padStart(2, "0")}`);
  }

  const payload = body.subarray(0, length);
  const actual = adler32(payload);
  if (checksumHigh === 0 && actual === expected) {
    return { kind: "record", payload, next: payloadOffset + body.length };
  }
  const reason = `expected the checksum 0x${header.readBigUInt64BE().toString(16)}, the payload has 0x${actual.toString(16)}`;
  const isPadded = isPaddedOver(payload, payloadOffset, { expected, actual });
  return isPadded ? { kind: "damaged", reason, isPadded } : { kind: "damaged", reason };
}

/**
 * True if the server's own preallocation can have caused the wrong checksum. FilePadding extends a file by
 * writing one zero at the end of a KiB, counted from the start of the file or from its header.
 *
 * Adler-32 has the sum of the bytes in its lower half, and their weighted sum in the upper. If a byte b, the
 * nth from the end, becomes zero, the lower half falls by b and the upper by n * b. So the two checksums give
 * b, and we look for a zero whose position fits both n and FilePadding.
 */
function isPaddedOver(
  payload: Buffer,
  payloadOffset: number,
  { expected, actual }: { readonly expected: number; readonly actual: number },
): boolean {
  const fallOf = (before: number, after: number): number => (before - after + adlerModulus) % adlerModulus;
  const lostByte = fallOf(expected & 0xffff, actual & 0xffff);
  const lostWeight = fallOf(expected >>> 16, actual >>> 16);
  if (lostByte === 0 || lostByte > 0xff) return false;

  return payload.some((byte, index) => {
    const fitsWeight = (lostByte * (payload.length - index)) % adlerModulus === lostWeight;
    const endInKibibyte = (payloadOffset + index + 1) % 1024;
    const fitsPadding = endInKibibyte === 0 || endInKibibyte === logHeaderBytes;
    return byte === 0 && fitsWeight && fitsPadding;
  });
}

/**
 * Finds the next bytes that begin and end like a record, from `start` on. It does not verify their checksum,
 * which costs much more. Returns their offset, and the length of their payload.
 */
export function findPlausibleRecord(
  source: ByteSource,
  start: number,
  recordBytesMax: number,
): { readonly offset: number; readonly length: number } | undefined {
  for (
    let offset = findChecksum(source, start);
    offset !== undefined;
    offset = findChecksum(source, offset + 1)
  ) {
    const header = source.read(offset, recordHeader.bytes);
    if (header.length < recordHeader.bytes) continue;
    const length = header.readInt32BE(recordHeader.length);
    if (length < transactionHeader.bytes || length > recordBytesMax) continue;
    const [lastByte] = source.read(offset + recordHeader.bytes + length, 1);
    if (lastByte === endOfRecord) return { offset, length };
  }
  return undefined;
}

const blockBytes = 64 * 1024;
const zeroBlock = Buffer.alloc(blockBytes);

/** The next offset with four zeros and then a number that is not zero, as in a record's checksum. */
function findChecksum(source: ByteSource, start: number): number | undefined {
  // The blocks overlap, so that each possible checksum lies completely in one of them.
  const stepBytes = blockBytes - (longBytes - 1);
  const end = source.size - recordHeader.bytes - transactionHeader.bytes;
  for (let blockOffset = start; blockOffset < end; blockOffset += stepBytes) {
    const block = source.read(blockOffset, blockBytes);
    // Most of a log is preallocated space.
    if (isAllZeros(block)) continue;
    for (let index = 0; index + longBytes <= block.length; index++) {
      const beginsWithZeros = block.readUInt32BE(index + recordHeader.zeros) === 0;
      if (beginsWithZeros && block.readUInt32BE(index + recordHeader.checksum) !== 0)
        return blockOffset + index;
    }
  }
  return undefined;
}

/** For at most one block of bytes. */
function isAllZeros(bytes: Buffer): boolean {
  return bytes.equals(zeroBlock.subarray(0, bytes.length));
}
