import type { ServerDefect } from "../defect.ts";
import { nullPointer } from "../fragments.ts";

export const handshakeCount: ServerDefect = {
  id: "handshake-count",
  summary:
    "A server that does not serve throws a NullPointerException when it counts a failed TLS handshake.",
  impact: "none",
  needs: "a failed TLS handshake with a server that does not serve",
  harmless: "the connection is closed all the same",
  experiment: {
    on: ["3.10.0"],
    shows:
      "It needs no race. Plain text and a client without a certificate are closed at once, and a silent client after Netty's 10 s. A client that the authentication provider refuses, which Byteman has it do, is closed at its first request. No socket remains, none counts for `maxClientCnxns`, and a right client gets a session once there is a quorum.",
  },
  method: "NettyServerCnxnFactory.CertificateVerifier.operationComplete",
  since: ["3.6.3", "3.7.0"],
  fixedIn: [],
  proposal: "the method counts only if there is a server",
  related:
    "It came with ZOOKEEPER-3978. A comment on pull request 1798, for ZOOKEEPER-3988, points to it, but that fix left it.",
  logPatterns: [
    {
      kind: "known-exception",
      pattern: nullPointer(/zkServer/, /NettyServerCnxnFactory\$CertificateVerifier\./),
      summary: "It failed to count a failed TLS handshake while it did not serve.",
      toleratedAs: "connections",
    },
  ],
};
