import { type Finding, blamedServers } from "../../../model/index.ts";
import { names, namesOf } from "../names-of.ts";
import { type Setback, isUnusual, warningKinds } from "../server-logs/index.ts";
import type { Voting } from "../transaction-logs/index.ts";
import type { DetailsOf } from "../../verdicts/sentences/index.ts";
import type { Verdict } from "../../verdicts/verdict.ts";
import { type TimedServer, doubtAbout, isSeenToServe, isServing } from "./server.ts";
import { serverCoverage, undecidedOn, verdictFromFindings, violationOn } from "./verdicts.ts";
import { brokenLinksOf, stoppedTargetsIn } from "./links.ts";
import { voterCountIn, votingFollowersOf } from "./status.ts";
import { possibleQuietLeader } from "./leader-serves.ts";
import { unknownBlame } from "../../verdicts/blame.ts";
import { bestFirst, explanationFor, warningBeforeOutages } from "./warnings.ts";
import { sumBy } from "../../support/collections.ts";

const kind = "not-serving";

/** An election takes seconds, and the synchronization of a large tree some minutes. */
const joining = { failuresMax: 3, msMax: 300_000 };

/** Kubernetes waits up to five minutes before it restarts a container. */
const crashLoop = { startsMin: 5, rollingStartsMax: 20, gapMsMax: 600_000 };

/** Each restart of a leader causes an outage. We allow for this many that no given log shows. */
const unseenStartsMax = 2;

/**
 * Checks that every server serves. `isOfRun` is true if faults were injected. The logs may then end in the
 * middle of a fault, so an undecided absence is left out. Each of the `injectedFaults` explains one start.
 */
export function checkServes(
  servers: readonly TimedServer[],
  voting: Voting,
  isOfRun: boolean,
  injectedFaults: number,
): Verdict {
  const serving = servers.filter(isServing);
  const absent = servers.filter((server) => !isServing(server));
  const loopOf = (server: TimedServer): Finding | undefined => findCrashLoop(server, servers, injectedFaults);
  // The others only witness that these are gone.
  const stopped = stoppedTargetsIn(servers);
  const inOrder = new Set([
    ...stopped,
    ...mostTellingFirst(absent, servers),
    ...mostTellingFirst(serving, servers),
  ]);
  const findings = [...inOrder].flatMap((server) => {
    const absence =
      (stopped.includes(server) ? reportStop(server, servers) : undefined) ?? whyNotServing(server, servers);
    if (!isOfRun) return loopOf(server) ?? absence ?? findRepeatedOutages(server, servers) ?? [];
    return absence?.severity === "violation" ? absence : (loopOf(server) ?? []);
  });
  const withoutFinding = servers.filter(
    ({ name }) => !findings.some(({ blame }) => blamedServers(blame).includes(name)),
  );
  const missingVoters = findMissingVoters(servers, voting);
  const seen = serving.filter(isSeenToServe);
  const withoutLoop = servers.filter((server) => loopOf(server) === undefined);
  return verdictFromFindings({
    name: "serves",
    findings:
      isOfRun || (voting.isKnown && voting.hasAllVoters)
        ? [...findings, ...missingVoters]
        : [...findings, ...missingVoters, ...findLostLearners(servers)],
    coverage: serverCoverage(
      new Set([...names(seen), ...findings.flatMap(({ blame }) => blamedServers(blame))]).size,
      servers,
    ),
    tolerated: {
      "quick restarts": sumBy(withoutLoop, (server) => lastQuickStarts(server).slice(1).length),
      "quick outages": isOfRun ? 0 : sumBy(withoutFinding, (server) => lastQuickOutages(server).length),
      "silent followers": serving.filter(({ now }) => now.assumedAfter === "synchronization").length,
      "silent starts": serving.filter(({ now }) => now.assumedAfter === "start").length,
      "refused clients": isOfRun
        ? 0
        : sumBy(
            withoutFinding.flatMap(({ now }) => now.setbacks),
            ({ count }) => count,
          ),
    },
    detailIfHolds: `${namesOf(seen)} served when last seen`,
  });
}

