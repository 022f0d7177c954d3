import type { ServerDefect } from "../defect.ts";
import { selfEvident } from "../triggers.ts";

export const zookeeper2959: ServerDefect = {
  id: "ZOOKEEPER-2959",
  summary:
    "A leader counts observers when it waits for a quorum, so it may choose an epoch that another leader has used.",
  impact: "replicas diverge",
  needs: "an observer that connects before the followers",
  method: "Leader.getEpochToPropose",
  fixedIn: ["3.4.13", "3.5.4"],
  mechanisms: [selfEvident("observer-in-quorum")],
};
