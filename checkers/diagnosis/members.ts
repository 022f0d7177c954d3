import type { Finding, FindingKind } from "../../model/index.ts";
import { groupBy } from "../group-by.ts";
import { parseConfiguration } from "../transaction-logs/index.ts";
import type { CheckCoverage, Verdict } from "../verdict.ts";
import { namesOf } from "../names-of.ts";
import { refusalKinds } from "./refusals.ts";
import type { ExaminedServer } from "./server.ts";
import { reasonOf } from "./start.ts";

/** A violation for which one of these servers is to blame. */
export function problem(
  kind: FindingKind,
  servers: readonly { readonly name: string }[],
  summary: string,
): Finding {
  const names = servers.map(({ name }) => name);
  return {
    kind,
    severity: "violation",
    blame: names.length === 1 ? { all: names } : { oneOf: names },
    events: [],
    summary,
  };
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
  const summary = findings.map((each) => each.summary).join("; ");
  if (findings.length > 0)
    return { ...common, verdict: "violated", detail: summary, violation: { summary, events: [] } };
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
    return start?.starts === "no"
      ? [problem("cannot-start", [{ name }], `${name} will not start on ${release}: ${reasonOf(start)}`)]
      : [];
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
    const idle = (what: string): readonly Finding[] => [
      problem("not-serving", [{ name }], `${name} ${what}`),
    ];
    if (status?.role === "none") return idle("says that it does not serve");
    if (log?.facts === undefined || status?.role !== undefined) return [];
    const {
      last: { state, reason, sinceMs },
      failedJoins,
      lastTimeMs = 0,
    } = log.facts;
    const why = reason === undefined ? "" : `: ${reason.replace(/ at \w+\.[\w$<>]+(, [\w$.<>]+)*/, "")}`;
    const forMs = lastTimeMs - (sinceMs ?? lastTimeMs);
    if (state === "has failed")
      return [problem("server-down", [{ name }], `${name} ended with an error${why}`)];
    if (state === "joins" && failedJoins > joining.failuresMax)
      return idle(`does not serve, and has failed ${failedJoins} times to join a leader${why}`);
    // Before 3.6, an idle follower logs nothing that shows that it serves.
    const isLooking =
      log.events.findLast(
        ({ kind }) => kind === "looks for a leader" || kind === "DIFF" || kind === "SNAP" || kind === "TRUNC",
      )?.kind === "looks for a leader";
    return state === "joins" && isLooking && forMs > joining.msMax
      ? idle(`has been without a leader for ${Math.round(forMs / 60_000)} minutes${why}`)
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
        `${name}: It has accepted a later epoch than its leader's. Stop it, write the leader's epoch into its acceptedEpoch, and start it.`,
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
    ...equal.map(([id, own]) => problem("duplicate-id", own, `${namesOf(own)} have the same id, ${id}`)),
    ...(servers.length > 1
      ? alone.map((each) =>
          problem("standalone-server", [each], `${each.name} runs standalone, apart from the others`),
        )
      : []),
    ...(leaders.length > 1 && isTogether
      ? [problem("split-brain", leaders, `${namesOf(leaders)} each lead`)]
      : []),
    ...(byVoters.length > 1
      ? [
          problem(
            "configurations-differ",
            byVoters.flatMap(([, own]) => own),
            `the configurations differ: ${byVoters.map(([key, own]) => `the voters of ${namesOf(own)} are ${key}`).join(", and ")}`,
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
