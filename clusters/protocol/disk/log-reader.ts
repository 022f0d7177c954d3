import { createHash } from "node:crypto";
import {
  type LogEnd,
  type LoggedTransaction,
  type RecordsBehind,
  type OversizedRecord,
  type SkimmedLog,
  type Zxid,
  recordBytesUsualMax,
  runLengthMax,
} from "../../../model/index.ts";
import { opCode } from "../codes.ts";
import { EpochTooLarge, ProtocolError } from "../errors.ts";
import { adler32, adlerModulus } from "./adler32.ts";
import type { ByteSource } from "./byte-source.ts";
import { readTransaction } from "./transactions.ts";

/*
 * The format of a transaction log, with sizes in bytes. All numbers are big-endian.
 *
 *     file      "ZKLG" (4) | version (4) | database id (8) | record ... | zeros, which are preallocated
 *     record    zeros (4) | Adler-32 of the payload (4) | length (4) | payload | 0x42
 *     payload   session (8) | cxid (4) | zxid (8) | time (8) | type (4) | the transaction's body
 *
 * A record is *torn* if it was not written completely, and *damaged* if it is complete but wrong.
 */

const magicBytes = Buffer.from("ZKLG");
export const logMagic: number = magicBytes.readInt32BE(0);
const logHeaderBytes = 16;
/** An i64 checksum and an i32 length come before the payload, and one byte after it. */
const recordHeaderBytes = 12;
const endOfRecord = 0x42;
/** The minimum size of a TxnHeader. */
const payloadBytesMin = 32;
/** Offsets in a TxnHeader. */
const zxidOffset = 12;
const typeOffset = 28;
const checksumBytes = 8;

export interface LogReaderOptions {
  /** Longer records count as torn; 64 MiB by default. */
  readonly recordBytesMax?: number;
  /** The maximum number of complete records to report after the end of a log; 1,000 by default. */
  readonly behindMax?: number;
  /** Records that were decoded before. Servers log the same ones, so one copy of each is kept. */
  readonly known?: KnownRecords;
  readonly onOversized?: (record: OversizedRecord) => void;
}

/** The server has no such limit, so it must not be blamed. */
export const ownLimit = "zabcheck cannot decode zxids with an epoch above 2,097,151";

export function isOwnLimit(error: unknown): boolean {
  return error instanceof EpochTooLarge;
}

export type KnownRecords = Map<string, Omit<LoggedTransaction, "offset">>;

const recordBytesMaxDefault = 64 * 1024 * 1024;
const behindMaxDefault = 1_000;

/**
 * Reads a transaction log record by record (FileTxnLog), and returns how it ended. Keeps only one record in
 * memory.
 *
 * As in a server, the log ends at the end of the file, at a record of length 0 (preallocated space), or at a
 * record or header that was not completely written. A wrong checksum counts as damage. The rest of the file
 * is searched for complete records, which the server has written but will not read again. Throws
 * ProtocolError if the file is not a transaction log.
 */
export function* readLog(
  source: ByteSource,
  options: LogReaderOptions = {},
): Generator<LoggedTransaction, LogEnd> {
  return yield* readRecords(source, options, (payload, offset) => decode(payload, offset, options.known));
}

/**
 * Like `readLog`, without decoding the records. It returns runs of consecutive zxids, each with the sum of
 * its headers' checksums. Runs also break at fixed zxids, so that those of different servers line up.
 */
export function skimLog(
  source: ByteSource,
  options: LogReaderOptions = {},
): Pick<SkimmedLog, "runs" | "end"> {
  const runs: { from: Zxid; to: Zxid; sum: number }[] = [];
  const records = readRecords(source, options, (payload) => {
    if (payload.length < payloadBytesMin)
      return new ProtocolError(`expected a transaction, found ${payload.length} bytes`);
    const zxid = payload.readUInt32BE(zxidOffset) * 2 ** 32 + payload.readUInt32BE(zxidOffset + 4);
    const last = runs.at(-1);
    const sum = adler32(payload, 1, payloadBytesMin);
    if (last?.to === zxid - 1 && zxid % runLengthMax !== 0) {
      last.to = zxid;
      last.sum += sum;
    } else runs.push({ from: zxid, to: zxid, sum });
    return undefined;
  });
  for (;;) {
    const next = records.next();
    if (next.done === true) return { runs, end: next.value };
  }
}

