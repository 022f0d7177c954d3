import {
  type Event,
  type Finding,
  type ServerDisk,
  type Zxid,
  plural,
  severities,
} from "../../../model/index.ts";
import { omitUndefined, sumBy } from "../../support/collections.ts";
import { describeFinding, type DetailsOf } from "../../verdicts/sentences/index.ts";
import { endOfTime } from "../../support/time-units.ts";
import type { Verdict } from "../../verdicts/verdict.ts";
import type { Complaint } from "./complaint-table.ts";
import { exceptionsWithRecords } from "./known-exceptions.ts";
import { logClock } from "./log-clock.ts";
import { type Cause, routineCauses } from "./lines/index.ts";
import type { ReadServerLog } from "./read-server-log.ts";
import type { ServerEventKind } from "./server-events.ts";
import { releaseLine } from "../../../model/releases.ts";
import { ToleranceTally, sumTolerated } from "../../verdicts/tolerances/index.ts";
import { declared } from "../../verdicts/checks/index.ts";
import { conclude, undecided } from "../../verdicts/conclude.ts";

/*
 * Turns the servers' text logs into one verdict. The reader of a log has already sorted its entries:
 *
 * - *ordinary* errors are routine, or a fault explains them. They are only counted, by cause.
 * - *known exceptions* have a record. They are counted under its name, or become findings in production.
 * - *complaints* are the other errors. Each becomes a finding.
 * - *events* are steps in a server's life. Only the `symptomEvents` become findings.
 *
 * The gravest finding decides the verdict. With nothing but warnings, it holds.
 */

/** The run to which the logs belong, if there is one. */
export interface ServerLogContext {
  readonly events?: readonly Event[] | undefined;
  /** The history's time 0 on the clock of the logs, in ms. Without it, times count from 1970. */
  readonly zeroMs?: number | undefined;
  /** The number of servers whose logs could not be read. */
  readonly unread?: number;
  /** True if errors that match no known error signature were left out of the logs, as in production. */
  readonly hasOnlySignatures?: boolean;
  /** The servers' disks. They can show that a warning about a repeated zxid is harmless. */
  readonly disks?: readonly ServerDisk[] | undefined;
}

const quotedMax = 3;

type Symptom = Pick<Complaint, "kind" | "severity" | "quote">;

/** Symptoms that two entries show together, although neither is an error. */
const symptomEvents: ReadonlyMap<ServerEventKind, Symptom> = new Map([
  [
    "keeps truncated transactions in its snapshot",
    { kind: "snapshot-survives-truncation", severity: "anomaly" },
  ],
  ["serves before it has caught up", { kind: "serves-too-early", severity: "warning" }],
]);

/**
 * Checks what servers have logged. It reports symptoms; `attribute` says which known defects have caused
 * them.
 */
export function analyzeServerLogs(logs: readonly ReadServerLog[], context: ServerLogContext = {}): Verdict {
  const judged = logs.map((log) => judgeKnownExceptions(log, logs, context.hasOnlySignatures === true));
  return verdictOn(judged, context);
}

function verdictOn(logs: readonly ReadServerLog[], context: ServerLogContext): Verdict {
  const coverage = { examined: logs.length, skipped: context.unread ?? 0 };
  const meaning = context.hasOnlySignatures === true && { meaning: "Servers log no known error signature." };
  const common = { ...declared("server-logs"), ...meaning, covered: logs.length, coverage };
  if (logs.length === 0)
    return conclude({ ...common, failure: undecided("No server's log could be read."), detail: "" });

  const findings = logs.flatMap((log) => findingsIn(log, context)).toSorted(bySeverityThenTime);
  const counts = countOrdinary(logs);
  const repeats = logs.flatMap((log) =>
    log.complaints.filter((each) => isHarmlessRepeat(each, log, context.disks ?? [])),
  );
  const tolerated = sumTolerated([
    ...logs,
    { tolerated: { "warnings about repeated zxids": sumBy(repeats, ({ count }) => count) } },
  ]);
  const errors = findings.filter(({ severity }) => severity !== "warning");
  const [first] = errors;
  if (first === undefined) {
    const unread = coverage.skipped === 0 ? "" : `; ${plural(coverage.skipped, "log")} could not be read`;
    const what = meaning
      ? "no known error signature"
      : `no error without an explanation${describeOrdinary(counts)}`;
    const detail = `${plural(logs.length, "server")} logged ${what}${unread}`;
    return conclude({ ...common, detail, findings, ...tolerated, counts });
  }

  let detail = errors.slice(0, quotedMax).map(describeFinding).join(" ");
  if (errors.length > quotedMax) detail += ` (and ${errors.length - quotedMax} more)`;
  // Without a run, a finding's time is not a time of any history.
  const time = context.zeroMs === undefined ? undefined : first.timeNs;
  const violation = omitUndefined({ summary: detail, isInDetail: true, events: [], time });
  const evidence = logs.flatMap(({ server, complaints }) =>
    complaints.map(({ line, text, count }) => ({ server, line, text, count })),
  );

  return conclude({
    ...common,
    failure: first.severity === "undecided" ? undecided(detail) : { verdict: "violated", detail, violation },
    detail,
    findings,
    ...tolerated,
    counts: { ...counts, unexplained: sumBy(evidence, ({ count }) => count) },
    evidence,
  });
}

