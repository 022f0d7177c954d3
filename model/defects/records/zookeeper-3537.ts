import type { ServerDefect } from "../defect.ts";

export const zookeeper3537: ServerDefect = {
  id: "ZOOKEEPER-3537",
  summary:
    "A server keeps looking although its leader has just told it that it leads, and joins only after further votes.",
  impact: "unavailable",
  needs: "a quorum in which some servers have ended the election, and others have not",
  seenOn: ["3.5.10"],
  method: "FastLeaderElection.lookForLeader",
  fixedIn: ["3.6.0"],
  patch: { rules: "3537", does: "a server counts its leader's word at once" },
};
