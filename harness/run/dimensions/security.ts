import { type Settings, jaasFlag, ownStores } from "../../../clusters/index.ts";
import { callAdminServers } from "../../clients/admin-commands.ts";
import type { Dimension } from "./dimension.ts";
import { changesSockets } from "./ensemble.ts";

/** FIPS mode is the default since 3.9. It forbids DIGEST-MD5, and skips ZooKeeper's check of host names. */
const withoutFips: Settings = { "fips-mode": false };

function storesFor(prefix: "ssl" | "ssl.quorum"): Settings {
  return {
    [`${prefix}.keyStore.location`]: ownStores.keys,
    [`${prefix}.trustStore.location`]: ownStores.trusted,
  };
}

/** Encryption, authentication and the admin server. */
export const securityDimensions: readonly Dimension[] = [
  {
    name: "client-tls",
    summary: "clients use TLS with certificates, on a secure port or on the plain one",
    share: 0.12,
    isHeavy: true,
    since: "3.5.7",
    draw: (random) => ({
      settings: {
        serverCnxnFactory: "org.apache.zookeeper.server.NettyServerCnxnFactory",
        ...(random.chance(0.6) ? { secureClientPort: 2281 } : { "client.portUnification": true }),
        // A server adds this itself. With port unification, it does so too late since 3.7, and refuses all.
        "authProvider.x509": "org.apache.zookeeper.server.auth.X509AuthenticationProvider",
        ...storesFor("ssl"),
      },
      deployment: { hasClientTls: true },
    }),
  },
  {
    name: "quorum-tls",
    summary: "servers use TLS between themselves, and verify each other's names; follows-zab is not checked",
    share: 0.12,
    shareWith: changesSockets,
    isHeavy: true,
    since: "3.5.5",
    // Targeted faults wait for messages, and disk events are compared with them. TLS hides the messages.
    excludes: ["standalone", "targeted", "disk-events"],
    draw: (random) => ({
      settings: {
        sslQuorum: true,
        portUnification: random.chance(0.3),
        ...storesFor("ssl.quorum"),
        ...withoutFips,
      },
      deployment: { hasQuorumTls: true },
    }),
  },
  {
    name: "client-sasl",
    summary: "clients log in with SASL (DIGEST-MD5)",
    share: 0.12,
    draw: () => ({
      settings: {
        "authProvider.sasl": "org.apache.zookeeper.server.auth.SASLAuthenticationProvider",
        ...withoutFips,
      },
      jvmFlags: [jaasFlag],
      deployment: { hasClientSasl: true },
    }),
  },
  {
    name: "quorum-sasl",
    summary: "servers log in to each other with SASL (DIGEST-MD5)",
    share: 0.12,
    since: "3.5.4",
    excludes: ["standalone"],
    draw: () => ({
      settings: {
        "quorum.auth.enableSasl": true,
        "quorum.auth.learnerRequireSasl": true,
        "quorum.auth.serverRequireSasl": true,
        ...withoutFips,
      },
      jvmFlags: [jaasFlag],
      deployment: { hasQuorumSasl: true },
    }),
  },
  {
    name: "admin-server",
    summary: "a client calls the commands of the admin server, and has it take snapshots",
    share: 0.12,
    isHeavy: true,
    since: "3.5.5",
    libraries: ["jetty-server", "jackson-databind"],
    check: "admin-server",
    draw: () => ({
      settings: {
        "admin.enableServer": true,
        "admin.snapshot.enabled": true,
        "admin.rateLimiterIntervalInMS": 1,
      },
      loads: [{ work: callAdminServers }],
    }),
  },
  {
    name: "audit-log",
    summary: "servers log each write with its user",
    share: 0.08,
    since: "3.6.0",
    draw: () => ({ settings: { "audit.enable": true } }),
  },
];
