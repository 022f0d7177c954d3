/*
 * Which servers can be stopped now without losing the quorum? Only responses count, because a log may be old.
 * The answer is yes if the other witnesses (witnesses.ts) are a quorum in every member's configuration, and can
 * elect a leader if they must (election.ts). It is no if all other voters that may be up are a quorum in none.
 */
import { containsQuorum, inWords, plural, votersIn } from "../../../model/index.ts";
import { namesOf } from "../names-of.ts";
import { shortHostOf } from "./addresses.ts";
import { doubtAboutElection } from "./election.ts";
import type { GivenServer } from "./server.ts";
import { hasRole, votingFollowersOf } from "./status.ts";
import { type Census, type StatedVotes, takeCensus } from "./witnesses.ts";

export type CanStop = "yes" | "no" | "unknown";

/** The answer for each server alone. After one has stopped, ask again. */
export interface Stopping {
  readonly servers: readonly { readonly name: string; readonly canStop: CanStop }[];
  /** The same by myid, for each server in a configuration. It need not have been given. */
  readonly members: readonly { readonly id: number; readonly canStop: CanStop }[];
  /** What the answers rest on, or what is missing for them, as sentences. */
  readonly basis: string;
}

/** Undefined if no response was given. `unmodelled` is a setting that changes the quorums. */
export function whichCanStop(
  servers: readonly GivenServer[],
  stated: StatedVotes,
  unmodelled: string | undefined,
): Stopping | undefined {
  if (!servers.some(({ status }) => status?.role !== undefined || status?.isSilent === true))
    return undefined;
  const census = takeCensus(servers, stated);
  const mayBeUp = votersThatMayBeUp(servers, census);
  const answerFor = (keys: readonly string[]): CanStop =>
    unmodelled === undefined ? answerWithoutOneOf(keys, census, mayBeUp) : "unknown";

  const answers = servers.map((server) => ({
    name: server.name,
    canStop: server.status?.role === "standalone" ? "no" : answerFor(possibleKeysOf(server, census)),
  }));
  const ids = census.isByName ? [] : [...census.hosts.keys()];
  const isOpen = answers.some(({ canStop }) => canStop === "unknown");
  const sentences =
    unmodelled === undefined
      ? [
          describeWitnesses(servers, census),
          ...census.gaps,
          ...(isOpen ? [...describeMissing(servers, census), ...describeElection(census)] : []),
          ...(answers.some(({ canStop }) => canStop === "yes") ? assumptionsOf(servers, census) : []),
        ]
      : [`The quorums depend on ${unmodelled}, which zabcheck does not model.`];
  return {
    servers: answers,
    members: ids.map((id) => ({ id: Number(id), canStop: answerFor([id]) })),
    basis: sentences.join(" "),
  };
}

/** The key of a server that is in no configuration. */
const outsider = "";

/** `keys` are those that the server to stop may have. */
function answerWithoutOneOf(keys: readonly string[], census: Census, mayBeUp: readonly string[]): CanStop {
  if (census.members.length === 0) return "unknown";
  if (keys.every((key) => hasWitnessesWithout(key, census)))
    return keys.every((key) => doubtAboutElection(key, census) === undefined) ? "yes" : "unknown";
  return keys.some((key) => quorumsWithout(key, mayBeUp, census).includes(true)) ? "unknown" : "no";
}

/** For each member: whether the other voters are a quorum in its configuration. */
function quorumsWithout(stopped: string, voters: readonly string[], { members }: Census): readonly boolean[] {
  const others = voters.filter((voter) => voter !== stopped);
  return members.map(({ groups }) => containsQuorum(groups, others));
}

function hasWitnessesWithout(stopped: string, census: Census): boolean {
  const witnesses = census.witnesses.map(({ key }) => key);
  return !quorumsWithout(stopped, witnesses, census).includes(false);
}

/** A server that has not named its id may be a witness under another name. */
function possibleKeysOf(server: GivenServer, { members, hosts, isByName }: Census): readonly string[] {
  const { name, status, disk, log } = server;
  if (isByName && (hosts.has(name) || hasRole(status))) return [name];
  const id = status?.id ?? disk?.id ?? log?.id;
  if (id !== undefined && !isByName) return [String(id)];

  const absent = absentIn({ members, hosts });
  const isAtHost = (address: string): boolean => shortHostOf(address) === shortHostOf(name);
  const isAbsent = absent.some((key) => isAtHost(hosts.get(key)!));
  if (hasRole(status) || absent.length === 0) return [...hosts.keys()];
  // It does not serve, so it is one of the absent, unless it is a wrong port of a server that does.
  const atHost = members.filter(
    (member) => isAtHost(member.server.name) || isAtHost(hosts.get(member.key) ?? ""),
  );
  const keys = [...new Set(atHost.map(({ key }) => key))];
  return keys.length === 1 && !isAbsent ? [outsider, ...keys] : [outsider];
}

