/*
 * Adds clients to the ZAB model, and records what they see as a history, so that the checkers of real runs
 * can check the model, too. Only `recordWrites` and `recordRead` add to a history. `withClient` calls them
 * during a search, and `observedHistory` along a finished path.
 *
 * The clients share one znode. *The client* reads at any server, and makes the second write through any
 * server. Each other write has a session of its own at the leader. A server answers a write when it
 * *delivers* it, and closes the connection when it stops serving. It answers reads from what it has
 * delivered, without asking anybody (Hunt et al., USENIX ATC 2010, section 4.4).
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
import type { Setting } from "./actions.ts";
import { serversOf } from "./properties.ts";
import { isSameZxid, lastZxid, type Log } from "./protocol/log.ts";
import type { Rules } from "./protocol/rules.ts";
import { deliveredBy, type Zab } from "./protocol/state.ts";

/** The ensemble and the client. The history is in the state, so a search finds every history. */
export interface WithClient extends Zab {
  reads: number;
  /** The newest zxid that the client has seen. */
  seen: Zxid;
  /** The writes that wait for their response. */
  waiting: readonly { readonly write: number; readonly server: Server }[];
  history: RecordedHistory;
}

/** What a server may answer to the client; undefined if it must not answer now. A variant replaces this. */
export type ReadRule<Added = object> = (
  zab: WithClient & Added,
  rules: Rules,
  server: Server,
) => Log | undefined;

type ReadOperation = "getData" | "sync+getData";

/** The workload of real runs that has the same operations, and its first znode. */
export const workload = "register";
const root = "/zabcheck";
const path = `${root}/register-0`;
/** `withIdleClient` creates `root` and `path` before the first epoch, with the zxids 0:1 and 0:2. */
const rootCreatedAt: Zxid = makeZxid(0, 1);
const createdAt: Zxid = makeZxid(0, 2);

// The processes of a history. The n-th write has process n, so the writers lie between these two.
const setupProcess = 0;
/** The client's reads. `observedHistory` numbers its readers from the next one on. */
const readerProcess = 100;
/** The number of the client's write. More choices would multiply the histories. */
const ownWrite = 2;

/** A server refuses a client that has seen more than the server has delivered. */
export const localRead: ReadRule = (zab, _, server) =>
  accepts(zab, server) ? deliveredBy(zab, server) : undefined;

function accepts(zab: WithClient, server: Server): boolean {
  return zab.delivered[server] !== null && replyZxid(zab, server, deliveredBy(zab, server)) >= zab.seen;
}

/**
 * The protocol's actions, which now record the writes, and the client's reads. Propose gets a second
 * parameter: the server that forwards the write, at once. A read is answered at once, too.
 */
export function withClient(
  actions: readonly Action<Zab>[],
  { rules, transactionsMax }: Setting,
  readsMax: number,
  readRule: ReadRule,
): readonly Action<WithClient>[] {
  const { action } = vocabulary<WithClient>();
  const eachServer = rules.servers.map((server) => [server] as const);
  const readAction = (name: string, operation: ReadOperation): Action<WithClient> =>
    action(name, eachServer, (now, next, server) => {
      if (now.reads === readsMax || now.delivered[server] === null) return disabled;
      if (now.waiting.some(({ write }) => write === ownWrite)) return disabled;
      if (operation === "sync+getData" && !isInSync(now, server)) return disabled;
      const visible = readRule(now, rules, server);
      if (visible === undefined) return disabled;
      next.reads = now.reads + 1;
      recordRead(next, readerProcess, operation, server, visible);
    });
  const allPairs = rules.servers.flatMap((leader) =>
    rules.servers.map((server) => [leader, server] as const),
  );
  const recordingActions = actions.map((each) =>
    recording(
      { ...each, parameters: each.name === "Propose" ? allPairs : each.parameters },
      transactionsMax,
      readsMax,
    ),
  );
  return [...recordingActions, readAction("Read", "getData"), readAction("SyncAndRead", "sync+getData")];
}

/** The action, which now records the writes that it begins and ends. */
export function recording(
  action: Action<Zab>,
  transactionsMax: number,
  readsMax: number,
): Action<WithClient> {
  return {
    ...action,
    effect(now, next, ...parameters) {
      // A finished history stays as it is, and the servers reach all their states without the reads, too.
      const isFinished =
        now.reads === readsMax && now.waiting.length === 0 && now.everProposed.length === transactionsMax;
      if (isFinished || action.effect(now, next, ...parameters) === disabled) return disabled;
      if (action.name === "Propose" && !mayForward(next, ...(parameters as [Server, Server])))
        return disabled;
      recordWrites(next, { action: action.name, parameters });
    },
  };
}

