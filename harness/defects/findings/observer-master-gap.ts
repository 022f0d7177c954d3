import type { DefectFinding } from "../../../results/index.ts";

export const observerMasterGap: DefectFinding = {
  id: "observer-master-gap",
  title: "An observer skips the transactions that its observer master has received in a synchronization",
  narrative: [
    "A joins its leader, and receives a write between NEWLEADER and UPTODATE.",
    "A starts its ObserverMaster. It has not applied that write yet.",
    "The observer joins A, and gets all that A has applied.",
    "A applies the write, and does not forward it. It forwards the next one, so the observer's log has a hole.",
  ],
  places: [
    {
      file: "server/quorum/Follower",
      method: "followLeader",
      release: "3.9.5",
      line: 115,
      says: "The ObserverMaster is made after the synchronization, and learns only of later proposals.",
    },
    {
      file: "server/quorum/ObserverMaster",
      method: "startForwarding",
      release: "3.9.5",
      line: 293,
      says: "It looks for a gap only if it has already forwarded a transaction.",
    },
  ],
  fix: "A follower should accept observers only after it has applied its synchronization, or give those proposals to its ObserverMaster.",
  likelihood:
    "The window is short, but an observer that has lost its master retries until that port opens. Two searches for failpoints with one seed left such holes.",
  related: "In `observer-sync`, it is the observer that serves before it has applied its synchronization.",
};
