import type { DefectFinding } from "../../../results/index.ts";

export const staleChildren: DefectFinding = {
  id: "stale-children",
  title: "A delete gets NotEmpty after the session of the last child has ended",
  narrative: [
    "A znode's only child is ephemeral, and its session ends.",
    "The leader prepares the end of that session. It notes that the child is gone, but still counts it for the parent.",
    "Before that transaction is applied, another client deletes the parent.",
    "The leader orders the delete after the end of the session, and refuses it with NotEmpty.",
  ],
  places: [
    {
      file: "server/PrepRequestProcessor",
      method: "pRequest2Txn",
      release: "3.9.5",
      line: 601,
      says: "For a closeSession, the parent's outstanding change keeps its count of children.",
    },
  ],
  fix: "The end of a session must lower the count of each parent, as a delete does.",
  likelihood:
    "It needs no fault, but a delete within the time of one commit. No data are harmed, and a later delete succeeds.",
  related: "The same method kept the old ACL in the outstanding change of a setACL, until 3.9.7.",
};
