import type { DefectFinding } from "../../../results/index.ts";

export const zookeeper4689: DefectFinding = {
  id: "ZOOKEEPER-4689",
  title: "A server cannot start from a snapshot during which an ACL was replaced",
  narrative: [
    "A server begins a snapshot, and writes its table of ACLs.",
    "Clients write /a. Then they give it an ACL that is new to the table, by setACL or by creating it again.",
    "The snapshot gets /a with the id of the new ACL.",
    "The server restarts. To replay the first write, it looks that id up, and fails. Every later start fails, too.",
    "If the replay has given that id to the ACL of /b by then, the server starts. Replacing the ACL of /a then removes that of /b.",
  ],
  places: [
    {
      file: "server/ReferenceCountedACLCache",
      method: "addUsage",
      release: "3.9.5",
      line: 174,
      says: "An id that the table lacks is neither counted nor reserved, so the replay can give it to another ACL.",
    },
    {
      file: "server/DataTree",
      method: "setData",
      release: "3.9.5",
      line: 636,
      says: "A write looks up the ACL for its watch events, also in a replay. So do `createNode` and `deleteNode`.",
    },
  ],
  fix: "The ids in a snapshot's znodes must be reserved, and a replay must tolerate an id without an ACL until a later transaction replaces it.",
  likelihood:
    "Plausible where new ACLs are frequent, such as one for each user or job. It cannot happen while the set of ACLs in use stays the same.",
  related:
    "ZOOKEEPER-3306 and ZOOKEEPER-4846 restore the ACL when the znode's create is replayed. Pull request 2425 proposes a fix for the rest.",
};
