import type { DefectFinding } from "../../../results/index.ts";

export const lateProposal: DefectFinding = {
  id: "late-proposal",
  title: "A re-elected leader proposes a write of its last term, and all followers exit",
  narrative: [
    "The leader's PrepRequestProcessor gives a write its zxid, and then pauses.",
    "The leader loses its quorum. It does not wait for that thread, and is elected again.",
    "The thread continues. The new Leader proposes the write with the zxid of the old epoch.",
    "The followers log it. The leader does not, because the log thread of its last term has ended.",
    "The leader commits its next write. That is not the next proposal of the followers, so each exits with code 12.",
  ],
  places: [
    {
      file: "server/PrepRequestProcessor",
      method: "shutdown",
      release: "3.9.5",
      line: 1038,
      says: "It asks the thread to end, and does not wait for it.",
    },
    {
      file: "server/quorum/ProposalRequestProcessor",
      method: "processRequest",
      release: "3.9.5",
      line: 85,
      says: "It looks up the server's current Leader, which may be that of a later term.",
    },
  ],
  fix: "A ProposalRequestProcessor must keep the Leader of its own term, or Leader.propose must refuse a zxid of another epoch.",
  likelihood:
    "One thread must pause for a whole election while the others run. In the nightly run that met it, that election took 0.7 s.",
};
