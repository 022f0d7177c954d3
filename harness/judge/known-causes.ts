import { type Verdict, isPossibleIn } from "../../checkers/index.ts";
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
  positionOf,
} from "../../model/index.ts";

/** A moment at which a server met the trigger of a defect. */
interface Trigger {
  readonly issue: string;
  readonly server: ServerName;
  /** In ns of the history's time. */
  readonly time: number;
}

export interface CausesInput {
  readonly events: readonly Event[];
  /** The defects that servers showed in their logs, or when they were repaired. */
  readonly seen: readonly SeenDefect[];
  readonly releases: readonly string[];
  /** The history's time 0 on the clock of the servers' logs, in ms. */
  readonly zeroMs: number;
}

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
 * whose own disk or messages have its symptom. It then explains what clients saw after the trigger. Without such evidence, a
 * defect that needs a disk error is not even named.
 */
export function withKnownCauses(verdicts: readonly Verdict[], input: CausesInput): readonly Verdict[] {
  const trigger = [...triggersIn(input), ...verdicts.flatMap(triggersInMessages)]
    .toSorted((a, b) => a.time - b.time)
    .find((each) => verdicts.some((verdict) => hasSymptom(verdict, each)));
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
    const time = verdict.violation?.earliest?.time ?? Infinity;
    if (
      trigger !== undefined &&
      !unrelated.has(verdict.name) &&
      (time >= trigger.time || isAboutLoss(verdict))
    ) {
      const known =
        issues.find(({ issue }) => issue === trigger.issue) ?? asIssue(serverDefect(trigger.issue)!);
      return { ...rest, causedBy: trigger.issue, issues: [known] };
    }
    const kept = issues.filter(
      ({ issue, because }) =>
        !(unrelated.has(verdict.name) && because !== undefined) &&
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

/** Their evidence is the lost write, which may be older than the trigger. */
function isAboutLoss({ name, sameCauseAs }: Verdict): boolean {
  return [name, sameCauseAs].some(
    (each) => each === "acknowledged-writes" || each === "acknowledged-on-disk",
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
  const shown = seen.flatMap(({ issue, server, timeMs }) =>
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
function triggersInMessages({ messages = [], issues = [] }: Verdict): readonly Trigger[] {
  const message = messages.find(({ isUnexplained }) => isUnexplained === true);
  if (message === undefined) return [];
  return issues
    .filter(
      ({ issue, because = "" }) =>
        serverDefect(issue)?.loses === "acknowledged writes" && mentions(because, message.from),
    )
    .map(({ issue }) => ({ issue, server: message.from, time: message.time * 1e9 }));
}

/** The checks of messages write "s1" even for an older run, whose disks and faults say "server-1". */
function mentions(text: string, server: ServerName): boolean {
  return new RegExp(`\\b(s|server[- ])${positionOf(server)}\\b`).test(text);
}

/** True if the verdict is about that server's disk or messages, and names the defect by its symptom. */
function hasSymptom(
  { verdict, detail, issues = [], violation }: Verdict,
  { issue, server }: Trigger,
): boolean {
  const isOfServers = verdict !== "holds" && violation?.earliest === undefined;
  return isOfServers && mentions(detail, server) && issues.some((each) => each.issue === issue);
}
