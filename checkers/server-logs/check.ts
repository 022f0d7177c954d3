import {
  type SeenDefect,
  type KnownIssue,
  type Symptom,
  asIssue,
  issuesWith,
  serverDefect,
  isFixedIn,
} from "../../model/index.ts";
import { isPossibleIn } from "../known-issues.ts";
import { likelyIssues, type Findings } from "../likely-issues.ts";
import { byWeight, type Verdict } from "../verdict.ts";
import type { Complaint } from "./complaints.ts";
import { type Cause, everyday } from "./ordinary.ts";
import type { ReadServerLog } from "./read-server-log.ts";
import type { ServerEventKind } from "./server-events.ts";

export interface ServerLogContext {
  /** Defects that were seen elsewhere: on disks, or when a server was repaired. */
  readonly seen?: readonly SeenDefect[];
  /** True if it is known from elsewhere that a disk was full or failed. */
  readonly disksFailed?: boolean;
  /** Whether a fault had harmed this server's disk by that time. Absent if the faults are not known. */
  readonly diskWasHarmed?: (server: string, timeMs: number | undefined) => boolean;
  /** Whether any fault may have taken away what this server had written. Absent if the faults are not known. */
  readonly mayHaveLostFiles?: (server: string) => boolean;
  /** Formats a time for people: "at 12.3 s". By default date and time. */
  readonly when?: (timeMs: number) => string;
  /** Converts a time in a server's log to ns of the history's time; undefined if that is not possible. */
  readonly historyTime?: (server: string, timeMs: number) => number | undefined;
}

/** The results of checking the servers' logs. */
export interface JudgedServerLogs {
  /** One for each known defect that was seen, named by its issue, and one for all other errors. */
  readonly verdicts: readonly Verdict[];
  readonly seen: readonly SeenDefect[];
  /** For `likelyIssues`: what may explain that another property is violated. */
  readonly findings: Findings;
}

/** The number of errors that a sentence quotes. The evidence has all of them. */
const quotedMax = 3;

interface Found extends Complaint {
  readonly server: string;
}

/** Judges what servers have logged. `logs` has no entry for a server whose log could not be read. */
export function judgeServerLogs(
  logs: readonly ReadServerLog[],
  {
    seen: told = [],
    disksFailed = false,
    diskWasHarmed,
    mayHaveLostFiles,
    when = dateAndTime,
    historyTime,
  }: ServerLogContext = {},
): JudgedServerLogs {
  // A finding from elsewhere says more than the log line about the same defect.
  const isTold = ({ server, issue }: Found): boolean =>
    told.some((each) => each.server === server && each.issue === issue);
  /** Why this server cannot have met the defect; undefined if it can. */
  const objection = ({ server, issue = "", timeMs }: Found | SeenDefect): string | undefined => {
    const log = logs.find((each) => each.server === server);
    const { suspectIf = [], symptoms = [] } = serverDefect(issue) ?? {};
    if (log?.ordinary.has("disk") === true) return undefined;
    if (suspectIf.includes("a disk failed") && diskWasHarmed?.(server, timeMs) === false)
      return "Its disk had not failed";
    if (mayHaveLostFiles?.(server) !== false) return undefined;
    if (symptoms.includes("has an epoch below its last zxid") && log?.hasLostEpoch === true)
      return "Its log says that it had written the epoch";
    return symptoms.includes("has a log and no snapshot") ? "It had not lost power" : undefined;
  };
  const asNew = (finding: Found | SeenDefect): readonly Found[] => {
    const why = objection(finding);
    return why === undefined ? [] : [asNewFinding(finding, why)];
  };
  const given = told.filter((each) => objection(each) === undefined);
  const found = [
    ...logs
      .flatMap(foundIn)
      .filter((each) => !isTold(each))
      .map((each) => asNew(each)[0] ?? each),
    ...told.flatMap(asNew),
  ];
  const before = [...given, ...logs.flatMap(shownByEvents)];
  const seen = [...before, ...found.flatMap(seenDefect)];
  const findings: Findings = {
    releases: [...new Set(logs.flatMap(({ releases }) => releases))],
    seen: [...new Set(seen.map(({ issue }) => issue))],
    servers: new Map(logs.map(({ server, events }) => [server, events])),
    disksFailed: disksFailed || logs.some(({ ordinary }) => ordinary.has("disk")),
  };
  // Several defects have the same consequences. Other evidence determines which one it was.
  const [likely] = likelyIssues("data", findings);
  const named = found.map((each) =>
    each.verdict === undefined && likely !== undefined ? { ...each, issue: likely.issue } : each,
  );
  const all = [...before, ...named.flatMap(seenDefect)];
  return {
    verdicts: [
      ...unique(all.map(({ issue }) => issue)).map((issue) =>
        defectVerdict(
          issue === likely?.issue && !findings.seen.includes(issue) ? likely : issueNamed(issue),
          all.filter((each) => each.issue === issue),
          when,
        ),
      ),
      otherErrors(
        logs,
        named.filter(({ issue }) => issue === undefined),
        when,
        historyTime,
      ),
    ],
    seen,
    findings,
  };
}

