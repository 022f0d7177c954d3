/*
 * Adds clients to the ZAB model, and records what they see as a history, so that the checkers of real runs
 * can check the model, too. There are two ways to get a history:
 *
 * - `withReader` adds a reading client to the model, and keeps the history in the state during the search.
 * - `observedHistory` derives one afterwards, from a path of the model without a reader.
 *
 * The clients share one znode. Each write comes from a client of its own, which is connected to the leader.
 * That client gets its response when the leader *delivers* the write, which means to make it visible, or
 * loses its connection when the leader stops. `delivered[server]` counts these writes, and is null while the
 * server does not serve. A server answers reads from what it has delivered, without asking anybody (Hunt et
 * al., USENIX ATC 2010, section 4.4).
 */
import {
  complete,
  disabled,
  invoke,
  plainStat,
  update,
  vocabulary,
  type Action,
  type HistoryGuarantee,
  type RecordedEvidence,
  type RecordedHistory,
  type Server,
  type Taken,
  type Value,
} from "../specification/index.ts";
import { makeZxid, type Zxid } from "../zxid.ts";
import { serversOf } from "./properties.ts";
import { isSameZxid, lastZxid, type Log } from "./protocol/log.ts";
import type { Rules } from "./protocol/rules.ts";
import { deliveredBy, type Zab } from "./protocol/state.ts";

/**
 * The ensemble, and one more client, which reads at any server. The history is in the state, so a search
 * finds every history.
 */
export interface WithReader extends Zab {
  reads: number;
  /** The newest zxid that the reader has seen. */
  seen: Zxid;
  history: RecordedHistory;
}

/** What a server may answer to the reader; undefined if it must not answer now. A variant replaces this. */
export type ReadRule = (zab: WithReader, rules: Rules, server: Server) => Log | undefined;

type ReadOperation = "getData" | "sync+getData";

/** The workload of real runs that has the same operations, and its first znode. */
export const workload = "register";
const root = "/zabcheck";
const path = `${root}/register-0`;
/** `setupHistory` creates `root` and `path` before the first epoch, with the zxids 0:1 and 0:2. */
const rootCreatedAt: Zxid = makeZxid(0, 1);
const createdAt: Zxid = makeZxid(0, 2);

// The processes of a history. The n-th write has process n, so the writers lie between these two.
const setupProcess = 0;
/** The reader of `withReader`. `observedHistory` numbers its readers from here on. */
const readerProcess = 100;

/** A server refuses a client that has seen more than the server has delivered. */
export const localRead: ReadRule = (zab, _, server) => {
  const delivered = deliveredBy(zab, server);
  return zxidOf(delivered) < zab.seen ? undefined : delivered;
};

/**
 * The protocol's actions, which now record the writes, and the actions of the reader. A read is answered at
 * once.
 */
export function withReader(
  actions: readonly Action<Zab>[],
  rules: Rules,
  readsMax: number,
  readRule: ReadRule,
): readonly Action<WithReader>[] {
  const { action } = vocabulary<WithReader>();
  const eachServer = rules.servers.map((server) => [server] as const);
  const readAction = (name: string, operation: ReadOperation): Action<WithReader> =>
    action(name, eachServer, (now, next, server) => {
      if (now.reads === readsMax || now.delivered[server] === null) return disabled;
      if (operation === "sync+getData" && !isInSync(now, server)) return disabled;
      const visible = readRule(now, rules, server);
      if (visible === undefined) return disabled;
      next.reads = now.reads + 1;
      next.seen = zxidOf(visible);
      update(next, "history", recordRead, readerProcess, operation, server, visible, next.seen);
    });
  const recordingActions = actions.map((each): Action<WithReader> => ({
    ...each,
    effect(now, next, ...parameters) {
      if (each.effect(now, next, ...parameters) === disabled) return disabled;
      update(next, "history", recordWrites, next, { action: each.name, parameters });
    },
  }));
  return [...recordingActions, readAction("Read", "getData"), readAction("SyncAndRead", "sync+getData")];
}

/**
 * A sync waits until the server has delivered all that its leader has proposed. It asks no quorum
 * (ZOOKEEPER-1675).
 */
export function isInSync(zab: Zab, server: Server): boolean {
  // Callers ask only about a server that serves, and such a server has a leader.
  const leader = zab.leader[server]!;
  const term = zab.term[leader];
  // The leader must still be connected to this server, and be in its broadcast phase.
  if (zab.progress[leader][server] === null || term?.awaits !== "ACK") return false;
  // `open` has the leader's uncommitted proposals.
  return zab.delivered[server] === term.committed.length + term.open.length;
}

/**
 * The history of a path without a reader. Whenever a server shows something new, a new client reads it there.
 * `states` begins with the initial state.
 */
