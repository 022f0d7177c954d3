import { disabled, type Action, type Server } from "../specification/index.ts";
import { ownConstants, type Constants } from "./constants.ts";
import { zookeeper, type Disk, type Read, type ZooKeeper } from "./state.ts";
import { takeSnapshot } from "./zk-database.ts";

/**
 * The thread that `SyncRequestProcessor.run` starts to take a snapshot. It reads the DataTree while the
 * server changes it, so the file can hold more than its name says. If the process ends first, it leaves a
 * file that nobody loads.
 */
export function snapshots(constants: Constants): Action<ZooKeeper>[] {
  const { eachServer, bounds } = constants;

  const StartSnapshotThread = zookeeper.action("StartSnapshotThread", eachServer, (now, next, i) => {
    const peer = now.peer[i];
    if (now.snapshots >= bounds.snapshots || now.snapshotThread[i] !== null) return disabled;
    if ((peer.state !== "FOLLOWING" && peer.state !== "LEADING") || peer.phase !== "BROADCAST")
      return disabled;
    // There was at least one transaction since the last snapshot.
    const { lastProcessedZxid } = now.database[i];
    if (lastProcessedZxid <= now.disk[i].snapshot.zxid) return disabled;
    next.snapshotThread[i] = lastProcessedZxid;
    next.snapshots = now.snapshots + 1;
  });

  const FinishSnapshotThread = zookeeper.action("FinishSnapshotThread", eachServer, (now, next, i) => {
    if (now.snapshotThread[i] === null) return disabled;
    next.disk[i] = diskAfterSnapshotThread(ownConstants(constants, now.isUpgraded, i), now, i);
    next.snapshotThread[i] = null;
  });

  return [StartSnapshotThread, FinishSnapshotThread];
}

/** The disk of server i when its snapshot thread, if there is one, has finished. */
export function diskAfterSnapshotThread(constants: Constants, now: Read, i: Server): Disk {
  const zxid = now.snapshotThread[i];
  if (zxid === null) return now.disk[i];
  return takeSnapshot(constants, now.disk[i], { ...now.database[i], lastProcessedZxid: zxid });
}
