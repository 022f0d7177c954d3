import type { DefectFinding } from "../../../results/index.ts";

export const unwrittenEpoch: DefectFinding = {
  id: "unwritten-epoch",
  title: "A leader that cannot write acceptedEpoch leads that epoch anyway",
  narrative: [
    "L is elected. The thread that serves A completes the quorum, and fails to write `acceptedEpoch`.",
    "That thread ends. But the epoch is already marked as decided, so L continues.",
    "L leads the epoch with B, and commits a write. A has never heard of the epoch.",
    "B is cut off, and L is elected with A. Neither has accepted the epoch, so L proposes it a second time.",
    "Another write gets the zxid of the first.",
    "B returns with that zxid, and seems to be up to date. It never gets the second write.",
  ],
  places: [
    {
      file: "server/quorum/Leader",
      method: "getEpochToPropose",
      release: "3.9.5",
      line: 1475,
      says: "`getEpochToPropose` clears the flag before the write that can fail.",
    },
  ],
  fix: "The leader must write the epoch before it clears `waitingForNewEpoch`, and end its term if that fails.",
  likelihood:
    "Very rare. One write of a small file must fail, in a follower's thread, while the leader's later writes succeed.",
  related: "ZOOKEEPER-2307 fixed the order of memory and disk inside `setAcceptedEpoch`.",
};
