import { javaTrim } from "../zoo-cfg.ts";
import { remedyForValue } from "./known-settings.ts";
import {
  type ConfigProblem,
  type Problems,
  type Setting,
  type SettingsFile,
  hasParserBehavior,
  quoted,
  refused,
} from "./setting.ts";
import { parseLong, parsePort, split } from "./values.ts";

/* The lines `server.N`, `group.N` and `weight.N`, as QuorumServer, QuorumMaj and QuorumHierarchical read them. */

export interface Endpoint {
  readonly host: string;
  readonly port: number;
}

export interface Member {
  readonly line: Setting;
  readonly id: number;
  readonly isObserver: boolean;
  /** For each of its addresses. Only 3.4 may lack the election port. */
  readonly addresses: readonly (Endpoint & { readonly electionPort: number | undefined })[];
  readonly client?: Endpoint | undefined;
  readonly secureClient?: Endpoint | undefined;
}

export const anyHost = "0.0.0.0";

/** What is wrong with a line. Its message continues the words `server.1 is "..."`. */
class LineError extends Error {}

/** The members in a file, and the problems of the lines that are left out of them. */
export function readMembers(
  file: SettingsFile,
  release: string,
): { readonly members: readonly Member[]; readonly problems: readonly ConfigProblem[] } {
  const members = new Map<number, Member>();
  const problems: ConfigProblem[] = [];
  for (const line of linesOf(file, "server.", release)) {
    const { name, value } = line;
    const id = numberInName(name);
    if (id === undefined) {
      problems.push(unnumbered(line));
      continue;
    }
    try {
      const parse = hasParserBehavior(release, "hasDynamicMembers") ? parseMember : parseOldMember;
      members.set(id, { line, id, ...parse(value, release) });
    } catch (error) {
      if (!(error instanceof LineError)) throw error;
      const form = `Write ${name} in ${file.name} as host:port:port, with the quorum port and another one for elections`;
      const remedy = remedyForValue(file.name, name, value, form);
      problems.push(refused(file.name, `${name} is ${quoted(value)}, ${error.message}`, remedy));
    }
  }
  return { members: [...members.values()], problems };
}

/** Only 3.4 trims these lines. */
function linesOf({ lines }: SettingsFile, prefix: string, release: string): readonly Setting[] {
  const found = [...lines.values()].filter(({ name }) => name.startsWith(prefix));
  if (hasParserBehavior(release, "hasDynamicMembers")) return found;
  return found.map((line) => ({ ...line, value: javaTrim(line.value) }));
}

function numberInName(name: string): number | undefined {
  return parseLong(name.slice(name.indexOf(".") + 1));
}

function unnumbered({ file, name }: Setting): ConfigProblem {
  const reason = `${quoted(name)} begins like a line about members, but has no number after its dot`;
  return refused(file, reason, `Correct that name in ${file}, or remove the line`);
}

type ParsedMember = Omit<Member, "line" | "id">;

/** `host:port:port[:role][|...][;[host:]port[;[host:]port]]` */
function parseMember(text: string, release: string): ParsedMember {
  const [servers = "", client, secureClient, ...more] = split(text, ";");
  if (secureClient !== undefined && !hasParserBehavior(release, "hasSecurePortInLine"))
    throw new LineError("with a second client port, which needs 3.10");

  const texts = hasParserBehavior(release, "hasSeveralAddresses") ? split(servers, "|") : [servers];
  const roles = new Set<string>();
  const addresses = texts.map((address) => {
    const [host = "", quorum, election, role, ...rest] = splitAddress(address);
    if (quorum !== undefined && election === undefined) throw new LineError("without an election port");
    if (rest.length > 0) throw new LineError("with more parts than host:port:port:role");
    const [port, electionPort] = [portIn(quorum), portIn(election)];
    if (port === electionPort && hasParserBehavior(release, "refusesEqualPorts"))
      throw new LineError("with the same port twice");
    if (role !== undefined)
      roles.add(roleIn(hasParserBehavior(release, "trimsRole") ? javaTrim(role) : role));
    return { host, port, electionPort };
  });
  if (roles.size > 1) throw new LineError("with two roles");
  return {
    isObserver: roles.has("observer"),
    addresses,
    client: client ? endpointIn(client) : undefined,
    secureClient: secureClient && more.length === 0 ? endpointIn(secureClient) : undefined,
  };
}

