import { disabled, type Action } from "../specification/index.ts";
import { nextPacket, send, takePacket } from "./channels.ts";
import { ownConstants, type Constants } from "./constants.ts";
import { attempt, JavaException } from "./java-exception.ts";
import { leave } from "./quorum-peer.ts";
import { zookeeper, type Database, type Following, type ZooKeeper } from "./state.ts";
import { addCommittedProposal, append, processTxn } from "./zk-database.ts";
import { describeZxid, type Zxid } from "./zxid.ts";

/**
 * What a follower does after its synchronization, and its threads. A proposal enters two queues at once:
 *
 *     queuedRequests   until the log thread has written and acknowledged it
 *     pendingTxns      until its COMMIT arrives
 *
 * The queues are independent, so a follower can apply a transaction that it has not logged yet. With
 * `bounds.slowCommits`, a committed transaction waits in `committedRequests` before it is applied.
 */
export function broadcast(constants: Constants): Action<ZooKeeper>[] {
  const { eachPair, eachServer, bounds } = constants;

  /** `Follower.processPacket`: follower i processes a proposal or a commit of its leader j. */
  const ProcessPacket = zookeeper.action("ProcessPacket", eachPair, (now, next, i, j) => {
    const peer = now.peer[i];
    if (peer.state !== "FOLLOWING" || peer.leader !== j || peer.phase !== "BROADCAST") return disabled;
    const packet = nextPacket(now, j, i);
    // sessions.ts handles REVALIDATE.
    if (packet === null || packet.type === "REVALIDATE") return disabled;
    if (packet.type === "PROPOSAL") next.peer[i] = logRequest(peer, packet.zxid);
    else {
      // `ObserverZooKeeperServer.commitRequest`: an observer gets a transaction when it is committed.
      const logging = packet.type === "INFORM" ? logRequest(peer, packet.zxid) : peer;
      const after = attempt(() =>
        commit(ownConstants(constants, now.isUpgraded, i), now.database[i], logging, packet.zxid),
      );
      if (after instanceof JavaException) {
        // `leave` drops the connection with all its packets, so this one need not be taken.
        leave(constants, now, next, i, { exception: after });
        return;
      }
      next.peer[i] = after.peer;
      next.database[i] = after.database;
    }
    takePacket(next, j, i);
  });

  /**
   * `SyncRequestProcessor.run`: the log thread writes one transaction, and SendAckRequestProcessor
   * acknowledges it.
   */
  const SyncRequestProcessor = zookeeper.action("SyncRequestProcessor", eachServer, (now, next, i) => {
    const peer = now.peer[i];
    if (peer.state !== "FOLLOWING") return disabled;
    const [zxid, ...queuedRequests] = peer.queuedRequests;
    if (zxid === undefined) return disabled;
    next.disk[i] = append(now.disk[i], now.database[i], zxid);
    next.peer[i] = { ...peer, queuedRequests };
    if (!now.isObserver[i]) send(next, i, peer.leader, [{ type: "ACK", zxid }]);
  });

  /** The same thread, after its server was shut down (ZOOKEEPER-4712). */
  const OrphanedSyncRequestProcessor = zookeeper.action(
    "OrphanedSyncRequestProcessor",
    eachServer,
    (now, next, i) => {
      const [zxid, ...others] = now.orphanedRequests[i];
      if (zxid === undefined) return disabled;
      next.disk[i] = append(now.disk[i], now.database[i], zxid);
      next.orphanedRequests[i] = others;
    },
  );

  /** `CommitProcessor.run` applies one transaction. Without `slowCommits`, `commit` has done that at once. */
  const CommitProcessor = zookeeper.action("CommitProcessor", eachServer, (now, next, i) => {
    const peer = now.peer[i];
    if (!bounds.slowCommits || peer.state !== "FOLLOWING") return disabled;
    const [zxid, ...committedRequests] = peer.committedRequests;
    if (zxid === undefined) return disabled;
    next.peer[i] = { ...peer, committedRequests };
    next.database[i] = finalRequestProcessor(
      ownConstants(constants, now.isUpgraded, i),
      now.database[i],
      zxid,
    );
  });

  /**
   * The same thread, after its server was shut down: it applies its unfinished work after newer transactions.
   */
  const OrphanedCommitProcessor = zookeeper.action("OrphanedCommitProcessor", eachServer, (now, next, i) => {
    const zxid = now.orphanedCommit[i];
    if (zxid === null) return disabled;
    const database = now.database[i];
    // The transaction moves to the end of the tree's history, as it overwrites the newer ones.
    const dataTree = database.dataTree.filter((each) => each !== zxid);
    next.orphanedCommit[i] = null;
    next.database[i] = processTxn({ ...database, dataTree }, zxid);
  });

  return [
    ProcessPacket,
    SyncRequestProcessor,
    OrphanedSyncRequestProcessor,
    CommitProcessor,
    OrphanedCommitProcessor,
  ];
}

/** `FollowerZooKeeperServer.logRequest` */
export function logRequest(peer: Following, zxid: Zxid): Following {
  return {
    ...peer,
    pendingTxns: [...peer.pendingTxns, zxid],
    queuedRequests: [...peer.queuedRequests, zxid],
  };
}

/**
 * `FollowerZooKeeperServer.commit`. It does not wait for the log thread. Throws JavaException where the
 * process exits.
 */
export function commit(
  constants: Constants,
  database: Database,
  peer: Following,
  zxid: Zxid,
): { readonly database: Database; readonly peer: Following } {
  const [first, ...pendingTxns] = peer.pendingTxns;
  // A commit without any pending proposal is ignored. One for the wrong proposal ends the process.
  if (first === undefined) return { database, peer };
  if (first !== zxid)
    throw new JavaException(
      `System.exit in FollowerZooKeeperServer.commit: ${describeZxid(zxid)} is committed, and ${describeZxid(first)} is next`,
      { endsProcess: true },
    );
  if (constants.bounds.slowCommits) {
    const committedRequests = [...peer.committedRequests, zxid];
    return { database, peer: { ...peer, pendingTxns, committedRequests } };
  }
  return { database: finalRequestProcessor(constants, database, zxid), peer: { ...peer, pendingTxns } };
}

/** `FinalRequestProcessor.processRequest`: applies a transaction, and caches it for later DIFFs. */
export function finalRequestProcessor(constants: Constants, database: Database, zxid: Zxid): Database {
  return addCommittedProposal(constants, processTxn(database, zxid), zxid);
}