/**
 * A run's own faults and probes provoke these exceptions, and its history shows what clients have suffered. In
 * production only the log does, so there only the harmless ones are tolerated.
 */
function judgeKnownExceptions(
  log: ReadServerLog,
  allLogs: readonly ReadServerLog[],
  isProduction: boolean,
): ReadServerLog {
  const complaints = [...log.complaints];
  const tolerated = new ToleranceTally();
  for (const { complaint, defect } of exceptionsWithRecords(log, allLogs)) {
    if (defect === undefined) complaints.push({ ...complaint, kind: "unknown-error", quote: complaint.text });
    else if (isProduction && defect.harmless === undefined)
      complaints.push({ ...complaint, issue: defect.id });
    else tolerated.add(`exceptions of ${defect.id}`, complaint.count);
  }
  return { ...log, complaints, ...sumTolerated([log, tolerated.field]) };
}

/** Only the first findings are quoted, so a violation must come before earlier errors that are undecided. */
function bySeverityThenTime(a: Finding, b: Finding): number {
  const bySeverity = severities.indexOf(a.severity) - severities.indexOf(b.severity);
  return bySeverity || (a.timeNs ?? endOfTime) - (b.timeNs ?? endOfTime);
}

function findingsIn(
  log: ReadServerLog,
  { events = [], zeroMs, disks = [] }: ServerLogContext,
): readonly Finding[] {
  const { server } = log;
  const clock = logClock(events, zeroMs ?? 0);
  // All events of one kind become a single finding, which has the time of the first one and their number.
  const eventSymptoms = [...symptomEvents].flatMap(([eventKind, symptom]) => {
    const matchingEvents = log.events.filter(({ kind }) => kind === eventKind);
    const [first] = matchingEvents;
    if (first === undefined) return [];
    return [
      { ...symptom, timeMs: first.timeMs, count: matchingEvents.length, issue: undefined, zxids: undefined },
    ];
  });

  const complaints = log.complaints.map((complaint): Complaint =>
    isHarmlessRepeat(complaint, log, disks) ? { ...complaint, severity: "warning" } : complaint,
  );

  return [...complaints, ...eventSymptoms].map(({ kind, severity, quote, issue, count, timeMs, zxids }) =>
    omitUndefined({
      kind,
      severity,
      blame: { all: [server] },
      timeNs: clock(server, timeMs),
      events: [],
      causes: issue === undefined ? undefined : [issue],
      details: { server, count, timeMs, zeroMs, quote, zxids } satisfies DetailsOf<typeof kind>,
    }),
  );
}

function countOrdinary(logs: readonly ReadServerLog[]): { readonly [cause: string]: number } {
  const counts: { [cause: string]: number } = {};
  for (const { ordinary } of logs)
    for (const [cause, count] of ordinary) counts[cause] = (counts[cause] ?? 0) + count;
  return counts;
}

function describeOrdinary(counts: { readonly [cause: string]: number }): string {
  const routine: string[] = [];
  const explained: string[] = [];
  for (const [cause, count] of Object.entries(counts)) {
    const list = routineCauses.has(cause as Cause) ? routine : explained;
    list.push(`${cause} ${count}`);
  }
  const clause = (title: string, items: readonly string[]): string =>
    items.length === 0 ? "" : `; ${title}: ${items.join(", ")}`;
  return clause("routine", routine) + clause("explained by faults", explained);
}

/**
 * A leader of 3.4 can send the last transaction of a DIFF twice: from its committed log, and from its list of
 * transactions that are being applied. The learner logs both, and warns. Two different transactions with one
 * zxid give the same warning. So this is true only if the disk shows an exact copy for each warning.
 */
function isHarmlessRepeat(
  { kind, count, zxids = [] }: Complaint,
  { server, releases }: ReadServerLog,
  disks: readonly ServerDisk[],
): boolean {
  if (kind !== "zxid-order-warning") return false;
  const disk = disks.find(({ name }) => name === server);
  if (disk === undefined || !releases.some((release) => releaseLine(release) === "3.4")) return false;
  return new Set(zxids).size === count && zxids.every((zxid) => isCopiedAtOnce(zxid, disk));
}

/** True if the first record with this zxid is followed by an equal one. */
function isCopiedAtOnce(zxid: Zxid, { logs }: ServerDisk): boolean {
  const records = logs.flatMap((log) => log.records);
  const first = records.findIndex(({ transaction }) => transaction.header.zxid === zxid);
  return first !== -1 && records[first]!.content === records[first + 1]?.content;
}
