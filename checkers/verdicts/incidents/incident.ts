import {
  type EvidenceSource,
  type Finding,
  type StoredFinding,
  blamedServers,
  evidenceSources,
  findingKinds,
  sourceOf,
} from "../../../model/findings/index.ts";
import type { ServerName, Zxid } from "../../../model/index.ts";
import { appendTo, minBy, omitUndefined, sumBy } from "../../support/collections.ts";
import { describeFinding, storedFinding } from "../sentences/index.ts";
import { type Verdict, isNewViolation } from "../verdict.ts";
import { showsWrongData } from "./proof.ts";
import { subjectOf } from "./subject.ts";

/** The findings of one run or history that are about one subject. Every report lists incidents. */
export interface Incident {
  /** A few words that are the same in every run with this failure: "wrong cversion". */
  readonly title: string;
  /** "known-defect" if a known defect explains it. The title is then the id of that defect. */
  readonly verdict: "violated" | "known-defect";
  /** The sentence of its deepest evidence. */
  readonly summary: string;
  /** What the check of that evidence guarantees. */
  readonly meaning?: string;
  /** When it first showed, in the history's time. Absent for a model, and for disks without a history. */
  readonly startNs?: number;
  /** The lowest zxid of its findings. */
  readonly zxid?: Zxid;
  /** The servers that are, or may be, at fault. Empty if no check can tell. */
  readonly servers: readonly ServerName[];
  /** The checks that it breaks, in the order of `evidence`. */
  readonly checks: readonly string[];
  /** The number of its findings. */
  readonly count: number;
  /** The first finding of each kind and subject. The deepest comes first. There is at least one. */
  readonly evidence: readonly IncidentEvidence[];
  /** The title of an earlier incident that can cause this one. That is a guess. */
  readonly mayFollow?: string;
}

/** A finding, with the check that has made it. A check without findings gives one of the kind "other". */
export interface IncidentEvidence extends StoredFinding {
  readonly check: string;
}

type CheckedFinding = Finding & { readonly check: string };

/**
 * The incidents of a run, a history or an exploration: new ones in the order in which they began, and then
 * those of known defects. Findings that are undecided or unchecked belong to none.
 *
 * @example
 * import { incidentsOf } from "zabcheck/checkers";
 *
 * const titles = incidentsOf([]).map(({ title }) => title);
 */
export function incidentsOf(verdicts: readonly Verdict[]): readonly Incident[] {
  const byTitle = new Map<string, CheckedFinding[]>();
  for (const verdict of verdicts)
    for (const finding of failuresOf(verdict))
      appendTo(byTitle, titleOf(finding, verdict), { ...finding, check: verdict.name });
  const incidents = [...byTitle]
    .map(([title, findings]) => toIncident(title, findings, verdicts))
    .sort(byStart);
  const marked = incidents.map((incident, position) => {
    const cause = incidents.slice(0, position).find((earlier) => canCause(earlier, incident));
    return cause === undefined ? incident : { ...incident, mayFollow: cause.title };
  });
  const having = (outcome: Incident["verdict"]): Incident[] =>
    marked.filter(({ verdict }) => verdict === outcome);
  return [...having("violated"), ...having("known-defect")];
}

/** Each verdict that fails a run has at least one, so that no failure lacks an incident. */
function failuresOf(verdict: Verdict): readonly Finding[] {
  const { findings = [], causedBy, isUnchecked } = verdict;
  if (verdict.verdict === "holds") return [];
  const known = findings.filter(({ causes }) => causes !== undefined);
  if (verdict.verdict === "unknown" || isUnchecked === true) return known;
  if (verdict.verdict === "known-defect" && known.length === 0)
    return [{ ...standIn(verdict), causes: [causedBy ?? verdict.name] }];
  if (verdict.verdict === "known-defect" || (causedBy !== undefined && known.length > 0)) return known;
  const unexplained = findings.filter(isNewViolation);
  return [...(unexplained.length > 0 ? unexplained : [standIn(verdict)]), ...known];
}

/** A finding for a verdict that has none, such as that of a model. */
function standIn({ violation, detail }: Verdict): StoredFinding {
  const { events = [], earliest = events.at(-1), time = earliest?.time, summary = detail } = violation ?? {};
  return omitUndefined({
    kind: "other",
    severity: "violation",
    blame: { oneOf: [] },
    timeNs: time,
    events: events.map(({ index }) => index),
    summary,
  });
}

