import type { ServerDefect } from "../defect.ts";
import { selfEvident } from "../triggers.ts";

export const zookeeper2590: ServerDefect = {
  id: "ZOOKEEPER-2590",
  summary: "exists shows the Stat of a znode to a client that may not read the znode.",
  impact: "none",
  needs: "an ACL that forbids reading",
  method: "FinalRequestProcessor.processRequest",
  fixedIn: ["3.8.4", "3.9.2"],
  mechanisms: [selfEvident("exists-without-permission")],
};
