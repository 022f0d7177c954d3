import type { ServerDefect } from "../defect.ts";

export const unifiedPort: ServerDefect = {
  id: "unified-port",
  summary:
    'With port unification and no secureClientPort, a server refuses every TLS client, and logs "X509 Auth provider not found".',
  impact: "unavailable",
  needs: "client.portUnification=true without secureClientPort or authProvider.x509",
  seenOn: ["3.10.0"],
  tried: "The dimension `client-tls` avoids it by naming `authProvider.x509`.",
  method: "NettyServerCnxnFactory.NettyServerCnxnFactory",
  since: ["3.7.0"],
  fixedIn: [],
  proposal: "the provider is registered before `ProviderRegistry.initialize` runs",
};
