import { type Findings, type Verdict, isPossibleIn } from "../../checkers/index.ts";
import {
  type Event,
  type SeenDefect,
  type ServerDefect,
  type ServerName,
  asIssue,
  failsDisk,
  faultEvents,
  hasDefect,
  serverDefect,
  serverDefects,
  serversOf,
} from "../../model/index.ts";
import { withClockFault } from "./judge-servers.ts";
import { type Sighting, serversIn, sightingsOf } from "./sightings.ts";

/** A moment at which a server met the trigger of a defect. */
interface Trigger {
  readonly issue: string;
  readonly server: ServerName;
  /** In ns of the history's time. */
  readonly time: number;
  readonly isLeading?: true;
}

/** How far the effects of a trigger can have come. Times are in ns, and infinite for "never". */
interface Reach extends Trigger {
  readonly losesWrites: boolean;
  /** The server itself, and those that may learn from it while it follows. */
  readonly near: readonly ServerName[];
  readonly ledAt: number;
  /** From then on, any server can have the wrong data. */
  readonly spreadAt: number;
}

export interface CausesInput {
  readonly events: readonly Event[];
  /** The defects that servers showed in their logs, or when they were repaired. */
  readonly seen: readonly SeenDefect[];
  readonly releases: readonly string[];
  /** The history's time 0 on the clock of the servers' logs, in ms. */
  readonly zeroMs: number;
  /** What happened to each server, according to its log. */
  readonly servers?: Findings["servers"];
  /** The observers that may learn from any follower, as with observer masters. */
  readonly relayed?: readonly ServerName[];
}

/** How long a follower may take to log a write that others have acknowledged. */
const unloggedNs = 5e9;

/** Violations that no lost or differing data explain. */
const unrelated: ReadonlySet<string> = new Set([
  "server-logs",
  "wire-protocol",
  "synced-acks",
  "request-order",
  "live-sessions",
  "watch-leaks",
  "read-only-mode",
]);

/** The checks that judge by the logs whatever these judge by the history, and more. */
const byLogs: ReadonlyMap<string, string> = new Map([
  ["client-order", "request-order"],
  ["watches", "watch-events"],
]);

const needsDiskError = ({ suspectIf = [] }: ServerDefect): boolean => suspectIf.includes("a disk failed");

/**
 * Marks the violations that a known defect has caused. The evidence for that is a server that met the defect's trigger, and
 * whose own disk or messages have its symptom. The defect then explains what that server shows after the trigger. It explains what
 * other servers show only once it can have spread to them. A verdict with one sighting that no defect explains is a new finding.
 * Without such evidence, a defect that needs a disk error is not even named.
 */
export function withKnownCauses(verdicts: readonly Verdict[], input: CausesInput): readonly Verdict[] {
  const sightings = new Map(
    verdicts.flatMap((each) => (each.verdict === "holds" ? [] : [[each, sightingsOf(each, input.events)]])),
  );
  const losses = [...sightings.values()].flat().filter(({ isLoss }) => isLoss === true);
  const reaches = [...triggersIn(input), ...verdicts.flatMap(triggersInMessages)]
    .toSorted((a, b) => a.time - b.time)
    .map((trigger) => reachOf(trigger, losses, input))
    .filter(
      (reach) =>
        [...sightings].some(([verdict, own]) => hasSymptom(verdict, own, reach)) ||
        ledWithoutWrite(reach, losses),
    );
  const causeOf = (verdict: Verdict): string | undefined => {
    const root = verdicts.find(({ name }) => name === verdict.sameCauseAs && name === "acknowledged-writes");
    const causes = (sightings.get(root ?? verdict) ?? []).map((sighting) =>
      reaches.find((reach) => explains(reach, sighting)),
    );
    return unrelated.has(verdict.name) || causes.includes(undefined) ? undefined : causes[0]?.issue;
  };
  return verdicts.map((verdict) => {
    if (verdict.verdict !== "violated") return verdict;
    if (verdict.causedBy !== undefined) {
      const fixed = verdict.issues?.find(({ issue }) => !isPossibleIn(input.releases, issue))?.issue;
      const causedBy = fixed ?? verdict.causedBy;
      return isPossibleIn(input.releases, causedBy)
        ? verdict
        : asRegression({ ...verdict, causedBy }, input.releases);
    }
    const twin = verdicts.find(({ name }) => name === byLogs.get(verdict.name));
    if (twin?.causedBy !== undefined && isPossibleIn(input.releases, twin.causedBy))
      return { ...verdict, causedBy: twin.causedBy, issues: twin.issues ?? [] };
    const { issues = [], ...rest } = verdict;
    const causedBy = causeOf(verdict);
    if (causedBy !== undefined) {
      const known = issues.find(({ issue }) => issue === causedBy) ?? asIssue(serverDefect(causedBy)!);
      return { ...rest, causedBy, issues: [known] };
    }
    const kept = issues.filter(
      ({ issue, because }) =>
        !(unrelated.has(verdict.name) && because !== undefined) &&
        // The run met this defect, but not where this violation shows.
        !reaches.some((each) => each.issue === issue) &&
        !serverDefects.some((each) => each.id === issue && needsDiskError(each)) &&
        // A disk with an old epoch looks the same whatever caused it. Only the server's log can tell.
        (verdict.name !== "epochs" || input.seen.some((each) => each.issue === issue)),
    );
    return kept.length === 0 ? rest : { ...rest, issues: kept };
  });
}

