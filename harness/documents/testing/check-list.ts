/** Where a guarantee is stated. */
export const sources = {
  paper: "Hunt et al., USENIX ATC 2010, section 2",
  zab: "Junqueira et al., DSN 2011",
  consistency: "Programmer's Guide, Consistency Guarantees",
  guide: "Programmer's Guide, and the API",
  recipes: "ZooKeeper Recipes and Solutions",
  linearizability: "Herlihy and Wing, TOPLAS 1990",
  fencing: "Burrows, OSDI 2006, section 2.4",
  servers: "the behaviour of stock servers",
  zabcheck: "zabcheck",
} as const;

type Row = readonly [names: string, source: keyof typeof sources, evidence: string];

/** The source and the evidence of every check, by heading. Its guarantee is in its own code. */
export const checkList: Record<string, readonly Row[]> = {
  "ZooKeeper's guarantees": [
    [
      "writes-linearizable reads-from-snapshot client-order never-from-the-future",
      "paper",
      "a history with zxids",
    ],
    [
      "acknowledged-writes session-order single-system-image synced-reads staleness",
      "consistency",
      "a history with zxids",
    ],
    ["session-order-by-version", "consistency", "a history"],
    ["final-agreement", "consistency", "final reads through every server"],
    ["multi ephemerals sequential-nodes watches", "guide", "a history with zxids"],
    ["session-end session-passwords", "guide", "a history with session events"],
    ["live-sessions read-only-mode", "guide", "a history with session events and all faults"],
    ["wire-protocol", "servers", "zabcheck's clients on real connections"],
    ["transactions", "servers", "a history, and an unbroken transaction log"],
    ["watch-leaks", "servers", "the servers' lists of watches at the end"],
    ["availability", "paper", "a run in Docker, with steady writes through every server"],
    ["recovery", "paper", "a run that reached its end"],
  ],
  Linearizability: [
    ["linearizable", "linearizability", "any history, and its type (`--as`)"],
    [
      "writes-by-search cas-by-search set-by-search",
      "linearizability",
      "the workload `register`, `compare-and-set` or `set`",
    ],
    ["current-reads", "linearizability", "a program's reads and writes of a register"],
    ["list-order list-nothing-lost", "linearizability", "the workload `append-list`"],
  ],
  "Recipes and workloads": [
    ["OneLeader Exclusion", "recipes", "the clients' claims to lead or to hold the lock, and their sessions"],
    [
      "EveryCandidateLeads SomebodyWillLead WhoWaitsHolds SomebodyWillHold progress",
      "recipes",
      "a history that ends with a period without faults",
    ],
    ["NoHerd", "recipes", "watch events with zxids"],
    ["one-lowest-candidate", "recipes", "the requests of an election"],
    ["Fencing fencing-tokens", "fencing", "the holders' tokens"],
    ["mutual-exclusion", "recipes", "acquire and release operations"],
    ["guard-writers guard-readers", "recipes", "the workload `lock` or `read-write-lock`"],
    ["guarded-writes", "recipes", "an application's traffic, `--election` and `--guards`"],
    ["queue-elements queue-order", "recipes", "enqueue and dequeue operations"],
    ["queue-remains", "recipes", "those, and a final read of the queue"],
    ["double-barrier", "recipes", "enter and leave operations"],
    ["membership current-members final-members", "paper", "join and leave operations, and lists of members"],
    ["configuration-order configuration-last", "paper", "the workload `configuration`"],
    ["unique-ids increasing-ids", "guide", "generate operations"],
    ["audits failed-multis final-balances", "guide", "the workload `multi`"],
    ["own-ephemerals-stay ephemerals-go", "guide", "the workload `sessions`"],
  ],
  Captures: [
    ["no-rollback", "consistency", "a capture"],
    ["resumed-sessions handshakes busy-sessions", "guide", "a capture with handshakes"],
    ["writes-across-servers", "paper", "several captures, and `--clock-error`"],
    ["one-epoch", "zab", "the traffic of several servers"],
  ],
  "Messages, disks and logs": [
    ["follows-zab", "zab", "the messages between real servers"],
    ["synced-acks", "zab", "those, and `--disk-events`"],
    ["logs-readable epochs zxid-order starts", "servers", "a server's data directory"],
    [
      "same-transaction prefixes-agree nothing-missing nothing-kept digests one-history",
      "zab",
      "the data directories of several servers",
    ],
    ["disks acknowledged-on-disk failed-writes unanswered-writes", "zab", "data directories, and a history"],
    ["nothing-forgotten", "zab", "server logs, and the last zxid of every voter"],
    ["restores", "servers", "snapshots, transaction logs, and Docker"],
    ["crash-states", "servers", "a run with failpoints and repairs"],
    ["checked-to-end", "servers", "a run that has met a harmful known defect"],
    ["repairs", "servers", "a run with disk faults"],
    ["server-logs warnings", "servers", "server logs"],
    ["serves", "servers", "server logs, or responses to `srvr`"],
    ["one-ensemble", "servers", "the files or the traffic of several servers"],
  ],
  "The test itself": [
    ["run-coverage", "zabcheck", "a run"],
    ["application", "zabcheck", "a run with `--app`"],
    ["coverage decoded", "zabcheck", "a capture"],
    ["files-read", "zabcheck", "the files of a diagnosis"],
    ["same-history same-verdict", "zabcheck", "a trace that an ensemble has replayed"],
  ],
};
