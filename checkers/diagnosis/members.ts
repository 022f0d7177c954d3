import type { Finding } from "../../model/index.ts";
import { groupBy } from "../group-by.ts";
import { describeFinding, type RuleReport } from "../sentences/index.ts";
import { parseConfiguration } from "../transaction-logs/index.ts";
import { type CheckCoverage, type Verdict, violatedWith } from "../verdict.ts";
import { namesOf, names } from "../names-of.ts";
import { refusalKinds, remedyFor } from "./refusals.ts";
import type { ExaminedServer } from "./server.ts";

/** A violation for which one of these servers is to blame. */
export function problem(servers: readonly { readonly name: string }[], report: RuleReport): Finding {
  const blame = servers.length === 1 ? { all: names(servers) } : { oneOf: names(servers) };
  return { ...report, severity: "violation", blame, events: [] };
}

/** A finding about these servers that proves no violation. */
export function doubt(servers: readonly string[], report: RuleReport): Finding {
  return { ...report, severity: "undecided", blame: { all: servers }, events: [] };
}

/** A verdict that is violated by a problem, unknown with a doubt, and vacuous if nothing could be examined. */
export function verdictOnProblems(
  name: string,
  meaning: string,
  findings: readonly Finding[],
  coverage: CheckCoverage,
  held: string,
): Verdict {
  const common = { name, meaning, findings, coverage };
  const problems = findings.filter(({ severity }) => severity !== "undecided");
  if (problems.length > 0) return { ...common, ...violatedWith(problems.map(describeFinding).join("; ")) };
  if (findings.length > 0)
    return { ...common, verdict: "unknown", detail: findings.map(describeFinding).join("; ") };
  return coverage.examined === 0
    ? { ...common, verdict: "holds", vacuous: true, detail: "the given files do not show it" }
    : { ...common, verdict: "holds", detail: held };
}

/** This many of the servers were examined. */
export function share(examined: number, servers: readonly unknown[]): CheckCoverage {
  return { examined, skipped: servers.length - examined };
}

export function checkStarts(servers: readonly ExaminedServer[]): Verdict {
  const problems = servers.flatMap(({ name, start, release }) => {
    if (start?.starts === "unknown" && start.needsSetting === true)
      return doubt([name], {
        kind: "cannot-start",
        details: { case: "may-not-start", server: name, reason: start.reason },
      });
    if (start?.starts !== "no") return [];
    const { kind: refusal, file, offset, reason, failsAt } = start;
    const details = { server: name, release, refusal, file, offset, reason };
    const found = problem([{ name }], { kind: "cannot-start", details });
    return file === undefined || failsAt === undefined ? found : { ...found, file, zxid: failsAt };
  });
  const starting = servers.filter(({ start }) => start?.starts === "yes");
  return verdictOnProblems(
    "starts",
    "Every server can start from its disk.",
    problems,
    share(starting.length + problems.length, servers),
    `${namesOf(starting)} can load the data; settings, ports and permissions were not examined`,
  );
}

/** For each server that does not start, or has ended with a known error: what to do, and what may have caused it. */
export function remediesFor(servers: readonly ExaminedServer[]): readonly string[] {
  return servers.flatMap(({ name, start, log, disk }) => {
    const { state, reason = "" } = log?.facts?.last ?? {};
    if (
      state === "joins" &&
      start?.starts !== "no" &&
      /Leaders epoch, \S+ is less than accepted epoch/.test(reason)
    )
      return [
        `${name}: It has accepted a later epoch than its leader's. The others may have lost their data, so leave its files as they are. If the check one-history holds for all disks, restart the leader.`,
      ];
    const kind =
      start?.starts === "no"
        ? refusalKinds[start.kind]
        : Object.values(refusalKinds).find(({ logged }) => state === "has failed" && logged?.test(reason));
    if (kind === undefined) return [];
    const remedy = remedyFor(kind, start?.starts === "no" ? disk : undefined);
    return [`${name}: ${remedy}.${kind.causes === undefined ? "" : ` Possible causes: ${kind.causes}.`}`];
  });
}

/** A deposed leader notices within syncLimit. */
const twoLeadersMs = 60_000;

export function roleOf({ status, log }: ExaminedServer): string | undefined {
  return status?.role ?? log?.facts?.last.role;
}

export function checkOneEnsemble(servers: readonly ExaminedServer[]): Verdict {
  const numbered = servers.filter(({ id }) => id !== undefined);
  const equal = [...groupBy(numbered, ({ id }) => String(id))].filter(([, own]) => own.length > 1);
  // A standalone server has no epoch.
  const alone = servers.filter(
    (each) =>
      roleOf(each) === "standalone" ||
      (each.newest !== undefined &&
        each.newest > 0 &&
        each.newest < 2 ** 32 &&
        each.disk?.currentEpoch === undefined &&
        each.start?.starts === "yes"),
  );
  const leaders = servers.filter((each) => roleOf(each) === "leader");
  const spans = leaders.map(({ status, log }) =>
    status?.role === undefined
      ? [log?.facts?.last.sinceMs ?? Infinity, log?.facts?.lastTimeMs ?? 0]
      : [-Infinity, Infinity],
  );
  const isTogether =
    Math.min(...spans.map(([, to]) => to!)) - Math.max(...spans.map(([from]) => from!)) > twoLeadersMs &&
    new Set(leaders.map(({ status }) => status?.role)).size === 1;
  const configured = servers.flatMap((server) => {
    const texts = [...(server.disk?.configurations ?? []), server.status?.configuration ?? ""];
    const [newest] = texts
      .map(parseConfiguration)
      .filter(({ voters }) => voters.size > 0)
      .sort((a, b) => b.version - a.version);
    return newest === undefined ? [] : [{ ...server, ...newest }];
  });
  // A server that is behind has an older version.
  const byVoters = [
    ...groupBy(
      configured.filter(({ version }) => configured.every((other) => other.version <= version)),
      ({ key }) => key,
    ),
  ];
  const problems = [
    ...equal.map(([id, own]) => problem(own, { kind: "duplicate-id", details: { servers: names(own), id } })),
    ...(servers.length > 1
      ? alone.map((each) => problem([each], { kind: "standalone-server", details: { server: each.name } }))
      : []),
    ...(leaders.length > 1 && isTogether
      ? [problem(leaders, { kind: "split-brain", details: { servers: names(leaders) } })]
      : []),
    ...(byVoters.length > 1
      ? [
          problem(
            byVoters.flatMap(([, own]) => own),
            {
              kind: "configurations-differ",
              details: { groups: byVoters.map(([voters, own]) => ({ servers: names(own), voters })) },
            },
          ),
        ]
      : []),
  ];
  const examined =
    servers.length > 1 ? new Set([...numbered, ...leaders, ...configured].map(({ name }) => name)).size : 0;
  return verdictOnProblems(
    "one-ensemble",
    "The servers have different ids, the same members, and one leader.",
    problems,
    share(examined, servers),
    `no conflict of ids, members or leaders was found among the ${servers.length} servers`,
  );
}
