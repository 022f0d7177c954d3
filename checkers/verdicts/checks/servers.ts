export const serverChecks = {
  "answers-peers": {
    meaning:
      "Among modelled peers, a server sends and stores only what the model allows, and all that it requires.",
    source: "zab",
    evidence: "`--cluster peers`",
    cover: "each kind of synchronization in each role",
    advice: "increase --time",
  },
  "follows-zab": {
    meaning:
      "The model of ZAB can send the same messages as the leaders and followers, and keeps its invariants.",
    source: "zab",
    evidence: "the messages between real servers",
    cover: "a message that is a step of the model",
  },
  "synced-acks": {
    meaning: "A follower acknowledges only what it has synced to its disk.",
    source: "zab",
    evidence: "those, and `--disk-events`",
    cover: "an acknowledgement whose write and sync were recorded",
  },
  "logs-readable": {
    meaning: "Every server can read back what it wrote.",
    source: "servers",
    evidence: "a server's data directory",
    cover: "a logged transaction",
  },
  epochs: {
    meaning: "A server's epoch files are not older than its logged transactions.",
    source: "servers",
    evidence: "a server's data directory",
    cover: "an epoch file and a logged transaction",
  },
  "zxid-order": {
    meaning: "Every server logs transactions in the order of their zxids.",
    source: "servers",
    evidence: "a server's data directory",
    cover: "two transactions in one log",
  },
  starts: {
    meaning: "Every server can start from its disk.",
    source: "servers",
    evidence: "a server's data directory",
    cover: "a server's data",
  },
  "same-transaction": {
    meaning: "Servers that logged the same zxid logged the same transaction.",
    source: "zab",
    evidence: "the data directories of several servers",
    cover: "a zxid that two servers have logged",
  },
  "prefixes-agree": {
    meaning: "The logs of two servers are equal from their newest snapshots on, up to what both have.",
    source: "zab",
    evidence: "the data directories of several servers",
    cover: "a zxid that two servers have logged",
  },
  "nothing-missing": {
    meaning: "No server skips a committed transaction.",
    source: "zab",
    evidence: "the data directories of several servers",
    cover: "the logs of two servers, or that of a standalone one",
  },
  "nothing-kept": {
    meaning: "No server keeps a transaction that was never committed.",
    source: "zab",
    evidence: "the data directories of several servers",
    cover: "the logs of two servers",
  },
  digests: {
    meaning: "Servers that applied the same transactions have the same znodes.",
    source: "zab",
    evidence: "the data directories of several servers",
    cover: "two trees, or a tree and a logged digest",
  },
  "one-history": {
    meaning: "All disks have one history, and every quorum has its writes.",
    source: "zab",
    evidence: "the data directories of several servers",
    cover: "the trees of two servers",
  },
  disks: {
    meaning: "The servers' transaction logs and snapshots agree, and hold every acknowledged write.",
    source: "zab",
    evidence: "data directories, and a history",
    cover: "a fault or a new epoch after an acknowledged write",
    advice: "add --faults",
  },
  "acknowledged-on-disk": {
    meaning: "Every acknowledged write is on a quorum of the servers.",
    source: "zab",
    evidence: "data directories, and a history",
    cover: "an acknowledged write",
  },
  "failed-writes": {
    meaning: "A write that a server refused has no effect.",
    source: "zab",
    evidence: "data directories, and a history",
    cover: "a refused write",
  },
  "unanswered-writes": {
    meaning: "Each write without a response either happened or did not.",
    source: "zab",
    evidence: "data directories, and a history",
    cover: "a write without a response that the logs can decide",
  },
  "nothing-forgotten": {
    meaning: "No leader has less than was committed before, and each epoch is established once.",
    source: "zab",
    evidence: "server logs, and the last zxid of every voter",
    cover: "a log that names a committed zxid",
  },
  restores: {
    meaning:
      "From each snapshot and its log, the server's own classes restore the right znodes, ACLs and sessions.",
    source: "servers",
    evidence: "snapshots, transaction logs, and Docker",
    cover: "a snapshot that is not empty, invalid, too large or ahead of its log",
  },
  "crash-states": {
    meaning: "After a kill at a failpoint, a server would start with all that it has acknowledged.",
    source: "servers",
    evidence: "a run with failpoints and patches",
    cover: "a kill at a failpoint",
  },
  "disk-states": {
    meaning:
      "A server that starts on damaged files has all that its intact logs hold, and a purge changes nothing.",
    source: "servers",
    evidence: "a run on 3.6.0 or later with four small snapshots, or with crash states",
    cover: "damaged or mixed files on which the build starts",
  },
  "checked-to-end": {
    meaning: "No known defect harms the servers, so that every finding can be judged.",
    source: "servers",
    evidence: "a run that has met a harmful known defect",
    cover: "a harmful known defect",
  },
  repairs: {
    meaning: "A server can continue with its own transaction log after a fault.",
    source: "servers",
    evidence: "a run with disk faults",
    cover: "a hole that a repair has found",
  },
  "server-logs": {
    meaning: "Servers log no error that a fault does not explain.",
    source: "servers",
    evidence: "server logs",
    cover: "a server's log",
  },
  serves: {
    meaning: "Every server serves, in the newest epoch.",
    source: "servers",
    evidence: "server logs, or responses to `srvr`",
    cover: "a server's log or its response to srvr",
  },
  "one-ensemble": {
    meaning: "The servers have different ids, the same members, and one leader.",
    source: "servers",
    evidence: "the files or the traffic of several servers",
    cover: "the ids, members or roles of two servers",
  },
} as const;
