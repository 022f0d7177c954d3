import { createHash } from "node:crypto";
import {
  type LogEnd,
  type LogFile,
  type LoggedTransaction,
  type SalvagedRecords,
  type OversizedRecord,
  type SkimmedLog,
  type Zxid,
  recordBytesUsualMax,
  runLengthMax,
} from "../../../model/index.ts";
import { opCode } from "../codes.ts";
import { EpochTooLarge, ProtocolError } from "../errors.ts";
import { adler32 } from "./adler32.ts";
import type { ByteSource } from "./byte-source.ts";
import {
  findHeaderProblem,
  findPlausibleRecord,
  frameAt,
  logHeaderBytes,
  transactionHeader,
} from "./log-frames.ts";
import { type DecodedTransaction, readTransaction } from "./transactions.ts";

export interface LogReaderOptions {
  /** Longer records count as torn; 64 MiB by default. */
  readonly recordBytesMax?: number;
  /** The maximum number of complete records to report after the end of a log; 1,000 by default. */
  readonly salvagedMax?: number;
  /** Records that were decoded before. Servers log the same ones, so one copy of each is kept. */
  readonly decodedRecords?: KnownRecords;
  /** Called for each record that is longer than a server with default settings can read. */
  readonly onOversized?: (record: OversizedRecord) => void;
}

/** The reason for a log or snapshot that only zabcheck fails to read. It counts as unread, not as damaged. */
export const epochLimitReason = "zabcheck cannot decode zxids with an epoch above 2,097,151";

export function isEpochLimit(error: unknown): boolean {
  return error instanceof EpochTooLarge;
}

/** Decoded records, by the `contentKey` of their payload. */
export type KnownRecords = Map<string, Omit<LoggedTransaction, "offset">>;

const recordBytesMaxDefault = 64 * 1024 * 1024;
const salvagedMaxDefault = 1_000;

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
  return yield* readRecords(source, options, (payload, offset) =>
    decode(payload, offset, options.decodedRecords),
  );
}

/**
 * Like `readLog`, without decoding the first `count` records. For those it returns runs of consecutive zxids,
 * each with the sum of its headers' checksums. Runs also break at fixed zxids, so that those of different
 * servers line up.
 */
export function skimLog(
  source: ByteSource,
  options: LogReaderOptions = {},
  count: number = Infinity,
): Pick<SkimmedLog, "runs" | "end"> & Pick<LogFile, "records"> {
  const runs: { from: Zxid; to: Zxid; sum: number }[] = [];
  const records: LoggedTransaction[] = [];
  let position = 0;
  const reader = readRecords<SkimmedRecord | LoggedTransaction>(source, options, (payload, offset) =>
    position++ < count ? skimRecord(payload) : decode(payload, offset, options.decodedRecords),
  );
  const end = forEachRecord(reader, (record) => {
    if ("transaction" in record) return void records.push(record);
    const { zxid, headerChecksum } = record;
    const last = runs.at(-1);
    const continuesRun = last?.to === zxid - 1 && zxid % runLengthMax !== 0;
    if (continuesRun) {
      last.to = zxid;
      last.sum += headerChecksum;
    } else {
      runs.push({ from: zxid, to: zxid, sum: headerChecksum });
    }
  });
  return { runs, records, end };
}

/** Visits the records of a log, and returns how it ended. A `for` loop would discard that result. */
export function forEachRecord<Record>(
  records: Generator<Record, LogEnd>,
  visit: (record: Record) => void,
): LogEnd {
  for (;;) {
    const next = records.next();
    if (next.done === true) return next.value;
    visit(next.value);
  }
}

type SkimmedRecord = { readonly zxid: Zxid; readonly headerChecksum: number };

function skimRecord(payload: Buffer): SkimmedRecord | ProtocolError {
  if (payload.length < transactionHeader.bytes) {
    return new ProtocolError(`expected a transaction, found ${payload.length} bytes`);
  }
  const epoch = payload.readUInt32BE(transactionHeader.epoch);
  const counter = payload.readUInt32BE(transactionHeader.counter);
  return {
    zxid: epoch * 2 ** 32 + counter,
    headerChecksum: adler32(payload.subarray(0, transactionHeader.bytes)),
  };
}

