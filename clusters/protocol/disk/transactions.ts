import { isUtf8 } from "node:buffer";

import {
  dataText,
  type SubTransactionBody,
  type Transaction,
  type TransactionBody,
  type TreeDigest,
  errorNumbers,
} from "../../../model/index.ts";
import { errorNames, opCode } from "../codes.ts";
import { ProtocolError } from "../errors.ts";
import { JuteReader } from "../jute-reader.ts";
import { JuteWriter } from "../jute-writer.ts";
import { readAcl, readStrings, writeAcl, writeStrings } from "../records.ts";

// A transaction as stored in logs and PROPOSAL packets: TxnHeader, a record of package txn, and TxnDigest.

export interface DecodedTransaction {
  readonly transaction: Transaction;
  readonly digest?: TreeDigest;
  /** The position at which the transaction ends and the digest begins. */
  readonly contentEnd: number;
  /** True if some data in the transaction is not valid UTF-8. */
  readonly binary: boolean;
}

/** A part of a multi has at least its type and the length of its data. */
const multiPartBytesMin = 8;
/** A digest has its version in 4 bytes, and its value in 8. */
const digestBytes = 12;
/**
 * Every release since 3.6 writes this version. It distinguishes a digest from the paths of a closeSession.
 */
const digestVersion = 2;

/**
 * Reads a TxnHeader, with which logged records and proposals begin. `type` is the operation's code. Throws
 * ProtocolError.
 */
export function readTransactionHeader(reader: JuteReader): Transaction["header"] & { readonly type: number } {
  return {
    session: reader.hex64("clientId"),
    cxid: reader.i32("cxid"),
    zxid: reader.zxid("zxid"),
    timeMs: reader.i64("time"),
    type: reader.i32("type"),
  };
}

/** Decodes one logged payload. Throws ProtocolError. */
export function readTransaction(bytes: Buffer): DecodedTransaction {
  const reader = new JuteReader(bytes);
  const { type, ...header } = readTransactionHeader(reader);
  const decoder = new BodyReader(reader);
  const body = decoder.body(type);
  const contentEnd = reader.offset;
  const transaction = { header, body };
  const decoded = { transaction, contentEnd, binary: decoder.hasBinaryData };
  if (reader.remaining === 0) return decoded;
  const version = reader.i32("digest version");
  const digest = { version, value: reader.hex64("treeDigest") };
  reader.expectEnd("the transaction");
  return { ...decoded, digest };
}

/**
 * Reads the body of one transaction. Each part of a multi is a nested buffer with a reader of its own, so the
 * methods that also serve such parts take their reader as a parameter.
 */
class BodyReader {
  readonly #reader: JuteReader;
  /** True once `#data` has read bytes that are not valid UTF-8. */
  hasBinaryData = false;

  constructor(reader: JuteReader) {
    this.#reader = reader;
  }

  body(type: number): TransactionBody {
    const reader = this.#reader;
    switch (type) {
      case opCode.createSession:
        return { type: "createSession", timeoutMs: reader.i32("timeOut") };
      case opCode.closeSession:
        return { type: "closeSession", paths: this.#closedPaths() };
      case opCode.setACL:
        return {
          type: "setACL",
          path: reader.string("path"),
          acl: readAcl(reader),
          version: reader.i32("version"),
        };
      case opCode.multi:
        return {
          type: "multi",
          transactions: reader.vector("txns", multiPartBytesMin, () => this.#multiPart()),
        };
      case opCode.reconfig:
        return {
          type: "reconfig",
          path: reader.string("path"),
          data: this.#data(reader),
          version: reader.i32("version"),
        };
      default:
        return this.#subTransaction(reader, type);
    }
  }

  /**
   * The ephemeral znodes that a closeSession deletes; null if the record has no such list. That is so before
   * 3.6, and if closeSessionTxn.enabled is off. Then a digest may follow at once.
   */
  #closedPaths(): string[] | null {
    const reader = this.#reader;
    const left = reader.remaining;
    if (left === 0) return null;
    // Twelve bytes that begin with 2 could also be a list of two empty paths. No path is empty, so they are
    // a digest.
    if (left === digestBytes && reader.bytes.readInt32BE(reader.offset) === digestVersion) return null;
    return readStrings(reader, "paths2Delete");
  }

  /** Txn {type, data}: a transaction in a multi. */
  #multiPart(): SubTransactionBody {
    const type = this.#reader.i32("type");
    const bytes = this.#reader.buffer("data");
    if (bytes === null) throw new ProtocolError("data: expected a transaction inside the multi, found null");
    const reader = new JuteReader(bytes);
    // When a multi fails, the server changes its parts to errors in memory while it writes the log. So a part
    // may have the type of an error, but still its original data instead of the 4 bytes of an error code.
    if (type === opCode.error && bytes.length !== 4) return { type: "error", error: "RuntimeInconsistency" };
    const body = this.#subTransaction(reader, type);
    reader.expectEnd("a transaction inside the multi");
    return body;
  }