/** `host:port[:port[:role]]`. 3.4 only logs that there are further parts. */
function parseOldMember(text: string): ParsedMember {
  if (/^[^:]*(:[^:]*){1,3};/.test(text)) throw new LineError("with a client port, which needs 3.5");
  const [host = "", quorum, election, role] = splitAddress(text);
  const port = portIn(quorum);
  const electionPort = election === undefined ? 0 : portIn(election);
  return {
    isObserver: role !== undefined && roleIn(role) === "observer",
    addresses: [{ host, port, electionPort: electionPort === 0 ? undefined : electionPort }],
  };
}

/** ConfigUtils.getHostAndPort. */
function splitAddress(text: string): readonly string[] {
  if (!text.startsWith("[")) return split(text, ":");
  const end = text.indexOf("]:");
  if (end < 0) throw new LineError('without the "]:" that ends an IPv6 address');
  return [text.slice(1, end), ...split(text.slice(end + 2), ":")];
}

function endpointIn(text: string): Endpoint {
  const parts = splitAddress(text);
  if (parts.length > 2) throw new LineError("whose client address is neither port nor host:port");
  return { host: parts.length === 2 ? parts[0]! : anyHost, port: portIn(parts.at(-1)) };
}

function portIn(text: string | undefined): number {
  const port = parsePort(text);
  if (port !== undefined) return port;
  throw new LineError(text === undefined ? "without ports" : `where ${quoted(text)} is not a port number`);
}

function roleIn(text: string): string {
  if (/^(observer|participant)$/i.test(text)) return text.toLowerCase();
  throw new LineError(`where ${quoted(text)} is neither observer nor participant`);
}

export function* problemsOfGroups(file: SettingsFile, members: readonly Member[], release: string): Problems {
  const [groups, weights] = [linesOf(file, "group", release), linesOf(file, "weight", release)];
  const grouped: number[] = [];
  for (const line of [...groups, ...weights]) {
    const { name, value } = line;
    if (numberInName(name) === undefined) return yield unnumbered(line);
    const isGroup = groups.includes(line);
    const numbers = (isGroup ? split(value, ":") : [value]).map(parseLong);
    if (!numbers.every((number) => number !== undefined)) {
      const expected = isGroup ? "a list such as 1:2:3" : "a whole number";
      const remedy = remedyForValue(file.name, name, value, `Make ${name} in ${file.name} ${expected}`);
      return yield refused(file.name, `${name} is ${quoted(value)}, which is not ${expected}`, remedy);
    }
    if (isGroup) grouped.push(...numbers);
  }

  const refusal = (reason: string): ConfigProblem =>
    refused(file.name, reason, `Put each participant, and no other server, into one group in ${file.name}`);
  const twice = grouped.find((id, at) => grouped.indexOf(id) !== at);
  if (twice !== undefined) return yield refusal(`server ${twice} is in the groups twice`);

  const participants = members.filter(({ isObserver }) => !isObserver).map(({ id }) => id);
  const isOld = !hasParserBehavior(release, "hasDynamicMembers");
  // 3.4 ignores weights without groups, and the groups of a standalone server.
  if (isOld ? groups.length === 0 || participants.length < 2 : groups.length + weights.length === 0) return;
  const outside = participants.find((id) => !grouped.includes(id));
  if (outside !== undefined) yield refusal(`with weights or groups, server ${outside} must be in a group`);
  const hasWeight = (id: number): boolean => !isOld && weights.some(({ name }) => numberInName(name) === id);
  const stranger = grouped.find((id) => !participants.includes(id) && !hasWeight(id));
  if (stranger !== undefined) yield refusal(`server ${stranger} is in a group, but is not a participant`);
}
