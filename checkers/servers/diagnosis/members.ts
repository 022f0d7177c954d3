import { type Finding, type Membership, epochOf } from "../../../model/index.ts";
import { maxBy, sumBy } from "../../support/collections.ts";
import type { Verdict } from "../../verdicts/verdict.ts";
import { names } from "../names-of.ts";
import { initialZxid, newestOf, standaloneEpoch } from "../../support/zxids.ts";
import { areStrangers } from "./addresses.ts";
import type { DiskReplica, Replicas } from "./replicas.ts";
import type { ExaminedServer } from "./server.ts";
import { serverCoverage, undecidedOn, verdictFromFindings, violationOn } from "./verdicts.ts";

/** Two leaders may overlap for this long, because a deposed one takes up to syncLimit to notice. */
const twoLeadersMs = 60_000;

/** The role that a server had when it last spoke. One that is left behind may still act on it. */
function roleOf({ now }: ExaminedServer): string | undefined {
  return now.state === "serves" || now.state === "is left behind" ? now.role : undefined;
}

/** Finds signs that the servers are not one ensemble. Each rule uses the servers whose files show enough. */
export function checkOneEnsemble(servers: readonly ExaminedServer[], replicas: Replicas): Verdict {
  const numbered = servers.filter(({ id }) => id !== undefined);
  const leaders = servers.filter((server) => roleOf(server) === "leader");
  const configured = servers.flatMap((server) => newestConfiguration(server) ?? []);
  const rivals = leaders.filter((one) =>
    leaders.some((other) => one !== other && !mayBeOne([one, other]) && leadTogether([one, other])),
  );
  const newest = maxBy(configured, ({ version }) => version);
  const splitBrain = violationOn(rivals, { kind: "split-brain", details: { servers: names(rivals) } });
  const problems = [
    ...findDuplicateIds(numbered),
    ...findLeaderGivenTwice(leaders.filter(({ id }) => id === undefined)),
    ...findStandaloneServers(servers),
    ...(rivals.length > 0 ? [splitBrain] : []),
    ...findDifferentVoters(configured),
    ...findEpochsAhead(replicas),
  ];

  const comparedNames = new Set(names([...numbered, ...leaders, ...configured]));
  // A single server has nobody to conflict with.
  const examined = servers.length > 1 ? comparedNames.size : 0;
  return verdictFromFindings({
    name: "one-ensemble",
    findings: problems,
    coverage: serverCoverage(examined, servers),
    tolerated: {
      "second leaders": leaders.length - Math.max(1, rivals.length),
      "older configurations": configured.filter(
        ({ version, key }) => version !== newest!.version && key !== newest!.key,
      ).length,
    },
    detailIfHolds: `no conflict of ids, members or leaders was found among the ${servers.length} servers`,
  });
}

function findDuplicateIds(servers: readonly ExaminedServer[]): readonly Finding[] {
  return [...Map.groupBy(servers, ({ id }) => String(id))]
    .filter(([, group]) => group.length > 1)
    .map(([id, group]) =>
      mayBeOne(group)
        ? reportGivenTwice(group)
        : violationOn(group, { kind: "duplicate-id", details: { servers: names(group), id } }),
    );
}

function findLeaderGivenTwice(leadersWithoutId: readonly ExaminedServer[]): readonly Finding[] {
  return leadersWithoutId.length > 1 && mayBeOne(leadersWithoutId)
    ? [reportGivenTwice(leadersWithoutId)]
    : [];
}

function reportGivenTwice(servers: readonly ExaminedServer[]): Finding {
  const details = { case: "given-twice", servers: names(servers) } as const;
  return undecidedOn(names(servers), { kind: "duplicate-id", details });
}

/** True if only responses were given, and one server could have sent them all. Each leader has its own epoch. */
function mayBeOne(servers: readonly ExaminedServer[]): boolean {
  const agreeOn = (valueOf: (server: ExaminedServer) => string | number | undefined): boolean =>
    new Set(servers.flatMap((server) => valueOf(server) ?? [])).size <= 1;
  return (
    servers.every(({ disk, log, status }) => (disk ?? log) === undefined && status?.zxid !== undefined) &&
    agreeOn(({ id }) => id) &&
    agreeOn(({ status }) => status!.role) &&
    agreeOn(({ status }) => epochOf(status!.zxid!)) &&
    !servers.some((server) => areStrangers(server, servers[0]!))
  );
}