  /** Reads the types that occur both alone and as a part of a multi. */
  #subTransaction(reader: JuteReader, type: number): SubTransactionBody {
    switch (type) {
      case opCode.create:
      case opCode.create2: {
        const path = reader.string("path");
        const data = this.#data(reader);
        const acl = readAcl(reader);
        const ephemeral = reader.bool("ephemeral");
        // Before 3.3.4, the record ends here (CreateTxnV0).
        const parentCversion = reader.remaining === 0 ? -1 : reader.i32("parentCVersion");
        return { type: "create", path, data, acl, ephemeral, parentCversion };
      }
      case opCode.createContainer:
      case opCode.createTTL: {
        const path = reader.string("path");
        const data = this.#data(reader);
        const acl = readAcl(reader);
        const parentCversion = reader.i32("parentCVersion");
        const common = { path, data, acl, ephemeral: false, parentCversion } as const;
        if (type === opCode.createContainer) return { type: "createContainer", ...common };
        return { type: "createTTL", ...common, ttlMs: reader.i64("ttl") };
      }
      case opCode.delete:
        return { type: "delete", path: reader.string("path") };
      case opCode.deleteContainer:
        return { type: "deleteContainer", path: reader.string("path") };
      case opCode.setData:
        return {
          type: "setData",
          path: reader.string("path"),
          data: this.#data(reader),
          version: reader.i32("version"),
        };
      case opCode.check:
        return { type: "check", path: reader.string("path"), version: reader.i32("version") };
      case opCode.error: {
        const number = reader.i32("err");
        // In a failed multi, the parts before the one that failed have the code 0.
        const error = errorNames.get(number === 0 ? errorNumbers.RuntimeInconsistency : number);
        if (error === undefined) {
          throw new ProtocolError(`err: expected the number of an error, found ${number}`);
        }
        return { type: "error", error };
      }
      default:
        throw new ProtocolError(`type: expected the type of a transaction, found ${type}`);
    }
  }

  /** Data is text in this project. Other bytes are shown and compared in base64. */
  #data(reader: JuteReader): string | null {
    const bytes = reader.buffer("data");
    if (bytes === null) return null;
    if (!isUtf8(bytes)) this.hasBinaryData = true;
    return dataText(bytes);
  }
}

/** Encodes a transaction as a server logs it, with its digest if there is one. */
export function writeTransaction(writer: JuteWriter, transaction: Transaction, digest?: TreeDigest): void {
  const { header, body } = transaction;
  writer.hex64(header.session);
  writer.i32(header.cxid);
  writer.i64(header.zxid);
  writer.i64(header.timeMs);
  writer.i32(typeOf(body));
  writeBody(writer, body);
  if (digest === undefined) return;
  writer.i32(digest.version);
  writer.hex64(digest.value);
}

function typeOf(body: TransactionBody): number {
  return opCode[body.type];
}

function writeBody(writer: JuteWriter, body: TransactionBody): void {
  switch (body.type) {
    case "createSession":
      return writer.i32(body.timeoutMs);
    case "closeSession":
      if (body.paths !== null) writeStrings(writer, body.paths);
      return;
    case "multi":
      return writer.vector(body.transactions, (to, part) => {
        to.i32(typeOf(part));
        const record = new JuteWriter();
        writeBody(record, part);
        to.buffer(record.view());
      });
    case "error":
      return writer.i32(errorNumbers[body.error]);
    case "create":
    case "createContainer":
    case "createTTL":
      writer.string(body.path);
      writer.data(body.data);
      writeAcl(writer, body.acl);
      if (body.type === "create") writer.bool(body.ephemeral);
      writer.i32(body.parentCversion);
      if (body.type === "createTTL") writer.i64(body.ttlMs ?? 0);
      return;
    case "delete":
    case "deleteContainer":
      return writer.string(body.path);
    case "setACL":
      writer.string(body.path);
      writeAcl(writer, body.acl);
      return writer.i32(body.version);
    case "setData":
    case "reconfig":
      writer.string(body.path);
      writer.data(body.data);
      return writer.i32(body.version);
    case "check":
      writer.string(body.path);
      return writer.i32(body.version);
  }
}
