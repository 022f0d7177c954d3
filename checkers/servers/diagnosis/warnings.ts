import { groupBy, sumBy } from "../../support/collections.ts";
import { type WarningGroup, isAlarming, warningKinds } from "../server-logs/index.ts";
import type { Verdict } from "../../verdicts/verdict.ts";
import type { TimedServer } from "./server.ts";
import { undecidedOn, verdictFromFindings } from "./verdicts.ts";

/** The warnings of all servers that have the same template and root exception. Times are in ms since 1970. */
export interface EnsembleWarning {
  readonly servers: readonly string[];
  readonly quote: string;
  readonly count: number;
  readonly firstMs: number | undefined;
  readonly lastMs: number | undefined;
  /** How often a server stopped serving just after it; 0 if it is so frequent that this may be chance. */
  readonly outages: number;
  /** False if a rolling restart causes it too, or if another check already reports it. */
  readonly isAlarming: boolean;
}

/** A warning that is more frequent than this may precede the outages by chance. */
const countPerOutageMax = 10;
/** Each restart of a leader causes an outage. We allow for this many that no given log shows. */
const unseenStartsMax = 2;
/**
 * One failure often logs several lines. The line with the exception says most, so its count is multiplied
 * by this.
 */
const exceptionWeight = 3;

/**
 * Sorts by lists of scores, the highest first. A later score only breaks ties: [true, 1] beats [false, 9].
 */
export function bestFirst<Item>(
  items: readonly Item[],
  scores: (item: Item) => readonly (number | boolean)[],
): Item[] {
  return items.toSorted((a, b) => {
    const scoresOfA = scores(a);
    for (const [criterion, scoreOfB] of scores(b).entries()) {
      const difference = Number(scoreOfB) - Number(scoresOfA[criterion]);
      if (difference !== 0) return difference;
    }
    return 0;
  });
}

type ServerWarnings = WarningGroup & { readonly server: string };

function groupsOf({ name, log }: TimedServer): readonly ServerWarnings[] {
  return (log?.warnings ?? []).map((group) => ({ ...group, server: name }));
}

/**
 * The warning that best explains why a server does not serve. Sometimes only the other end of a connection
 * logs it.
 */
export function explanationFor(
  server: TimedServer,
  allServers: readonly TimedServer[],
): ServerWarnings | undefined {
  const { state } = server.now;
  const candidates = groupsOf(server).filter(({ kind, isUnresolved }) => kind !== "notice" && isUnresolved);
  // A process does not end because a peer is away, so its exit says more than such a warning.
  if (state === "has failed" && !candidates.some(({ kind, isFatal }) => isFatal || kind === "unusual"))
    return undefined;
  // Only a server that tries to join depends on what the others do with its connections.
  if (state === "joins") candidates.push(...quorumWarningsOfPeers(server, allServers));

  const [best] = bestFirst(candidates, (group) => {
    const explainsExit = state === "has failed" && group.isFatal && group.hasException;
    const explainsFailureToJoin = state === "joins" && group.isOfQuorum;
    const gravity = warningKinds.indexOf(group.kind);
    const isOwn = group.server === server.name;
    return [
      group.isSinceStart,
      explainsExit,
      explainsFailureToJoin,
      gravity,
      isOwn,
      group.hasException,
      group.count,
    ];
  });
  return best;
}

/** The unusual warnings about the quorum that the others began to log while this server tried to join. */
function quorumWarningsOfPeers(
  server: TimedServer,
  allServers: readonly TimedServer[],
): readonly ServerWarnings[] {
  const joinStartMs = server.now.sinceMs;
  if (joinStartMs === undefined) return [];
  const groups = allServers.filter((other) => other !== server).flatMap(groupsOf);
  return groups
    .filter(({ kind, isOfQuorum }) => kind === "unusual" && isOfQuorum)
    .filter(({ firstMs = 0 }) => firstMs >= joinStartMs);
}

/** All groups of all logs, the best explanation of an outage first. */
export function warningsOf(servers: readonly TimedServer[]): readonly EnsembleWarning[] {
  const events = servers.flatMap(({ log }) => log?.events ?? []);
  const starts = events.filter(({ kind }) => kind === "starts").length;
  const groupsByTemplate = groupBy(servers.flatMap(groupsOf), ({ template }) => template);
  const merged = [...groupsByTemplate.values()].map((groups) => ({
    firstGroup: groups[0]!,
    warning: mergeGroups(groups, starts),
  }));

  const ranking = bestFirst(merged, ({ firstGroup, warning }) => {
    const explainsOutage = warning.isAlarming && warning.outages > 0;
    const gravity = warningKinds.indexOf(firstGroup.kind);
    const weightedCount = warning.count * (firstGroup.hasException ? exceptionWeight : 1);
    return [warning.isAlarming, explainsOutage, gravity, weightedCount];
  });
  return ranking.map(({ warning }) => warning);
}

/** Merges the groups of one template. `starts` counts the starts of servers in all logs. */
function mergeGroups(groups: readonly ServerWarnings[], starts: number): EnsembleWarning {
  const first = groups[0]!;
  const times = groups.flatMap(({ firstMs, lastMs }) => [firstMs, lastMs]).filter((ms) => ms !== undefined);
  times.sort((a, b) => a - b);
  const count = sumBy(groups, (group) => group.count);
  const outages = sumBy(groups, (group) => group.outages);
  const isChance = count > countPerOutageMax * outages;

  // Even a usual warning is alarming if it precedes more outages than restarts can explain.
  const canAlarm = first.kind !== "notice" && !first.isChecked;
  const exceedsRestarts = canAlarm && groups.some((group) => group.outages > starts + unseenStartsMax);
  return {
    servers: groups.map(({ server }) => server),
    quote: first.quote,
    count,
    firstMs: times[0],
    lastMs: times.at(-1),
    outages: isChance ? 0 : outages,
    isAlarming: isAlarming(first) || exceedsRestarts,
  };
}

const reportedMax = 3;

/** A warning proves no harm, so this is `unknown` at worst. */
export function checkWarnings(warnings: readonly EnsembleWarning[], logs: number): Verdict {
  const findings = warnings
    .filter((warning) => warning.isAlarming)
    .slice(0, reportedMax)
    .map(({ servers, quote, count, outages, lastMs }) =>
      undecidedOn(servers, { kind: "unusual-warning", details: { servers, quote, count, outages, lastMs } }),
    );
  return verdictFromFindings({
    name: "warnings",
    meaning: "Servers log no warnings beyond those of a normal restart.",
    findings,
    coverage: { examined: logs, skipped: 0 },
    tolerated: { "usual warnings": sumBy(warnings, (warning) => (warning.isAlarming ? 0 : warning.count)) },
    detailIfHolds: "no warning is unusual",
  });
}
