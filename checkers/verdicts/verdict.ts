import { type Severity, diskKinds } from "../../model/findings/index.ts";
import type { Event, Finding, Json, KnownIssue } from "../../model/index.ts";
import { omitUndefined } from "../support/collections.ts";
import { storedFinding } from "./sentences/index.ts";
import { type Tolerated, sumTolerated } from "./tolerances.ts";

/**
 * Neither `unknown` nor `known-defect` is a pass. `unknown` says what was not tested or not decided.
 * `known-defect` says that no guarantee was seen broken, but that a server showed a defect that ZooKeeper's
 * issue tracker describes.
 */
export type Outcome = "holds" | "violated" | "known-defect" | "unknown";

/** What a checker or an exploration says about one property, with its reasons. */
export interface Verdict {
  /** The property: "linearizable", "session-order", "TotalOrder". */
  readonly name: string;
  readonly verdict: Outcome;
  /**
   * What the property guarantees, in one sentence, regardless of the outcome: "Every acknowledged write
   * survives."
   */
  readonly meaning?: string;
  /** One sentence for people: what held and within which bounds, what broke, or what was left undone. */
  readonly detail: string;
  /**
   * For an exploration: the same for readers who see the name and the bounds already, such as "holds in all
   * 20 states".
   */
  readonly brief?: string;
  /** True when nothing in the input exercised the property: it holds vacuously. */
  readonly vacuous?: boolean;
  /**
   * Everything that the check has found. A stored verdict keeps a few of each kind and cause
   * (`storedVerdict`).
   */
  readonly findings?: readonly Finding[];
  readonly coverage?: CheckCoverage;
  /** What the check has forgiven, and how often. The reference of checks lists the names. */
  readonly tolerated?: Tolerated;
  /** The smallest convincing evidence. Present if and only if `verdict` is "violated". */
  readonly violation?: Violation;
  /**
   * The name of another violated property, if that violation is the cause of everything that broke this one.
   */
  readonly sameCauseAs?: string;
  /** The id of a known defect, if known defects explain every checked finding that broke this property. */
  readonly causedBy?: string;
  /** True if only unchecked findings break it. For exit codes, it then counts as unknown. */
  readonly isUnchecked?: true;
  /** The known defects that explain at least one of its findings. */
  readonly issues?: readonly KnownIssue[];
  /**
   * Known defects with the symptom of an unexplained finding. They are hints for people, and decide nothing.
   */
  readonly resembles?: readonly KnownIssue[];
  /** Figures: operations checked, keys, states, anomalies by class. */
  readonly counts?: { readonly [name: string]: number };
  /** What servers sent each other around the event that was found, in order of time. */
  readonly messages?: readonly ServerMessage[];
  /** Whatever else a report can show; JSON only. */
  readonly evidence?: Json;
}

/** How many cases a check has examined, and how many it had to skip. Its `detail` names the unit. */
export interface CheckCoverage {
  readonly examined: number;
  readonly skipped: number;
}

export interface Violation {
  /** What cannot be explained, and why, in one or two sentences. */
  readonly summary: string;
  /** True if the verdict's `detail` begins with the summary, so that printing both would repeat it. */
  readonly isInDetail?: boolean;
  /** The events involved, by their index in the history, in order. Empty if the subject is not a history. */
  readonly events: readonly Event[];
  /** The earliest event that cannot be explained. */
  readonly earliest?: Event;
  /** For a violation without events: when it showed, in ns of the history's time. */
  readonly time?: number;
}

export interface ServerMessage {
  /** Seconds since the run's start. */
  readonly time: number;
  readonly from: string;
  readonly to: string;
  /** "PROPOSAL 1:4879", or what happened to the connection: "close". */
  readonly text: string;
  /** True for the message that the model does not explain. */
  readonly isUnexplained?: true;
}

/** The name of the `unknown` verdict that a run gets if a known defect has harmed its servers. */
export const checkedToEnd = "checked-to-end";

/** From the worst to the best. */
export const byWeight: readonly Outcome[] = ["violated", "known-defect", "unknown", "holds"];

/** The worst of several outcomes; "holds" if there are none. */
export function worst(outcomes: Iterable<Outcome>): Outcome {
  const present = new Set(outcomes);
  return byWeight.find((outcome) => present.has(outcome)) ?? "holds";
}

/** The outcome of a finding that no known defect explains. */
export const outcomeOfSeverity: { readonly [severity in Severity]: Outcome } = {
  violation: "violated",
  anomaly: "violated",
  undecided: "unknown",
  warning: "holds",
};

/** The fields of a violated verdict that one sentence explains, without events. */
export function violatedWith(summary: string): Pick<Verdict, "verdict" | "detail" | "violation"> {
  return { verdict: "violated", detail: summary, violation: { summary, isInDetail: true, events: [] } };
}

