import type { ServerDefect } from "../defect.ts";
import { selfEvident } from "../triggers.ts";

export const zookeeper4743: ServerDefect = {
  id: "ZOOKEEPER-4743",
  summary: "A znode gets the version -1, so the next conditional write of it matches any version.",
  impact: "wrong outcome",
  needs: "a znode that was written 2^32 times",
  method: "PrepRequestProcessor.checkAndIncVersion",
  fixedIn: ["3.10.0"],
  patch: { rules: "4743", does: "the version after -2 is 0" },
  mechanisms: [selfEvident("version-minus-one")],
  reproductions: [
    {
      affected: ["3.9.6"],
      unaffected: ["3.10.0"],
      shows: { finds: ["version-minus-one"] },
      run: { workload: "register", rate: 100, dimensions: "last-versions" },
      steps: ["wait 4s", "end"],
    },
  ],
};