const evidenceMax = 12;

function toIncident(
  title: string,
  findings: readonly CheckedFinding[],
  verdicts: readonly Verdict[],
): Incident {
  const depth = ({ kind }: Finding): number => evidenceSources.indexOf(sourceOf(kind));
  const subjects = new Map(findings.map((finding) => [finding, subjectOf(finding, finding.check).title]));
  const isSideEffect = (finding: CheckedFinding): number => Number(subjects.get(finding) !== title);
  const sorted = findings.toSorted(
    (a, b) => depth(a) - depth(b) || isSideEffect(a) - isSideEffect(b) || byMoment(a, b),
  );
  const examples = Map.groupBy(sorted, (finding) => `${finding.kind} ${subjects.get(finding)}`).values();
  // A server that may be at fault is worth naming only if none is certain.
  const certain = findings.filter(({ blame }) => "all" in blame);
  const blamed = (certain.length > 0 ? certain : findings).flatMap(({ blame }) => blamedServers(blame));
  const deepest = sorted[0]!;
  const check = verdicts.find(({ name }) => name === deepest.check)!;
  return omitUndefined({
    title,
    summary: (isOnlyAbout(title, check) ? sentenceOfVerdict(check) : undefined) ?? describeFinding(deepest),
    meaning: check.meaning,
    verdict: findings.every(({ causes }) => causes !== undefined) ? "known-defect" : "violated",
    startNs: minBy(findings, ({ timeNs = Infinity }) => timeNs)?.timeNs,
    zxid: minBy(findings, ({ zxid = Infinity }) => zxid)?.zxid,
    servers: [...new Set(blamed)].sort(),
    checks: [...new Set(sorted.map(({ check }) => check))],
    count: sumBy(findings, ({ omitted = 0 }) => 1 + omitted),
    evidence: [...examples]
      .slice(0, evidenceMax)
      .map(([first]) => ({ ...storedFinding(first!), check: first!.check })),
  });
}

/** True if this is the verdict's only incident. Its sentence and its violation then belong to that. */
export function isOnlyAbout(title: string, verdict: Verdict): boolean {
  return failuresOf(verdict).every((finding) => titleOf(finding, verdict) === title);
}

/** A verdict that nothing has attributed has no titles yet. Each subject is then an incident. */
function titleOf(finding: Finding, { name }: Verdict): string {
  return finding.incident ?? subjectOf(finding, name).title;
}

/** It can say more than a finding's, such as how many writes were lost. */
function sentenceOfVerdict({ violation, detail }: Verdict): string | undefined {
  return violation?.isInDetail === true ? detail : violation?.summary;
}

type Moment = Pick<Finding, "timeNs" | "zxid">;

function byMoment(a: Moment, b: Moment): number {
  const last = Number.MAX_VALUE;
  return (a.timeNs ?? last) - (b.timeNs ?? last) || (a.zxid ?? last) - (b.zxid ?? last);
}

/** Without a history, a disk has only a zxid. It comes first, because a server logs what follows from it. */
function byStart(a: Incident, b: Incident): number {
  const momentOf = ({ startNs, zxid }: Incident): Moment =>
    omitUndefined({ timeNs: startNs ?? (zxid === undefined ? undefined : 0), zxid });
  return byMoment(momentOf(a), momentOf(b));
}

/** Where the deepest evidence of an incident is from. */
function sourceOfIncident({ evidence }: Incident): EvidenceSource {
  return sourceOf(evidence[0]!.kind);
}

/**
 * True if wrong data explain all of `later`, and `earlier` shows wrong data or has deeper evidence. A server
 * also stops after wrong data or a wrong message.
 */
function canCause(earlier: Incident, later: Incident): boolean {
  // No result follows from the times in a Stat.
  const isAboutTimes = earlier.evidence.every((each) => subjectOf(each, "").field?.endsWith("time"));
  if (later.verdict === "known-defect" || isAboutTimes) return false;
  const depth = (incident: Incident): number => evidenceSources.indexOf(sourceOfIncident(incident));
  const isDeeper = depth(earlier) < depth(later);
  if (sourceOfIncident(later) === "logs") return isDeeper;
  const isAboutData = later.evidence.every(
    (each) => findingKinds[each.kind] === "data" || showsWrongData(each),
  );
  return isAboutData && (isDeeper || earlier.evidence.some(showsWrongData));
}
