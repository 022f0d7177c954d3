import type { ServerDefect } from "../defect.ts";
import { nullPointer } from "../fragments.ts";

export const sessionBean: ServerDefect = {
  id: "session-bean",
  summary:
    "A session that begins just as a term ends causes a NullPointerException when the server registers it with JMX.",
  impact: "none",
  needs: "a new session at the end of a term",
  harmless: "the end of a term closes all connections anyway",
  experiment: {
    on: ["3.10.0"],
    shows:
      "Byteman holds the thread between its test for a server and its use of it. The client's connection is closed before the exception, which the server catches. The client gets a session in the next term.",
  },
  method: "ServerCnxnFactory.registerConnection",
  fixedIn: [],
  proposal: "the method reads the server once",
  logPatterns: [
    {
      kind: "known-exception",
      pattern: nullPointer(/zkServer/, /ServerCnxnFactory\.registerConnection\b/),
      summary: "It failed to register a session with JMX at the end of a term.",
      toleratedAs: "shutdown",
    },
  ],
};