function asNewFinding(finding: Found | SeenDefect, objection: string): Found {
  const { server, issue, summary, count = 1, timeMs } = finding;
  const place = "line" in finding ? finding : { text: summary, line: 0 };
  return {
    ...place,
    server,
    count,
    timeMs,
    verdict: "violated",
    issue: undefined,
    summary: `${summary} ${objection}, so this is not ${issue}.`,
  };
}

/** A defect that the server's release does not have is no excuse, even if the symptoms match. */
function foundIn({ server, complaints, releases }: ReadServerLog): readonly Found[] {
  return complaints.map((complaint) => {
    const { issue } = complaint;
    if (issue === undefined || isPossibleIn(releases, issue)) return { ...complaint, server };
    const isRegression = releases.every((release) => isFixedIn(release, serverDefect(issue)!));
    const why = isRegression
      ? `a regression: ${releases.join(", ")} has the fix of ${issue}`
      : `known from ${issue}, which ${releases.join(", ")} does not have`;
    return {
      ...complaint,
      server,
      verdict: isRegression ? "violated" : "unknown",
      issue: undefined,
      summary: `${complaint.text} (${why})`,
    };
  });
}

/** Symptoms that two entries show together, although neither is an error. */
const symptomEvents: readonly (readonly [symptom: Symptom & ServerEventKind, summary: string])[] = [
  [
    "keeps truncated transactions in its snapshot",
    "Its leader had it truncate its log, and it continued with a snapshot that holds the truncated transactions.",
  ],
  [
    "serves before it has caught up",
    "It began to serve before it had applied all of its synchronization, and so refused a client that had seen more.",
  ],
];

function shownByEvents({ server, events, releases }: ReadServerLog): readonly SeenDefect[] {
  return symptomEvents.flatMap(([symptom, summary]) => {
    const shown = events.filter(({ kind }) => kind === symptom);
    const likeliest = issuesWith(symptom).find(({ issue }) => isPossibleIn(releases, issue));
    if (shown.length === 0 || likeliest === undefined) return [];
    return [{ server, issue: likeliest.issue, summary, count: shown.length, timeMs: shown[0]?.timeMs }];
  });
}

function issueNamed(id: string): KnownIssue | undefined {
  const defect = serverDefect(id);
  return defect && asIssue(defect);
}

function seenDefect({ server, issue, summary, count, timeMs }: Found): readonly SeenDefect[] {
  return issue === undefined ? [] : [{ server, issue, summary, count, timeMs }];
}

