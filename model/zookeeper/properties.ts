import {
  vacuous,
  type Invariant,
  type Recoverable,
  type Server,
  type Witness,
} from "../specification/index.ts";
import type { Constants } from "./constants.ts";
import { zookeeper, type Read, type ZooKeeper } from "./state.ts";
import { epochOf } from "./zxid.ts";

/*
 * The model has no znodes: a write is its zxid, and a server's `dataTree` is the list of the zxids that it
 * has applied. `acknowledged` has the writes whose success a client was told, and `read` those that a client
 * could read at a leader. An invariant is evaluated for each server i, or each pair i and j. It returns
 * `vacuous` where its premise is false, so that one that never applies is reported as untested.
 */

/**
 * ZooKeeper's guarantees. The fixes of ZOOKEEPER-1675, leader-zxid and accepted-epoch change no action of the
 * model. Each of them only switches off the invariant that its defect breaks.
 */
export function invariants({ eachServer, eachPair, bounds, code }: Constants): Invariant<ZooKeeper>[] {
  const AcknowledgedIsKept = zookeeper.invariant(
    {
      name: "AcknowledgedIsKept",
      meaning: "A leader that serves has every acknowledged write.",
    },
    eachServer,
    (now, i) => {
      if (!leads(now, i)) return vacuous;
      return now.acknowledged.every((zxid) => now.database[i].dataTree.includes(zxid));
    },
  );

  const ReadIsKept = zookeeper.invariant(
    {
      name: "ReadIsKept",
      meaning: "A leader that serves has every write that a client could read before.",
    },
    eachServer,
    (now, i) => {
      if (!leads(now, i)) return vacuous;
      return now.read.every((zxid) => now.database[i].dataTree.includes(zxid));
    },
  );

  const SameHistory = zookeeper.invariant(
    {
      name: "SameHistory",
      meaning: "Two servers that serve agree on the past: one may only have newer writes than the other.",
    },
    eachPair,
    (now, i, j) => {
      if (!serves(now, i) || !serves(now, j)) return vacuous;
      const shorter = now.database[i];
      const longer = now.database[j];
      // The pair is also checked the other way round.
      if (shorter.dataTree.length > longer.dataTree.length) return vacuous;
      // The shorter history must be a prefix of the longer. What it lacks must also come after its last zxid,
      // because a leader sends only what follows that zxid.
      return longer.dataTree.every((zxid, index) =>
        index < shorter.dataTree.length ? zxid === shorter.dataTree[index] : zxid > shorter.lastProcessedZxid,
      );
    },
  );

  const ServesWhatItSynchronized = zookeeper.invariant(
    {
      name: "ServesWhatItSynchronized",
      meaning: "A follower that serves has every write that was committed before its synchronization.",
    },
    eachServer,
    (now, i) => {
      const peer = now.peer[i];
      if (peer.state !== "FOLLOWING" || peer.phase !== "BROADCAST") return vacuous;
      // `synchronizedZxid` is the last commit that the follower got before NEWLEADER. If the leader itself
      // has not applied that write, no client has seen it, so none can miss it here.
      if (!now.read.includes(peer.synchronizedZxid)) return vacuous;
      return now.database[i].dataTree.includes(peer.synchronizedZxid);
    },
  );

  const SyncIsCurrent = zookeeper.invariant(
    {
      name: "SyncIsCurrent",
      meaning: "A client that calls sync and reads sees every write that was acknowledged before.",
    },
    eachServer,
    (now, i) => {
      const peer = now.peer[i];
      // A leader answers sync without asking a quorum, even if its followers have left it unnoticed.
      if (peer.state !== "LEADING" || !peer.isDeposed || code.fixed("ZOOKEEPER-1675")) return vacuous;
      return now.acknowledged.every((zxid) => now.database[i].dataTree.includes(zxid));
    },
  );

  const AcceptsClients = zookeeper.invariant(
    {
      name: "AcceptsClients",
      meaning: "A follower that has all of its leader's data accepts a client that has read at the leader.",
    },
    eachPair,
    (now, i, j) => {
      const leader = now.peer[i];
      const follower = now.peer[j];
      if (!bounds.movingClients || code.fixed("leader-zxid") || !leads(now, i) || !serves(now, j))
        return vacuous;
      if (leader.state !== "LEADING" || follower.state !== "FOLLOWING" || follower.leader !== i)
        return vacuous;
      // The follower has all of the leader's data once nothing is proposed, in flight, or waiting to be
      // applied.
      const isQuiet = leader.outstandingProposals.length === 0 && now.msgs[i][j].length === 0;
      if (!isQuiet || follower.committedRequests.length > 0) return vacuous;
      // `ZooKeeperServer.processConnectRequest` refuses a client that has seen a newer zxid than the server.
      return now.database[i].lastProcessedZxid <= now.database[j].lastProcessedZxid;
    },
  );

  const CanJoin = zookeeper.invariant(
    { name: "CanJoin", meaning: "A server that looks for a leader can follow the one that serves." },
    eachPair,
    (now, i, j) => {
      const leader = now.peer[i];
      if (leader.state !== "LEADING" || !leads(now, i) || now.peer[j].state !== "LOOKING") return vacuous;
      if (code.fixed("accepted-epoch")) return vacuous;
      // A server refuses a leader whose epoch is older than one that it has accepted.
      return now.disk[j].acceptedEpoch <= epochOf(leader.lastProposed);
    },
  );

  const ZxidsAreUnique = zookeeper.invariant(
    {
      name: "ZxidsAreUnique",
      meaning: "No server has a transaction with a zxid that the epoch's leader still has to give away.",
    },
    eachPair,
    (now, i, j) => {
      const leader = now.peer[i];
      // Only wrong epochs can break it, and only disk errors cause those.
      if (bounds.diskErrors === 0 || leader.state !== "LEADING") return vacuous;
      const { lastProposed } = leader;
      return now.disk[j].log.every((zxid) => zxid <= lastProposed || epochOf(zxid) !== epochOf(lastProposed));
    },
  );

  const SynchronizationSucceeds = zookeeper.invariant(
    { name: "SynchronizationSucceeds", meaning: "No server ends its term with an exception." },
    eachServer,
    (now, i) => {
      const peer = now.peer[i];
      return peer.state !== "LOOKING" || peer.exception === null;
    },
  );

  const StartsAgain = zookeeper.invariant(
    { name: "StartsAgain", meaning: "A server starts again from the disk that it left." },
    eachServer,
    (now, i) => now.peer[i].state !== "DOWN",
  );

  const WritesKeepOrder = zookeeper.invariant(
    {
      name: "WritesKeepOrder",
      meaning: "A server logs the writes of a session in the order in which the client sent them.",
    },
    eachServer,
    (now, i) => {
      const writes = loggedWrites(now, i);
      return writes.length < 2 ? vacuous : writes.every((write, at) => write > (writes[at - 1] ?? 0));
    },
  );

  return [
    AcknowledgedIsKept,
    ReadIsKept,
    SameHistory,
    ServesWhatItSynchronized,
    SyncIsCurrent,
    AcceptsClients,
    CanJoin,
    ZxidsAreUnique,
    SynchronizationSucceeds,
    StartsAgain,
    ...(bounds.connections > 0 ? [WritesKeepOrder] : []),
  ];
}

