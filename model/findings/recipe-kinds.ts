/**
 * The rules of what clients build on znodes, one row for each. The value is its `Nature`: "data" if wrong
 * data on a server can cause the finding, and "conduct" if only wrong code can.
 */
export const recipeKinds = {
  // Locks and elections.
  /** Two clients held a lock, or led, at the same time. */
  "two-holders": "data",
  /** A client kept its role beside another one, although it could know that its session had ended. */
  "unaware-holder": "data",
  /** A guarded znode was written with an older token after a newer one. */
  "overlapping-writers": "data",
  /** A guarded znode changed while a client held the lock for reading. */
  "write-under-read-lock": "data",
  /** Two holders got the same fencing token. */
  "repeated-token": "data",
  /** A later holder did not get a greater fencing token. */
  "falling-token": "data",
  /** The guarded znode does not hold a list of tokens. */
  "malformed-tokens": "conduct",
  /** The tokens in the guarded znode do not increase. */
  "tokens-out-of-order": "data",
  /** The last token in the guarded znode is lower than before. */
  "guard-goes-back": "data",
  /** A program ended its process while its connection was healthy. */
  "unexpected-exit": "data",
  /** One departure woke several clients. */
  herd: "data",
  /** A client passed a barrier before all had arrived. */
  "barrier-passed-early": "data",
  /** An operation did not end after all faults were undone. */
  "no-progress": "data",

  // Queues and ids.
  /** An element came out of a queue that had not accepted it. */
  "dequeued-before-enqueue": "data",
  /** An element came out more often than it went in. */
  "repeated-dequeue": "data",
  /** An acknowledged element neither came out nor is left. */
  "lost-queue-element": "data",
  /** An element came out and is still in the queue. */
  "surviving-queue-element": "data",
  /** An element is left in a queue that had not accepted it. */
  "unexpected-queue-element": "data",
  /** An id was given twice. */
  "repeated-id": "data",
  /** An id is not greater than one that was given before it was requested. */
  "falling-id": "data",

  // Groups.
  /** A list has a member that had not begun to join. */
  "member-never-joined": "conduct",
  /** A list has a member that is absent from every state that the list may show. */
  "absent-member-listed": "data",
  /** A session sees a member again that had disappeared and has not joined again. */
  "member-returns": "data",
  /** No order of the joins and leaves explains some lists together. */
  "members-diverge": "data",
  /** A list lacks a member that had joined before, and whose lease cannot have expired. */
  "stale-members": "data",
  /** A final list lacks a member. */
  "missing-final-member": "data",
  /** A final list has a member that is gone. */
  "surviving-member": "data",

  // Lists, accounts and registers.
  /** A list has an element twice. */
  "repeated-list-element": "data",
  /** A list has an element whose append was refused. */
  "refused-list-element": "data",
  /** A final list lacks an acknowledged element. */
  "lost-list-element": "data",
  /** Neither of two reads of a list is a prefix of the other. */
  "lists-diverge": "data",
  /** An element comes after one whose append began after its own had ended. */
  "list-against-real-time": "data",
  /** A multi succeeded although its check must fail. */
  "accepted-failing-multi": "data",
  /** Balances that were read at one time have the wrong sum. */
  "wrong-sum": "data",
  /** A balance is below zero. */
  "negative-balance": "data",
  /** A final balance does not fit the transfers. */
  "wrong-final-balance": "data",
  /** The versions of a configuration do not follow the order of its writes. */
  "configuration-out-of-order": "data",
  /** A reader that has caught up lacks an acknowledged configuration. */
  "stale-configuration": "data",
  /** A read returned a value that had been replaced before it began. */
  "replaced-value": "data",
} as const;

export type RecipeKind = keyof typeof recipeKinds;

/** The rules for the nodes of a user's system, and for its operations. Their sentences name nodes and faults. */
export const nodeKinds = {
  /** The probes showed two leaders at the same time. */
  "two-leaders": "data",
  /** The probes showed no leader after all faults were undone. */
  "no-leader": "data",
  /** A node exited with an error. */
  "node-failed": "data",
  /** A node did not connect again after all faults were undone. */
  "node-missing": "data",
  /** The verify command exited with an error. */
  "verify-failed": "data",
  /** A node got a role with a fencing token that is not above another node's. */
  "stale-token": "data",
  /** A final read of a set lacks an acknowledged element. */
  "lost-element": "data",
  /** A read of a set lacks an element that was acknowledged before it began. */
  "stale-element": "data",
  /** A read of a set lacks an element that an earlier read had. */
  "vanished-element": "data",
  /** A set has an element that nobody has added, or whose addition failed. */
  "unexpected-element": "data",
  /** A counter is below its acknowledged additions. */
  "counter-too-low": "data",
  /** A counter is above all additions that may have happened. */
  "counter-too-high": "data",
} as const;

export type NodeKind = keyof typeof nodeKinds;
