/*
 * Adds clients to the ZAB model: `withClient` during a search, and `observedHistory` along a finished path.
 *
 * A server answers a write when it *delivers* it, and closes the connection when it stops serving. It answers
 * reads from what it has delivered, without asking anybody (Hunt et al., USENIX ATC 2010, section 4.4). A
 * variant can answer either with steps of its own (added-operations.ts).
 */
import {
  disabled,
  table,
  vocabulary,
  type Action,
  type IdentitySet,
  type RecordedHistory,
  type Server,
  type Taken,
} from "../specification/index.ts";
import { isClientReading, loseReads } from "./added-operations.ts";
import {
  accepts,
  answerRead,
  answerWrite,
  firstHistory,
  forgetHistory,
  invokeRead,
  invokeWrite,
  isOwnWrite,
  loseWrite,
  ownWrite,
  type Clients,
  type OpenRead,
  type Operation,
  type ReadOperation,
  type WithClient,
} from "./client-history.ts";
import { serversOf } from "./properties.ts";
import { isSameZxid, type Log } from "./protocol/log.ts";
import type { Rules } from "./protocol/rules.ts";
import { deliveredBy, type AnyMessage, type AnyZab, type Zab } from "./protocol/state.ts";

/** What a server may answer to the client; undefined if it must not answer now. A variant replaces this. */
export type ReadRule<Added = object, Message extends AnyMessage = never> = (
  zab: Zab<Message> & Clients & Added,
  rules: Rules,
  server: Server,
) => Log | undefined;

/** What the clients may do in a search. */
export interface ClientSetting {
  readonly rules: Rules;
  readonly transactionsMax: number;
  /** With 0, no history is recorded, and only a variant's own steps read. */
  readonly readsMax: number;
  readonly read: ReadRule | undefined;
  /** The operations that a variant's own steps answer. */
  readonly operations: readonly Operation[];
}

/** The client's reads of one step. `observedHistory` numbers its readers from the next process on. */
const reader: OpenRead = { process: 100, isOwn: true };

/** A server refuses a client that has seen more than the server has delivered. */
export const localRead: ReadRule<object, AnyMessage> = (zab, _, server) =>
  accepts(zab, server) ? deliveredBy(zab, server) : undefined;

/** The reads that the model itself answers. Without its own getData, nothing follows its sync either. */
export function builtInReads({ read, operations }: ClientSetting): readonly ReadOperation[] {
  if (read === undefined && operations.includes("getData")) return [];
  return (["getData", "sync+getData"] as const).filter((each) => !operations.includes(each));
}

export const readActions = { getData: "Read", "sync+getData": "SyncAndRead" } as const;

/**
 * The protocol's actions, which now record the writes, and the client's reads. Propose gets a second
 * parameter: the server that forwards the write, at once. A read is answered at once, too.
 */
export function withClient(
  actions: readonly Action<Zab>[],
  setting: ClientSetting,
): readonly Action<WithClient>[] {
  const { rules, readsMax, read = localRead } = setting;
  const { action } = vocabulary<WithClient>();
  const eachServer = rules.servers.map((server) => [server] as const);
  const readAction = (operation: ReadOperation): Action<WithClient> =>
    action(readActions[operation], eachServer, (now, next, server) => {
      if (now.reads === readsMax || now.delivered[server] === null) return disabled;
      if (now.waiting.some(isOwnWrite) || isClientReading(now)) return disabled;
      if (operation === "sync+getData" && !isInSync(now, server)) return disabled;
      const visible = read(now, rules, server);
      if (visible === undefined) return disabled;
      next.reads = now.reads + 1;
      invokeRead(next, reader, operation);
      answerRead(next, reader, server, visible);
    });
  const allPairs = rules.servers.flatMap((leader) =>
    rules.servers.map((server) => [leader, server] as const),
  );
  const recordingActions = actions.map((each) =>
    recording({ ...each, parameters: each.name === "Propose" ? allPairs : each.parameters }, setting),
  );
  return [...recordingActions, ...(readsMax === 0 ? [] : builtInReads(setting).map(readAction))];
}