export function observedHistory(states: readonly Zab[], steps: readonly Taken[]): RecordedHistory {
  let history = setupHistory();
  let process = readerProcess;
  for (const [index, taken] of steps.entries()) {
    const before = states[index]!;
    const after = states[index + 1]!;
    history = recordWrites(history, after, taken);
    for (const server of serversOf(after)) {
      if (after.delivered[server] === null || after.delivered[server] === before.delivered[server]) continue;
      const visible = deliveredBy(after, server);
      // Until its first write, a real leader answers with the zxid epoch:0. That tells the checkers that the
      // read comes after all writes of earlier epochs, so they notice if one of those is missing.
      const epochStart = after.leader[server] === server ? makeZxid(after.currentEpoch[server], 0) : 0;
      const zxid = Math.max(epochStart, zxidOf(visible));
      history = recordRead(history, process++, "getData", server, visible, zxid);
    }
  }
  return history;
}

/** The creation of the znodes. */
export function setupHistory(): RecordedHistory {
  const withRoot = recordCreation([], root, rootCreatedAt);
  return recordCreation(withRoot, path, createdAt);
}

function recordCreation(history: RecordedHistory, created: string, zxid: Zxid): RecordedHistory {
  const request = { path: created, data: "", mode: "persistent" };
  const begun = invoke(history, setupProcess, "create", request);
  return complete(begun, setupProcess, "ok", request, { zxid, session: sessionOf(setupProcess) });
}

/**
 * Records the write that a step has begun, and those that it has ended. `zab` is the state after the step.
 */
function recordWrites(before: RecordedHistory, zab: Zab, { action, parameters }: Taken): RecordedHistory {
  let history = before;
  if (action === "Propose") {
    const writeNumber = zab.everProposed.length;
    history = invoke(history, writeNumber, "setData", writeRequest(writeNumber), {
      server: parameters[0] as Server,
    });
  }
  // The map keeps the last event of each process. If that is an invocation, it is an open write, because a
  // read is completed in the step that begins it.
  const lastEvents = new Map(history.flatMap((events) => [...events]).map((event) => [event.process, event]));
  for (const { type, process, server } of lastEvents.values()) {
    if (type === "invoke") history = recordResponse(history, zab, process as number, server as Server);
  }
  return history;
}

/** Completes a write if its server has delivered it, or has stopped serving. Its number is its process. */
function recordResponse(
  history: RecordedHistory,
  zab: Zab,
  writeNumber: number,
  server: Server,
): RecordedHistory {
  const request = writeRequest(writeNumber);
  const evidence: RecordedEvidence = { server, session: sessionOf(writeNumber) };
  // A later leader may still commit the write, so its outcome is "info" and not "fail".
  if (zab.delivered[server] === null)
    return complete(history, writeNumber, "info", request, { ...evidence, error: "the connection was lost" });
  const { zxid } = zab.everProposed.at(writeNumber - 1)!;
  const index = [...deliveredBy(zab, server)].findIndex((each) => isSameZxid(each.zxid, zxid));
  if (index === -1) return history;
  // Every transaction writes the one znode, so its version is the position in the log.
  const version = index + 1;
  const stat = statOf(makeZxid(...zxid), version, request.data);
  return complete(history, writeNumber, "ok", { ...request, stat }, { ...evidence, zxid: makeZxid(...zxid) });
}

/** Records a read and its response. `visible` is what the server shows. The response carries `zxid`. */
function recordRead(
  history: RecordedHistory,
  process: number,
  operation: ReadOperation,
  server: Server,
  visible: Log,
  zxid: Zxid,
): RecordedHistory {
  const data = visible.length === 0 ? "" : writeRequest(visible.at(-1)!.value).data;
  const result: Value = { path, data, stat: statOf(zxidOf(visible), visible.length, data) };
  const begun = invoke(history, process, operation, { path });
  return complete(begun, process, "ok", result, { zxid, server, session: sessionOf(process) });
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

/** Session 0 would mean "no session". */
function sessionOf(process: number): number {
  return process + 1;
}

/** The writes and these reads take effect one at a time, in an order that agrees with real time. */
export function linearizable(
  name: string,
  meaning: string,
  ...reads: readonly ReadOperation[]
): HistoryGuarantee {
  return { name, meaning, as: "versioned-register", initial: null, only: ["create", "setData", ...reads] };
}

/** What ZooKeeper guarantees its clients. The checkers of real runs check it. */
export const clientGuarantees: readonly HistoryGuarantee[] = [
  linearizable(
    "WritesLinearizable",
    "Writes take effect one at a time, in an order that agrees with real time.",
  ),
  {
    name: "ConsistentReads",
    meaning: "A read shows exactly the writes up to its zxid.",
    as: "zookeeper",
    verdict: "reads-from-snapshot",
  },
  {
    name: "SessionOrder",
    meaning: "A client never sees older data than before on one server.",
    as: "zookeeper",
    verdict: "session-order",
  },
  {
    name: "SingleSystemImage",
    meaning: "A client never sees older data than before, even if it changes servers.",
    as: "zookeeper",
    verdict: "single-system-image",
  },
  {
    name: "SyncedReads",
    meaning: "A read after a sync sees every earlier write, unless its server's leader is deposed.",
    as: "zookeeper",
    verdict: "synced-reads",
    anomaly: "stale-sync",
  },
];
