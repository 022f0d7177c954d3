import { nameOf, type Now, type Server, type Taken } from "../specification/index.ts";
import { describePacket } from "./packets.ts";
import type { Peer, Read, ZooKeeper } from "./state.ts";
import { describeZxid } from "./zxid.ts";

/** A step in plain words. */
export function words(before: Read, after: Read, { action, parameters }: Taken): string | undefined {
  const [first, second] = parameters as readonly [Server, Server];
  const one = nameOf(first);
  const packet = (from: Server, to: Server): string => describePacket(before.msgs[from][to][0]!);
  const list = (zxids: readonly number[]): string => zxids.map(describeZxid).join(" ") || "nothing";
  const has = (server: Server): string => list(after.database[server].dataTree);
  const commits = (): string => {
    const unapplied = toBeApplied(after.peer[first]).slice(toBeApplied(before.peer[first]).length);
    if (unapplied.length > 0) return `, and commits ${list(unapplied)}`;
    const committed = after.acknowledged.filter((zxid) => !before.acknowledged.includes(zxid));
    return committed.length === 0 ? "" : `, and commits ${list(committed)}: the client gets its reply`;
  };
  switch (action) {
    case "Elect": {
      const epoch = after.disk[first].currentEpoch;
      return `${one} is elected with ${nameOf(second)}: it leads epoch ${epoch} with ${has(first)}, and sends ${sent(after, first, second)}`;
    }
    case "DiskErrorInGetEpochToPropose":
      return `${one} is elected with ${nameOf(second)}, and cannot write that it accepts epoch ${after.disk[first].currentEpoch}: it leads that epoch anyway, and sends ${sent(after, first, second)}`;
    case "CrashInLoadData":
      return `${one} is elected with ${nameOf(second)}, and killed while it writes its snapshot over the one with the same zxid: it starts again with ${has(first)}${endOf(after.peer[first])}`;
    case "CrashInDiscovery":
      return `${one} is elected with ${nameOf(second)}, and killed when ${parameters[2] === true ? "both have" : "it has"} accepted epoch ${after.disk[first].acceptedEpoch}`;
    case "FollowLeader":
      return `${nameOf(second)} follows ${one}, which sends ${sent(after, first, second)}`;
    case "QueueNewLeader":
      return `${one} sends NEWLEADER to ${nameOf(second)}`;
    case "SyncWithLeader": {
      const starts = serves(after.peer[first]) ? `, and serves ${has(first)}` : "";
      return `${one} processes ${packet(second, first)}${starts}${endOf(after.peer[first])}`;
    }
    case "AckProposalBeforeNewLeader":
      return `${one} processes NEWLEADER, and its log thread acknowledges a transaction first`;
    case "CrashInNewLeader":
      return `${one} is killed while it processes NEWLEADER: ${String(parameters[2])} of its writes reached the disk${endOf(after.peer[first])}`;
    case "Propose":
      return `a client writes ${describeZxid(before.peer[first].state === "LEADING" ? before.peer[first].lastProposed + 1 : 0)}: ${one} ${queued(after.peer[first]).length > 0 ? "" : "logs it, and "}proposes it`;
    case "ProposeInStartZkServer":
      return `a session expires while ${one} starts: ${one} proposes that as ${describeZxid(after.database[first].lastProcessedZxid)}, and believes that it has applied it`;
    case "LeaderSyncRequestProcessor":
      return `${one} logs ${list(queued(before.peer[first]).slice(0, 1))}${commits()}`;
    case "ProcessAck": {
      const starts = !serves(before.peer[first]) && serves(after.peer[first]);
      return `${one} receives ${packet(second, first)} from ${nameOf(second)}${commits()}${starts ? `, and serves ${has(first)}` : ""}${endOf(after.peer[first])}`;
    }
    case "ProcessPacket":
      return `${one} receives ${packet(second, first)}${endOf(after.peer[first])}`;
    case "SyncRequestProcessor":
      return `${one} logs ${list(queued(before.peer[first]).slice(0, 1))}, and acknowledges it`;
    case "OrphanedSyncRequestProcessor":
      return `${one} logs ${list(before.orphanedRequests[first].slice(0, 1))}: the thread is of an earlier term`;
    case "LeaderCommitProcessor":
      return `${one} applies ${describeZxid(after.database[first].lastProcessedZxid)}, and responds to its client`;
    case "CommitProcessor":
      return `${one} applies what is committed, and has ${has(first)}`;
    case "OrphanedCommitProcessor":
      return `${one} applies ${describeZxid(before.orphanedCommit[first] ?? 0)} again: the thread is of an earlier term`;
    case "StartSnapshotThread":
      return `${one} starts to write a snapshot of ${describeZxid(after.snapshotThread[first] ?? 0)}`;
    case "FinishSnapshotThread":
      return `${one} has written its snapshot of ${describeZxid(before.snapshotThread[first] ?? 0)}: it holds ${list(after.disk[first].snapshot.transactions)}`;
    case "ProcessConnectRequest":
      return `the client connects to ${one} with its session, and ${one} ${after.peer[first].state === "LEADING" ? "becomes the session's owner" : "sends REVALIDATE"}`;
    case "RevalidateSession":
      return `${one} receives REVALIDATE, and makes ${nameOf(second)} the session's owner`;
    case "Revalidate":
      return `${one} receives the response to REVALIDATE`;
    case "SubmitRequest":
      return `the client sends its write ${after.client.writes} to ${one}`;
    case "FollowerRequestProcessor":
      return `${one} forwards the client's write ${waiting(before.peer[first])}`;
    case "SubmitLearnerRequest":
      return `${one} receives ${packet(second, first)} from ${nameOf(second)}, and queues it`;
    case "PrepRequestProcessor": {
      const write = `the client's write ${waiting(before.peer[first])}`;
      return after.transactions === before.transactions
        ? `${one} refuses ${write}, because the session has moved`
        : `${one} finds that ${write} came from the session's owner, and proposes it as ${describeZxid(after.sessionWrites.at(-1)!.zxid)}`;
    }
    case "Depose":
      return `the followers of ${one} lose it, and look for another leader; ${one} does not notice, and continues to serve`;
    case "NoticeLostQuorum":
      return `${one} notices that it has no quorum, and looks for a leader in the same process with ${has(first)}`;
    case "PowerCut":
      return `the machine of ${one} loses its power, and its last snapshot; ${one} starts again with ${has(first)}${endOf(after.peer[first])}`;
    case "Crash":
      return `${one} is killed, and starts again with ${has(first)}${endOf(after.peer[first])}`;
    case "DiskErrorInNewLeader":
      return `${one} processes NEWLEADER, and cannot write ${list(after.database[first].openLog.buffer)}: it looks for a leader in the same process with ${has(first)}`;
    case "ReadWithoutLeader":
      return `a client reads ${has(first)} at ${one}, which has no leader`;
    case "Upgrade":
      return `${one} is stopped, and starts with the newer release and ${has(first)}${endOf(after.peer[first])}`;
    case "Depart":
      return `${one} loses its connections, and looks for a leader in the same process with ${has(first)}`;
    case "DiskError":
      return `${one} cannot log ${list(queued(before.peer[first]))}, which leaves ${String(second)}; it looks for a leader in the same process with ${has(first)}`;
    default:
      return undefined;
  }
}

/** The packets on their way to a learner: "DIFF 1:2, PROPOSAL 1:2, COMMIT 1:2, NEWLEADER 2:0". */
function sent(after: Read, from: Server, to: Server): string {
  return after.msgs[from][to].map(describePacket).join(", ");
}

function serves(peer: Now<Peer>): boolean {
  return (peer.state === "FOLLOWING" || peer.state === "LEADING") && peer.phase === "BROADCAST";
}

/** The number of the moving client's write that a server handles next. */
function waiting(peer: Now<Peer>): number | undefined {
  return "session" in peer ? peer.session.requests[0]?.write : undefined;
}

function queued(peer: Now<Peer>): readonly number[] {
  return peer.state === "FOLLOWING" || peer.state === "LEADING" ? peer.queuedRequests : [];
}

/** The exception that ended a term, or that keeps a server from starting. */
function endOf(peer: Now<ZooKeeper["peer"][Server]>): string {
  if (peer.state === "DOWN") return `; it cannot start: ${peer.exception}`;
  return peer.state === "LOOKING" && peer.exception !== null ? `; its term ends: ${peer.exception}` : "";
}

function toBeApplied(peer: Peer): readonly number[] {
  return peer.state === "LEADING" ? peer.toBeApplied : [];
}
