import type { ServerDefect } from "../defect.ts";

export const zookeeper3331: ServerDefect = {
  id: "ZOOKEEPER-3331",
  summary: "With Netty, a client lacks the identity of its address, so an ACL of the scheme `ip` refuses it.",
  impact: "wrong outcome",
  needs: "NettyServerCnxnFactory, and an ACL of the scheme `ip`",
  method: "NettyServerCnxn.NettyServerCnxn",
  fixedIn: ["3.6.0"],
  patch: { rules: "3331", does: "a new connection gets the identity of its address" },
  reproductions: [
    {
      affected: ["3.5.7"],
      unaffected: ["3.9.6"],
      shows: { finds: ["wrong-read"] },
      run: { workload: "api", dimensions: "netty", faults: "none", time: "20s" },
    },
  ],
};
