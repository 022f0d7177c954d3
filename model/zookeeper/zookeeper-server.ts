import type { Constants } from "./constants.ts";
import type { Database, Disk, Following, Peer } from "./state.ts";
import { append, fastForwardDataBase, loadDataBase } from "./zk-database.ts";
import type { Transactions, Zxid } from "./zxid.ts";

/*
 * What happens to a server's unfinished work when it stops leading or following, and its process lives on.
 * There are three kinds of such work:
 *
 *     `queuedRequests`      The log thread has not written them. They are *flushed* to the log, or they are
 *                           *orphaned*: the thread lives on, and writes them at any later time.
 *     `committedRequests`   The commit processor has not applied them. The first one may be orphaned, too.
 *     the end of the log    It is not in the database yet. A *fast-forward* applies it.
 *
 * `code.fixed(id)` is true if the server's release has the fix of that defect.
 */

/** What stays when a server goes back to looking for a leader. */
interface Process {
  readonly disk: Disk;
  readonly database: Database;
  readonly orphanedRequests: Transactions;
  readonly orphanedCommit: Zxid | null;
}

/**
 * `ZooKeeperServer.shutdown`, as `Leader.shutdown` and `Learner.shutdown` call it. The database is kept for
 * the next term. Throws JavaException.
 */
export function shutdown(constants: Constants, process: Process, peer: Peer): Process {
  if (peer.state === "LEADING" && peer.phase === "BROADCAST")
    return fastForward(constants, flushRequests(process, peer.queuedRequests));
  if (peer.state !== "FOLLOWING") return process;
  return peer.phase === "BROADCAST"
    ? shutdownRunning(constants, process, peer)
    : shutdownInitial(constants, process, peer);
}

/** Since the fix of ZOOKEEPER-2845 the database gets what was logged and not committed. */
function fastForward(constants: Constants, process: Process): Process {
  if (!constants.code.fixed("ZOOKEEPER-2845")) return process;
  return { ...process, database: fastForwardDataBase(constants, process.disk, process.database) };
}

/** The shutdown of a follower that serves clients. */
function shutdownRunning(constants: Constants, before: Process, peer: Following): Process {
  const { code } = constants;
  const { queuedRequests, committedRequests } = peer;
  // Without the fix, nobody waits for the CommitProcessor to finish the transaction that it has begun.
  const orphanedCommit = code.fixed("ZOOKEEPER-3598")
    ? before.orphanedCommit
    : (committedRequests[0] ?? before.orphanedCommit);
  const process = { ...before, orphanedCommit };
  // With the fix, the log is complete before the database catches up with it.
  if (code.fixed("ZOOKEEPER-4712")) return fastForward(constants, flushRequests(process, queuedRequests));
  // Without it, the database catches up first, and so misses the requests that are logged afterwards.
  const ready = fastForward(constants, process);
  // The fix of ZOOKEEPER-3642 calls a method that LearnerZooKeeperServer does not override, so nobody stops
  // the thread.
  return code.fixed("ZOOKEEPER-3642")
    ? orphanRequests(ready, queuedRequests)
    : flushRequests(ready, queuedRequests);
}

/**
 * The shutdown of a follower that still synchronizes. `canShutdown()` is false for such a server, so there is
 * no fast-forward. In the phase ACKNOWLEDGED, the follower has processed NEWLEADER, but not UPTODATE.
 */
function shutdownInitial(constants: Constants, process: Process, peer: Following): Process {
  const { code } = constants;
  const { phase, syncMode, queuedRequests } = peer;
  const reloaded = (each: Process): Process => ({
    ...each,
    database: loadDataBase(constants, each.disk, each.database.openLog),
  });
  if (phase === "ACKNOWLEDGED") {
    const stopped = code.fixed("ZOOKEEPER-4712")
      ? flushRequests(process, queuedRequests)
      : orphanRequests(process, queuedRequests);
    return syncMode === "SNAP" && code.keepsSyncMode ? reloaded(stopped) : stopped;
  }
  // Before NEWLEADER, what SNAP or TRUNC has brought is only in memory. The fixes read the disk again.
  const isForgotten =
    (syncMode === "SNAP" && code.fixed("ZOOKEEPER-3642")) ||
    (syncMode === "TRUNC" && code.fixed("ZOOKEEPER-5094"));
  return isForgotten ? reloaded(process) : process;
}

/** `SyncRequestProcessor.shutdown` waits until everything is written. */
function flushRequests(process: Process, requests: Transactions): Process {
  const disk = requests.reduce((before, zxid) => append(before, process.database, zxid), process.disk);
  return { ...process, disk };
}

/** The log thread continues without its server. */
function orphanRequests(process: Process, requests: Transactions): Process {
  return { ...process, orphanedRequests: [...process.orphanedRequests, ...requests] };
}
