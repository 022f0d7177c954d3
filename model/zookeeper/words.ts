import { assert } from "../errors.ts";
import { nameOf, type Now, type Server, type Taken } from "../specification/index.ts";
import { describePacket } from "./packets.ts";
import type { Peer, Read } from "./state.ts";
import { describeZxid } from "./zxid.ts";

/*
 * Puts the steps of a counterexample into words. A step has only its action's name and parameters, so the
 * details come from the states `before` and `after` it. The model has no znodes: a write is shown as its
 * zxid, epoch:counter, and a server's data as the list of the writes that it has applied.
 */

/** A step, with the phrases that many sentences need. */
interface Step extends Taken {
  readonly before: Read;
  readonly after: Read;
  /** The step's first two parameters. Not every action has a second server. */
  readonly i: Server;
  readonly j: Server;
  /** The name of server i, and the transactions in its tree after the step. */
  readonly name: string;
  readonly data: string;
  /** The clause about an exception that has ended the term of server i, or prevents its start; or "". */
  readonly ending: string;
}

/**
 * A step in plain words: "s1 logs 1:2, and acknowledges it". Each of the four functions below knows one group
 * of actions, and returns undefined for the others. An optional clause brings its own punctuation, or is "".
 */
export function describeStep(before: Read, after: Read, taken: Taken): string | undefined {
  const [i, j] = taken.parameters as readonly [Server, Server];
  const data = list(after.database[i].dataTree);
  const ending = describeException(after.peer[i]);
  const step: Step = { ...taken, before, after, i, j, name: nameOf(i), data, ending };
  return describeRecovery(step) ?? describeBroadcast(step) ?? describeSession(step) ?? describeFault(step);
}

/** Election, discovery and synchronization. */
function describeRecovery(step: Step): string | undefined {
  const { parameters, before, after, i, j, name, data, ending } = step;
  switch (step.action) {
    case "Elect": {
      const epoch = after.disk[i].currentEpoch;
      return `${name} is elected with ${nameOf(j)}: it leads epoch ${epoch} with ${data}, and sends ${packetsInFlight(after, i, j)}`;
    }
    case "DiskErrorInGetEpochToPropose": {
      const epoch = after.disk[i].currentEpoch;
      return (
        `${name} is elected with ${nameOf(j)}, and cannot write that it accepts epoch ${epoch}: ` +
        `it leads that epoch anyway, and sends ${packetsInFlight(after, i, j)}`
      );
    }
    case "CrashInLoadData":
      return `${name} is elected with ${nameOf(j)}, and killed while it writes its snapshot over the one with the same zxid: it starts again with ${data}${ending}`;
    case "CrashInDiscovery": {
      const [, , hasFollowerAccepted] = parameters;
      const whoHas = hasFollowerAccepted === true ? "both have" : "it has";
      const epoch = after.disk[i].acceptedEpoch;
      return `${name} is elected with ${nameOf(j)}, and killed when ${whoHas} accepted epoch ${epoch}`;
    }
    case "FollowLeader":
      return `${nameOf(j)} follows ${name}, which sends ${packetsInFlight(after, i, j)}`;
    case "QueueNewLeader":
      return `${name} sends NEWLEADER to ${nameOf(j)}`;
    case "SyncWithLeader": {
      const starts = serves(after.peer[i]) ? `, and serves ${data}` : "";
      return `${name} processes ${nextPacket(before, j, i)}${starts}${ending}`;
    }
    case "AckProposalBeforeNewLeader":
      return `${name} processes NEWLEADER, and its log thread acknowledges a transaction first`;
    case "CrashInNewLeader": {
      const [, , writes] = parameters;
      return `${name} is killed while it processes NEWLEADER: ${String(writes)} of its writes reached the disk${ending}`;
    }
    default:
      return undefined;
  }
}

