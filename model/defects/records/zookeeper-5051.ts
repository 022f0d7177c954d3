import type { ServerDefect } from "../defect.ts";
import { nullPointer } from "../fragments.ts";

export const zookeeper5051: ServerDefect = {
  id: "ZOOKEEPER-5051",
  summary:
    "A standalone server that is still starting fails to close a connection, so a probe or a client that waits for its end hangs.",
  impact: "unavailable",
  needs: "a connection while a standalone server starts",
  experiment: {
    on: ["3.10.0", "3.4.14"],
    shows:
      "Byteman holds the server before it creates its database; that window is otherwise some milliseconds long. `srvr` gets its answer, but its connection is still open 30 s after the server has begun to serve. With NIO, a request for a session hangs until the client's timeout, and the server keeps each socket even after the client has hung up. With Netty, that request is closed, and the sockets end with their clients. They do not count for `maxClientCnxns`, and new connections work.",
  },
  method: "ZooKeeperServer.removeCnxn",
  fixedIn: [],
  proposal: "pull request 2391: a server without a database has no watches to remove",
  logPatterns: [
    {
      kind: "known-exception",
      // No session can exist before the database does.
      pattern: nullPointer(/zkDb/, /ZooKeeperServer\.removeCnxn\b(?!.*Session)/),
      summary:
        "It failed to close a connection that came during its start, so a probe or a client may have hung.",
      toleratedAs: "connections",
    },
  ],
};
