import type { QueryRequest, ReadResult, SubRead, ZnodeResult } from "../../model/index.ts";
import { errorNumbers, opCode, watcherKinds } from "./codes.ts";
import { ProtocolError } from "./errors.ts";
import type { JuteReader } from "./jute-reader.ts";
import type { JuteWriter } from "./jute-writer.ts";
import { writeStat, writeStrings } from "./records.ts";

// Reads that our own client does not send, as a server reads and answers them.

/** Reads a query after its header; undefined if the type belongs to another request. Throws ProtocolError. */
export function readQuery(reader: JuteReader, type: number): QueryRequest | undefined {
  switch (type) {
    case opCode.multiRead:
      return { op: "multiRead", operations: readSubReads(reader) };
    case opCode.getEphemerals:
      return { op: "getEphemerals", prefix: reader.text("prefixPath") ?? "" };
    case opCode.getAllChildrenNumber:
      return { op: "getAllChildrenNumber", path: reader.string("path") };
    case opCode.checkWatches:
      return {
        op: "checkWatches",
        path: reader.string("path"),
        kind: reader.named("type", watcherKinds, "the kind of a watch, 1 to 3"),
      };
    case opCode.whoAmI:
      return { op: "whoAmI" };
    default:
      return undefined;
  }
}

function readSubReads(reader: JuteReader): SubRead[] {
  const reads: SubRead[] = [];
  for (;;) {
    const type = reader.i32("type");
    const done = reader.bool("done");
    reader.i32("err");
    if (done) return reads;
    if (type !== opCode.getData && type !== opCode.getChildren) {
      throw new ProtocolError(`type: expected the type of getData or getChildren, found ${type}`);
    }
    const path = reader.string("path");
    // Only single reads can watch.
    reader.bool("watch");
    reads.push({ op: type === opCode.getData ? "getData" : "getChildren", path });
  }
}

/** Writes the answer to a query. Returns false if the answer belongs to another request. */
export function writeQueryResult(writer: JuteWriter, result: ZnodeResult): boolean {
  const { reads, ephemerals, count, identities } = result;
  if (reads !== undefined) writeReads(writer, reads);
  else if (ephemerals !== undefined) writeStrings(writer, ephemerals);
  else if (count !== undefined) writer.i32(count);
  else if (identities !== undefined) {
    writer.vector(identities, (to, { scheme, id }) => {
      to.string(scheme);
      to.string(id);
    });
  } else return false;
  return true;
}

function writeReads(writer: JuteWriter, reads: readonly ReadResult[]): void {
  for (const read of reads) {
    const error = read.op === "error" ? errorNumbers[read.error] : 0;
    writer.i32(opCode[read.op]);
    writer.bool(false);
    writer.i32(error);
    if (read.op === "error") writer.i32(error);
    else if (read.op === "getChildren") writeStrings(writer, read.children);
    else {
      writer.data(read.data);
      writeStat(writer, read.stat);
    }
  }
  writer.i32(-1);
  writer.bool(true);
  writer.i32(-1);
}
