import { groupBy } from "../group-by.ts";
import { type WarningGroup, isAlarming, warningKinds } from "../server-logs/index.ts";
import type { Verdict } from "../verdict.ts";
import { undecidedOn, verdictFromFindings } from "./members.ts";
import type { GivenServer } from "./server.ts";

/*
 * Ranks the warnings in the servers' logs for an operator. A *template* is a message without the parts that
 * vary, and a *group* has one server's warnings with one template. An *outage* is a moment at which a server
 * stopped serving. The later a group's kind is in `warningKinds`, the higher it ranks.
 */

/** The warnings of all servers that have the same template and root exception. Times are in ms since 1970. */
export interface EnsembleWarning {
  readonly servers: readonly string[];
  readonly quote: string;
  readonly count: number;
  readonly firstMs: number | undefined;
  readonly lastMs: number | undefined;
  /** How often a server stopped serving just after it; 0 if it is so frequent that this may be chance. */
  readonly outages: number;
  /** False if a rolling restart causes it, too, or another check checks it. */
  readonly isAlarming: boolean;
}

/** A warning that is more frequent than this may precede the outages by chance. */
const countPerOutageMax = 10;
/** Each restart of a leader interrupts the others once, and its log may be missing. */
const unseenStartsMax = 2;
/** One failure often logs several lines. That with the exception says most, so it counts this many times. */
const exceptionWeight = 3;

/**
 * Sorts by lists of scores, the highest first. A later score only breaks ties: [true, 1] beats [false, 9].
 */
export function bestFirst<Item>(
  items: readonly Item[],
  scores: (item: Item) => readonly (number | boolean)[],
): Item[] {
  return items.toSorted((a, b) => {
    const ofA = scores(a);
    const differences = scores(b).map((score, at) => Number(score) - Number(ofA[at]));
    return differences.find((difference) => difference !== 0) ?? 0;
  });
}

type ServerWarnings = WarningGroup & { readonly server: string };

function groupsOf({ name, log }: GivenServer): readonly ServerWarnings[] {
  return (log?.warnings ?? []).map((group) => ({ ...group, server: name }));
}

/**
 * The warning that best explains why a server does not serve. Sometimes only the other end of a connection
 * logs it.
 */
export function explanationFor(server: GivenServer, all: readonly GivenServer[]): ServerWarnings | undefined {
  const { state, sinceMs = Infinity } = server.log?.facts?.last ?? {};
  const ofServer = groupsOf(server).filter(({ kind, isUnresolved }) => kind !== "notice" && isUnresolved);
  // Only a server that tries to join depends on what the others do with its connections.
  const peers = state === "joins" ? all.filter((other) => other !== server) : [];
  const ofOthers = peers
    .flatMap(groupsOf)
    .filter(({ kind, isOfQuorum, firstMs = 0 }) => kind === "unusual" && isOfQuorum && firstMs >= sinceMs);
  // The criteria, from the most important one on.
  return bestFirst([...ofServer, ...ofOthers], (group) => [
    group.isSinceStart,
    // A fatal exception explains an exit, and a problem of the quorum explains a failure to join.
    state === "has failed" && group.isFatal && group.hasException,
    group.isOfQuorum || state !== "joins",
    warningKinds.indexOf(group.kind),
    group.server === server.name,
    group.hasException,
    group.count,
  ])[0];
}

/** All groups of all logs, the best explanation of an outage first. */
export function warningsOf(servers: readonly GivenServer[]): readonly EnsembleWarning[] {
  const starts = servers
    .flatMap(({ log }) => log?.events ?? [])
    .filter(({ kind }) => kind === "starts").length;
  const merged = [...groupBy(servers.flatMap(groupsOf), ({ template }) => template).values()].map(
    (groups) => ({ first: groups[0]!, warning: mergeGroups(groups, starts) }),
  );
  return bestFirst(merged, ({ first, warning }) => [
    warning.isAlarming,
    warning.isAlarming && warning.outages > 0,
    warningKinds.indexOf(first.kind),
    warning.count * (first.hasException ? exceptionWeight : 1),
  ]).map(({ warning }) => warning);
}

/** Merges the groups of one template. `starts` counts the starts of servers in all logs. */
function mergeGroups(groups: readonly ServerWarnings[], starts: number): EnsembleWarning {
  const first = groups[0]!;
  const times = groups.flatMap(({ firstMs, lastMs }) => [firstMs, lastMs]).filter((ms) => ms !== undefined);
  times.sort((a, b) => a - b);
  const count = groups.reduce((sum, group) => sum + group.count, 0);
  const outages = groups.reduce((sum, group) => sum + group.outages, 0);
  const isChance = count > countPerOutageMax * outages;
  // Even a usual warning is alarming if it precedes more outages than restarts can explain.
  const exceedsRestarts =
    first.kind !== "notice" &&
    !first.isChecked &&
    groups.some((group) => group.outages > starts + unseenStartsMax);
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
    .map(({ servers, quote, count, outages }) =>
      undecidedOn(servers, { kind: "unusual-warning", details: { servers, quote, count, outages } }),
    );
  return verdictFromFindings({
    name: "warnings",
    meaning: "Servers log no warnings beyond those of a normal restart.",
    findings,
    coverage: { examined: logs, skipped: 0 },
    detailIfHolds: "no warning is unusual",
  });
}
