import type { ServerDefect } from "../defect.ts";

export const zookeeper4846: ServerDefect = {
  id: "ZOOKEEPER-4846",
  summary:
    "After a restart from a fuzzy snapshot, a new znode has the ACL of another one, or none, and the server may fail.",
  impact: "replicas diverge",
  needs: "a new ACL during a snapshot, and a restart",
  method: "DataTree.createNode",
  fixedIn: ["3.8.5", "3.9.4"],
  mechanisms: [
    {
      trigger: "snapshot-lacks-acl",
      symptoms: [
        "restore-failed",
        "restore-differs",
        "snapshot-differs-from-log",
        "refuses-missing-acl",
        "acl-missing",
      ],
    },
    { trigger: "restart", symptoms: ["acl-missing", "refuses-missing-acl"] },
    { trigger: "snap", symptoms: ["acl-missing"] },
  ],
  logPatterns: [
    {
      kind: "refuses-missing-acl",
      pattern: /Failed to fetch acls for \d[\s\S]{0,1500}?ZKDatabase\.loadDataBase/,
      summary: "Its replay needs an ACL that is not in its table, and it refuses to start.",
      preventsStart: true,
    },
    {
      kind: "acl-missing",
      pattern: /ACL not available for long \d|Failed to fetch acls for \d/,
      summary: "A znode refers to an ACL that is not in its table.",
    },
  ],
};