function asRegression(blamed: Verdict, releases: readonly string[]): Verdict {
  const { causedBy, issues: _, ...verdict } = blamed;
  return {
    ...verdict,
    detail: `${verdict.detail} (a regression: ${releases.join(", ")} has the fix of ${causedBy})`,
  };
}

function reachOf(trigger: Trigger, losses: readonly Sighting[], input: CausesInput): Reach {
  const [server = trigger.server] = serversIn(trigger.server);
  const losesWrites = serverDefect(trigger.issue)?.loses === "acknowledged writes";
  const ledAt = trigger.isLeading === true ? trigger.time : firstLeads(trigger, input);
  // A server that has lost a write can also vote for a leader that never had it.
  const hasSpread =
    losesWrites && losses.some(({ servers }) => servers.length > 1 && servers.includes(server));
  return {
    ...{ ...trigger, server, losesWrites, ledAt },
    near: [server, ...(input.relayed ?? []).flatMap(serversIn)],
    spreadAt: hasSpread ? trigger.time : ledAt,
  };
}

/** When the server first leads from its trigger on; infinite if it never does. */
function firstLeads({ server, time }: Trigger, { events, servers, zeroMs }: CausesInput): number {
  const roles = (servers?.get(server) ?? [])
    .filter(({ kind }) => kind === "leads" || kind === "looks for a leader" || kind === "starts")
    .map(({ kind, timeMs = 0 }) => ({ leads: kind === "leads", time: (timeMs - zeroMs) * 1e6 }));
  const isTurned = withClockFault(events).has(server);
  const term = roles.find(({ leads }, at) => leads && (isTurned || (roles[at + 1]?.time ?? Infinity) > time));
  return term === undefined ? Infinity : isTurned ? time : Math.max(time, term.time);
}

function explains(reach: Reach, { servers, time, isLoss, readOn }: Sighting): boolean {
  const isNear = (server: ServerName): boolean => reach.near.includes(server);
  const hasSpread = reach.spreadAt < Infinity;
  // The server may be the one that is wrong, if it showed a write that nobody acknowledged.
  if (readOn !== undefined && isNear(readOn) && time >= reach.time) return true;
  // A defect can take away a write that is older than its trigger. One that only makes a server differ cannot take it from others.
  if (isLoss === true && reach.losesWrites) return hasSpread || servers.some(isNear);
  if (hasSpread && time >= reach.spreadAt) return true;
  if (isLoss === true) return servers.every(isNear);
  return time >= reach.time && (servers.length === 0 || servers.some(isNear));
}

/** A leader makes the other logs equal to its own. So the only trace of its hole can be a write from the time when its disk failed. */
function ledWithoutWrite(reach: Reach, losses: readonly Sighting[]): boolean {
  return (
    needsDiskError(serverDefect(reach.issue)!) &&
    reach.ledAt < Infinity &&
    losses.some(
      ({ servers, time }) =>
        servers.includes(reach.server) && time >= reach.time - unloggedNs && time < reach.ledAt,
    )
  );
}

function triggersIn({ events, seen, releases, zeroMs }: CausesInput): readonly Trigger[] {
  const possible = serverDefects.filter((defect) => releases.some((release) => hasDefect(release, defect)));
  const byDisks = faultEvents(events).flatMap(({ fault, time }) =>
    fault !== undefined && failsDisk(fault)
      ? possible
          .filter(needsDiskError)
          .flatMap(({ id }) => serversOf(fault).map((server) => ({ issue: id, server, time })))
      : [],
  );
  const sources = seen.flatMap(({ issue, source }) => (source === undefined ? [] : [{ issue, ...source }]));
  const shown = [...seen, ...sources].flatMap(({ issue, server, timeMs }) =>
    timeMs !== undefined &&
    possible.some(
      (each) =>
        each.id === issue && !needsDiskError(each) && each.suspectIf?.includes("a server showed it") === true,
    )
      ? [{ issue, server, time: (timeMs - zeroMs) * 1e6 }]
      : [],
  );
  return [...byDisks, ...shown];
}

/** A message that shows a loss counts if its sender is the server that met the defect's circumstance. */
function triggersInMessages({ name, messages = [], issues = [] }: Verdict): readonly Trigger[] {
  const message = messages.find(({ isUnexplained }) => isUnexplained === true);
  if (message === undefined || unrelated.has(name)) return [];
  return issues
    .filter(
      ({ issue, because = "" }) =>
        serverDefect(issue)?.loses === "acknowledged writes" && serversIn(because).includes(message.from),
    )
    .map(({ issue }) => ({ issue, server: message.from, time: message.time * 1e9, isLeading: true }));
}

/** True if the verdict is about that server's disk or messages, and names the defect by its symptom. */
function hasSymptom(
  { issues = [], violation }: Verdict,
  sightings: readonly Sighting[],
  { issue, server }: Trigger,
): boolean {
  return (
    violation?.earliest === undefined &&
    sightings.some(({ servers }) => servers.includes(server)) &&
    issues.some((each) => each.issue === issue)
  );
}
