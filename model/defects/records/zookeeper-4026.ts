import type { ServerDefect } from "../defect.ts";
import { selfEvident } from "../triggers.ts";

export const zookeeper4026: ServerDefect = {
  id: "ZOOKEEPER-4026",
  summary: "A create in a multi gets no Stat, although its client has asked for one.",
  impact: "none",
  needs: "a multi with create2",
  method: "MultiOperationRecord.deserialize",
  since: ["3.5.3"],
  fixedIn: ["3.7.2", "3.8.2"],
  mechanisms: [selfEvident("multi-without-stat")],
};
