import type { ServerDefect } from "../defect.ts";
import { nullPointer } from "../fragments.ts";

export const zookeeper3988: ServerDefect = {
  id: "ZOOKEEPER-3988",
  summary:
    "With Netty, a server that does not serve fails on each new connection, so ruok gets no answer. A probe that needs it can keep an ensemble from starting.",
  impact: "unavailable",
  needs: "Netty, and a probe of a server without a quorum",
  experiment: {
    on: ["3.6.3"],
    shows:
      "It needs no race. Without a quorum, the server closes each `ruok` at once and without an answer, where 3.6.4 answers `imok`. The connections do not count for `maxClientCnxns`, and the server serves as soon as it has a quorum.",
  },
  method: "NettyServerCnxnFactory.CnxnChannelHandler.channelActive",
  since: ["3.6.3", "3.7.0"],
  fixedIn: ["3.6.4", "3.7.1", "3.8.0"],
  related:
    "It came with ZOOKEEPER-3978. In apache/pulsar#11070, the first server kept failing its health check, and the ensemble never started. The fix leaves the race `connection-count`.",
  logPatterns: [
    {
      kind: "known-exception",
      pattern: nullPointer(/zkServer/, /NettyServerCnxnFactory\$CnxnChannelHandler\.channelActive\b/),
      summary:
        "A NullPointerException ended a new connection while it did not serve, so a probe got no answer.",
      toleratedAs: "shutdown",
    },
  ],
};
