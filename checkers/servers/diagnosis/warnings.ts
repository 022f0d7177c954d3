import { maxBy, sumBy } from "../../support/collections.ts";
import { type WarningGroup, isUnusual, warningKinds } from "../server-logs/index.ts";
import type { TimedServer } from "./server.ts";

/** The warnings of all servers that have the same template and root exception. Times are in ms since 1970. */
export interface EnsembleWarning {
  readonly servers: readonly string[];
  /** The latest of them. */
  readonly quote: string;
  readonly count: number;
  readonly firstMs: number | undefined;
  readonly lastMs: number | undefined;
  /** How often a server stopped serving just after it; 0 if it is so frequent that this may be chance. */
  readonly outages: number;
  /** False if a rolling restart causes it too, or if another check already reports it. */
  readonly isUnusual: boolean;
}

/** A warning that is more frequent than this may precede the outages by chance. */
const countPerOutageMax = 10;
/** A server that keeps failing repeats its warning within this time, the longest timeout of an election. */
const recurrenceMsMax = 60_000;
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

type Logger = Pick<TimedServer, "name" | "log">;

function groupsOf({ name, log }: Logger): readonly ServerWarnings[] {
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

  // What began an outage may be long over. What keeps it going is logged again in each attempt.
  const newestMs = Math.max(...candidates.map(({ lastMs = 0 }) => lastMs));
  const attemptMs = state === "joins" ? (server.now.sinceMs ?? 0) : 0;
  const [best] = bestFirst(candidates, (group) => {
    const isCurrent = (group.lastMs ?? Infinity) >= Math.max(attemptMs, newestMs - recurrenceMsMax);
    const explainsExit = state === "has failed" && group.isFatal && group.hasException;
    const explainsFailureToJoin = state === "joins" && group.isOfQuorum;
    const gravity = warningKinds.indexOf(group.kind);
    const isOwn = group.server === server.name;
    return [
      group.isSinceStart,
      explainsExit,
      explainsFailureToJoin,
      group.kind === "unusual",
      isCurrent,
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
export function warningsOf(servers: readonly Logger[]): readonly EnsembleWarning[] {
  const groupsByTemplate = Map.groupBy(servers.flatMap(groupsOf), ({ template }) => template);
  const merged = [...groupsByTemplate.values()].map((groups) => ({
    firstGroup: groups[0]!,
    warning: mergeGroups(groups),
  }));

  const ranking = bestFirst(merged, ({ firstGroup, warning }) => {
    const explainsOutage = warning.isUnusual && warning.outages > 0;
    const gravity = warningKinds.indexOf(firstGroup.kind);
    const weightedCount = warning.count * (firstGroup.hasException ? exceptionWeight : 1);
    return [warning.isUnusual, explainsOutage, gravity, weightedCount];
  });
  return ranking.map(({ warning }) => warning);
}

/** Merges the groups of one template. */
function mergeGroups(groups: readonly ServerWarnings[]): EnsembleWarning {
  const latest = maxBy(groups, ({ lastMs = 0 }) => lastMs)!;
  const times = groups.flatMap(({ firstMs, lastMs }) => [firstMs, lastMs]).filter((ms) => ms !== undefined);
  times.sort((a, b) => a - b);
  const count = sumBy(groups, (group) => group.count);
  const outages = sumBy(groups, (group) => group.outages);
  const isChance = count > countPerOutageMax * outages;
  return {
    servers: groups.map(({ server }) => server),
    quote: latest.quote,
    count,
    firstMs: times[0],
    lastMs: times.at(-1),
    outages: isChance ? 0 : outages,
    isUnusual: isUnusual(latest),
  };
}

/** The warning that most often came just before the server stopped serving. */
export function warningBeforeOutages(server: TimedServer): ServerWarnings | undefined {
  const candidates = groupsOf(server).filter(({ kind, outages }) => kind !== "notice" && outages > 0);
  return bestFirst(candidates, (group) => [
    group.count <= countPerOutageMax * group.outages,
    isUnusual(group),
    group.outages,
    group.hasException,
  ])[0];
}
