/* The keys and passwords of one ensemble. They exist only in memory and in its containers. */
import { randomBytes } from "node:crypto";
import { type ConnectionOptions as TlsOptions, createSecureContext } from "node:tls";
import { type AuthId, OperationError, learnSecrets } from "../../../model/index.ts";
import { filesOf } from "../../host-tools/archive.ts";
import { ownStores } from "../configuration/configuration.ts";
import { toolText } from "../data-files.ts";
import type { Deployment } from "../configuration/deployment.ts";
import type { ProbeEnvironment } from "../faults/index.ts";
import { type Subnet, addressIn } from "../engine/subnet.ts";
import { tryOut } from "../engine/try-out.ts";

/** The servers need this flag with `hasClientSasl` and `hasQuorumSasl`. */
export const jaasFlag = "-Djava.security.auth.login.config=/conf/jaas.conf";
const jaasFile = "conf/jaas.conf";

/** The user of our clients, and the name in their certificate. */
const clientName = "client";

export interface Credentials {
  /** For each server's container, by path without a leading slash. */
  readonly files: Readonly<Record<string, string | Buffer>>;
  /** With these, our clients show their certificate and verify the server's. */
  readonly tls?: TlsOptions;
  /** "user:password" of our clients. */
  readonly sasl?: string;
  /** What the servers then know about each connection of our clients. */
  readonly identities: readonly AuthId[];
}

/** Makes what the deployment needs. Throws OperationError "docker". */
export async function makeCredentials(
  deployment: Deployment,
  environment: ProbeEnvironment,
  subnet: Subnet,
): Promise<Credentials> {
  const logins = makeLogins(deployment);
  if (deployment.hasClientTls !== true && deployment.hasQuorumTls !== true) return logins;

  const { server, client, authority } = await makeKeys(environment, subnet);
  const stores = { [ownStores.keys.slice(1)]: server, [ownStores.trusted.slice(1)]: authority };
  const files = { ...logins.files, ...stores };
  if (deployment.hasClientTls !== true) return { ...logins, files };
  const secureContext = createSecureContext({ ca: authority, cert: client, key: client });
  return {
    ...logins,
    files,
    // A forwarded port is on our loopback, so clients verify a name instead of the address that they dial.
    tls: { secureContext, servername: "ensemble.zabcheck.test" },
    identities: [...logins.identities, { scheme: "x509", id: `CN=${clientName}` }],
  };
}

/** A server offers SASL to clients as soon as its file has the section "Server". */
function makeLogins({ hasClientSasl, hasQuorumSasl }: Deployment): Credentials {
  const sections: string[] = [];
  if (hasQuorumSasl === true) {
    const password = newPassword();
    sections.push(
      jaasSection("QuorumServer", `user_peer="${password}"`),
      jaasSection("QuorumLearner", `username="peer" password="${password}"`),
    );
  }
  if (hasClientSasl !== true)
    return { files: sections.length === 0 ? {} : { [jaasFile]: sections.join("") }, identities: [] };

  const password = newPassword();
  sections.push(jaasSection("Server", `user_${clientName}="${password}"`));
  return {
    files: { [jaasFile]: sections.join("") },
    sasl: `${clientName}:${password}`,
    identities: [{ scheme: "sasl", id: clientName }],
  };
}

function newPassword(): string {
  const password = randomBytes(16).toString("hex");
  learnSecrets({ password });
  return password;
}

function jaasSection(name: string, options: string): string {
  return `${name} {\n  org.apache.zookeeper.server.auth.DigestLoginModule required ${options};\n};\n`;
}

/** No ensemble uses more addresses of a large subnet. */
const addressesMax = 254;

/**
 * PEM files: the certificate of a new authority, and a key with its certificate for the servers and for the
 * clients. All servers share theirs. It has every name and address of the run, because a server may move.
 */
async function makeKeys(
  { engine, labels, toolsImage }: ProbeEnvironment,
  subnet: Subnet,
): Promise<{ readonly authority: Buffer; readonly server: Buffer; readonly client: Buffer }> {
  const length = Math.min(addressesMax, 2 ** (32 - subnet.prefixBits) - 2);
  const addresses = Array.from({ length }, (_, i) => `IP:${addressIn(subnet, i + 1)}`);
  let made: Record<string, Buffer> = {};
  const { code, output } = await tryOut(engine, labels, {
    image: toolsImage,
    script: toolText("make-keys.sh"),
    env: [`SERVER_NAMES=${["DNS:*.zabcheck.test", ...addresses].join(",")}`, `CLIENT=${clientName}`],
    afterwards: async (container) => {
      made = await filesOf(await container.getArchive({ path: "/keys" }), () => true, "/keys");
    },
  });
  if (code !== 0)
    throw new OperationError("docker", `the keys for TLS could not be made: ${output.trim()}`, "try again");
  return {
    authority: made["keys/authority.pem"]!,
    server: made["keys/server.pem"]!,
    client: made["keys/client.pem"]!,
  };
}
