/*
 * Records what the clients of the ZAB model see as a history, so that the checkers of real runs can check the
 * model, too. No other file adds to that history.
 *
 * The clients share one znode. *The client* reads at any server, and makes the second write through any
 * server. Each other write has a session of its own at the leader. So has an operation that begins while the
 * client waits for a response.
 */
import {
  complete,
  invoke,
  plainStat,
  update,
  type RecordedEvidence,
  type RecordedHistory,
  type Server,
  type PerServer,
  type Value,
} from "../specification/index.ts";
import { makeZxid, type Zxid } from "../zxid.ts";
import { lastZxid, type Log } from "./protocol/log.ts";
import { deliveredBy, type AnyZab, type Zab } from "./protocol/state.ts";

export type ReadOperation = "getData" | "sync+getData";
export type Operation = ReadOperation | "setData";
export const operations: readonly Operation[] = ["getData", "sync+getData", "setData"];

/** What the clients add to the state. The history is in the state, so a search finds every history. */
export interface Clients {
  /** How many reads have begun. */
  reads: number;
  /** The newest zxid that the client has seen. */
  seen: Zxid;
  /** The writes that wait for their response. */
  waiting: readonly OpenWrite[];
  /** Absent where a variant's `operations` are searched only for liveness. */
  history: RecordedHistory;
  /** The read that waits at each server. It and `addedReadsMax` are absent unless a variant has `operations`. */
  addedReads: PerServer<OpenRead | null>;
  /** 0 once the history is finished and forgotten. */
  addedReadsMax: number;
}

export type WithClient = Zab & Clients;

/** `isOthers` marks a second write that the client does not make. */
export type OpenWrite = { readonly write: number; readonly server: Server; readonly isOthers?: true };
export type OpenRead = { readonly process: number; readonly isOwn: boolean };

/** The workload of real runs that has the same operations, and its first znode. */
export const workload = "register";
const root = "/zabcheck";
const path = `${root}/register-0`;
/** `firstHistory` creates `root` and `path` before the first epoch, with the zxids 0:1 and 0:2. */
const rootCreatedAt: Zxid = makeZxid(0, 1);
const createdAt: Zxid = makeZxid(0, 2);

/** The process that creates the znodes. The n-th write has process n. */
const setupProcess = 0;
/** The number of the client's write. More choices would multiply the histories. */
export const ownWrite = 2;
/** The session of the second write if the client does not make it. */
const otherWriterSession = 40;

export function isOwnWrite({ write, isOthers }: OpenWrite): boolean {
  return write === ownWrite && isOthers !== true;
}

/** A server refuses a client that has seen more than the server has delivered. */
export function accepts(zab: AnyZab & Clients, server: Server): boolean {
  return zab.delivered[server] !== null && replyZxid(zab, server, deliveredBy(zab, server)) >= zab.seen;
}

/** The history in which only the znodes were created. */
export function firstHistory(): RecordedHistory {
  return recordCreation(recordCreation([], root, rootCreatedAt), path, createdAt);
}

function recordCreation(history: RecordedHistory, created: string, zxid: Zxid): RecordedHistory {
  const request = { path: created, data: "", mode: "persistent" };
  const begun = invoke(history, setupProcess, "create", request);
  return complete(begun, setupProcess, "ok", request, { zxid, session: sessionOf(setupProcess, false) });
}

/** States that differ only in a finished history become one. */
export function forgetHistory(zab: WithClient): void {
  zab.history = [];
  zab.seen = 0;
  zab.addedReadsMax = 0;
}

function isRecorded(zab: Partial<Clients>): boolean {
  return "history" in zab && !("addedReadsMax" in zab && zab.addedReadsMax === 0);
}

export function invokeWrite(zab: WithClient, open: OpenWrite): void {
  const { write, server } = open;
  zab.waiting = [...zab.waiting, open];
  if (isRecorded(zab)) update(zab, "history", invoke, write, "setData", writeRequest(write), { server });
}

/** Every transaction writes the one znode, so a write's `version` is its position in the log, from 1. */
export function answerWrite(zab: WithClient, open: OpenWrite, version: number): void {
  const zxid = makeZxid(...zab.everProposed.at(open.write - 1)!.zxid);
  const request = writeRequest(open.write);
  const result: Value = { ...request, stat: statOf(zxid, version, request.data) };
  zab.waiting = zab.waiting.filter(({ write }) => write !== open.write);
  respond(zab, { process: open.write, isOwn: isOwnWrite(open) }, result, { server: open.server, zxid });
}

/** A later leader may still commit the write, so its outcome is "info" and not "fail". */
export function loseWrite(zab: WithClient, open: OpenWrite): void {
  zab.waiting = zab.waiting.filter(({ write }) => write !== open.write);
  lose(zab, { process: open.write, isOwn: isOwnWrite(open) }, writeRequest(open.write), open.server);
}

export function invokeRead(zab: WithClient, { process }: OpenRead, operation: ReadOperation): void {
  if (isRecorded(zab)) update(zab, "history", invoke, process, operation, { path });
}

/** `visible` is what the server shows. */
export function answerRead(zab: WithClient, open: OpenRead, server: Server, visible: Log): void {
  const data = visible.length === 0 ? "" : writeRequest(visible.at(-1)!.value).data;
  const result: Value = { path, data, stat: statOf(zxidOf(visible), visible.length, data) };
  respond(zab, open, result, { zxid: replyZxid(zab, server, visible), server });
}

export function loseRead(zab: WithClient, open: OpenRead, server: Server): void {
  lose(zab, open, { path }, server);
}

function respond(
  zab: WithClient,
  { process, isOwn }: OpenRead,
  result: Value,
  evidence: RecordedEvidence & { readonly zxid: Zxid },
): void {
  if (!isRecorded(zab)) return;
  if (isOwn) zab.seen = evidence.zxid;
  const session = sessionOf(process, isOwn);
  update(zab, "history", complete, process, "ok" as const, result, { ...evidence, session });
}

function lose(zab: WithClient, { process, isOwn }: OpenRead, request: Value, server: Server): void {
  const evidence: RecordedEvidence = {
    server,
    session: sessionOf(process, isOwn),
    error: "the connection was lost",
  };
  if (isRecorded(zab)) update(zab, "history", complete, process, "info" as const, request, evidence);
}

/**
 * Until its first write, a leader answers with the zxid epoch:0. That tells the checkers that the read comes
 * after all writes of earlier epochs, so they notice if one of those is missing.
 */
function replyZxid(zab: AnyZab, server: Server, visible: Log): Zxid {
  const epochStart = zab.leader[server] === server ? makeZxid(zab.currentEpoch[server], 0) : 0;
  return Math.max(epochStart, zxidOf(visible));
}

function writeRequest(writeNumber: number): { path: string; data: string; version: number } {
  return { path, data: `w${writeNumber}`, version: -1 };
}

function statOf(mzxid: Zxid, version: number, data: string): Value {
  return { ...plainStat(createdAt, mzxid, version, data.length) };
}

/** The zxid of the znode's last change: its last visible write, or else its creation. */
function zxidOf(visible: Log): Zxid {
  return Math.max(createdAt, makeZxid(...lastZxid(visible)));
}

/** The client's reads and its write share a session. Session 0 would mean "no session". */
function sessionOf(process: number, isOwn: boolean): number {
  if (isOwn) return ownWrite + 1;
  return process === ownWrite ? otherWriterSession : process + 1;
}
