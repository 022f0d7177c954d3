import { type NodeKind, type RecipeKind, nodeKinds, recipeKinds } from "./recipe-kinds.ts";

/**
 * The possible cause of a finding.
 *
 * - "data": correct code on wrong data can cause it, such as a server that has lost a transaction, or has
 *   kept one that was never committed.
 * - "conduct": wrong data cannot explain it, so the code that ran must be at fault.
 */
export type Nature = "data" | "conduct";

/** The rules of ZooKeeper's own guarantees, one row for each. */
export const guaranteeKinds = {
  // Writes.
  /** No server shows a write that was acknowledged. */
  "lost-write": "data",
  /** Some servers lack a write that was acknowledged. */
  "missing-write": "data",
  /** Responses lack a write that was never acknowledged, but that another response has shown. */
  "lost-observed-write": "data",
  /** The result of a write does not follow from the writes before it. */
  "wrong-write-result": "data",
  /** A write's zxid is not above that of a write that was acknowledged before it began. */
  "write-against-real-time": "conduct",
  /** A write's zxid is not above that of a read that ended before it began. */
  "write-behind-read": "conduct",
  /** Two writes were acknowledged with the same zxid. */
  "repeated-zxid": "conduct",
  /** Two acknowledged writes of a session took effect in the wrong order. */
  "reordered-writes": "conduct",
  /** An unanswered write took effect after one that its session sent later. */
  "late-write": "conduct",
  /** A late write that was unanswered, and took effect after its session had ended. */
  "late-write-after-end": "conduct",
  /** A late write that was unanswered, after its session had returned to the server that got it. */
  "late-write-after-return": "conduct",
  /** The log has one request twice. */
  "repeated-write": "conduct",
  /** A write gave a znode the version -1, which no conditional write can name. */
  "version-minus-one": "conduct",
  /** The name of a sequential znode has no number. */
  "missing-sequence-number": "conduct",
  /** Two sequential siblings have the same number. */
  "repeated-sequence-number": "data",
  /** A sequential znode has a lower number than an earlier sibling. */
  "falling-sequence-number": "data",
  /** No order of the operations on one object explains their results. */
  "not-linearizable": "data",

  // Reads.
  /** A read does not show the tree at its zxid. */
  "wrong-read": "data",
  /** A response shows data, or the name of a child, that no client tried to write there. */
  "unwritten-data": "conduct",
  /** A Stat or a watch event shows a transaction that no request explains. */
  "unrequested-change": "data",
  /** A Stat has a zxid above that of its response. */
  "stat-from-the-future": "data",
  /** A Stat contradicts itself, or the data or children that come with it. */
  "inconsistent-stat": "conduct",
  /** Two Stats give one transaction different times. */
  "times-differ": "conduct",
  /** The final reads of two servers differ. */
  "replicas-diverge": "data",
  /** A plain read is older than the given bound. */
  "stale-read": "conduct",
  /** A read after a sync misses a write of a later epoch. Its leader was deposed, so this is legal. */
  "stale-sync": "conduct",
  /** A read after a sync misses a write of its own epoch, and no lag of the leader explains that. */
  "stale-sync-in-epoch": "conduct",

  // Sessions.
  /** A session gets a response with an older zxid than before, from the same server. */
  "session-goes-back": "conduct",
  /** A session that has moved gets a response with an older zxid than it had seen. */
  "stale-after-move": "conduct",
  /** A server kept serving an epoch long after a newer one had begun. */
  "two-epochs": "conduct",
  /** A session wrote a guarded znode while it did not own the application's election or lock. */
  "unguarded-write": "data",
  /** A session overwrote a guarded znode that another one had written since it read it. */
  "lost-update": "data",
  /** A session sees a lower version of a znode than before. */
  "version-goes-back": "data",
  /** An operation succeeded although its session had ended. */
  "success-after-session-end": "data",
  /** A session expired less than its timeout after it was opened. */
  "early-expiry": "data",
  /** A new session got the id of one that was connected. */
  "repeated-session-id": "conduct",
  /** A server answered with SessionMoved, although the session has had only one connection. */
  "unmoved-session": "conduct",
  /** A check had to skip or forgive most cases, in all or of one server. */
  "mostly-refused": "conduct",
  /** A session expired although the leader must have heard of it in time. */
  "live-session-expired": "data",
  /** A session still owns a znode long after its timeout of silence. */
  "late-expiry": "data",
  /** An ephemeral znode exists after the end of its session. */
  "surviving-ephemeral": "data",
  /** An ephemeral znode is gone while its session lives. */
  "missing-ephemeral": "data",
  /** A server resumed a session with a wrong password. */
  "wrong-password-accepted": "conduct",
  /** A server has read more requests of one connection than globalOutstandingLimit allows. */
  "no-back-pressure": "conduct",
  /** A server without a leader accepted a global session. */
  "leaderless-session": "conduct",
  /** An ephemeral znode was refused because its local session was not made global. */
  "session-not-upgraded": "conduct",

  // Watches.
  /** A response shows a change that a watch has not reported. */
  "missed-watch-event": "data",
  /** A watch that was set again did not report what had changed in between. */
  "missed-change-on-reconnect": "data",
  /** No watch of the connection explains an event. */
  "unexpected-watch-event": "data",
  /** An event reports a change that its transaction did not make. */
  "watch-event-without-change": "data",
  /** An event was sent more often than its change was made. */
  "repeated-watch-event": "conduct",
  /** An event has no zxid, although its server sends them. */
  "watch-event-without-zxid": "conduct",
  /** An event came before the request of its change. */
  "early-watch-event": "conduct",
  /** An event came after a response that shows its change. */
  "late-watch-event": "conduct",
  /** Events came against the order of their zxids. */
  "reordered-watch-events": "conduct",
  /** A response is older than an event that came before its request. */
  "response-behind-watch-event": "conduct",
  /** A child watch misses the deletion of its znode, or repeats what a data watch has reported. */
  "wrong-child-watch": "conduct",
  /** A request to remove a one-shot watch removed half of a persistent one. */
  "half-removed-watch": "conduct",
  /** checkWatches confirmed a watch that the connection does not have. */
  "foreign-watch": "conduct",
  /** A server keeps the watches of connections that have ended. */
  "leaked-watches": "conduct",
  /** The same, but each of those watches belongs to a read that was unanswered when its connection ended. */
  "watch-after-close": "conduct",

  // A history beside the servers' transaction logs.
  /** The leader logged another transaction than the request demands. */
  "wrong-transaction": "data",
  /** The leader deleted a znode that is not a used, empty container, and whose TTL has not passed. */
  "wrong-collection": "data",
  /** The leader accepted a write beyond a hard quota. */
  "ignored-quota": "data",
  /** The outcome of a write fits only the ACL from before a setACL that may still have been in flight. */
  "stale-acl": "conduct",
  /** A delete got NotEmpty for children whose session had just ended. */
  "stale-children": "conduct",
  /** A hard quota was applied to the count from before a write that may still have been in flight. */
  "stale-quota": "conduct",
  /** The leader deleted a znode that had been due only until a recent write renewed or replaced it. */
  "late-collection": "conduct",
  /** A response has a zxid that the ensemble has not committed. */
  "uncommitted-zxid": "data",
  /** The response to a write does not come from a transaction. */
  "unlogged-write": "data",
  /** The result of a create in a multi lacks its Stat. */
  "multi-without-stat": "conduct",
  /** exists showed a Stat to a client that may not read the znode. */
  "exists-without-permission": "conduct",

  // Connections.
  /** A server answered a request before an earlier one of the same connection. */
  "skipped-response": "conduct",
  /** A server sent bytes that cannot be decoded, or a response to no request. */
  "malformed-response": "conduct",
  /** A command of the admin server fails or hangs, although its server serves. */
  "admin-command-fails": "conduct",
  /** A server answered no write for too long, although it and a quorum had no fault. */
  unavailable: "conduct",
  /** The only client of an ensemble without faults waited too long for a response. */
  "stalled-request": "conduct",
} as const;

export type GuaranteeKind = keyof typeof guaranteeKinds;

export type HistoryFindingKind = GuaranteeKind | RecipeKind | NodeKind;

/** The rules that a history of clients can break. */
export const historyKinds: { readonly [kind in HistoryFindingKind]: Nature } = {
  ...guaranteeKinds,
  ...recipeKinds,
  ...nodeKinds,
};
