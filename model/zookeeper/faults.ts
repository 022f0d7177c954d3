import { disabled, type Action } from "../specification/index.ts";
import { ownConstants, type Constants } from "./constants.ts";
import { crash, depose, leave, restart } from "./quorum-peer.ts";
import { remember, zookeeper, type ZooKeeper } from "./state.ts";
import { withoutNewestSnapshot } from "./zk-database.ts";

/**
 * What happens to servers. Each kind of fault has a counter in the state, which `bounds` limits. After
 * `crash`, a server has only its disk. After `leave`, it also keeps its database in memory, and looks for a
 * leader. `code.fixed(id)` is true if the server's release has the fix of that defect.
 */
export function faults(constants: Constants): Action<ZooKeeper>[] {
  const { eachServer, bounds, upgraded } = constants;

  /** The process of server i is killed, and starts again from its disk. */
  const Crash = zookeeper.action(
    "Crash",
    eachServer,
    (now, next, i) => {
      if (now.crashes >= bounds.crashes || now.peer[i].state === "DOWN") return disabled;
      crash(constants, now, next, i);
    },
    { fault: true },
  );

  /**
   * Server i loses its connections, or is too late with a response, and looks for a leader in the same
   * process.
   */
  const Depart = zookeeper.action(
    "Depart",
    eachServer,
    (now, next, i) => {
      const { state } = now.peer[i];
      if (now.departures >= bounds.departures || state === "LOOKING" || state === "DOWN") return disabled;
      leave(constants, now, next, i);
      next.departures = now.departures + 1;
    },
    { fault: true },
  );

  /** The followers of leader i lose it, and it does not notice: it continues to serve. */
  const Depose = zookeeper.action(
    "Depose",
    eachServer,
    (now, next, i) => {
      if (!bounds.deposedLeaders || now.departures >= bounds.departures) return disabled;
      const peer = now.peer[i];
      if (peer.state !== "LEADING" || peer.phase !== "BROADCAST" || peer.isDeposed) return disabled;
      depose(constants, now, next, i, peer);
      next.departures = now.departures + 1;
    },
    { fault: true },
  );

  /** `Leader.lead`: a deposed leader sees that it has no quorum. */
  const NoticeLostQuorum = zookeeper.action("NoticeLostQuorum", eachServer, (now, next, i) => {
    const peer = now.peer[i];
    if (peer.state !== "LEADING" || !peer.isDeposed) return disabled;
    leave(constants, now, next, i);
  });

  /** The machine of server i loses its power, and with it the snapshot that was not synced to the disk. */
  const PowerCut = zookeeper.action(
    "PowerCut",
    eachServer,
    (now, next, i) => {
      // With a synced snapshot, a power cut does the same as Crash, so it needs no step of its own.
      if (now.crashes >= bounds.crashes || now.disk[i].isSnapshotSynced) return disabled;
      crash(constants, now, next, i, withoutNewestSnapshot(now.disk[i]));
    },
    { fault: true },
  );

  /**
   * Server i cannot write a transaction. Its log thread ends (`ZooKeeperCriticalThread.handleException`), and
   * the server looks for a leader in the same process. `leaves`: what is then in the file.
   */
  const DiskError = zookeeper.action(
    "DiskError",
    eachServer.flatMap(([i]) =>
      (["nothing", "a torn record"] as const).map((leaves) => [i, leaves] as const),
    ),
    (now, next, i, leaves) => {
      const isTorn = leaves === "a torn record";
      if (now.diskErrors >= bounds.diskErrors || (isTorn && !bounds.tornRecords)) return disabled;
      const peer = now.peer[i];
      if ((peer.state !== "FOLLOWING" && peer.state !== "LEADING") || peer.queuedRequests.length === 0)
        return disabled;
      const database = now.database[i];
      // Without the fix, the process keeps appending after the torn record, where nobody will read it.
      const keepsTornLog = isTorn && !ownConstants(constants, now.isUpgraded, i).code.fixed("torn-record");
      leave(constants, now, next, i, {
        // The log thread has ended, so the transactions in its queue are never written.
        peer: { ...peer, queuedRequests: [] },
        database: keepsTornLog ? { ...database, openLog: { ...database.openLog, isTorn: true } } : database,
      });
      next.diskErrors = now.diskErrors + 1;
    },
    { fault: true },
  );

  /** `ReadOnlyZooKeeperServer`: clients read at server i while it looks for a leader. */
  const ReadWithoutLeader = zookeeper.action("ReadWithoutLeader", eachServer, (now, next, i) => {
    if (!bounds.readOnlyMode || now.peer[i].state !== "LOOKING") return disabled;
    if (ownConstants(constants, now.isUpgraded, i).code.fixed("read-only")) return disabled;
    // The tree may have writes that were never committed. ReadIsKept fails if a later leader lacks them.
    remember(next, "read", now.database[i].dataTree);
  });

  /** Server i is stopped, and starts again with the newer release: a step of a rolling upgrade. */
  const Upgrade = zookeeper.action("Upgrade", eachServer, (now, next, i) => {
    if (upgraded === undefined || now.isUpgraded[i] || now.peer[i].state === "DOWN") return disabled;
    next.isUpgraded[i] = true;
    restart(constants, now, next, i, upgraded);
  });

  return [Crash, Depart, Depose, NoticeLostQuorum, PowerCut, DiskError, ReadWithoutLeader, Upgrade];
}