function findStandaloneServers(servers: readonly ExaminedServer[]): readonly Finding[] {
  if (servers.length <= 1) return [];
  return servers.flatMap((server) => {
    const kind = "standalone-server";
    if (roleOf(server) === "standalone" || hasStandaloneDisk(server))
      return violationOn([server], { kind, details: { server: server.name } });
    if (server.disk?.config?.isStandalone !== true || server.disk.config.folders === undefined) return [];
    const report = { kind, details: { case: "starts-standalone", server: server.name } } as const;
    // A server with a role has started with other settings, so we may have the wrong file.
    return roleOf(server) === undefined ? violationOn([server], report) : undecidedOn([server.name], report);
  });
}

/**
 * A new epoch is one above those that its quorum has accepted (Leader.getEpochToPropose), and a learner
 * refuses one below its own (Learner.registerWithLeader). A disk whose current epoch is that far ahead is a
 * matter of `one-history`.
 */
function findEpochsAhead(replicas: Replicas): readonly Finding[] {
  const acceptedBy = ({ disk, epoch }: DiskReplica): number => disk.acceptedEpoch?.epoch ?? epoch;
  return replicas.all.flatMap((replica) => {
    const epoch = acceptedBy(replica);
    const behind = replicas.all.filter((other) => acceptedBy(other) + 1 < epoch);
    if (epoch <= replica.epoch || !replicas.isQuorum(behind)) return [];
    const details = { server: replica.name, epoch, others: names(behind).toSorted() };
    return undecidedOn([replica.name], { kind: "epoch-ahead", details });
  });
}

/** A standalone server writes in epoch 0, and has no epoch file. */
function hasStandaloneDisk({ newestZxid = initialZxid, disk, start }: ExaminedServer): boolean {
  // An empty disk has the epoch 0 too, and a broken one may only have lost its epoch file.
  if (start?.starts !== "yes" || newestZxid === initialZxid) return false;
  return epochOf(newestZxid) === standaloneEpoch && disk?.currentEpoch === undefined;
}

function leadTogether(leaders: readonly [ExaminedServer, ExaminedServer]): boolean {
  // A saved status has no time. Statuses count as simultaneous, but cannot be compared with a log.
  const knownByStatus = leaders.filter(({ status }) => status?.role !== undefined);
  if (knownByStatus.length > 0) return knownByStatus.length === leaders.length;

  // One's last term may overlap with several of the other's. A failover explains that only at its two ends.
  const [one, other] = [periodsAsLeader(leaders[0]), periodsAsLeader(leaders[1])];
  const overlapMs = (last: Period | undefined, periods: readonly Period[]): number =>
    last === undefined
      ? 0
      : sumBy(periods, ({ fromMs, toMs }) =>
          Math.max(0, Math.min(toMs, last.toMs) - Math.max(fromMs, last.fromMs)),
        );
  return Math.max(overlapMs(one.at(-1), other), overlapMs(other.at(-1), one)) > twoLeadersMs;
}

type Period = { readonly fromMs: number; readonly toMs: number };

/** Each lasts until the server's next election, or to the last line of its process. */
function periodsAsLeader({ terms, incarnations }: ExaminedServer): readonly Period[] {
  return terms.flatMap(({ role, service }, at) => {
    const fromMs = service?.timeMs;
    if (role !== "leader" || fromMs === undefined) return [];
    const exitMs = incarnations.find(({ lastMs = -Infinity }) => lastMs >= fromMs)?.lastMs ?? fromMs;
    const next = terms[at + 1];
    return { fromMs, toMs: next === undefined ? exitMs : Math.min(exitMs, next.election?.timeMs ?? fromMs) };
  });
}

type ConfiguredServer = Membership & { readonly name: string };

function newestConfiguration({ name, disk, status }: ExaminedServer): ConfiguredServer | undefined {
  const memberships = [disk?.config?.membership, status?.membership].filter((each) => each !== undefined);
  const newest = maxBy(memberships, ({ version }) => version);
  return newest && { name, ...newest };
}

function findDifferentVoters(servers: readonly ConfiguredServer[]): readonly Finding[] {
  // A server with an older version has only missed a reconfiguration, so its voters may differ.
  const newestVersion = newestOf(servers.map(({ version }) => version));
  const current = servers.filter(({ version }) => version === newestVersion);
  const byVoters = Map.groupBy(current, ({ key }) => key);
  if (byVoters.size <= 1) return [];
  const groups = [...byVoters].map(([voters, group]) => ({ servers: names(group), voters }));
  return [violationOn([...byVoters.values()].flat(), { kind: "configurations-differ", details: { groups } })];
}
