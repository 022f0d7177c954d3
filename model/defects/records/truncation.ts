import type { ServerDefect } from "../defect.ts";

export const truncation: ServerDefect = {
  id: "truncation",
  summary:
    "A server that has to truncate its log to the start of an epoch keeps the first transaction of that epoch.",
  loses: "agreement",
  needs: "crashes, and a server that is late for an election",
  seenOn: ["3.9.5"],
  method: "FileTxnLog.truncate",
  since: ["3.5.0"],
  fixedIn: [],
  proposal: "truncating removes every transaction after the zxid",
  explorations: [
    {
      release: "3.9.5",
      breaks: "SameHistory",
      states: 18,
      bounds: { crashes: 2, committedLog: 1 },
      large: "both",
    },
  ],
};