/** The keys in the configurations for which nobody has answered. */
function absentIn({ members, hosts }: Pick<Census, "members" | "hosts">): readonly string[] {
  return [...hosts.keys()].filter((key) => !members.some((member) => member.key === key));
}

/** The absent voters are down if the leader does not count them, or as many given servers do not serve. */
function votersThatMayBeUp(servers: readonly GivenServer[], census: Census): readonly string[] {
  // A group may name an observer. Its weight then counts toward the total, but it never votes.
  const voting = census.members.filter(({ server }) => server.status!.role !== "observer");
  const present = [...new Set(voting.map(({ key }) => key))];
  const absent = absentIn(census);
  const leader = census.members.find(({ server }) => server.status!.role === "leader");
  const serving = servers.filter(({ status }) => hasRole(status));
  if (leader === undefined || serving.length > census.members.length) return [...present, ...absent];

  const down = servers.filter(({ status }) => status?.role === "none" || status?.isSilent === true);
  const followers = votersIn(leader.groups).filter((key) => key !== leader.key && present.includes(key));
  const countsOthers = (votingFollowersOf(leader.server.status!) ?? Infinity) > followers.length;
  return countsOthers && absent.length > down.length ? [...present, ...absent] : present;
}

function describeWitnesses(servers: readonly GivenServer[], { members, witnesses }: Census): string {
  const roles = servers.flatMap(({ status }) => status?.role ?? []);
  if (roles.length === 0) return "No server answers.";
  if (roles.includes("standalone")) return "A standalone server has nobody to take over.";
  if (roles.every((role) => role === "none"))
    return "No server that was asked serves, so none names its members.";
  if (witnesses.length === 0) return "No server can be counted.";

  const configurations = Map.groupBy(members, ({ groups }) => JSON.stringify(groups));
  const counts = [...configurations.values()].map((holders) => {
    const voters = votersIn(holders[0]!.groups);
    const inSync = voters.filter((voter) => witnesses.some(({ key }) => key === voter)).length;
    const whose = configurations.size === 1 ? "" : ` of ${namesOf(holders.map(({ server }) => server))}`;
    return `${inSync} of the ${plural(voters.length, "voter")}${whose}`;
  });
  const summary = `In sync: ${inWords(counts)}.`;
  return configurations.size === 1 ? summary : `${summary} A quorum is needed in each configuration.`;
}

/** The addresses and settings that could decide an answer. */
function describeMissing(servers: readonly GivenServer[], census: Census): readonly string[] {
  const { members, hosts, gaps, isByName } = census;
  if (members.length === 0 || gaps.length > 0) return [];
  const voters = new Set(members.flatMap(({ groups }) => votersIn(groups)));
  const absent = absentIn(census)
    .filter((key) => voters.has(key))
    .map((key) => (isByName ? key : `server.${key} (${hosts.get(key)})`));
  const sentences =
    absent.length === 0
      ? []
      : [`No response names ${inWords(absent)}: give an address at which each voter answers.`];

  const refusing = servers.filter(({ status }) => status?.role === "none");
  if (refusing.length > 0 && !servers.some(({ status }) => status?.role === "leader"))
    sentences.push(
      "With leaderServes=no, the leader answers only at its admin server: give its URL, and --equal-votes.",
    );
  const unclear = servers.filter((server) => possibleKeysOf(server, census).length > 1);
  if (unclear.length > 0)
    sentences.push(`${namesOf(unclear)} may be another name of a server that answers: give --stop its myid.`);
  return sentences;
}

function describeElection(census: Census): readonly string[] {
  const leader = census.members.find(({ server }) => server.status!.role === "leader");
  const key = leader?.key ?? outsider;
  const doubt = hasWitnessesWithout(key, census) ? doubtAboutElection(key, census) : undefined;
  return doubt === undefined ? [] : [doubt];
}

function assumptionsOf(servers: readonly GivenServer[], census: Census): readonly string[] {
  const unnamed = servers.filter((server) => possibleKeysOf(server, census).join() === outsider);
  const identity = `It is assumed that no server that serves is also known as ${namesOf(unnamed)}.`;
  return [
    ...census.assumptions,
    ...(unnamed.length === 0 ? [] : [identity]),
    "The others are assumed to reach each other, and to have space on their disks, which no response shows.",
  ];
}
