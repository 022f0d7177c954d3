import type { Constants } from "./constants.ts";
import type { Database, Disk, Following, Peer } from "./state.ts";
import { append, fastForwardDataBase, loadDataBase } from "./zk-database.ts";
import type { Transactions, Zxid } from "./zxid.ts";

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

function shutdownRunning(constants: Constants, before: Process, peer: Following): Process {
  const { code } = constants;
  const { queuedRequests, committedRequests } = peer;
  // Nobody waits for the CommitProcessor to finish what it has begun.
  const orphanedCommit = code.fixed("ZOOKEEPER-3598")
    ? before.orphanedCommit
    : (committedRequests[0] ?? before.orphanedCommit);
  const process = { ...before, orphanedCommit };
  // With the fix, the log is complete before the database catches up with it.
  if (code.fixed("ZOOKEEPER-4712")) return fastForward(constants, flushRequests(process, queuedRequests));
  const ready = fastForward(constants, process);
  // The fix of ZOOKEEPER-3642 calls a method that LearnerZooKeeperServer does not override, so nobody stops
  // the thread.
  return code.fixed("ZOOKEEPER-3642")
    ? orphanRequests(ready, queuedRequests)
    : flushRequests(ready, queuedRequests);
}

/** `canShutdown()` is false for a server that has not started to serve: its database stays as it is. */
function shutdownInitial(constants: Constants, process: Process, peer: Following): Process {
  const { code } = constants;
  const { phase, syncMode, queuedRequests } = peer;
  if (phase === "ACKNOWLEDGED")
    return code.fixed("ZOOKEEPER-4712")
      ? flushRequests(process, queuedRequests)
      : orphanRequests(process, queuedRequests);
  // Before NEWLEADER, what SNAP or TRUNC has brought is only in memory. The fixes read the disk again.
  const isForgotten =
    (syncMode === "SNAP" && code.fixed("ZOOKEEPER-3642")) ||
    (syncMode === "TRUNC" && code.fixed("ZOOKEEPER-5094"));
  if (!isForgotten) return process;
  return { ...process, database: loadDataBase(constants, process.disk, process.database.openLog) };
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
