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
      "Byteman holds the server before it creates its database; the window is short otherwise, but frequent probes hit it. `srvr` gets its answer, but its connection is still open 30 s after the server has begun to serve. With NIO, a request for a session hangs until the client's timeout, and the server keeps each socket even after the client has hung up. With Netty, that request is closed, and the sockets end with their clients. They do not count for `maxClientCnxns`, and new connections work.",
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
        "A NullPointerException kept it from closing a connection during its start, so a probe may have hung.",
      toleratedAs: "connections",
    },
  ],
};