/**
 * A server that knows why it is or was away comes before one that only misses its peers. Later kinds of
 * warning say more, and a server without an explanation comes last.
 */
function mostTellingFirst(servers: readonly TimedServer[], all: readonly TimedServer[]): TimedServer[] {
  return bestFirst(servers, (server) => {
    const warning = isServing(server) ? warningBeforeOutages(server) : explanationFor(server, all);
    return [
      warning?.kind === "unusual",
      brokenLinksOf(server, all).length > 0,
      warning === undefined ? -1 : warningKinds.indexOf(warning.kind),
    ];
  });
}

/** A server that serves now, but keeps losing its leader or its quorum more often than servers restart. */
function findRepeatedOutages(server: TimedServer, all: readonly TimedServer[]): Finding | undefined {
  const outagesMs = lastQuickOutages(server);
  const [sinceMs] = outagesMs;
  if (sinceMs === undefined) return undefined;
  const starts = all
    .flatMap(({ incarnations }) => incarnations)
    .filter(({ start }) => (start?.timeMs ?? 0) >= sinceMs);
  if (outagesMs.length <= starts.length + unseenStartsMax) return undefined;
  const reason = warningBeforeOutages(server)?.quote;
  return undecidedOn([server.name], {
    kind,
    details: { case: "repeated-outages", server: server.name, reason, outages: outagesMs.length, sinceMs },
  });
}

/** When it stopped serving without a restart, as far as these times follow each other closely up to now. */
function lastQuickOutages({ incarnations }: TimedServer): readonly number[] {
  const timesMs = incarnations.flatMap(({ terms }) =>
    terms.flatMap(({ service }, at) => (service && terms[at + 1]?.election?.timeMs) ?? []),
  );
  const nowMs = incarnations.at(-1)?.lastMs ?? Infinity;
  const lastLong = timesMs.findLastIndex((ms, at) => (timesMs[at + 1] ?? nowMs) - ms > crashLoop.gapMsMax);
  return timesMs.slice(lastLong + 1);
}

/**
 * Many short incarnations up to now, unless the whole ensemble was restarted as often, and without an error.
 */
function findCrashLoop(
  server: TimedServer,
  all: readonly TimedServer[],
  injectedFaults: number,
): Finding | undefined {
  const loop = lastQuickStarts(server);
  if (loop.length - injectedFaults < crashLoop.startsMin) return undefined;
  const failure = loop.findLast(({ end }) => end?.state === "has failed")?.end;
  const others = all.filter((other) => other !== server && other.log !== undefined);
  const isRolling =
    loop.length <= crashLoop.rollingStartsMax &&
    others.length > 0 &&
    others.every((other) => loop.length - lastQuickStarts(other).length < crashLoop.startsMin - 1);
  // A server that serves after a series of failed starts was repaired.
  const isRepaired = isServing(server) && loop.at(-2)!.terms.every(({ baseZxid }) => baseZxid === undefined);
  if (isRepaired || (isRolling && failure === undefined)) return undefined;

  const reason = explanationFor(server, all)?.quote ?? failure?.reason;
  const details = {
    case: "crash-loop",
    server: server.name,
    reason,
    starts: loop.length,
    sinceMs: loop[0]!.start!.timeMs,
  } as const;
  const report = { kind, details } as const;
  return isServing(server) ? undecidedOn([server.name], report) : violationOn([server], report);
}

function lastQuickStarts({ incarnations }: TimedServer): TimedServer["incarnations"] {
  const lastLong = incarnations.findLastIndex(({ start, lastMs }, at) => {
    const endMs = incarnations[at + 1]?.start?.timeMs ?? lastMs;
    return start?.timeMs === undefined || endMs === undefined || endMs - start.timeMs > crashLoop.gapMsMax;
  });
  return incarnations.slice(lastLong + 1);
}

