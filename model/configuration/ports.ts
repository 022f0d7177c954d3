import { type ReadSettings, hasAdminServer } from "./known-settings.ts";
import { type Endpoint, type Member, anyHost } from "./member-lines.ts";
import { type Problems, hasParserBehavior, quoted, refused, suspect } from "./setting.ts";
import { decodeInteger, isHost, parsePort } from "./values.ts";

/* The addresses on which a server listens. zoo.cfg and its own line as a member can both name them. */

type ClientPortName = "clientPort" | "secureClientPort";

const fieldOf = { clientPort: "client", secureClientPort: "secureClient" } as const;

function endpointInFile({ lines, release }: ReadSettings, name: ClientPortName): Endpoint | undefined {
  if (name === "secureClientPort" && !hasParserBehavior(release, "hasDynamicMembers")) return undefined;
  const port = parsePort(lines.get(name)?.value);
  if (port === undefined || (port === 0 && !hasParserBehavior(release, "hasPortZero"))) return undefined;
  return { host: lines.get(`${name}Address`)?.value ?? anyHost, port };
}

export function clientEndpoint(
  settings: ReadSettings,
  own: Member | undefined,
  name: ClientPortName,
): Endpoint | undefined {
  return own?.[fieldOf[name]] ?? endpointInFile(settings, name);
}

/** QuorumPeerConfig.setupClientPort and setupSecureClientPort. */
export function* problemsOfClientPort(
  settings: ReadSettings,
  own: Member | undefined,
  name: ClientPortName,
): Problems {
  const inFile = endpointInFile(settings, name);
  const address = settings.lines.get(`${name}Address`);
  if (address !== undefined && inFile === undefined) {
    const { file } = address;
    yield refused(
      file,
      `${address.name} is set without ${name}`,
      `Add ${name} to ${file}, or remove ${address.name}`,
    );
  }

  const inLine = own?.[fieldOf[name]];
  if (own === undefined || inFile === undefined || inLine === undefined) return;
  const { file } = settings.lines.get(name)!;
  const line = own.line.file === file ? own.line.name : `${own.line.name} in ${own.line.file}`;
  const remedy = `Make them equal, or remove ${address ? `${name} and ${address.name}` : name} from ${file}`;
  if (inFile.port !== inLine.port)
    yield refused(file, `${name} is ${inFile.port}, but ${line} has the client port ${inLine.port}`, remedy);

  const [one, other] = [canonical(inFile.host), canonical(inLine.host)];
  if (one === anyHost || one === other) return;
  const reason = `${name}Address is ${quoted(inFile.host)}, but ${line} has the client address ${quoted(inLine.host)}`;
  // Only the name service knows whether a name stands for the other address.
  const differs = other === anyHost || [one, other].every((host) => /^[\d.]+$/.test(host));
  yield { kind: differs ? "refused" : "external", file, reason, remedy };
}

function canonical(host: string): string {
  const plain = host.replaceAll(/[[\]]/g, "").toLowerCase();
  if (["", "localhost"].includes(plain)) return "127.0.0.1";
  return /^[0:]+$/.test(plain) ? anyHost : plain;
}

/** A server may start with these, and fail only when it binds or resolves the address. */
export function* problemsOfAddresses(
  settings: ReadSettings,
  file: string,
  members: readonly Member[],
  own: Member | undefined,
): Problems {
  for (const { line, addresses, client } of members) {
    const host = [...addresses, ...(client ? [client] : [])].find((each) => !isHost(each.host))?.host;
    if (host === undefined) continue;
    const reason = `${line.name} has the host ${quoted(host)}, which is not a name or an address`;
    yield suspect(line.file, reason, `Correct ${line.name} in ${line.file}`);
  }

  const listeners = listenersOf(settings, own);
  for (const [at, [name, endpoint]] of listeners.entries()) {
    const [rival] = listeners.slice(at + 1).find(([, other]) => overlap(endpoint, other)) ?? [];
    if (rival !== undefined)
      yield suspect(file, `${name} and ${rival} are both ${endpoint.port}`, "Give each its own port");
  }
}

function listenersOf(
  settings: ReadSettings,
  own: Member | undefined,
): readonly (readonly [string, Endpoint])[] {
  const { properties, isEnsemble } = settings;
  const [address] = (isEnsemble ? own?.addresses : undefined) ?? [];
  const adminPort = decodeInteger(properties.get("zookeeper.admin.serverPort")?.value) ?? 8080;
  const adminHost = properties.get("zookeeper.admin.serverAddress")?.value ?? anyHost;
  const all = {
    "the client port": clientEndpoint(settings, own, "clientPort"),
    "the secure client port": clientEndpoint(settings, own, "secureClientPort"),
    "the quorum port": address,
    "the election port": address && { host: address.host, port: address.electionPort ?? 0 },
    "the admin server's port": hasAdminServer(settings) ? { host: adminHost, port: adminPort } : undefined,
  };
  return Object.entries(all).flatMap(([name, endpoint]) =>
    endpoint?.port ? [[name, endpoint] as const] : [],
  );
}

function overlap(one: Endpoint, other: Endpoint): boolean {
  const hosts = [canonical(one.host), canonical(other.host)];
  return one.port === other.port && (hosts[0] === hosts[1] || hosts.includes(anyHost));
}