/** The action, which now records the writes that it begins, and the operations that it ends. */
export function recording(
  action: Action<Zab>,
  setting: ClientSetting,
  isAdded: boolean = false,
): Action<WithClient> {
  const { operations } = setting;
  return {
    ...action,
    effect(now, next, ...parameters) {
      if (isFinished(now, setting)) {
        // The servers reach all their states without the built-in reads, too. A variant's reads can change them.
        if (operations.length === 0) return disabled;
        forgetHistory(next);
      }
      if (action.effect(now, next, ...parameters) === disabled) return disabled;
      if (action.name === "Propose" && !forward(next, ...(parameters as [Server, Server]))) return disabled;
      if (isAdded) invokeAddedWrites(next, now.everProposed.length);
      endWrites(next, operations.includes("setData"));
      if (operations.length > 0) loseReads(next, setting.rules.servers);
    },
  };
}

/** Whether every operation that the bounds allow has ended. */
function isFinished(
  zab: WithClient,
  { readsMax, transactionsMax, operations, rules }: ClientSetting,
): boolean {
  if (readsMax === 0 || zab.reads < readsMax) return false;
  if (zab.waiting.length > 0 || zab.everProposed.length !== transactionsMax) return false;
  return operations.length === 0 || rules.servers.every((server) => zab.addedReads[server] === null);
}

/** Invokes the write that the leader has just proposed, if it can have come through this server. */
function forward(zab: WithClient, leader: Server, server: Server): boolean {
  const write = zab.everProposed.length;
  const isOthers = write === ownWrite && isClientReading(zab);
  const mayForward =
    write !== ownWrite || isOthers
      ? server === leader
      : zab.leader[server] === leader && zab.progress[leader][server] !== null && accepts(zab, server);
  if (mayForward) invokeWrite(zab, { write, server, ...(isOthers && { isOthers }) });
  return mayForward;
}

/** An added step may call ZAB's Propose. Such a write has a session of its own at the leader. */
function invokeAddedWrites(zab: WithClient, proposedBefore: number): void {
  for (let write = proposedBefore + 1; write <= zab.everProposed.length; write++) {
    const server = serversOf(zab).find((each) => {
      const term = zab.term[each];
      return term?.awaits === "ACK" && term.open.some(({ transaction }) => transaction.value === write);
    });
    if (server !== undefined) invokeWrite(zab, { write, server, isOthers: true });
  }
}

/** Completes each write whose server has stopped serving, or has delivered it. */
function endWrites(zab: WithClient, isAnsweredByVariant: boolean): void {
  for (const open of zab.waiting) {
    if (zab.delivered[open.server] === null) loseWrite(zab, open);
    else if (!isAnsweredByVariant) {
      const { zxid } = zab.everProposed.at(open.write - 1)!;
      const at = [...deliveredBy(zab, open.server)].findIndex((each) => isSameZxid(each.zxid, zxid));
      if (at !== -1) answerWrite(zab, open, at + 1);
    }
  }
}

/**
 * A sync waits until the server has delivered all that its leader has proposed. It asks no quorum
 * (ZOOKEEPER-1675).
 */
export function isInSync(zab: AnyZab, server: Server): boolean {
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
  const zab = { ...states[0]!, ...idleClients, history: firstHistory() } as WithClient;
  let { process } = reader;
  for (const [index, { action, parameters }] of steps.entries()) {
    const before = zab.delivered;
    Object.assign(zab, states[index + 1]);
    if (action === "Propose")
      invokeWrite(zab, { write: zab.everProposed.length, server: parameters[0] as Server });
    else invokeAddedWrites(zab, states[index]!.everProposed.length);
    endWrites(zab, false);
    for (const server of serversOf(zab)) {
      if (zab.delivered[server] === null || zab.delivered[server] === before[server]) continue;
      const open = { process: ++process, isOwn: false };
      invokeRead(zab, open, "getData");
      answerRead(zab, open, server, deliveredBy(zab, server));
    }
  }
  return zab.history;
}

const idleClients: Pick<Clients, "reads" | "seen" | "waiting"> = { reads: 0, seen: 0, waiting: [] };

/** The state before any client has begun. It has only the variables that this setting needs. */
export function withIdleClient(
  zab: Zab,
  servers: IdentitySet<Server>,
  { readsMax, operations }: ClientSetting,
): WithClient {
  return {
    ...zab,
    ...idleClients,
    ...(readsMax > 0 && { history: firstHistory() }),
    // An unanswered message can block a connection, so even a search for liveness has one read.
    ...(operations.length > 0 && {
      addedReads: table(servers, () => null),
      addedReadsMax: Math.max(1, readsMax),
    }),
  } as WithClient;
}