/** The first case that fits decides, so a finding has the most specific reason. */
function whyNotServing(timed: TimedServer, all: readonly TimedServer[]): Finding | undefined {
  const { name: server, now, status, incarnations, terms } = timed;
  const { state, sinceMs, failedJoins } = now;
  const isAbsent = state === "has failed" || state === "is silent" || status?.role === "none";
  if (incarnations[0]?.followsOtherLog && !isAbsent)
    return undecidedOn([server], { kind, details: { case: "mixed-log", server } });
  const doubt = state === "serves" || state === "unknown" ? doubtAbout(timed) : undefined;
  if (doubt !== undefined) return reportSetback(server, doubt);
  if (state === "serves") return undefined;
  const explanation = explanationFor(timed, all);
  const details = outageOf(timed, all);
  if (state === "has failed") return violationOn([timed], { kind: "server-down", details });

  if (
    state === "is silent" ||
    state === "is left behind" ||
    state === "has left" ||
    state === "is unreachable"
  ) {
    const report = {
      kind,
      details: { ...details, case: "gone", state, sinceMs, failure: status?.failure },
    } as const;
    // If nobody answers, the command may have failed. A server that answers may have been asked too early.
    // An observer may have returned through a follower, of which the leader logs nothing.
    const isProven =
      state === "is silent"
        ? all.some((each) => each.status?.role !== undefined)
        : state === "is left behind" &&
          status?.role === undefined &&
          now.role !== "observer" &&
          all.some((each) => isServing(each) && each.now.role === "leader");
    return isProven ? violationOn([timed], report) : undecidedOn([server], report);
  }

  if (state === "joins") {
    // Every healthy server passes through this state, so it must last too long or keep failing.
    const forMs = sinceMs === undefined ? 0 : incarnations.at(-1)!.lastMs! - sinceMs;
    if (failedJoins > joining.failuresMax)
      return violationOn([timed], { kind, details: { ...details, case: "cannot-join", failedJoins } });
    // A server that has found its leader may still be loading a large tree, so the time alone proves nothing.
    if (forMs > joining.msMax && !terms.at(-1)?.hasFoundLeader)
      return violationOn([timed], { kind, details: { ...details, case: "without-leader", forMs } });
    // An error that we have no rule for counts only if it keeps recurring while the whole ensemble is down.
    const repeatsQuorumError =
      explanation?.kind === "unusual" && explanation.isOfQuorum && explanation.count > joining.failuresMax;
    if (repeatsQuorumError && !all.some(isServing)) return violationOn([timed], { kind, details });
  }

  if (timed === possibleQuietLeader(all))
    return undecidedOn([server], { kind, details: { case: "may-lead", server } });
  if (status?.role === "none") return violationOn([timed], { kind, details });
  if (state === "starts")
    return undecidedOn([server], { kind, details: { ...details, case: "unfinished-start" } });
  // A rotated log may show no state. That is no outage, unless it also has a warning that may mean one.
  const isQuiet = state === "unknown" && (explanation === undefined || !isUnusual(explanation));
  if (incarnations.length === 0 || (isQuiet && all.some(isServing))) return undefined;
  return undecidedOn([server], { kind, details: { ...details, case: "no-sign-of-service" } });
}

/** Undefined if its own files say more, such as the error with which it ended. */
function reportStop(
  { name: server, now, terms, incarnations }: TimedServer,
  all: readonly TimedServer[],
): Finding | undefined {
  if (now.state !== "is unreachable" && now.state !== "has stopped") return undefined;
  const lastMs = incarnations.at(-1)?.lastMs ?? 0;
  // An idle server logs nothing. It has stopped when the first of the others that served begins an election.
  const lossesMs = all.flatMap((other) => {
    const ownTerms = other.incarnations.at(-1)?.terms ?? [];
    const served = ownTerms.findLastIndex(({ service }) => service !== undefined);
    const timeMs = served === -1 ? undefined : ownTerms[served + 1]?.election?.timeMs;
    return timeMs !== undefined && timeMs >= lastMs ? timeMs : [];
  });
  const hasServed = terms.at(-1)?.service !== undefined;
  const details = {
    case: "stopped",
    server,
    wasLeader: hasServed && now.role === "leader",
    haveAllServed: hasServed && lossesMs.length === all.length - 1,
    timeMs:
      now.state === "has stopped" || lossesMs.length === 0
        ? incarnations.at(-1)?.lastMs
        : Math.min(...lossesMs),
  } as const;
  return undecidedOn([server], { kind, details });
}