/** Yields what `read` makes of each payload, unless that is undefined. A ProtocolError ends the log. */
function* readRecords<Record>(
  source: ByteSource,
  options: LogReaderOptions,
  read: (payload: Buffer, offset: number) => Record | undefined | ProtocolError,
): Generator<Record, LogEnd> {
  const headerProblem = findHeaderProblem(source);
  if (headerProblem !== undefined) {
    return {
      kind: "torn",
      ...(source.size === 0 && { isEmpty: true }),
      offset: 0,
      reason: headerProblem,
      ...salvageRecords(source, logHeaderBytes, options),
    };
  }
  const recordBytesMax = options.recordBytesMax ?? recordBytesMaxDefault;
  let offset = logHeaderBytes;
  for (;;) {
    const framed = frameAt(source, offset, recordBytesMax);
    if (framed.kind === "end") return { kind: "clean", offset, ...salvageRecords(source, offset, options) };
    // The length of a broken record cannot be trusted, so the search begins at the next byte.
    if (framed.kind !== "record")
      return { ...framed, offset, ...salvageRecords(source, offset + 1, options) };

    const { payload, next } = framed;
    if (payload.length > recordBytesUsualMax) {
      const isSessionEnd = payload.readInt32BE(typeOffset) === opCode.closeSession;
      options.onOversized?.({ offset, bytes: payload.length, isSessionEnd });
    }
    const record = read(payload, offset);
    if (record instanceof ProtocolError) {
      if (isOwnLimit(record)) return { kind: "unread", offset, reason: ownLimit };
      return { kind: "damaged", offset, reason: record.message, ...salvageRecords(source, next, options) };
    }
    if (record !== undefined) yield record;
    offset = next;
  }
}

/**
 * The reason why the header is incomplete, for example after a full disk or a power cut; undefined if it is
 * complete.
 */
function findHeaderProblem(source: ByteSource): string | undefined {
  if (source.size === 0) return "the file is empty";
  const header = source.at(0, logHeaderBytes);
  if (header.every((byte) => byte === 0)) return "the file begins with zeros in place of a header";
  if (!header.subarray(0, 4).equals(magicBytes.subarray(0, header.length))) {
    throw new ProtocolError(
      `expected a transaction log, which begins with "ZKLG", found bytes ${header.toString("hex", 0, 4)}`,
    );
  }
  if (header.length < logHeaderBytes) return `the file ends ${header.length} bytes into its header`;
  return undefined;
}

type Framed =
  | { readonly kind: "record"; readonly payload: Buffer; readonly next: number }
  | { readonly kind: "end" }
  | { readonly kind: "torn"; readonly reason: string; readonly length?: number }
  | { readonly kind: "damaged"; readonly reason: string; readonly isPadded?: true };

function frameAt(source: ByteSource, offset: number, recordBytesMax: number): Framed {
  const header = source.at(offset, recordHeaderBytes);
  if (header.length === 0) return { kind: "end" };
  if (header.length < recordHeaderBytes) {
    return header.some((byte) => byte !== 0)
      ? { kind: "torn", reason: `the file ends ${header.length} bytes into the record` }
      : { kind: "end" };
  }

  const checksumHigh = header.readUInt32BE(0);
  const checksum = header.readUInt32BE(4);
  const length = header.readInt32BE(8);
  if (length === 0) return { kind: "end" };
  if (length < 0 || length > recordBytesMax) {
    return { kind: "torn", reason: `expected a length from 0 to ${recordBytesMax}, found ${length}`, length };
  }

  const body = source.at(offset + recordHeaderBytes, length + 1);
  if (body.length < length + 1) {
    return { kind: "torn", reason: `the file ends ${body.length} bytes into a payload of ${length}`, length };
  }
  if (body[length] !== endOfRecord) {
    return {
      kind: "torn",
      reason: `expected 0x42 at the end of the record, found 0x${hexByte(body[length])}`,
      length,
    };
  }

  const payload = body.subarray(0, length);
  const found = adler32(payload);
  if (checksumHigh !== 0 || found !== checksum) {
    const written = `0x${header.toString("hex", 0, 8).replace(/^0+(?=.)/, "")}`;
    return {
      kind: "damaged",
      reason: `expected the checksum ${written}, the payload has 0x${found.toString(16)}`,
      ...(isPaddedOver(payload, offset + recordHeaderBytes, checksum, found) && { isPadded: true }),
    };
  }
  return { kind: "record", payload, next: offset + recordHeaderBytes + length + 1 };
}

/**
 * True if the server's own preallocation can have caused the wrong checksum. FilePadding extends a file by
 * writing one zero at the end of a KiB, counted from the start of the file or from its header.
 *
 * Adler-32 has the sum of the bytes in its lower half, and their weighted sum in the upper. If a byte b, the
 * nth from the end, becomes zero, the lower half falls by b and the upper by n * b. So the two checksums give
 * b, and we look for a zero whose position fits both n and FilePadding.
 */
function isPaddedOver(payload: Buffer, start: number, checksum: number, found: number): boolean {
  const lostByte = ((checksum & 0xffff) - (found & 0xffff) + adlerModulus) % adlerModulus;
  if (lostByte === 0 || lostByte > 0xff) return false;
  const lostWeight = ((checksum >>> 16) - (found >>> 16) + adlerModulus) % adlerModulus;
  // A byte's weight is its distance from the end.
  const fitsWeight = (at: number): boolean =>
    (lostByte * (payload.length - at)) % adlerModulus === lostWeight;
  const endsBlock = (at: number): boolean => [0, logHeaderBytes].includes((start + at + 1) % 1024);
  return payload.some((byte, at) => byte === 0 && fitsWeight(at) && endsBlock(at));
}

