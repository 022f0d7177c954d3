import {
  type ErrorCode,
  type SubResult,
  type ZnodeResponse,
  type ClientRequest,
  type ZnodeResult,
  errorNumbers,
} from "../../model/index.ts";
import { errorNames, opCode } from "./codes.ts";
import { ProtocolError } from "./errors.ts";
import type { JuteReader } from "./jute-reader.ts";
import type { JuteWriter } from "./jute-writer.ts";
import { writeQueryResult, readQueryResult } from "./queries.ts";
import {
  readAcl,
  readStat,
  readStrings,
  type ReplyHeader,
  writeAcl,
  writeReplyHeader,
  writeStat,
  writeStrings,
  readMultiParts,
  writeMultiEnd,
  writeMultiHeader,
} from "./records.ts";

/**
 * Reads a reply after its header. `type` is the type under which the request was sent.
 *
 * A body after an error is skipped, as in ZooKeeper's client. Servers send one in rare cases. Throws
 * ProtocolError.
 */
export function readResponse(
  reader: JuteReader,
  request: ClientRequest,
  type: number,
  header: ReplyHeader,
): ZnodeResponse {
  if (header.error !== 0) {
    const error = errorNames.get(header.error);
    if (error === undefined) {
      throw new ProtocolError(`err: expected 0 or the number of an error, found ${header.error}`);
    }
    return { error, zxid: header.zxid };
  }
  const response =
    type === opCode.multi
      ? readMultiResponse(reader, request, header)
      : { error: null, zxid: header.zxid, result: readResult(reader, type) };
  reader.expectEnd(`the reply to ${request.op}`);
  return response;
}

function readResult(reader: JuteReader, type: number): ZnodeResult {
  switch (type) {
    case opCode.create:
    case opCode.sync:
      return { path: reader.string("path") };
    case opCode.create2:
    case opCode.createContainer:
    case opCode.createTTL:
      return { path: reader.string("path"), stat: readStat(reader) };
    case opCode.exists:
    case opCode.setData:
    case opCode.setACL:
      return { stat: readStat(reader) };
    case opCode.getData:
    case opCode.reconfig:
      return { data: reader.data("data"), stat: readStat(reader) };
    case opCode.getChildren:
      return { children: readStrings(reader, "children") };
    case opCode.getChildren2:
      return { children: readStrings(reader, "children"), stat: readStat(reader) };
    case opCode.getACL:
      return { acl: readAcl(reader), stat: readStat(reader) };
    case opCode.addWatch: {
      const error = reader.i32("err");
      if (error !== 0) throw new ProtocolError(`err: expected 0 in the response to addWatch, found ${error}`);
      return {};
    }
    default:
      // The replies to delete, removeWatches, setWatches, auth and closeSession have only a header.
      return readQueryResult(reader, type) ?? {};
  }
}

/** The header of a multi contains 0 even if it failed. The results show which request failed. */
function readMultiResponse(reader: JuteReader, request: ClientRequest, header: ReplyHeader): ZnodeResponse {
  const results = readMultiParts(reader, (type) => readSubResult(reader, type));
  // A single check is sent as a multi of one.
  const expected = request.op === "multi" ? request.operations.length : 1;
  if (results.length !== expected) {
    throw new ProtocolError(`results: expected ${expected} of the multi, found ${results.length}`);
  }
  const zxid = header.zxid;
  const errors = results.flatMap((result) => (result.op === "error" ? [result.error] : []));
  if (errors.length === 0) return { error: null, zxid, result: request.op === "multi" ? { results } : {} };
  // If one part fails, every part gets an error result: "ok" before the failed part, and RuntimeInconsistency
  // after it. So RuntimeInconsistency is the multi's error only if no part has another one.
  const isRealError = (error: ErrorCode | "ok"): error is ErrorCode => error !== "ok";
  const culprit =
    errors.filter(isRealError).find((error) => error !== "RuntimeInconsistency") ?? errors.find(isRealError);
  if (culprit === undefined) {
    throw new ProtocolError("results: expected the error that made the multi fail, found none");
  }
  return request.op === "multi" ? { error: culprit, zxid, results } : { error: culprit, zxid };
}