function describeRefusal({ status }: TimedServer): string | undefined {
  return status?.isReadOnly === true ? "it has no quorum, and answers only reads" : undefined;
}

/** The leader counts its followers, also those of which nothing was given. */
function findMissingVoters(servers: readonly TimedServer[], voting: Voting): readonly Finding[] {
  const leader = servers.find(({ status }) => status?.role === "leader");
  const followers = leader && votingFollowersOf(leader.status!);
  const voters =
    voterCountIn([leader, ...servers].map((server) => server?.status)) ??
    (voting.isKnown ? voting.voterCount : undefined);
  if (leader === undefined || followers === undefined || voters === undefined) return [];
  const inSync = followers + 1;
  // Each given server that does not serve has its own finding.
  const absent = servers.filter((server) => !isServing(server) && server.now.state !== "unknown");
  if (inSync + absent.length >= voters) return [];
  const details = { case: "voters-missing", leader: leader.name, voters, inSync } as const;
  return [{ kind, details, severity: "violation", blame: unknownBlame, events: [] }];
}

const caseOfSetback = {
  "refused-clients": "refuses-clients",
  "not-running": "refuses-clients",
  "lasting-refusal": "keeps-refusing",
  "jvm-error": "no-service-after-error",
  "other-output": "ends-with-error",
} as const;

function reportSetback(server: string, { kind: setback, count, sinceMs, quote: reason }: Setback): Finding {
  return undecidedOn([server], {
    kind,
    details: { case: caseOfSetback[setback], server, reason, count, sinceMs },
  });
}

/** The broken links, and the warning that best explains the rest. Another server may have logged that. */
function outageOf(timed: TimedServer, all: readonly TimedServer[]): DetailsOf<"not-serving"> {
  const { name: server, id, now } = timed;
  const warning = explanationFor(timed, all);
  const loggedBy = warning?.server === server ? undefined : warning?.server;
  const links = brokenLinksOf(timed, all);
  const output = timed.incarnations.at(-1)?.lastOutput;
  // What came last is the best candidate, unless the server has thrown an exception of its own.
  if (
    output?.isError &&
    !(warning?.hasException && warning.kind === "unusual") &&
    (links.length === 0 || output.isForeign)
  )
    return { server, reason: now.state === "has failed" ? `${output.quote} (${now.reason})` : output.quote };
  if (links.length === 0) {
    const reason = warning?.quote ?? now.reason ?? describeRefusal(timed);
    const isStarting = now.state === "unknown" || now.state === "starts" || now.state === "has failed";
    const lastLine = isStarting && warning === undefined ? output?.quote : undefined;
    return { server, reason, loggedBy, lastLine };
  }

  const isQuoted = links.some((link) => "error" in link && link.error && warning?.quote.includes(link.error));
  const saysMore = warning?.kind === "unusual" && warning.isOfQuorum && !isQuoted;
  // Alone, a server's name may be only that of a pasted file, and its peers are known by their ids.
  return {
    server,
    id: all.length === 1 ? id : undefined,
    links,
    ...(saysMore && { reason: warning.quote, loggedBy }),
  };
}

/** The files of a dead host are often out of reach, but its leader has logged that it left. */
function findLostLearners(servers: readonly TimedServer[]): readonly Finding[] {
  const learners = servers.filter(isServing).flatMap(({ terms }) => [...(terms.at(-1)?.learners ?? [])]);
  return learners.flatMap(([id, { end }]) => {
    if (end === undefined || servers.some((given) => (given.id ?? id) === id)) return [];
    const server = `server ${id}`;
    return undecidedOn([server], {
      kind,
      details: { case: "gone", server, state: "has left", sinceMs: end.timeMs },
    });
  });
}
