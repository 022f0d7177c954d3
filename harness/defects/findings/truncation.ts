import type { DefectFinding } from "../../../results/index.ts";

export const truncation: DefectFinding = {
  id: "truncation",
  title: "TRUNC to the start of an epoch keeps the first transaction of that epoch",
  narrative: [
    "L leads epoch 3, in which nobody has written yet. B joins late, and gets a snapshot with the zxid 3:0.",
    "A client writes 3:1. Only L logs it, and L is cut off.",
    "A and B elect B. Its last zxid is 3:0, and its `committedLog` is empty.",
    "L joins B before B has a quorum. B sends TRUNC 3:0.",
    "No transaction has the zxid 3:0. L's iterator stops after the next one, 3:1, and L cuts its log behind it.",
    "L loads its database again, with 3:1.",
    "L serves a write that A and B do not have, until it gets a snapshot from a leader.",
  ],
  places: [
    {
      file: "server/persistence/FileTxnLog",
      method: "truncate",
      release: "3.9.5",
      line: 489,
      says: "`truncate` cuts at the iterator's position, and assumes that it has just read `zxid`.",
    },
    {
      file: "server/persistence/FileTxnLog",
      method: "FileTxnIterator",
      release: "3.9.5",
      line: 656,
      says: "The iterator has read the first transaction that is not older, which may be newer.",
    },
  ],
  fix: "`truncate` must remove every transaction above the zxid, also if the log has none with exactly that zxid.",
  likelihood:
    "Rare. It needs a snapshot in an epoch without writes, the loss of the leader during the first write, and that leader's return within the next synchronization. An ensemble with few writes that restarts often is most exposed.",
};