function hexByte(byte: number | undefined): string {
  return (byte ?? 0).toString(16).padStart(2, "0");
}

function decode(payload: Buffer, offset: number, known?: KnownRecords): LoggedTransaction | ProtocolError {
  const key = contentKey(payload);
  const decoded = known?.get(key);
  if (decoded !== undefined) return { ...decoded, offset };
  try {
    const { transaction, digest, contentEnd, binary } = readTransaction(payload);
    const { header, body } = transaction;
    // Servers may log the parts of a failed multi differently (see readTransaction). None of them has an
    // effect.
    const hasFailed = body.type === "multi" && body.transactions.some(({ type }) => type === "error");
    const keyWithoutDigest =
      contentEnd === payload.length ? key : contentKey(payload.subarray(0, contentEnd));
    const content = hasFailed ? `failed multi ${Object.values(header).join(" ")}` : keyWithoutDigest;
    const record = {
      transaction,
      content,
      ...(digest === undefined ? {} : { digest }),
      ...(binary ? { binary } : {}),
    };
    known?.set(key, record);
    return { ...record, offset };
  } catch (error) {
    if (error instanceof ProtocolError) return error;
    throw error;
  }
}

/** Hashing longer records costs more than keeping their bytes. */
const keptBytesMax = 256;

/** A string that is equal only for equal bytes. */
function contentKey(bytes: Buffer): string {
  if (bytes.length <= keptBytesMax) return bytes.toString("latin1");
  return `${bytes.length} bytes, SHA-256 ${createHash("sha256").update(bytes).digest("base64")}`;
}

/**
 * Searches for complete records starting at `start`. The work is limited: checksums are computed only for
 * what begins and ends like a record, and over at most four times the number of bytes.
 */
function salvageRecords(
  source: ByteSource,
  start: number,
  options: LogReaderOptions,
): { behind?: RecordsBehind } {
  const recordBytesMax = options.recordBytesMax ?? recordBytesMaxDefault;
  const behindMax = options.behindMax ?? behindMaxDefault;
  const records: LoggedTransaction[] = [];
  let budget = 4 * (source.size - start) + 1024 * 1024;
  let offset = start;
  let more = false;
  for (;;) {
    const candidate = nextCandidate(source, offset);
    if (candidate === undefined) break;
    const length = plausibleLength(source, candidate, recordBytesMax);
    offset = candidate + 1;
    if (length === undefined) continue;
    budget -= length;
    if (budget < 0 || records.length === behindMax) {
      more = true;
      break;
    }
    const framed = frameAt(source, candidate, recordBytesMax);
    if (framed.kind !== "record") continue;
    const record = decode(framed.payload, candidate, options.known);
    if (record instanceof ProtocolError) continue;
    records.push(record);
    offset = framed.next;
  }
  return records.length > 0 || more ? { behind: { records, more } } : {};
}

const blockBytes = 64 * 1024;
const zeroBlock = Buffer.alloc(blockBytes);
const fourZeros = Buffer.alloc(4);

/**
 * The next position at which a record can begin: four zeros, which are the upper half of its checksum. The
 * whole checksum is not zero.
 */
function nextCandidate(source: ByteSource, start: number): number | undefined {
  let offset = start;
  while (offset + recordHeaderBytes + payloadBytesMin < source.size) {
    const block = source.at(offset, blockBytes);
    if (block.length === blockBytes && block.equals(zeroBlock)) {
      // A checksum may begin in the last zeros.
      offset += blockBytes - (checksumBytes - 1);
      continue;
    }
    const zeros = block.indexOf(fourZeros);
    if (zeros === -1) {
      offset += Math.max(1, block.length - (fourZeros.length - 1));
      continue;
    }
    if (zeros + checksumBytes > block.length) {
      // The checksum crosses the end of the block, so the next block begins with it.
      if (zeros === 0) return undefined;
      offset += zeros;
      continue;
    }
    if (block.readUInt32BE(zeros + 4) !== 0) return offset + zeros;
    // Skips a longer run of zeros, except for its last ones.
    let run = zeros + checksumBytes;
    while (run < block.length && block[run] === 0) run += 1;
    offset += run - (checksumBytes - 1);
  }
  return undefined;
}

function plausibleLength(source: ByteSource, offset: number, recordBytesMax: number): number | undefined {
  const header = source.at(offset, recordHeaderBytes);
  if (header.length < recordHeaderBytes || header.readUInt32BE(0) !== 0) return undefined;
  const length = header.readInt32BE(8);
  if (length < payloadBytesMin || length > recordBytesMax) return undefined;
  const end = source.at(offset + recordHeaderBytes + length, 1);
  return end[0] === endOfRecord ? length : undefined;
}
