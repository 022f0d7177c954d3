import type { ServerDefect } from "../defect.ts";
import { nullPointer } from "../fragments.ts";

export const lateRevalidation: ServerDefect = {
  id: "late-revalidation",
  summary:
    "An observer master's thread that outlives its term throws a NullPointerException when it forwards a session to the next leader.",
  impact: "none",
  needs: "observerMasterPort, and a resumed session at the end of a term",
  harmless: "the observer has already lost its master, and its client resumes the session later",
  experiment: {
    on: ["3.10.0"],
    shows:
      "Byteman holds that thread until the follower is about to connect to its next leader. The client's connection to the observer is closed before the exception. The thread ends, the observer joins again, and the client resumes its session there.",
  },
  method: "ObserverMaster.revalidateSession",
  since: ["3.6.0"],
  fixedIn: [],
  proposal: "an observer master forwards only to the leader of its own term",
  logPatterns: [
    {
      kind: "known-exception",
      pattern: nullPointer(/leaderOs|sender/, /(Learner\.\w+, )+ObserverMaster\.revalidateSession\b/),
      summary: "It forwarded an observer's session before it had a connection to its leader.",
      toleratedAs: "shutdown",
    },
  ],
};
