import type { ServerDefect } from "../defect.ts";
import { nullPointer } from "../fragments.ts";

export const emptyAccept: ServerDefect = {
  id: "empty-accept",
  summary:
    "After a connection has closed at the wrong moment, a server logs a NullPointerException in each round of its selector, until the next client connects.",
  impact: "none",
  needs: "NIO, and one connection that closes while another arrives",
  harmless: "all clients are served, and only the log grows",
  experiment: {
    on: ["3.4.14"],
    shows:
      "Byteman holds the selector until a session has expired, and puts the new connection first in that round. The exception then comes about twice for each request, and once a second without any. All requests of both other clients succeed, and the next connection ends the exceptions.",
  },
  method: "NIOServerCnxnFactory.run",
  fixedIn: ["3.5.0"],
  related: "From 3.5.0 on, a thread of its own accepts the connections.",
  logPatterns: [
    {
      kind: "known-exception",
      pattern: nullPointer(/"sc/, /NIOServerCnxnFactory\.run\b/),
      summary: "It tried to accept a connection that it had already accepted.",
      toleratedAs: "connections",
    },
  ],
};