function defectVerdict(
  known: KnownIssue | undefined,
  seen: readonly SeenDefect[],
  when: (timeMs: number) => string,
): Verdict {
  const { issue: name, summary } = seen[0]!;
  const issue = known ?? { issue: name, summary, fixedIn: [] };
  const servers = unique(seen.map(({ server }) => server));
  return {
    name,
    verdict: "known-defect",
    meaning: issue.summary,
    detail: servers
      .flatMap((server) => seen.filter((each) => each.server === server))
      .map((each) => `${placeOf(each, when)}: ${each.summary}`)
      .join(" "),
    issues: [issue],
    counts: { servers: servers.length, times: seen.reduce((sum, { count = 1 }) => sum + count, 0) },
  };
}

function otherErrors(
  logs: readonly ReadServerLog[],
  errors: readonly Found[],
  when: (timeMs: number) => string,
  historyTime: ServerLogContext["historyTime"],
): Verdict {
  const named = {
    name: "server-logs",
    meaning: "Servers log no error that neither a fault nor a known defect explains.",
  };
  if (logs.length === 0 && errors.length === 0)
    return { ...named, verdict: "holds", vacuous: true, detail: "No server's log could be read." };
  const counts = countsOf(logs);
  if (errors.length === 0) {
    const listed = (title: string, isRoutine: boolean): string => {
      const own = Object.entries(counts).filter(([cause]) => everyday.has(cause as Cause) === isRoutine);
      return own.length === 0
        ? ""
        : `; ${title}: ${own.map(([cause, count]) => `${cause} ${count}`).join(", ")}`;
    };
    const explained = listed("routine", true) + listed("explained by faults", false);
    return {
      ...named,
      verdict: "holds",
      detail: `${logs.length} ${logs.length === 1 ? "server" : "servers"} logged no error without an explanation${explained}`,
      counts,
    };
  }
  const more = errors.length - quotedMax;
  // A violation must not hide behind three errors that are only unknown.
  const rank = ({ verdict }: Found): number => byWeight.indexOf(verdict ?? "unknown");
  const sorted = errors.toSorted(
    (a, b) => rank(a) - rank(b) || (a.timeMs ?? Infinity) - (b.timeMs ?? Infinity),
  );
  const detail = [
    ...sorted.slice(0, quotedMax).map((each) => `${placeOf(each, when)}: ${each.summary}`),
    ...(more > 0 ? [`and ${more} more`] : []),
  ]
    .join("; ")
    .replaceAll(".; ", "; ");
  const { verdict = "unknown", server, timeMs } = sorted[0]!;
  const time = timeMs === undefined ? undefined : historyTime?.(server, timeMs);
  const violation = { summary: detail, events: [], ...(time === undefined ? {} : { time }) };
  return {
    ...named,
    verdict,
    detail,
    ...(verdict === "violated" ? { violation } : {}),
    counts: { ...counts, unexplained: errors.reduce((sum, { count }) => sum + count, 0) },
    evidence: errors.map(({ server, line, text, count }) => ({ server, line, text, count })),
  };
}

/** "s2, 3 times, first at 12.3 s". */
function placeOf(
  { server, count = 1, timeMs }: Omit<SeenDefect, "issue">,
  when: (timeMs: number) => string,
): string {
  const at = timeMs === undefined ? "" : ` ${when(timeMs)}`;
  if (count === 1) return `${server}${at}`;
  return `${server}, ${count} times${at === "" ? "" : `, first${at}`}`;
}

function countsOf(logs: readonly ReadServerLog[]): { readonly [cause: string]: number } {
  const counts: { [cause: string]: number } = {};
  for (const { ordinary } of logs)
    for (const [cause, count] of ordinary) counts[cause] = (counts[cause] ?? 0) + count;
  return counts;
}

function unique<T>(values: readonly T[]): readonly T[] {
  return [...new Set(values)];
}

function dateAndTime(timeMs: number): string {
  return `at ${new Date(timeMs).toISOString().replace("T", " ").replace("Z", "")}`;
}
