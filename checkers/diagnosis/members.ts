import { type Finding, epochOf } from "../../model/index.ts";
import { groupBy } from "../group-by.ts";
import { describeFinding, type RuleReport } from "../sentences/index.ts";
import { type MemberConfiguration, parseConfiguration } from "../transaction-logs/index.ts";
import { type CheckCoverage, type Verdict, violatedWith } from "../verdict.ts";
import { namesOf, names } from "../names-of.ts";
import { refusalKinds, remedyFor } from "./refusals.ts";
import type { ExaminedServer } from "./server.ts";

/** A violation for which one of these servers is to blame. */
export function violationOn(servers: readonly { readonly name: string }[], report: RuleReport): Finding {
  const blame = servers.length === 1 ? { all: names(servers) } : { oneOf: names(servers) };
  return { ...report, severity: "violation", blame, events: [] };
}

/** A finding about these servers that proves no violation. */
export function undecidedOn(servers: readonly string[], report: RuleReport): Finding {
  return { ...report, severity: "undecided", blame: { all: servers }, events: [] };
}

interface CheckResult {
  readonly name: string;
  readonly meaning: string;
  readonly findings: readonly Finding[];
  readonly coverage: CheckCoverage;
  readonly detailIfHolds: string;
}

/**
 * The verdict is unknown if all findings are undecided, and violated if there is any other. Without findings
 * it holds, vacuously if nothing could be examined.
 */
export function verdictFromFindings({
  name,
  meaning,
  findings,
  coverage,
  detailIfHolds,
}: CheckResult): Verdict {
  const common = { name, meaning, findings, coverage };
  const problems = findings.filter(({ severity }) => severity !== "undecided");
  if (problems.length > 0) return { ...common, ...violatedWith(problems.map(describeFinding).join("; ")) };
  if (findings.length > 0)
    return { ...common, verdict: "unknown", detail: findings.map(describeFinding).join("; ") };
  return coverage.examined === 0
    ? { ...common, verdict: "holds", vacuous: true, detail: "the given files do not show it" }
    : { ...common, verdict: "holds", detail: detailIfHolds };
}

/** This many of the servers were examined. */
export function serverCoverage(examined: number, servers: readonly unknown[]): CheckCoverage {
  return { examined, skipped: servers.length - examined };
}

export function checkStarts(servers: readonly ExaminedServer[]): Verdict {
  const problems = servers.flatMap(({ name, start, release }) => {
    if (start?.starts === "unknown" && start.needsSetting === true)
      return undecidedOn([name], {
        kind: "cannot-start",
        details: { case: "may-not-start", server: name, reason: start.reason },
      });
    if (start?.starts !== "no") return [];
    const { kind: refusal, file, offset, reason, failsAt } = start;
    const details = { server: name, release, refusal, file, offset, reason };
    const found = violationOn([{ name }], { kind: "cannot-start", details });
    return file === undefined || failsAt === undefined ? found : { ...found, file, zxid: failsAt };
  });
  const starting = servers.filter(({ start }) => start?.starts === "yes");
  return verdictFromFindings({
    name: "starts",
    meaning: "Every server can start from its disk.",
    findings: problems,
    coverage: serverCoverage(starting.length + problems.length, servers),
    detailIfHolds: `${namesOf(starting)} can load the data; settings, ports and permissions were not examined`,
  });
}

/**
 * For each server that does not start, or has ended with a known error: what to do, and what may have caused
 * it.
 */
export function remediesFor(servers: readonly ExaminedServer[]): readonly string[] {
  return servers.flatMap((server) => {
    const advice = adviceFor(server);
    return advice === undefined ? [] : [`${server.name}: ${advice}`];
  });
}

/** A disk that prevents the start decides. Otherwise the last state in the server's log does. */
function adviceFor({ start, log, disk }: ExaminedServer): string | undefined {
  if (start?.starts === "no") return describeRemedy(refusalKinds[start.kind], disk);

  const { state, reason = "" } = log?.facts?.last ?? {};
  const rejectsLeader = state === "joins" && /Leaders epoch, \S+ is less than accepted epoch/.test(reason);
  if (rejectsLeader)
    return "It has accepted a later epoch than its leader's. The others may have lost their data, so leave its files as they are. If the check one-history holds for all disks, restart the leader.";
  if (state !== "has failed") return undefined;
  const refusal = Object.values(refusalKinds).find(({ logged }) => logged?.test(reason));
  return refusal && describeRemedy(refusal);
}

