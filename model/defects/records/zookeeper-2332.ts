import type { ServerDefect } from "../defect.ts";

export const zookeeper2332: ServerDefect = {
  id: "ZOOKEEPER-2332",
  summary: "A server whose last transaction log is empty refuses to start.",
  impact: "cannot restart",
  needs: "a full disk, or a crash, when a new log begins",
  seenOn: ["3.8.7"],
  method: "FileTxnLog.FileTxnIterator.goToNextLog",
  fixedIn: ["3.9.3"],
  patch: { rules: "2332", does: "a server deletes the empty logs at the end when it loads its database" },
  mechanisms: [
    { trigger: "disk-error", symptoms: ["refuses-empty-log"] },
    { trigger: "restart", symptoms: ["refuses-empty-log"] },
  ],
  logPatterns: [
    {
      kind: "refuses-empty-log",
      pattern: /Unable to run quorum server[\s\S]{0,900}?[Cc]aused by:? java\.io\.EOFException/,
      summary: "A transaction log lacks its header, and it refuses to start.",
      preventsStart: true,
    },
  ],
};
