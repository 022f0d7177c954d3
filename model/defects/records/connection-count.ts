import type { ServerDefect } from "../defect.ts";
import { zookeeper3988 } from "./zookeeper-3988.ts";

/** Only the release tells its exception from that of ZOOKEEPER-3988. */
export const connectionCount: ServerDefect = {
  id: "connection-count",
  summary: "With Netty, a connection that arrives just as a term ends causes a NullPointerException.",
  impact: "none",
  needs: "Netty, and a connection at the end of a term",
  harmless: "the end of a term closes all connections anyway",
  experiment: {
    on: ["3.10.0"],
    shows:
      "Byteman holds the thread between its test for a server and its use of it. The connection is closed without an answer. The next `ruok` gets `imok`, and the server serves in the next term.",
  },
  method: "NettyServerCnxnFactory.CnxnChannelHandler.channelActive",
  since: ["3.6.4", "3.7.1", "3.8.0"],
  fixedIn: [],
  proposal: "the method reads the server once",
  related: "It remains after the fix of ZOOKEEPER-3988.",
  logPatterns: zookeeper3988.logPatterns!,
};
