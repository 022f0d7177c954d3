import type { DefectFinding } from "../../../results/index.ts";

export const lateCollection: DefectFinding = {
  id: "late-collection",
  title: "A leader deletes a TTL znode that a client has just renewed",
  narrative: [
    "The leader lists the TTL znodes that have expired.",
    "A client writes one of them, and the write succeeds.",
    "The leader deletes that znode, long before its new TTL is over.",
  ],
  places: [
    {
      file: "server/ContainerManager",
      method: "checkContainers",
      release: "3.9.5",
      line: 128,
      says: "It makes the list once, and then requests the deletions one by one, with pauses.",
    },
    {
      file: "server/PrepRequestProcessor",
      method: "pRequest2Txn",
      release: "3.9.5",
      line: 329,
      says: "It checks that the znode has no children, but not that it is still expired.",
    },
  ],
  fix: "The request should carry the mzxid that the leader has seen, and fail if the znode has another.",
  likelihood: "It needs a renewal that comes late. The window grows with the number of expired znodes.",
  related: "A container that a client has deleted and created again can be hit in the same way.",
};