/** A verdict with another `detail`, which does not begin with the summary of its violation. */
export function withDetail(verdict: Verdict, detail: string): Verdict {
  const { violation } = verdict;
  if (violation === undefined) return { ...verdict, detail };
  return { ...verdict, detail, violation: { ...violation, isInDetail: false } };
}

/**
 * The violations that the servers' disks show without a history; empty if the verdict is about something
 * else.
 */
export function diskViolationsOf(verdict: Verdict | undefined): readonly Finding[] {
  return (verdict?.findings ?? []).filter(
    ({ kind, severity, events }) =>
      kind in diskKinds && outcomeOfSeverity[severity] === "violated" && events.length === 0,
  );
}

/** How many findings with one kind, severity, blame and cause a stored verdict keeps. */
const alikeMax = 20;

/**
 * A verdict for a manifest or for `--json`. Call it after attribution, which needs all findings. `counts`
 * still covers all.
 */
export function storedVerdict(verdict: Verdict): Verdict {
  const plain = plainVerdict(verdict);
  if (plain.findings === undefined) return plain;
  const seen = new Map<string, number>();
  const findings = plain.findings.filter(({ kind, severity, blame, causes, isUnchecked }) => {
    const key = JSON.stringify([kind, severity, blame, causes, isUnchecked]);
    const before = seen.get(key) ?? 0;
    seen.set(key, before + 1);
    return before < alikeMax;
  });
  return { ...plain, findings: findings.map(storedFinding) };
}

/** A verdict without a checker's additional fields, and with few events. */
export function plainVerdict(verdict: Verdict): Verdict {
  return omitUndefined({
    name: verdict.name,
    verdict: verdict.verdict,
    meaning: verdict.meaning,
    detail: verdict.detail,
    vacuous: verdict.vacuous,
    findings: verdict.findings,
    coverage: verdict.coverage,
    tolerated: verdict.tolerated,
    violation: verdict.violation && limitEvents(verdict.violation),
    sameCauseAs: verdict.sameCauseAs,
    causedBy: verdict.causedBy,
    isUnchecked: verdict.isUnchecked,
    issues: verdict.issues,
    resembles: verdict.resembles,
    counts: verdict.counts,
    messages: verdict.messages,
    evidence: verdict.evidence,
  });
}

/** The maximum number of events that a violation keeps. The history has all of them. */
const eventsMax = 60;

/** Keeps only the events nearest to the earliest unexplained one if there are too many. */
function limitEvents(violation: Violation): Violation {
  const { events, earliest, summary } = violation;
  if (events.length <= eventsMax) return violation;
  const centre = earliest?.index ?? events.at(-1)?.index ?? 0;
  const keptEvents = events
    .toSorted((a, b) => Math.abs(a.index - centre) - Math.abs(b.index - centre))
    .slice(0, eventsMax)
    .toSorted((a, b) => a.index - b.index);
  return {
    ...violation,
    summary: `${summary} (${keptEvents.length} of ${events.length} events are shown)`,
    isInDetail: false,
    events: keptEvents,
  };
}

/** A verdict, and the violations that have it as their cause. */
export interface VerdictGroup {
  readonly root: Verdict;
  readonly caused: readonly Verdict[];
}

/**
 * Verdicts as people read them, in their order: one group for each cause, and apart from them those that
 * nothing tested.
 */
export function groupByCause(verdicts: readonly Verdict[]): {
  readonly groups: readonly VerdictGroup[];
  readonly untested: readonly Verdict[];
} {
  const untested = verdicts.filter(({ vacuous, verdict }) => vacuous === true && verdict === "holds");
  const tested = verdicts.filter((verdict) => !untested.includes(verdict));
  const causeOf = ({ sameCauseAs }: Verdict): Verdict | undefined =>
    tested.find(({ name }) => name === sameCauseAs);
  const groups = tested
    .filter((verdict) => causeOf(verdict) === undefined)
    .map((verdict) => ({ root: verdict, caused: tested.filter((other) => causeOf(other) === verdict) }));
  return { groups, untested };
}

/** The findings and the coverage of a property that was checked in parts, such as key by key. */
export function combinedFindings(
  parts: readonly Verdict[],
): Pick<Verdict, "findings" | "coverage" | "tolerated"> {
  const sum = (field: "examined" | "skipped"): number =>
    parts.reduce((before, { coverage }) => before + (coverage?.[field] ?? 0), 0);
  return {
    findings: parts.flatMap(({ findings = [] }) => findings),
    coverage: { examined: sum("examined"), skipped: sum("skipped") },
    ...sumTolerated(parts),
  };
}