function describeBroadcast(step: Step): string | undefined {
  const { before, after, i, j, name, data, ending } = step;
  switch (step.action) {
    case "Propose": {
      const leader = before.peer[i];
      assert(leader.state === "LEADING", "only a leader proposes");
      const zxid = describeZxid(leader.lastProposed + 1);
      // A leader with a slow disk has only queued the write, and logs it in a later step.
      const logs = queued(after.peer[i]).length > 0 ? "" : "logs it, and ";
      return `a client writes ${zxid}: ${name} ${logs}proposes it`;
    }
    case "ProposeInStartZkServer": {
      const zxid = describeZxid(after.database[i].lastProcessedZxid);
      return `a session expires while ${name} starts: ${name} proposes that as ${zxid}, and believes that it has applied it`;
    }
    case "LeaderSyncRequestProcessor":
      return `${name} logs ${list(queued(before.peer[i]).slice(0, 1))}${describeCommits(before, after, i)}`;
    case "ProcessAck": {
      const commits = describeCommits(before, after, i);
      const starts = !serves(before.peer[i]) && serves(after.peer[i]) ? `, and serves ${data}` : "";
      return `${name} receives ${nextPacket(before, j, i)} from ${nameOf(j)}${commits}${starts}${ending}`;
    }
    case "ProcessPacket":
      return `${name} receives ${nextPacket(before, j, i)}${ending}`;
    case "SyncRequestProcessor":
      return `${name} logs ${list(queued(before.peer[i]).slice(0, 1))}, and acknowledges it`;
    case "OrphanedSyncRequestProcessor":
      return `${name} logs ${list(before.orphanedRequests[i].slice(0, 1))}: the thread is of an earlier term`;
    case "LeaderCommitProcessor":
      return `${name} applies ${describeZxid(after.database[i].lastProcessedZxid)}, and responds to its client`;
    case "CommitProcessor":
      return `${name} applies what is committed, and has ${data}`;
    case "OrphanedCommitProcessor":
      return `${name} applies ${threadZxid(before.orphanedCommit[i])} again: the thread is of an earlier term`;
    case "StartSnapshotThread":
      return `${name} starts to write a snapshot of ${threadZxid(after.snapshotThread[i])}`;
    case "FinishSnapshotThread": {
      const zxid = threadZxid(before.snapshotThread[i]);
      const content = list(after.disk[i].snapshot.transactions);
      return `${name} has written its snapshot of ${zxid}: it holds ${content}`;
    }
    default:
      return undefined;
  }
}

function describeSession(step: Step): string | undefined {
  const { before, after, i, j, name } = step;
  switch (step.action) {
    case "ProcessConnectRequest": {
      const reaction = after.peer[i].state === "LEADING" ? "becomes the session's owner" : "sends REVALIDATE";
      return `the client connects to ${name} with its session, and ${name} ${reaction}`;
    }
    case "RevalidateSession":
      return `${name} receives REVALIDATE, and makes ${nameOf(j)} the session's owner`;
    case "Revalidate":
      return `${name} receives the response to REVALIDATE`;
    case "SubmitRequest":
      return `the client sends its write ${after.client.writes} to ${name}`;
    case "FollowerRequestProcessor":
      return `${name} forwards the client's write ${nextWrite(before.peer[i])}`;
    case "SubmitLearnerRequest":
      return `${name} receives ${nextPacket(before, j, i)} from ${nameOf(j)}, and queues it`;
    case "PrepRequestProcessor": {
      const write = `the client's write ${nextWrite(before.peer[i])}`;
      // `transactions` counts the proposals, so it stays the same if the write is refused.
      const isRefused = after.transactions === before.transactions;
      if (isRefused) return `${name} refuses ${write}, because the session has moved`;
      const zxid = describeZxid(after.sessionWrites.at(-1)!.zxid);
      return `${name} finds that ${write} came from the session's owner, and proposes it as ${zxid}`;
    }
    default:
      return undefined;
  }
}