function readSubResult(reader: JuteReader, type: number): SubResult {
  switch (type) {
    case opCode.create:
      return { op: "create", path: reader.string("path") };
    case opCode.create2:
      return { op: "create", path: reader.string("path"), stat: readStat(reader) };
    case opCode.delete:
      return { op: "delete" };
    case opCode.setData:
      return { op: "setData", stat: readStat(reader) };
    case opCode.check:
      return { op: "check" };
    case opCode.error: {
      const number = reader.i32("err");
      const error = number === 0 ? "ok" : errorNames.get(number);
      if (error === undefined) {
        throw new ProtocolError(`err: expected 0 or the number of an error, found ${number}`);
      }
      return { op: "error", error };
    }
    default:
      throw new ProtocolError(`type: expected the type of a multi's result, found ${type}`);
  }
}

/**
 * Writes a reply with its header, as a server does. `partTypes` are the types of a multi's parts. Throws if
 * the response lacks a field of this reply.
 */
export function writeResponse(
  writer: JuteWriter,
  xid: number,
  type: number,
  response: ZnodeResponse,
  partTypes: readonly number[] = [],
): void {
  const { zxid } = response;
  const results = response.error === null ? response.result.results : response.results;
  if (type === opCode.multi && results !== undefined) {
    // Even a failed multi has no error in its header. The errors are in its results.
    writeReplyHeader(writer, { xid, zxid, error: 0 });
    writeSubResults(writer, results, partTypes);
  } else if (response.error === null) {
    writeReplyHeader(writer, { xid, zxid, error: 0 });
    writeResult(writer, type, response.result);
  } else writeReplyHeader(writer, { xid, zxid, error: errorNumbers[response.error] });
}

function writeResult(writer: JuteWriter, type: number, result: ZnodeResult): void {
  const required = <Name extends keyof ZnodeResult>(name: Name): NonNullable<ZnodeResult[Name]> => {
    const value = result[name];
    if (value === undefined || value === null)
      throw new TypeError(`a response of type ${type} needs "${name}"`);
    return value;
  };
  switch (type) {
    case opCode.create:
    case opCode.sync:
      return writer.string(required("path"));
    case opCode.create2:
    case opCode.createContainer:
    case opCode.createTTL:
      writer.string(required("path"));
      return writeStat(writer, required("stat"));
    case opCode.exists:
    case opCode.setData:
    case opCode.setACL:
      return writeStat(writer, required("stat"));
    case opCode.getData:
    case opCode.reconfig:
      writer.data(result.data ?? null);
      return writeStat(writer, required("stat"));
    case opCode.getChildren:
      return writeStrings(writer, required("children"));
    case opCode.getChildren2:
      writeStrings(writer, required("children"));
      return writeStat(writer, required("stat"));
    case opCode.getACL:
      writeAcl(writer, required("acl"));
      return writeStat(writer, required("stat"));
    case opCode.addWatch:
      return writer.i32(0);
    case opCode.multi:
      throw new TypeError("the response to a multi needs its results");
    default:
      // Only a header, unless it is the response to a query.
      writeQueryResult(writer, result);
  }
}

function writeSubResults(
  writer: JuteWriter,
  results: readonly SubResult[],
  partTypes: readonly number[],
): void {
  for (const [i, result] of results.entries()) {
    // A part that was sent as `create`, and not as `create2`, gets no Stat in its result.
    const omitsStat = result.op === "create" && partTypes[i] === opCode.create;
    writeSubResult(writer, omitsStat ? { op: "create", path: result.path } : result);
  }
  writeMultiEnd(writer);
}

function writeSubResult(writer: JuteWriter, result: SubResult): void {
  const error = result.op === "error" && result.error !== "ok" ? errorNumbers[result.error] : 0;
  writeMultiHeader(writer, subResultType(result), error);
  switch (result.op) {
    case "error":
      // An error code is sent twice: in the part's header, and as its body.
      return writer.i32(error);
    case "create":
      writer.string(result.path);
      if (result.stat !== undefined) writeStat(writer, result.stat);
      return;
    case "setData":
      return writeStat(writer, result.stat);
    case "delete":
    case "check":
      return;
  }
}

function subResultType(result: SubResult): number {
  if (result.op === "create") return result.stat === undefined ? opCode.create : opCode.create2;
  return opCode[result.op];
}
