/*
 * A *witness* is a server that shows by its own responses that it could be part of a quorum now: it leads or
 * follows, has named its id and its members, and is in sync. The leader's count of its followers makes no
 * witness, because it includes a frozen one for up to syncLimit. It can only speak against them.
 */
import { type VotingGroups, epochOf, equalVotes, inWords, votersIn } from "../../../model/index.ts";
import { namesOf } from "../names-of.ts";
import { areStrangers, hostOf, isWildcard, membersOf } from "./addresses.ts";
import type { GivenServer } from "./server.ts";
import {
  type SavedStatus,
  hasRole,
  loggingOf,
  newestCommitted,
  voterCountIn,
  votingFollowersOf,
} from "./status.ts";

/** What a user can state where the responses do not show it. */
export interface StatedVotes {
  /** The names of all voters. */
  readonly voters?: readonly string[] | undefined;
  /** True if each voter has one vote, and there are no groups. */
  readonly hasEqualVotes?: boolean | undefined;
}

/** A server that serves, and whose id and configuration are known. */
export interface Member {
  readonly server: GivenServer;
  /** Its id, or its name if the user has named the voters. */
  readonly key: string;
  readonly groups: VotingGroups;
}

export interface Census {
  readonly members: readonly Member[];
  readonly witnesses: readonly Member[];
  /** By key: the host of each server in a member's configuration. */
  readonly hosts: ReadonlyMap<string, string>;
  /** True if the keys are names from `StatedVotes`. */
  readonly isByName: boolean;
  /** A sentence for each reason why a server that serves is no witness, with what would help. */
  readonly gaps: readonly string[];
  readonly assumptions: readonly string[];
}

/** Finds the witnesses. There are none if the responses contradict each other. */
export function takeCensus(servers: readonly GivenServer[], stated: StatedVotes): Census {
  const serving = servers.filter(({ status }) => hasRole(status));
  const isAnonymous = (server: GivenServer): boolean =>
    server.status!.id === undefined || membersOf(server) === undefined;
  const census =
    stated.voters !== undefined && serving.some(isAnonymous)
      ? censusByName(serving, stated.voters, stated.hasEqualVotes === true)
      : censusById(serving, stated.hasEqualVotes === true);

  const behind = serving.filter(({ status }) => isBehind(status!, serving));
  const stuck = serving.filter(({ status }) => status!.isLogStuck === true || hasUnusualBacklog(status!));
  const silent = serving.filter(({ status }) => status!.isSilent === true);
  const doubted = new Set([...behind, ...stuck, ...silent]);
  const witnesses = census.members.filter(
    ({ server }) => server.status!.role !== "observer" && !doubted.has(server),
  );
  const contradiction = findStrangers(serving) ?? findRivals(serving) ?? findUncounted(witnesses);
  const gaps = [...census.gaps];
  if (behind.length > 0) gaps.push(`Not in sync with the others: ${namesOf(behind)}.`);
  if (stuck.length > 0) gaps.push(`Transactions wait to be written to the disk of ${namesOf(stuck)}.`);
  if (silent.length > 0) gaps.push(`${namesOf(silent)} did not answer each question. Ask again.`);
  if (contradiction !== undefined) gaps.push(contradiction);
  return { ...census, witnesses: contradiction === undefined ? witnesses : [], gaps };
}

const allowConf = "Add conf to 4lw.commands.whitelist";
const equalVotesAssumed = "Each voter is assumed to have one vote, as --equal-votes states.";

function censusById(serving: readonly GivenServer[], hasEqualVotes: boolean): Omit<Census, "witnesses"> {
  const members: Member[] = [];
  const anonymous: GivenServer[] = [];
  const unweighted: GivenServer[] = [];
  for (const server of serving) {
    const { id, membership } = server.status!;
    const groups = membersOf(server)?.groups;
    if (id === undefined || groups === undefined) anonymous.push(server);
    else if (membership === undefined && !hasEqualVotes) unweighted.push(server);
    else members.push({ server, key: String(id), groups });
  }

  const gaps: string[] = [];
  if (anonymous.length > 0)
    gaps.push(
      `No response shows the id and the members of ${namesOf(anonymous)}. ${allowConf} (3.5 and later), save voting_view of an admin server, or state the voters with --voters and --equal-votes.`,
    );
  if (unweighted.length > 0)
    gaps.push(
      `No response shows the weights and groups of ${namesOf(unweighted)}. Ask the client port for conf, or state with --equal-votes that there are none.`,
    );
  const hosts = new Map<string, string>();
  for (const [id, address] of members.flatMap(({ server }) => [...membersOf(server)!.addresses]))
    if (!hosts.has(String(id)) || !isWildcard(address)) hosts.set(String(id), hostOf(address));
  return {
    members,
    hosts,
    isByName: false,
    gaps,
    assumptions: members.some(({ server }) => !server.status!.membership) ? [equalVotesAssumed] : [],
  };
}