function describeFault(step: Step): string | undefined {
  const { parameters, before, after, i, name, data, ending } = step;
  switch (step.action) {
    case "Depose":
      return `the followers of ${name} lose it, and look for another leader; ${name} does not notice, and continues to serve`;
    case "NoticeLostQuorum":
      return `${name} notices that it has no quorum, and looks for a leader in the same process with ${data}`;
    case "PowerCut":
      return `the machine of ${name} loses its power, and its last snapshot; ${name} starts again with ${data}${ending}`;
    case "Crash":
      return `${name} is killed, and starts again with ${data}${ending}`;
    case "DiskErrorInNewLeader":
      return `${name} processes NEWLEADER, and cannot write ${list(after.database[i].openLog.buffer)}: it looks for a leader in the same process with ${data}`;
    case "ReadWithoutLeader":
      return `a client reads ${data} at ${name}, which has no leader`;
    case "Upgrade":
      return `${name} is stopped, and starts with the newer release and ${data}${ending}`;
    case "Depart":
      return `${name} loses its connections, and looks for a leader in the same process with ${data}`;
    case "DiskError": {
      const [, leftInFile] = parameters;
      return (
        `${name} cannot log ${list(queued(before.peer[i]))}, which leaves ${String(leftInFile)}; ` +
        `it looks for a leader in the same process with ${data}`
      );
    }
    default:
      return undefined;
  }
}

/** The clause about what a leader commits in a step; "" if it commits nothing. */
function describeCommits(before: Read, after: Read, leader: Server): string {
  // A commit either waits in `toBeApplied` for a later step, or is applied and acknowledged in this one.
  const unapplied = toBeApplied(after.peer[leader]).slice(toBeApplied(before.peer[leader]).length);
  if (unapplied.length > 0) return `, and commits ${list(unapplied)}`;
  const committed = after.acknowledged.filter((zxid) => !before.acknowledged.includes(zxid));
  return committed.length === 0 ? "" : `, and commits ${list(committed)}: the client gets its reply`;
}

/** The zxid that a thread works on. The state has null only while there is no such thread. */
function threadZxid(zxid: number | null): string {
  assert(zxid !== null, "the thread that takes a step exists");
  return describeZxid(zxid);
}

/** "1:1 1:2", or "nothing". */
function list(zxids: readonly number[]): string {
  return zxids.map(describeZxid).join(" ") || "nothing";
}

/**
 * The packet that a step handles. Pass the state before the step, in which it is still first in its queue.
 */
function nextPacket(now: Read, from: Server, to: Server): string {
  return describePacket(now.msgs[from][to][0]!);
}

/** The packets on their way to a learner: "DIFF 1:2, PROPOSAL 1:2, COMMIT 1:2, NEWLEADER 2:0". */
function packetsInFlight(after: Read, from: Server, to: Server): string {
  return after.msgs[from][to].map(describePacket).join(", ");
}

function serves(peer: Now<Peer>): boolean {
  return (peer.state === "FOLLOWING" || peer.state === "LEADING") && peer.phase === "BROADCAST";
}

/** The number of the moving client's write that a server handles next. */
function nextWrite(peer: Now<Peer>): number | undefined {
  return "session" in peer ? peer.session.requests[0]?.write : undefined;
}

/** The transactions that wait for the server's log thread, the oldest first. */
function queued(peer: Now<Peer>): readonly number[] {
  return peer.state === "FOLLOWING" || peer.state === "LEADING" ? peer.queuedRequests : [];
}

/** The exception that ended a term, or that keeps a server from starting. */
function describeException(peer: Now<Peer>): string {
  if (peer.state === "DOWN") return `; it cannot start: ${peer.exception}`;
  return peer.state === "LOOKING" && peer.exception !== null ? `; its term ends: ${peer.exception}` : "";
}

function toBeApplied(peer: Peer): readonly number[] {
  return peer.state === "LEADING" ? peer.toBeApplied : [];
}
