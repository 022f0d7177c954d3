import { groupBy } from "../group-by.ts";
import { parseConfiguration } from "../transaction-logs/index.ts";
import type { Verdict } from "../verdict.ts";
import { namesOf } from "../names-of.ts";
import { refusalKinds } from "./refusals.ts";
import type { ExaminedServer } from "./server.ts";
import { reasonOf } from "./start.ts";

/** A verdict that is violated if there are any problems, and vacuous if nothing could be examined. */
export function verdictOnProblems(
  name: string,
  meaning: string,
  problems: readonly string[],
  examined: number,
  held: string,
): Verdict {
  const summary = problems.join("; ");
  if (problems.length > 0)
    return { name, meaning, verdict: "violated", detail: summary, violation: { summary, events: [] } };
  return examined === 0
    ? { name, meaning, verdict: "holds", vacuous: true, detail: "nothing that was given shows it" }
    : { name, meaning, verdict: "holds", detail: held };
}

export function checkStarts(servers: readonly ExaminedServer[]): Verdict {
  const problems = servers.flatMap(({ name, start, release }) => {
    return start?.starts === "no" ? [`${name} will not start on ${release}: ${reasonOf(start)}`] : [];
  });
  const starting = servers.filter(({ start }) => start?.starts === "yes");
  return verdictOnProblems(
    "starts",
    "Every server can start from its disk.",
    problems,
    starting.length,
    `${namesOf(starting)} will start`,
  );
}

/** An election takes seconds, and the synchronization of a large tree some minutes. */
const joining = { failuresMax: 3, msMax: 300_000 };

export function checkServes(servers: readonly ExaminedServer[]): Verdict {
  const problems = servers.flatMap(({ name, log, status }) => {
    if (status?.role === "none") return [`${name} says that it does not serve`];
    if (log?.facts === undefined || status?.role !== undefined) return [];
    const {
      last: { state, reason, sinceMs },
      failedJoins,
      lastTimeMs = 0,
    } = log.facts;
    const why = reason === undefined ? "" : `: ${reason.replace(/ at \w+\.[\w$<>]+(, [\w$.<>]+)*/, "")}`;
    const forMs = lastTimeMs - (sinceMs ?? lastTimeMs);
    if (state === "has failed") return [`${name} ended with an error${why}`];
    if (state === "joins" && failedJoins > joining.failuresMax)
      return [`${name} does not serve, and has failed ${failedJoins} times to join a leader${why}`];
    // Before 3.6, an idle follower logs nothing that shows that it serves.
    const isLooking =
      log.events.findLast(
        ({ kind }) => kind === "looks for a leader" || kind === "DIFF" || kind === "SNAP" || kind === "TRUNC",
      )?.kind === "looks for a leader";
    return state === "joins" && isLooking && forMs > joining.msMax
      ? [`${name} has been without a leader for ${Math.round(forMs / 60_000)} minutes${why}`]
      : [];
  });
  const serving = servers.filter(
    ({ log, status }) => status?.role !== undefined || log?.facts?.last.state === "serves",
  );
  return verdictOnProblems(
    "serves",
    "Every server serves at the end of its log.",
    problems,
    serving.length,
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
    ...equal.map(([id, own]) => `${namesOf(own)} have the same id, ${id}`),
    ...(alone.length > 0 && servers.length > 1
      ? [`${namesOf(alone)} ${alone.length === 1 ? "runs" : "run"} standalone, apart from the others`]
      : []),
    ...(leaders.length > 1 && isTogether ? [`${namesOf(leaders)} each lead`] : []),
    ...(byVoters.length > 1
      ? [
          `the configurations differ: ${byVoters.map(([key, own]) => `the voters of ${namesOf(own)} are ${key}`).join(", and ")}`,
        ]
      : []),
  ];
  const examined = servers.length > 1 ? numbered.length + leaders.length + configured.length : 0;
  return verdictOnProblems(
    "one-ensemble",
    "The servers have different ids, the same members, and one leader.",
    problems,
    examined,
    `nothing sets the ${servers.length} servers apart`,
  );
}
