import type { Finding } from "../../model/index.ts";
import { groupBy } from "../group-by.ts";
import { describeFinding, type RuleReport, type ReportWithout, completed } from "../sentences/index.ts";
import { parseConfiguration } from "../transaction-logs/index.ts";
import { type CheckCoverage, type Verdict, violatedWith } from "../verdict.ts";
import { namesOf, names } from "../names-of.ts";
import { refusalKinds } from "./refusals.ts";
import type { ExaminedServer } from "./server.ts";

/** A violation for which one of these servers is to blame. */
export function problem(servers: readonly { readonly name: string }[], report: RuleReport): Finding {
  const blame = servers.length === 1 ? { all: names(servers) } : { oneOf: names(servers) };
  return { ...report, severity: "violation", blame, events: [] };
}

/** A verdict that is violated if there are any findings, and vacuous if nothing could be examined. */
export function verdictOnProblems(
  name: string,
  meaning: string,
  findings: readonly Finding[],
  coverage: CheckCoverage,
  held: string,
): Verdict {
  const common = { name, meaning, findings, coverage };
  if (findings.length > 0) return { ...common, ...violatedWith(findings.map(describeFinding).join("; ")) };
  return coverage.examined === 0
    ? { ...common, verdict: "holds", vacuous: true, detail: "nothing that was given shows it" }
    : { ...common, verdict: "holds", detail: held };
}

/** This many of the servers were examined. */
function share(examined: number, servers: readonly ExaminedServer[]): CheckCoverage {
  return { examined, skipped: servers.length - examined };
}

export function checkStarts(servers: readonly ExaminedServer[]): Verdict {
  const problems = servers.flatMap(({ name, start, release }) => {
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
    `${namesOf(starting)} will start`,
  );
}

/** An election takes seconds, and the synchronization of a large tree some minutes. */
const joining = { failuresMax: 3, msMax: 300_000 };

export function checkServes(servers: readonly ExaminedServer[]): Verdict {
  const problems = servers.flatMap(({ name, log, status }) => {
    const found = (report: ReportWithout<"server">): readonly Finding[] => [
      problem([{ name }], completed("server", name, report)),
    ];
    if (status?.role === "none") return found({ kind: "not-serving", details: {} });
    if (log?.facts === undefined || status?.role !== undefined) return [];
    const {
      last: { state, reason, sinceMs },
      failedJoins,
      lastTimeMs = 0,
    } = log.facts;
    const forMs = lastTimeMs - (sinceMs ?? lastTimeMs);
    if (state === "has failed") return found({ kind: "server-down", details: { reason } });
    if (state === "joins" && failedJoins > joining.failuresMax)
      return found({ kind: "not-serving", details: { case: "cannot-join", failedJoins, reason } });
    // Before 3.6, an idle follower logs nothing that shows that it serves.
    const isLooking =
      log.events.findLast(
        ({ kind }) => kind === "looks for a leader" || kind === "DIFF" || kind === "SNAP" || kind === "TRUNC",
      )?.kind === "looks for a leader";
    return state === "joins" && isLooking && forMs > joining.msMax
      ? found({ kind: "not-serving", details: { case: "without-leader", forMs, reason } })
      : [];
  });
  const serving = servers.filter(({ log, status }) =>
    status?.role === undefined ? log?.facts?.last.state === "serves" : status.role !== "none",
  );
  return verdictOnProblems(
    "serves",
    "Every server serves at the end of its log.",
    problems,
    share(serving.length + problems.length, servers),
    `${namesOf(serving)} served when last seen`,
  );
}

/** For each server that does not start, or has ended with a known error: what to do, and what may have caused it. */
export function remediesFor(servers: readonly ExaminedServer[]): readonly string[] {
  return servers.flatMap(({ name, start, log }) => {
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
        : Object.values(refusalKinds).find(({ logged }) => state === "has failed" && logged.test(reason));
    return kind === undefined
      ? []
      : [`${name}: ${kind.remedy}.${kind.causes === undefined ? "" : ` Possible causes: ${kind.causes}.`}`];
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
    `nothing sets the ${servers.length} servers apart`,
  );
}
