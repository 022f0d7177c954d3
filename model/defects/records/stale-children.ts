import type { ServerDefect } from "../defect.ts";
import { selfEvident } from "../triggers.ts";

export const staleChildren: ServerDefect = {
  id: "stale-children",
  summary:
    "A leader refuses to delete an empty znode with NotEmpty while the end of the session that owned its last child is in flight.",
  impact: "wrong outcome",
  needs: "a delete right behind the end of a session",
  method: "PrepRequestProcessor.pRequest2Txn",
  fixedIn: [],
  related: "The same method kept the old ACL in the outstanding change of a setACL, until 3.9.7.",
  patch: {
    rules: "stale-children",
    does: "a leader stops counting ephemeral children when it prepares the end of their session",
  },
  mechanisms: [selfEvident("stale-children")],
  reproductions: [
    {
      affected: ["3.10.0"],
      shows: { finds: ["stale-children"] },
      // Many sessions end, and each end stays in flight for long. TTL znodes would meet `late-collection`.
      run: {
        workload: "api",
        servers: 1,
        rate: 3000,
        clients: 100,
        set: { flushDelay: 100, extendedTypesEnabled: false },
        options: { lateUpgrade: 1 },
      },
      steps: ["wait 20s", "end"],
    },
  ],
};