/** The numbers of the writes of the client that moves between servers, in the order of this server's log. */
export function loggedWrites(now: Read, server: Server): readonly number[] {
  // A zxid that belongs to no write of this client gives `[]`, which `flatMap` leaves out.
  return now.disk[server].log.flatMap(
    (zxid) => now.sessionWrites.findLast((each) => each.zxid === zxid)?.write ?? [],
  );
}

/** What must always remain possible. */
export function recoverables({ eachPair, eachServer, bounds }: Constants): Recoverable<ZooKeeper>[] {
  const QuorumServesAgain: Recoverable<ZooKeeper> = {
    name: "QuorumServesAgain",
    meaning: "While epochs are left, a leader and a follower can serve again.",
    from: (now) => eachServer.every(([i]) => now.disk[i].acceptedEpoch < bounds.epochs),
    to: (now) =>
      eachPair.some(([i, j]) => {
        const follower = now.peer[j];
        return leads(now, i) && serves(now, j) && follower.state === "FOLLOWING" && follower.leader === i;
      }),
  };

  return [QuorumServesAgain];
}

/** States that must be reached, so that the guarantees do not hold merely because nothing happens. */
export function witnesses({ eachServer }: Constants): Witness<ZooKeeper>[] {
  const TwoEpochsCommit = zookeeper.witness(
    { name: "TwoEpochsCommit", meaning: "A leader commits a write in a second epoch." },
    (now) => now.acknowledged.some((zxid) => epochOf(zxid) > 1),
  );

  const synchronizes = (syncMode: "DIFF" | "SNAP" | "TRUNC") =>
    zookeeper.witness(
      { name: `SynchronizesBy${syncMode}`, meaning: `A follower has received ${syncMode} and NEWLEADER.` },
      (now) =>
        eachServer.some(([i]) => {
          const peer = now.peer[i];
          return peer.state === "FOLLOWING" && peer.phase === "ACKNOWLEDGED" && peer.syncMode === syncMode;
        }),
    );

  return [TwoEpochsCommit, synchronizes("DIFF"), synchronizes("TRUNC"), synchronizes("SNAP")];
}

function serves(now: Read, server: Server): boolean {
  const peer = now.peer[server];
  return (peer.state === "LEADING" || peer.state === "FOLLOWING") && peer.phase === "BROADCAST";
}

/** A deposed leader has lost its followers without noticing. It still `serves`, but does not count here. */
function leads(now: Read, server: Server): boolean {
  const peer = now.peer[server];
  return peer.state === "LEADING" && peer.phase === "BROADCAST" && !peer.isDeposed;
}
