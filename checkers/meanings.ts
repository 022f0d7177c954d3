import type { Verdict } from "./verdict.ts";

/**
 * What each property promises, in one sentence for people who see its name for the first time. Checks of servers' files and
 * logs provide their own.
 */
const meanings: { readonly [property: string]: string } = {
  // ZooKeeper's promises (zookeeper/)
  "acknowledged-writes": "A write that was acknowledged, or that somebody has read, is never lost.",
  "writes-linearizable":
    "All writes take effect one after the other, each between its request and its answer.",
  "reads-from-snapshot":
    "An answer shows all znodes as they were after the last transaction that its server had applied.",
  "session-order": "A session never sees older data than before.",
  "single-system-image":
    "A session never sees older data than before, even after it moves to another server.",
  "client-order": "The writes of one client take effect in the order in which it sent them.",
  "session-order-by-version": "The version of a znode never falls while one session looks at it.",
  "never-from-the-future": "No answer shows a write that had not happened yet.",
  "synced-reads": "A read after a sync shows all that was written before. ZooKeeper does not promise this.",
  staleness: "A plain read may be stale, but not by more than the given bound.",
  multi: "The operations of a multi take effect together or not at all.",
  ephemerals: "An ephemeral znode lives as long as its session.",
  "session-end": "A session that has ended does nothing any more, and it does not end before its timeout.",
  "sequential-nodes": "Each sequential znode gets a greater number than its siblings before it.",
  watches: "A watch reports every change once, in order, and before its client can read the change.",
  "final-agreement": "When all faults are undone and nobody writes, all servers show the same.",

  // what clients were answered, without zxids (recipes/by-search.ts)
  "writes-by-search":
    "Some order of the writes to each znode explains all their answers and the final reads.",
  "cas-by-search": "Some order of the compare-and-sets explains all their answers and the final reads.",
  "set-by-search": "Some order of the additions and removals explains all their answers and the final reads.",
  linearizable: "Some order of the operations explains all answers, and respects real time.",
  recovery: "Every server serves again once all faults are undone.",
  progress: "Nobody waits forever once all faults are undone.",

  // recipes (recipes/)
  "mutual-exclusion": "No two clients hold a lock that excludes each other.",
  "guard-writers": "Only one holder of a lock at a time writes to what the lock guards.",
  "guard-readers": "Nobody writes to what a lock guards while others hold the lock for reading.",
  "no-herd": "When a client leaves a queue, only the next one is woken.",
  "queue-elements": "Each element comes out of the queue once, and none is lost.",
  "queue-order": "Elements come out in the order in which they were put in.",
  "queue-remains": "What is left in the queue was put in and has not come out.",
  "unique-ids": "No id is given twice.",
  "increasing-ids": "An id that is asked for later is greater.",
  "double-barrier": "Nobody enters or leaves a barrier before all others are there.",
  membership: "A list of members has everybody who has joined, and nobody who has left.",
  "current-members": "A list shows every member that joined before it, and whose lease cannot have expired.",
  "current-reads": "A read shows every write that ended before the read began.",
  "final-members": "In the end each list of members shows who is there.",
  "configuration-order": "Nobody reads an older configuration after a newer one.",
  "configuration-last": "In the end everybody has the configuration that was published last.",
  "list-order": "Everybody sees a list grow in the same order.",
  "list-nothing-lost": "Every element whose append was acknowledged stays in its list.",
  audits: "Transfers between accounts never change the sum of all balances.",
  forgeries: "A multi whose check fails changes nothing.",
  "final-balances": "Every acknowledged transfer is in the final balances once.",
  "own-ephemerals-stay": "A session finds the ephemeral znodes that it created.",
  "ephemerals-go": "Ephemeral znodes are gone when their session has ended.",
  "one-lowest-candidate": "At any time one candidate has the lowest number.",
  "leader-was-lowest": "A client leads only after its candidate had the lowest number.",
  "fencing-tokens": "The guarded znode accepts the tokens of leaders in increasing order only.",
  "one-holder": "One program at a time leads, or holds the lock, as far as programs can know.",
  "tokens-rise": "A client that asks later for leadership or for the lock gets a greater fencing token.",
  "zombie-leaders":
    "An older leader may not know yet that it was replaced. This is counted and breaks no promise.",
};

/** Adds the property's meaning to a verdict. Leaves the verdict unchanged if it already has one, or if none is listed. */
export function withMeaning(verdict: Verdict): Verdict {
  const meaning = verdict.meaning ?? meanings[verdict.name.replace(/-by-(?:names|versions)$/, "")];
  return meaning === undefined ? verdict : { ...verdict, meaning };
}
