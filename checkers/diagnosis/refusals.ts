/** A reason why a server refuses to start. */
export interface RefusalKind {
  /** What a server logs for it. */
  readonly logged: RegExp;
  /** What makes this server start, as a sentence. It never replaces or wipes a disk (README.md). */
  readonly remedy: string;
  /** Known ways in which it comes about. */
  readonly causes?: string;
}

export type RefusalName =
  | "no-snapshot"
  | "bad-snapshots"
  | "empty-log"
  | "bad-log"
  | "long-record"
  | "hole"
  | "replay"
  | "epoch"
  | "myid"
  | "port";

const noRemedy = "No remedy is known that is sure to keep its transactions";

export const refusalKinds: { readonly [name in RefusalName]: RefusalKind } = {
  "no-snapshot": {
    logged: /No snapshot found, but there are log entries/,
    remedy:
      "If its first log begins with the ensemble's first transaction, start it once with snapshot.trust.empty=true",
    causes:
      "an upgrade from 3.4, which writes no first snapshot (ZOOKEEPER-3056); deleted or cut snapshots; a power cut before the first one was synced",
  },
  "bad-snapshots": {
    logged: /Not able to find valid snapshots/,
    remedy: noRemedy,
    causes: "a failing disk, or an incomplete copy",
  },
  "empty-log": {
    logged: /EOFException.*FileHeader\.deserialize|Unable to run quorum server.*EOFException/,
    remedy: "Delete that log file, which has no transaction",
    causes: "a full disk, or a crash, when the file was created (ZOOKEEPER-2332)",
  },
  "bad-log": {
    logged: /CRC check failed|invalid magic number/,
    remedy: `${noRemedy}. zkTxnLogToolkit.sh shows the damaged records`,
    causes:
      "a failing disk, a power cut, an incomplete copy, or records larger than preAllocSize (padded-log)",
  },
  "long-record": {
    logged: /Unreasonable length/,
    remedy: "Set -Djute.maxbuffer on all servers to more than the record's length",
    causes: "the end of a session with very many ephemeral znodes",
  },
  hole: {
    logged: /Committed proposal cached out of order/,
    remedy: noRemedy,
    causes:
      "a deleted or cut log file; an earlier disk error (ZOOKEEPER-4882) or synchronization (ZOOKEEPER-4925)",
  },
  replay: {
    logged: /Failed to fetch acls for/,
    remedy: "If it has an older snapshot and all logs since then, move the newest snapshot out of its folder",
    causes: "an ACL that was replaced while the snapshot was written (ZOOKEEPER-4689)",
  },
  epoch: {
    logged: /The (current|accepted) epoch, |Found .* in \S+Epoch/,
    remedy:
      "Write the epoch of its last zxid into currentEpoch, and the highest acceptedEpoch of all servers into acceptedEpoch",
    causes: "a crash or a full disk during an election (ZOOKEEPER-1653), or files of different times",
  },
  myid: {
    logged: /myid file is missing|serverid .* is not a number|My id \d+ not in the peer list/,
    remedy: "Write the server's number from zoo.cfg into myid",
  },
  port: {
    logged: /BindException/,
    remedy: "End the process that uses its port, or correct its address",
  },
};