function censusByName(
  serving: readonly GivenServer[],
  voters: readonly string[],
  hasEqualVotes: boolean,
): Omit<Census, "witnesses"> {
  const gap = hasEqualVotes
    ? doubtAboutVoters(serving, new Set(voters))
    : `No response shows weights and groups. ${allowConf}, or state with --equal-votes that there are none.`;
  const groups = equalVotes(voters);
  return {
    members: gap === undefined ? serving.map((server) => ({ server, key: server.name, groups })) : [],
    hosts: new Map(voters.map((name) => [name, name])),
    isByName: true,
    gaps: gap === undefined ? [] : [gap],
    assumptions: [
      `All servers are assumed to know ${inWords(voters)} as their voters, as --voters states.`,
      equalVotesAssumed,
    ],
  };
}

/** Names can be wrong, so whatever the responses do show must agree with them. */
function doubtAboutVoters(serving: readonly GivenServer[], voters: ReadonlySet<string>): string | undefined {
  const named = serving.filter(({ name }) => voters.has(name));
  const leader = named.find(({ status }) => status!.role === "leader");
  if (leader === undefined || votingFollowersOf(leader.status!) === undefined)
    return "Only the leader's response to mntr can confirm --voters. Give the leader, and add mntr to 4lw.commands.whitelist.";
  if (leader.status!.metrics!.get("synced_non_voting_followers"))
    return `The leader has followers that do not vote, and only conf tells them from the others. ${allowConf}.`;

  for (const server of serving) {
    if (!named.includes(server) && server.status!.role !== "observer")
      return `${server.name} is no observer, but --voters does not name it. Give each server once.`;
    const members = membersOf(server);
    const count = voterCountIn([server.status]) ?? voters.size;
    if (count !== voters.size)
      return `${server.name} has ${count} voters, but --voters names ${voters.size}.`;
    if (members !== undefined && members.key !== members.participants.join())
      return `${server.name} has weights or groups, although --equal-votes states that there are none.`;
  }
  const withIds = serving.filter(({ status }) => status!.id !== undefined);
  const twins = Map.groupBy(withIds, ({ status }) => status!.id)
    .values()
    .find((group) => group.length > 1);
  return twins && `${namesOf(twins)} have the same id. Give each server once.`;
}

/** Saved responses are of different moments, so only an older epoch shows that their server is behind. */
function isBehind({ zxid, lacks }: SavedStatus, serving: readonly GivenServer[]): boolean {
  const newest = newestCommitted(serving.map(({ status }) => status!));
  return (
    lacks !== undefined || (zxid !== undefined && newest !== undefined && epochOf(zxid) < epochOf(newest))
  );
}

/** One response can show it too: the thread that writes the log notes the length of its queue at each turn. */
function hasUnusualBacklog(status: SavedStatus): boolean {
  const { queued = 0, flushed = 0 } = loggingOf(status) ?? {};
  const longestQueue = status.metrics?.get("max_sync_processor_queue_size") ?? Infinity;
  const largestBatch = status.metrics?.get("max_sync_processor_batch_size") ?? 0;
  return queued - flushed > 2 * (longestQueue + largestBatch + 1);
}

function findStrangers(serving: readonly GivenServer[]): string | undefined {
  for (const one of serving) {
    const other = serving.find((each) => areStrangers(one, each));
    if (other !== undefined)
      return `${one.name} and ${other.name} have no member's address in common, so they may belong to different ensembles.`;
  }
  return undefined;
}

/** One leader may have been given under two names. */
function findRivals(serving: readonly GivenServer[]): string | undefined {
  const leaders = serving.filter(({ status }) => status!.role === "leader");
  const distinct = new Set(leaders.map(({ name, status }) => status!.id ?? name));
  return distinct.size > 1 ? `${namesOf(leaders)} each lead.` : undefined;
}

/** A follower that is cut off keeps its role for up to syncLimit, and the leader may notice it first. */
function findUncounted(witnesses: readonly Member[]): string | undefined {
  const leader = witnesses.find(({ server }) => server.status!.role === "leader");
  const counted = leader && votingFollowersOf(leader.server.status!);
  if (leader === undefined || counted === undefined) return undefined;
  const followers = votersIn(leader.groups).filter(
    (voter) => voter !== leader.key && witnesses.some(({ key }) => key === voter),
  );
  return followers.length > counted
    ? `${followers.length} voters say that they follow, but the leader ${leader.server.name} counts ${counted}. Ask again.`
    : undefined;
}
