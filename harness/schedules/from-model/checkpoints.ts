/*
 * At a *checkpoint*, real servers are compared with the model. A client reads at each server that can answer,
 * and then the logs are read. There is one at the start of a path, one before each failure of a whole server,
 * and one at the end.
 */
import { type Server, nameOf } from "../../../model/index.ts";
import type { ZooKeeperState } from "../../../model/zookeeper/index.ts";
import type { TranslationContext } from "./context.ts";
import { hasAction, serves } from "./transitions.ts";

/** The failures that happen between two steps of a server. */
export const comparedFailures: readonly string[] = [
  "Crash",
  "PowerCut",
  "Depart",
  "Depose",
  "NoticeLostQuorum",
  "Upgrade",
];

/** The real servers must have caught up with this state. */
export function emitCheckpoint(context: TranslationContext, state: ZooKeeperState, before: string): void {
  const { out, servers, checkpoints, responses } = context;
  // A server refuses a reader that has seen more, so the oldest state is read first. Among equals the
  // leader comes first. A follower then answers only when it has applied as much, however slow it is.
  const zxidOf = (server: Server): number => state.database[server].lastProcessedZxid;
  const rank = (server: Server): number => Number(state.peer[server].state !== "LEADING");
  for (const server of servers.toSorted((a, b) => zxidOf(a) - zxidOf(b) || rank(a) - rank(b))) {
    if (zxidOf(server) >= context.seenZxid && canAnswer(context, state, server))
      emitRead(context, state, server);
  }
  out.emit({ do: "read logs" });
  const disks = servers
    .filter((server) => !isLogging(state, server))
    .map((server) => [nameOf(server), state.disk[server]] as const);
  checkpoints.push({ before, responses: responses.splice(0), disks: new Map(disks) });
}

/** The reader reads all znodes at this server. */
export function emitRead(context: TranslationContext, state: ZooKeeperState, server: Server): void {
  const { dataTree, lastProcessedZxid } = state.database[server];
  context.out.request("read", server);
  context.seenZxid = lastProcessedZxid;

  const lastWrites = new Map<number | "mover", number>();
  for (const zxid of dataTree) {
    const isOfMover = state.sessionWrites.some((write) => write.zxid === zxid);
    const znode = isOfMover ? "mover" : context.writes.get(zxid)?.znode;
    if (znode !== undefined) lastWrites.set(znode, zxid);
  }
  context.responses.push({ to: "read", server: nameOf(server), zxids: [...lastWrites.values()] });
}

export function isLogging({ peer, orphanedRequests }: ZooKeeperState, server: Server): boolean {
  const own = peer[server];
  return orphanedRequests[server].length > 0 || ("queuedRequests" in own && own.queuedRequests.length > 0);
}

function canAnswer(
  { transitions, deposedLeaders }: TranslationContext,
  state: ZooKeeperState,
  server: Server,
): boolean {
  // These paths need the reader where it is, or hold the messages with which a session moves.
  const pinsReader = ["ReadWithoutLeader", "ProcessConnectRequest"].some((name) =>
    hasAction(transitions, name),
  );
  if (pinsReader || deposedLeaders.size > 0 || !serves(state, server)) return false;
  const peer = state.peer[server];
  if (peer.state === "LEADING") return peer.toBeApplied.length === 0;
  if (peer.state !== "FOLLOWING" || peer.committedRequests.length > 0 || isLogging(state, server))
    return false;
  // A follower asks its leader about the reader's session, and that would wait behind a held message.
  return state.msgs[server][peer.leader].length + state.msgs[peer.leader][server].length === 0;
}
