import type { ServerDefect } from "../defect.ts";
import { selfEvident } from "../triggers.ts";

export const zookeeper2623: ServerDefect = {
  id: "ZOOKEEPER-2623",
  summary: "A check outside a multi is logged as a transaction that no server can read again.",
  impact: "cannot restart",
  needs: "a client that sends a check alone",
  method: "Request.isValid",
  fixedIn: ["3.8.5", "3.9.3"],
  mechanisms: [selfEvident("unreadable-check")],
  logPatterns: [
    {
      kind: "unreadable-check",
      pattern: /Unsupported Txn with type=(%d)?13\b/,
      summary: "It could not read the transaction of a check outside a multi.",
    },
  ],
};
