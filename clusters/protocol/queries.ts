import {
  type QueryRequest,
  type ReadResult,
  type SubRead,
  type ZnodeResult,
  errorNumbers,
} from "../../model/index.ts";
import { opCode, watcherKinds, errorNames, watcherKindNumbers } from "./codes.ts";
import { ProtocolError } from "./errors.ts";
import type { JuteReader } from "./jute-reader.ts";
import type { JuteWriter } from "./jute-writer.ts";
import {
  writeStat,
  writeStrings,
  readMultiParts,
  readStat,
  readStrings,
  writeMultiEnd,
  writeMultiHeader,
} from "./records.ts";

/*
 * A *query* is one of the later requests that only read: multiRead, getEphemerals, getAllChildrenNumber,
 * checkWatches and whoAmI. requests.ts and replies.ts encode the others, and call this file for these.
 */

/** The header of a part has a field for an error code, which only replies use. */
const unusedError = -1;

/** Writes a query after its header. */
export function writeQuery(writer: JuteWriter, request: QueryRequest): void {
  switch (request.op) {
    case "multiRead":
      for (const { op, path } of request.operations) {
        writeMultiHeader(writer, opCode[op], unusedError);
        writer.string(path);
        // The flag `watch`.
        writer.bool(false);
      }
      return writeMultiEnd(writer);
    case "getEphemerals":
      return writer.string(request.prefix);
    case "getAllChildrenNumber":
      return writer.string(request.path);
    case "checkWatches":
      writer.string(request.path);
      return writer.i32(watcherKindNumbers[request.kind]);
    case "whoAmI":
      return;
  }
}

/** Reads the response to a query; undefined if the type belongs to another request. Throws ProtocolError. */
export function readQueryResult(reader: JuteReader, type: number): ZnodeResult | undefined {
  switch (type) {
    case opCode.multiRead:
      return { reads: readMultiParts(reader, (part) => readReadResult(reader, part)) };
    case opCode.getEphemerals:
      return { ephemerals: readStrings(reader, "ephemerals") };
    case opCode.getAllChildrenNumber:
      return { count: reader.i32("totalNumber") };
    case opCode.whoAmI:
      return {
        identities: reader.vector("clientInfo", 8, () => ({
          scheme: reader.string("authScheme"),
          id: reader.string("user"),
        })),
      };
    default:
      return undefined;
  }
}

function readReadResult(reader: JuteReader, type: number): ReadResult {
  if (type === opCode.getData) return { op: "getData", data: reader.data("data"), stat: readStat(reader) };
  if (type === opCode.getChildren) return { op: "getChildren", children: readStrings(reader, "children") };
  if (type === opCode.error)
    return { op: "error", error: reader.named("err", errorNames, "the number of an error") };
  throw new ProtocolError(`type: expected the type of a multiRead's result, found ${type}`);
}

/** Reads a query after its header; undefined if the type belongs to another request. Throws ProtocolError. */
export function readQuery(reader: JuteReader, type: number): QueryRequest | undefined {
  switch (type) {
    case opCode.multiRead:
      return { op: "multiRead", operations: readMultiParts(reader, (part) => readSubRead(reader, part)) };
    case opCode.getEphemerals:
      return { op: "getEphemerals", prefix: reader.text("prefixPath") ?? "" };
    case opCode.getAllChildrenNumber:
      return { op: "getAllChildrenNumber", path: reader.string("path") };
    case opCode.checkWatches:
      return {
        op: "checkWatches",
        path: reader.string("path"),
        kind: reader.named("type", watcherKinds, "the kind of a watch, 1 to 5"),
      };
    case opCode.whoAmI:
      return { op: "whoAmI" };
    default:
      return undefined;
  }
}

function readSubRead(reader: JuteReader, type: number): SubRead {
  if (type !== opCode.getData && type !== opCode.getChildren) {
    throw new ProtocolError(`type: expected the type of getData or getChildren, found ${type}`);
  }
  const path = reader.string("path");
  // Only single reads can watch.
  reader.bool("watch");
  return { op: type === opCode.getData ? "getData" : "getChildren", path };
}

/**
 * Writes the response to a query. Each query has its own field in the result. If the result has
 * none of them, nothing is written.
 */
export function writeQueryResult(writer: JuteWriter, result: ZnodeResult): void {
  const { reads, ephemerals, count, identities } = result;
  if (reads !== undefined) writeReads(writer, reads);
  else if (ephemerals !== undefined) writeStrings(writer, ephemerals);
  else if (count !== undefined) writer.i32(count);
  else if (identities !== undefined) {
    writer.vector(identities, (to, { scheme, id }) => {
      to.string(scheme);
      to.string(id);
    });
  }
}

function writeReads(writer: JuteWriter, reads: readonly ReadResult[]): void {
  for (const read of reads) {
    const error = read.op === "error" ? errorNumbers[read.error] : 0;
    writeMultiHeader(writer, opCode[read.op], error);
    if (read.op === "error") writer.i32(error);
    else if (read.op === "getChildren") writeStrings(writer, read.children);
    else {
      writer.data(read.data);
      writeStat(writer, read.stat);
    }
  }
  writeMultiEnd(writer);
}