/** Whether the write that the leader has just proposed can have come through this server. */
function mayForward(zab: WithClient, leader: Server, server: Server): boolean {
  if (zab.everProposed.length !== ownWrite) return server === leader;
  return zab.leader[server] === leader && zab.progress[leader][server] !== null && accepts(zab, server);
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
 * The history of a path without reads. Whenever a server shows something new, a new client reads it there.
 * `states` begins with the initial state.
 */
export function observedHistory(states: readonly Zab[], steps: readonly Taken[]): RecordedHistory {
  const zab = withIdleClient(states[0]!);
  let process = readerProcess;
  for (const [index, taken] of steps.entries()) {
    const before = zab.delivered;
    recordWrites(Object.assign(zab, states[index + 1]), taken);
    for (const server of serversOf(zab)) {
      if (zab.delivered[server] === null || zab.delivered[server] === before[server]) continue;
      recordRead(zab, ++process, "getData", server, deliveredBy(zab, server));
    }
  }
  return zab.history;
}

/** The state in which only the znodes were created. */
export function withIdleClient(zab: Zab): WithClient {
  const history = recordCreation(recordCreation([], root, rootCreatedAt), path, createdAt);
  return { ...zab, reads: 0, seen: 0, waiting: [], history };
}

function recordCreation(history: RecordedHistory, created: string, zxid: Zxid): RecordedHistory {
  const request = { path: created, data: "", mode: "persistent" };
  const begun = invoke(history, setupProcess, "create", request);
  return complete(begun, setupProcess, "ok", request, { zxid, session: sessionOf(setupProcess) });
}

/**
 * Records the write that a step has begun, and those that it has ended. `zab` is the state after the step.
 */
function recordWrites(zab: WithClient, { action, parameters }: Taken): void {
  if (action === "Propose") {
    const write = zab.everProposed.length;
    const server = parameters.at(-1) as Server;
    zab.waiting = [...zab.waiting, { write, server }];
    update(zab, "history", invoke, write, "setData", writeRequest(write), { server });
  }
  zab.waiting = zab.waiting.filter(({ write, server }) => !recordResponse(zab, write, server));
}

/** Completes a write if its server has delivered it or has stopped serving, and says whether it did. */
function recordResponse(zab: WithClient, write: number, server: Server): boolean {
  const request = writeRequest(write);
  const evidence: RecordedEvidence = { server, session: sessionOf(write) };
  if (zab.delivered[server] === null) {
    // A later leader may still commit the write, so its outcome is "info" and not "fail".
    update(zab, "history", complete, write, "info" as const, request, {
      ...evidence,
      error: "the connection was lost",
    });
    return true;
  }
  const proposed = zab.everProposed.at(write - 1)!;
  // Every transaction writes the one znode, so its version is the position in the log.
  const version = 1 + [...deliveredBy(zab, server)].findIndex((each) => isSameZxid(each.zxid, proposed.zxid));
  if (version === 0) return false;
  const zxid = makeZxid(...proposed.zxid);
  if (write === ownWrite) zab.seen = zxid;
  const result: Value = { ...request, stat: statOf(zxid, version, request.data) };
  update(zab, "history", complete, write, "ok" as const, result, { ...evidence, zxid });
  return true;
}

/** Records a read and its response. `visible` is what the server shows. */
function recordRead(
  zab: WithClient,
  process: number,
  operation: ReadOperation,
  server: Server,
  visible: Log,
): void {
  const zxid = replyZxid(zab, server, visible);
  const data = visible.length === 0 ? "" : writeRequest(visible.at(-1)!.value).data;
  const result: Value = { path, data, stat: statOf(zxidOf(visible), visible.length, data) };
  zab.seen = zxid;
  update(zab, "history", invoke, process, operation, { path });
  update(zab, "history", complete, process, "ok" as const, result, {
    zxid,
    server,
    session: sessionOf(process),
  });
}

/**
 * Until its first write, a leader answers with the zxid epoch:0. That tells the checkers that the read comes
 * after all writes of earlier epochs, so they notice if one of those is missing.
 */
function replyZxid(zab: Zab, server: Server, visible: Log): Zxid {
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
function sessionOf(process: number): number {
  return (process === readerProcess ? ownWrite : process) + 1;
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
  {
    name: "AllGuarantees",
    meaning: "The history passes each check of ZooKeeper's guarantees, such as acknowledged-writes.",
    as: "zookeeper",
  },
];
