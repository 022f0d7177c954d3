import {
  type Event,
  type Operation,
  type Zxid,
  fieldsOf,
  isSynced,
  pairOperations,
} from "../../../model/index.ts";
import type { LoggedTransaction } from "../../../model/server-disk.ts";
import type { LoggedRecord } from "./findings.ts";
import { type ServerLog, findRecord } from "./server-log.ts";

/*
 * Finds the log record of each write in a client history. Two things link a write to its record. A
 * successful response has the zxid. And each record has the session and the number of its request, which the
 * client calls xid and the log cxid. Only this second link can find a write that got no response.
 */

/**
 * The operations that are logged when they succeed, with the types that their transactions can have. Our
 * client sends a lone check as a multi of one.
 */
const bodyTypes: { readonly [f: string]: readonly string[] } = {
  create: ["create", "createContainer", "createTTL"],
  delete: ["delete"],
  setData: ["setData"],
  setACL: ["setACL"],
  multi: ["multi"],
  check: ["check", "multi"],
  reconfig: ["reconfig"],
  closeSession: ["closeSession"],
};
const writes: ReadonlySet<string> = new Set(Object.keys(bodyTypes));

export interface JoinedWrite {
  readonly operation: Operation;
  readonly zxid: Zxid | undefined;
  readonly entry: LoggedRecord | undefined;
}

/** All writes of a history. Throws InputError if it breaks a rule of histories. */
export function joinWrites(history: Iterable<Event>, servers: readonly ServerLog[]): JoinedWrite[] {
  const requests = requestIndex(servers);
  const operations = pairOperations(history).filter(({ f }) => !isSynced(f) && writes.has(f));
  return operations.map((operation) => join(operation, servers, requests));
}

/** Maps (session, cxid) to its records. There are several if a client gave two requests the same number. */
function requestIndex(servers: readonly ServerLog[]): ReadonlyMap<string, LoggedRecord[]> {
  const index = new Map<string, LoggedRecord[]>();
  for (const server of servers) {
    for (const entry of server.entries) {
      const { session, cxid } = entry.record.transaction.header;
      const records = index.getOrInsertComputed(requestKey(session, cxid), () => []);
      // Several servers log the same transaction. Only its first copy is kept.
      const isCopy = records.some((other) => other.record.content === entry.record.content);
      if (!isCopy) records.push(entry);
    }
  }
  return index;
}

function requestKey(session: string, xid: number): string {
  return `${session}/${xid}`;
}

/** Finds the record of a write: by its zxid if it was acknowledged, and otherwise by its session and xid. */
function join(
  operation: Operation,
  servers: readonly ServerLog[],
  requests: ReadonlyMap<string, LoggedRecord[]>,
): JoinedWrite {
  const { completion } = operation;
  const byRequest = findByRequest(operation, requests);
  // Only a success counts as acknowledged. Any other write gets the zxid of its record, if it has one.
  const zxid = completion?.type === "ok" ? completion.zxid : undefined;
  if (zxid === undefined || byRequest?.zxid === zxid)
    return { operation, zxid: byRequest?.zxid, entry: byRequest };

  // The record at the acknowledged zxid may be that of another request. `isResponseOf` detects that.
  return { operation, zxid, entry: findRecord(servers, zxid) };
}

function findByRequest(
  operation: Operation,
  requests: ReadonlyMap<string, LoggedRecord[]>,
): LoggedRecord | undefined {
  const { completion } = operation;
  const session = normalSession(completion?.session);
  if (session === undefined || completion?.xid === undefined) return undefined;
  const candidates = requests.get(requestKey(session, completion.xid)) ?? [];
  const matchingRecords = candidates.filter(({ record }) => matchesRequest(operation, record));
  return matchingRecords.find(({ zxid }) => zxid === completion.zxid) ?? matchingRecords[0];
}

function normalSession(session: string | undefined): string | undefined {
  if (session === undefined) return undefined;
  const isHex = /^0x[0-9a-f]{1,16}$/i.test(session);
  return isHex ? `0x${BigInt(session).toString(16)}` : session;
}

function matchesRequest(operation: Operation, record: LoggedTransaction): boolean {
  const { body } = record.transaction;
  // The record of a refused write has neither a path nor data, so it fits any request.
  if (body.type === "error") return true;
  if (bodyTypes[operation.f]?.includes(body.type) !== true) return false;
  if (operation.f === "reconfig") return true;

  const { path, mode, data } = fieldsOf(operation.invocation.value);
  // A multi or a closeSession has no single path. For them, the matching type must suffice.
  if (typeof path !== "string" || !("path" in body)) return true;
  const isSequential = typeof mode === "string" && mode.includes("sequential");
  const isSamePath = isSequential ? body.path.startsWith(path) : body.path === path;
  if (!isSamePath) return false;

  // A record shows binary data in base64, so it cannot be compared with the request's text.
  if (data === undefined || record.binary === true) return true;
  return !("data" in body) || body.data === data;
}

export function isResponseOf(operation: Operation, entry: LoggedRecord): boolean {
  const { completion } = operation;
  const { header, body } = entry.record.transaction;
  const session = normalSession(completion?.session);
  if (session !== undefined && header.session !== session) return false;
  if (completion?.xid !== undefined && header.cxid !== completion.xid) return false;
  return body.type !== "error" && matchesRequest(operation, entry.record);
}