/** Yields what `read` makes of each payload. If that is a ProtocolError, the log ends there. */
function* readRecords<Record>(
  source: ByteSource,
  options: LogReaderOptions,
  read: (payload: Buffer, offset: number) => Record | ProtocolError,
): Generator<Record, LogEnd> {
  const headerProblem = findHeaderProblem(source);
  if (headerProblem !== undefined) {
    if (source.size === 0) return { kind: "torn", isEmpty: true, offset: 0, reason: headerProblem };
    return {
      kind: "torn",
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
      const isSessionEnd = payload.readInt32BE(transactionHeader.type) === opCode.closeSession;
      options.onOversized?.({ offset, bytes: payload.length, isSessionEnd });
    }
    const record = read(payload, offset);
    if (record instanceof ProtocolError) {
      // The record may be fine, and only beyond zabcheck's limit. So the log must not count as damaged.
      if (isEpochLimit(record)) return { kind: "unread", offset, reason: epochLimitReason };
      return { kind: "damaged", offset, reason: record.message, ...salvageRecords(source, next, options) };
    }
    yield record;
    offset = next;
  }
}

/** Decodes a payload, unless a record with the same bytes is in `knownRecords`. Adds a new one to them. */
function decode(
  payload: Buffer,
  offset: number,
  knownRecords?: KnownRecords,
): LoggedTransaction | ProtocolError {
  const payloadKey = contentKey(payload);
  const known = knownRecords?.get(payloadKey);
  if (known !== undefined) return { ...known, offset };
  try {
    const decoded = readTransaction(payload);
    const { transaction, digest, binary } = decoded;
    const record = {
      transaction,
      content: comparedContent(decoded, payload, payloadKey),
      ...(digest === undefined ? {} : { digest }),
      ...(binary ? { binary } : {}),
    };
    knownRecords?.set(payloadKey, record);
    return { ...record, offset };
  } catch (error) {
    if (error instanceof ProtocolError) return error;
    throw error;
  }
}

/** The key by which the records of two servers are compared. `payloadKey` is that of the whole payload. */
function comparedContent(decoded: DecodedTransaction, payload: Buffer, payloadKey: string): string {
  const { header, body } = decoded.transaction;
  // Servers may log the parts of a failed multi differently. None of the parts has an effect, so only the
  // header is compared.
  const hasFailed = body.type === "multi" && body.transactions.some(({ type }) => type === "error");
  if (hasFailed) return `failed multi ${Object.values(header).join(" ")}`;
  // The digest is left out, because it is checked separately.
  const hasDigest = decoded.contentEnd !== payload.length;
  return hasDigest ? contentKey(payload.subarray(0, decoded.contentEnd)) : payloadKey;
}

/** Up to this size, a record's bytes are their own key, which is cheaper than a hash. */
const keptBytesMax = 256;

/** A string that is equal only for equal bytes. */
function contentKey(bytes: Buffer): string {
  if (bytes.length <= keptBytesMax) return bytes.toString("latin1");
  return `${bytes.length} bytes, SHA-256 ${createHash("sha256").update(bytes).digest("base64")}`;
}

/**
 * Searches for complete records starting at `start`. The work is limited: checksums are computed only for
 * what begins and ends like a record, and over at most four times the number of bytes, plus 1 MiB.
 *
 * Returns the field `salvaged` for a `LogEnd`, or no field if the whole search has found nothing.
 */
function salvageRecords(
  source: ByteSource,
  start: number,
  options: LogReaderOptions,
): { salvaged?: SalvagedRecords } {
  const recordBytesMax = options.recordBytesMax ?? recordBytesMaxDefault;
  const salvagedMax = options.salvagedMax ?? salvagedMaxDefault;
  const records: LoggedTransaction[] = [];
  let budgetBytes = 4 * (source.size - start) + 1024 * 1024;
  let searchOffset = start;
  for (;;) {
    const candidate = findPlausibleRecord(source, searchOffset, recordBytesMax);
    if (candidate === undefined)
      return records.length > 0 ? { salvaged: { records, isIncomplete: false } } : {};
    budgetBytes -= candidate.length;
    if (budgetBytes < 0 || records.length === salvagedMax)
      return { salvaged: { records, isIncomplete: true } };

    // If the candidate is not a record, the search continues at its second byte.
    searchOffset = candidate.offset + 1;
    const frame = frameAt(source, candidate.offset, recordBytesMax);
    if (frame.kind !== "record") continue;
    const record = decode(frame.payload, candidate.offset, options.decodedRecords);
    if (record instanceof ProtocolError) continue;
    records.push(record);
    searchOffset = frame.next;
  }
}