type Refusal = (typeof refusalKinds)[keyof typeof refusalKinds];

function describeRemedy(refusal: Refusal, disk?: ExaminedServer["disk"]): string {
  const causes = refusal.causes === undefined ? "" : ` Possible causes: ${refusal.causes}.`;
  return `${remedyFor(refusal, disk)}.${causes}`;
}

/** Two leaders may overlap for this long, because a deposed one takes up to syncLimit to notice. */
const twoLeadersMs = 60_000;

export function roleOf({ status, log }: ExaminedServer): string | undefined {
  return status?.role ?? log?.facts?.last.role;
}

export function checkOneEnsemble(servers: readonly ExaminedServer[]): Verdict {
  const numbered = servers.filter(({ id }) => id !== undefined);
  const leaders = servers.filter((server) => roleOf(server) === "leader");
  const configured = servers.flatMap((server) => newestConfiguration(server) ?? []);
  const problems = [
    ...findDuplicateIds(numbered),
    ...findStandaloneServers(servers),
    ...findSplitBrain(leaders),
    ...findDifferentVoters(configured),
  ];
  const examined =
    servers.length > 1 ? new Set([...numbered, ...leaders, ...configured].map(({ name }) => name)).size : 0;
  return verdictFromFindings({
    name: "one-ensemble",
    meaning: "The servers have different ids, the same members, and one leader.",
    findings: problems,
    coverage: serverCoverage(examined, servers),
    detailIfHolds: `no conflict of ids, members or leaders was found among the ${servers.length} servers`,
  });
}

function findDuplicateIds(servers: readonly ExaminedServer[]): readonly Finding[] {
  return [...groupBy(servers, ({ id }) => String(id))]
    .filter(([, group]) => group.length > 1)
    .map(([id, group]) =>
      violationOn(group, { kind: "duplicate-id", details: { servers: names(group), id } }),
    );
}

function findStandaloneServers(servers: readonly ExaminedServer[]): readonly Finding[] {
  if (servers.length <= 1) return [];
  return servers
    .filter((server) => roleOf(server) === "standalone" || hasStandaloneDisk(server))
    .map((server) => violationOn([server], { kind: "standalone-server", details: { server: server.name } }));
}

/** A standalone server writes in epoch 0, and has no epoch file. */
function hasStandaloneDisk({ newest = 0, disk, start }: ExaminedServer): boolean {
  return newest > 0 && epochOf(newest) === 0 && disk?.currentEpoch === undefined && start?.starts === "yes";
}

function findSplitBrain(leaders: readonly ExaminedServer[]): readonly Finding[] {
  if (leaders.length <= 1 || !leadTogether(leaders)) return [];
  return [violationOn(leaders, { kind: "split-brain", details: { servers: names(leaders) } })];
}

function leadTogether(leaders: readonly ExaminedServer[]): boolean {
  // A saved status has no time. Statuses count as simultaneous, but cannot be compared with a log.
  const knownByStatus = leaders.filter(({ status }) => status?.role !== undefined);
  if (knownByStatus.length > 0) return knownByStatus.length === leaders.length;

  const lastStartMs = Math.max(...leaders.map(({ log }) => log?.facts?.last.sinceMs ?? Infinity));
  const firstEndMs = Math.min(...leaders.map(({ log }) => log?.facts?.lastTimeMs ?? 0));
  return firstEndMs - lastStartMs > twoLeadersMs;
}

type ConfiguredServer = MemberConfiguration & { readonly name: string };

function newestConfiguration({ name, disk, status }: ExaminedServer): ConfiguredServer | undefined {
  const [newest] = [...(disk?.configurations ?? []), status?.configuration ?? ""]
    .map(parseConfiguration)
    .filter(({ voters }) => voters.size > 0)
    .sort((a, b) => b.version - a.version);
  return newest && { name, ...newest };
}

function findDifferentVoters(servers: readonly ConfiguredServer[]): readonly Finding[] {
  // A server that is only behind has an older version.
  const current = servers.filter(({ version }) => servers.every((other) => other.version <= version));
  const byVoters = groupBy(current, ({ key }) => key);
  if (byVoters.size <= 1) return [];
  const groups = [...byVoters].map(([voters, group]) => ({ servers: names(group), voters }));
  return [violationOn([...byVoters.values()].flat(), { kind: "configurations-differ", details: { groups } })];
}
