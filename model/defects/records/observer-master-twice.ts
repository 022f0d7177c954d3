import type { ServerDefect } from "../defect.ts";

export const observerMasterTwice: ServerDefect = {
  id: "observer-master-twice",
  summary:
    "An observer that joins its observer master during a commit gets that transaction twice: in its DIFF, and in an INFORM. It then joins again.",
  impact: "unavailable",
  needs: "observerMasterPort, and an observer that joins between two statements of a follower",
  seenOn: ["3.10.0"],
  tried:
    '`run leader-election --vary --faults partition` can meet it. The observer logs "DIFF sync got proposal" with the zxid that it queued last, and `server-logs` is then `unknown`.',
  method: "Follower.processPacket",
  since: ["3.6.0"],
  fixedIn: [],
  proposal: "a follower commits and calls `ObserverMaster.proposalCommitted` under one lock",
};
