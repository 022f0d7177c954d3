import type { ServerDefect } from "../defect.ts";
import { selfEvident } from "../triggers.ts";

export const staleAcl: ServerDefect = {
  id: "stale-acl",
  summary: "A leader checks a write against the old ACL of its znode while a setACL is in flight.",
  impact: "wrong outcome",
  needs: "a write right behind a setACL",
  method: "PrepRequestProcessor.pRequest2Txn",
  fixedIn: ["3.8.8", "3.9.7"],
  patch: {
    rules: "stale-acl",
    does: "a leader checks a write against the ACL of the last setACL that it has prepared",
  },
  mechanisms: [selfEvident("stale-acl")],
  reproductions: [
    {
      affected: ["3.9.6"],
      unaffected: ["3.9.7"],
      shows: { finds: ["stale-acl"] },
      run: {
        workload: "api",
        servers: 1,
        rate: 3000,
        clients: 20,
        set: { extendedTypesEnabled: false },
        options: { pipeline: 30 },
      },
      steps: ["wait 10s", "end"],
    },
  ],
};
