export const historyTolerances = {
  "long waits for a write": {
    checks: "availability",
    reason: "Servers wait for a silent leader, and the first round of an election can fail.",
    bound:
      "syncLimit + 2 × (initLimit + the election's interval + 200 ms) + 1.5 s for the client; an observer gets another initLimit and its own delays",
    isExcuse: false,
    tests: ["availability", "a server answers a write within its timeouts"],
    inPieces: ["availability", "frequent faults of a follower do not hide a silent server"],
  },
  "outages during faults": {
    checks: "availability",
    reason:
      "A server with a fault, or without a quorum, need not answer. A slow or half connected server can lead, and a lost one can end an election.",
    bound:
      "until the server and a quorum listen, reach each other and have no fault, and all others are silent or follow a lasting leader",
    isExcuse: false,
    tests: ["availability", "half of the voters are not a quorum"],
  },
  "waits for a retransmission": {
    checks: "availability",
    reason: "TCP and the election double their intervals while a link has a fault.",
    bound: "as long again as the link had faults, at most 120 s, and cnxTimeout",
    isExcuse: false,
    tests: ["availability", "after a partition, TCP may wait as long again, and cnxTimeout"],
    inPieces: ["availability", "partitions in quick succession are one backoff"],
  },
  "outages on a busy machine": {
    checks: "availability",
    reason: "The servers waited for a processor or the disk, or zabcheck stood still.",
    bound: "the measured delay, and at most half of the outage's other bound",
    isExcuse: true,
    tests: [
      "availability",
      "the time in the run queue does not count",
      "a machine that adds more than half of the bound leaves the outage undecided",
    ],
    inPieces: ["availability", "short delays of the machine do not hide a long outage"],
  },
  "slow responses on a busy machine": {
    checks: "lone-client",
    reason: "The servers waited for a processor or the disk, or zabcheck stood still.",
    bound: "the measured delay, beyond 2 s and flushDelay",
    isExcuse: true,
    tests: ["lone-client", "a busy machine explains as much as was measured"],
    inPieces: ["lone-client", "short delays of the machine do not hide a stall"],
  },
  "expiries near faults": {
    checks: "session-lease",
    reason: "A fault can keep the leader from hearing of a session.",
    bound:
      "two session timeouts after the fault was undone; not if writes flowed through the session's server all along",
    isExcuse: false,
    tests: ["leases-in-runs", "a fault within two timeouts is an excuse, and a later one is not"],
    inPieces: "instant",
  },
  "ends of local sessions": {
    checks: "session-lease",
    reason: "Only the server that opened a local session knows it, and only until its next election.",
    bound:
      "a session without a connection that has never moved or owned a znode, unless the history shows that its server opens global sessions",
    isExcuse: false,
    tests: ["leases", "a session that has left its server may have been local"],
  },
  "slightly late expiries": {
    checks: "session-lease",
    reason: "A leader rounds a timeout up to a tick, a new leader starts it again, and a read may be stale.",
    bound:
      "two timeouts of silence in one epoch, and then 2 s until a write or 12 s until a sync; time under faults does not count",
    isExcuse: true,
    tests: ["leases", "a silent session ends within two timeouts and 2 s"],
    inPieces: ["checkers/histories/zookeeper/testing/rules/leases.txt", "the silence around it is summed"],
  },
  "expiries after a close": {
    checks: "session-lease",
    reason: "A close looks like an expiry to everybody else.",
    bound: "one session for each close that was sent at most 1 s after the expiry was seen",
    isExcuse: false,
    tests: ["sessions", "but not long before it tried that", "a close without a session ends only one"],
    inPieces: "instant",
  },
  "slightly early expiries": {
    checks: "session-lease",
    reason: "A server starts the timeout before its client notes the connection.",
    bound: "1 s (`expirySlackMs`)",
    isExcuse: true,
    tests: ["sessions", "a session lives for its timeout, less a second of slack"],
    inPieces: "instant",
  },
  "expiries after half a timeout": {
    checks: "session-lease",
    reason: "The leader hears of a request late, and traffic does not show when.",
    bound:
      "a silence of at least half the timeout (2 s without the handshake), unless a write shows that the leader has heard of the session since",
    isExcuse: true,
    tests: ["partial", "a session may expire after half its timeout of silence"],
    inPieces: "instant",
  },
  "late closes and refusals": {
    checks: "client-order",
    reason: "A refused write changes nothing, and a leader accepts a close through any server.",
    bound: "one transaction for each unanswered request that is refused, or that closes its session",
    isExcuse: false,
    tests: ["log-transactions", "a late write may be refused", "a late write is refused only once"],
  },
  "stale reads": {
    checks: "staleness",
    reason: "A server answers reads from its own tree, and ZooKeeper promises only timeliness.",
    bound:
      "in a run that starts its servers, initLimit + syncLimit + 30 s, summed over the times without a fault; elsewhere 60 s, after which the verdict is `unknown`",
    isExcuse: false,
    tests: [
      "order",
      "a server catches up in time after the last fault",
      "without the settings, a read may be stale by 60 s",
    ],
    inPieces: [
      "checkers/histories/zookeeper/testing/rules/order.txt",
      "frequent faults do not hide a server that never catches up",
    ],
  },
  "stale syncs of leaders": {
    checks: "synced-reads",
    reason: "A leader may answer a sync before it has applied what it has committed.",
    bound: "the server that has said that it leads, and 12 s of service without the same write",
    isExcuse: true,
    tests: ["order", "a leader does not miss a write for more than 12 s of service"],
    inPieces: [
      "checkers/histories/zookeeper/testing/rules/order.txt",
      "a leader does not miss a write for more than 12 s of service",
    ],
  },
  "stale syncs of deposed leaders": {
    checks: "synced-reads",
    reason: "A sync asks no quorum (ZOOKEEPER-1675). Each such read is a warning.",
    bound: "only writes of later epochs, and the `timelinessMs` of stale reads",
    isExcuse: true,
    tests: [
      "checkers/histories/zookeeper/guarantees/synced-reads.test.ts",
      "a deposed leader answers syncs only for a while",
      "a later epoch does not excuse",
    ],
  },
  "final counts of children": {
    checks: "final-agreement",
    reason: "A session may end between two final reads.",
    bound: "cversion, numChildren and pzxid, unless both responses have the same zxid",
    isExcuse: false,
    tests: ["lost-writes", "final counts of children differ only across a transaction"],
  },
  "errors of sessions and settings": {
    checks: "writes-linearizable reads-from-snapshot",
    reason: "Errors such as SessionMoved and ThrottledOp say nothing about the tree.",
    bound:
      "10, or half of each server's reads or writes. The request has no effect, and known settings must allow the error. `session-end` demands a move for SessionMoved, and `session-lease` judges SessionExpired, if they see the handshakes",
    isExcuse: true,
    tests: [
      "sessions",
      "10 errors of sessions and settings are few",
      "more of them must not be the majority",
    ],
  },
  "refusals during faults": {
    checks: "writes-linearizable reads-from-snapshot",
    reason:
      "A server without a leader, or without the session, answers with such errors until the fault ends.",
    bound: "the same errors, for requests that overlap a fault",
    isExcuse: false,
    tests: [
      "sessions",
      "any number of requests may be refused during a fault",
      "more of them must not be the majority",
    ],
  },
  "writes of ended sessions": {
    checks: "transactions",
    reason: "A leader takes an unknown session for a follower's local one.",
    bound:
      "only if local sessions may be enabled, and no ephemeral znode; `session-end` reports a success after the client knew of the end",
    isExcuse: false,
    tests: ["log-transactions", "an ended session passes for a local one, which owns no znode"],
  },
  "changes by other clients": {
    checks: "transactions",
    reason: "Other clients may share the ensemble.",
    bound: "no session of the history, no znode that it has created, and no child of one",
    isExcuse: false,
    tests: ["log-transactions", "other clients change only their own znodes"],
  },
  "deletions of unused containers": {
    checks: "transactions",
    reason: "The setting maxNeverUsedIntervalMs allows them.",
    bound: "only childless containers, and only if the servers or the clients are not ours",
    isExcuse: false,
    tests: [
      "log-foreign-clients",
      "a setting may let the leader collect an unused container",
      "no setting lets it collect a persistent znode",
    ],
  },
  "writes within the clocks' error": {
    checks: "writes-across-servers",
    reason: "The captures of two servers have different clocks.",
    bound: "`--clock-error`",
    isExcuse: false,
    tests: ["partial", "beyond the clocks' error, a write follows the writes of other servers"],
  },
  "overlaps of epochs": {
    checks: "one-epoch",
    reason: "A server without a quorum serves until syncLimit has passed.",
    bound:
      "12 s of service by all servers together, in which a pause counts as 6 s at most; responses during faults do not count",
    isExcuse: false,
    tests: ["partial", "an old epoch is served for 12 s at most"],
    inPieces: [
      "checkers/histories/zookeeper/testing/rules/partial.txt",
      "servers that take turns do not hide an old epoch",
    ],
  },
  "names repeated within an epoch": {
    checks: "no-rollback",
    reason: "An unseen client may have recreated the parent, and a restore begins a new epoch.",
    bound: "one epoch; `writes-linearizable` demands an unseen transaction in between",
    isExcuse: false,
    tests: ["partial", "only a new epoch makes a repeated name a sign of a restore"],
  },
  "events under way": {
    checks: "watches",
    reason: "An event may still be on its way when the connection or the history ends.",
    bound: "until the connection's first message from after the change",
    isExcuse: false,
    tests: ["log-watches", "an event may be under way until the next message"],
  },
  "events of older watches": {
    checks: "watches",
    reason: "A watch may be older than the history.",
    bound: "one event for each change, on a connection whose handshake an excerpt lacks",
    isExcuse: false,
    tests: ["watches", "in an excerpt, the watch may be older, unless the connection is new"],
  },
  "events of unseen setWatches": {
    checks: "watches",
    reason: "A setWatches that the history lacks may report missed changes.",
    bound: "until the first zxid on a connection whose handshake an excerpt lacks",
    isExcuse: false,
    tests: ["partial", "an unseen setWatches reports changes only before the first response"],
  },
  "events of unanswered requests": {
    checks: "watches",
    reason: "A request without a response may have set its watch.",
    bound: "one event for each one-shot watch",
    isExcuse: false,
    tests: ["watches", "each unanswered request explains one event"],
  },
} as const;
