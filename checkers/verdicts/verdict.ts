import { type Severity, diskKinds } from "../../model/findings/index.ts";
import type { Event, Finding, Json, KnownIssue } from "../../model/index.ts";
import { omitUndefined, sumBy } from "../support/collections.ts";
import { storedFinding } from "./sentences/index.ts";
import { type Tolerated, sumTolerated } from "./tolerances/index.ts";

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
  /** True when nothing in the input exercised the property: it is *not exercised*. */
  readonly vacuous?: boolean;
  /** How often its cover condition was met: the situation in which it could have failed. */
  readonly covered?: number;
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
  /** The id of a known defect, if known defects explain every checked finding that broke this property. */
  readonly causedBy?: string;
  /** True if only unchecked findings break it. For exit codes, it then counts as unknown. */
  readonly isUnchecked?: true;
  /** The known defects that explain at least one of its findings. */
  readonly issues?: readonly KnownIssue[];
  /**
   * Known defects whose trigger and symptom were seen, in a build that may have their fix. They are hints for
   * people, and decide nothing.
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

/** The worst of several outcomes; "unknown" if there are none, because nothing has passed. */
export function worst(outcomes: Iterable<Outcome>): Outcome {
  const present = new Set(outcomes);
  return byWeight.find((outcome) => present.has(outcome)) ?? "unknown";
}

type Decided = Pick<Verdict, "verdict" | "vacuous">;

/** The worst outcome of the checks that were exercised, or of jobs or files. */
export function outcomeOf(verdicts: readonly Decided[]): Outcome {
  return worst(verdicts.filter((verdict) => !isUntested(verdict)).map(({ verdict }) => verdict));
}

/** The first verdict with that outcome. If none was exercised, it is the first of all. */
export function worstVerdict<One extends Decided>(verdicts: readonly One[]): One | undefined {
  const outcome = outcomeOf(verdicts);
  return verdicts.find((each) => each.verdict === outcome && !isUntested(each)) ?? verdicts[0];
}

/** The outcome of a finding that no known defect explains. */
export const outcomeOfSeverity: { readonly [severity in Severity]: Outcome } = {
  violation: "violated",
  anomaly: "violated",
  undecided: "unknown",
  warning: "holds",
};

/** True if the finding fails a run: it is checked, it violates its check, and no known defect explains it. */
export function isNewViolation({ severity, causes, isUnchecked }: Finding): boolean {
  return outcomeOfSeverity[severity] === "violated" && causes === undefined && isUnchecked !== true;
}

/** The fields of a violated verdict that one sentence explains, without events. */
export function violatedWith(summary: string): { verdict: "violated"; detail: string; violation: Violation } {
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

/** How many findings with one kind, severity, blame, cause and incident a stored verdict keeps. */
const alikeMax = 20;

/**
 * A verdict for a manifest or for `--json`. Call it after attribution, which needs all findings. `counts`
 * still covers all.
 */
export function storedVerdict(verdict: Verdict): Verdict {
  const plain = plainVerdict(verdict);
  if (plain.findings === undefined) return plain;
  const alike = Map.groupBy(plain.findings, ({ kind, severity, blame, causes, isUnchecked, incident }) =>
    JSON.stringify([kind, severity, blame, causes, isUnchecked, incident]),
  );
  // For each finding that stays: how many it stands for besides itself.
  const kept = new Map<Finding, number>();
  for (const findings of alike.values())
    for (const [position, finding] of findings.slice(0, alikeMax).entries())
      kept.set(finding, position === alikeMax - 1 ? findings.length - alikeMax : 0);
  const findings = plain.findings.flatMap((finding) => {
    const omitted = kept.get(finding);
    if (omitted === undefined) return [];
    return storedFinding(omitted === 0 ? finding : { ...finding, omitted });
  });
  return { ...plain, findings };
}

/** A verdict without a checker's additional fields, and with few events. */
export function plainVerdict(verdict: Verdict): Verdict {
  return omitUndefined({
    name: verdict.name,
    verdict: verdict.verdict,
    meaning: verdict.meaning,
    detail: verdict.detail,
    vacuous: verdict.vacuous,
    covered: verdict.covered,
    findings: verdict.findings,
    coverage: verdict.coverage,
    tolerated: verdict.tolerated,
    violation: verdict.violation && limitEvents(verdict.violation),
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

/** True if nothing exercised the property, so that it says nothing. */
export function isUntested({ vacuous, verdict }: Decided): boolean {
  return vacuous === true && verdict === "holds";
}

/** The worst outcome first, and new findings before those that known defects explain or precede. */
export function fromTheWorst(verdicts: readonly Verdict[]): readonly Verdict[] {
  const weight = ({ verdict }: Verdict): number => byWeight.indexOf(verdict);
  const isKnown = ({ causedBy, isUnchecked }: Verdict): number =>
    Number((causedBy ?? isUnchecked) !== undefined);
  return verdicts.toSorted((a, b) => weight(a) - weight(b) || isKnown(a) - isKnown(b));
}

/** The findings and the coverage of a property that was checked in parts, such as key by key. */
export function combinedFindings(
  parts: readonly Verdict[],
): Pick<Verdict, "findings" | "covered" | "coverage" | "tolerated"> {
  const sum = (field: "examined" | "skipped"): number =>
    parts.reduce((before, { coverage }) => before + (coverage?.[field] ?? 0), 0);
  return {
    findings: parts.flatMap(({ findings = [] }) => findings),
    covered: sumBy(parts, ({ covered = 0 }) => covered),
    coverage: { examined: sum("examined"), skipped: sum("skipped") },
    ...sumTolerated(parts),
  };
}
