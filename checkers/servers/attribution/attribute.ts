import { type KnownIssue, asIssue, isFixedIn, serverDefect } from "../../../model/defects/index.ts";
import { type Event, type Finding, blamedServers } from "../../../model/index.ts";
import { episodeKinds, sourceOf } from "../../../model/findings/index.ts";
import { withIncidents, withTimes } from "../../verdicts/incidents/index.ts";
import { isPossibleIn } from "../../verdicts/known-issues.ts";
import { type Verdict, type Violation, outcomeOfSeverity } from "../../verdicts/verdict.ts";
import { Cutoff } from "./cutoff.ts";
import { type CauseEvidence, Facts } from "./facts.ts";
import { type MetTrigger, findTriggers } from "./triggers.ts";
import { restoreTriggers } from "./replays.ts";
import { type Sighting, findSightings, findTriggered } from "./symptoms.ts";
import { ListedEvents } from "../../verdicts/recorded-events.ts";
import { describeFinding } from "../../verdicts/sentences/index.ts";

/**
 * Says for each finding which known defect has caused it, and concludes the verdicts from that (README.md).
 * Nothing else in zabcheck decides a cause. It reads only the fields of findings, so a verdict without
 * findings is never excused. Each finding also gets a time, and each new violation its incident.
 */
export function attribute(verdicts: readonly Verdict[], evidence: CauseEvidence = {}): readonly Verdict[] {
  const allFindings = verdicts.flatMap(({ findings = [] }) => findings);
  if (allFindings.length === 0) return verdicts;
  const facts = new Facts(evidence);
  const causes = new Causes(allFindings, facts);
  const cutoff =
    evidence.isRun === true
      ? Cutoff.find(
          allFindings.flatMap((finding) => causes.sightingsOf(finding)),
          facts,
        )
      : undefined;
  const resembledBy = (finding: Finding): readonly KnownIssue[] =>
    evidence.isEmbedded === true ? [] : causes.resembledBy(finding);
  const attributed = (finding: Finding): Finding => {
    const { causes: _causes, isUnchecked: _isUnchecked, incident: _incident, ...own } = finding;
    const plain = withLeader(own, facts);
    if (cutoff?.hides(finding) === true) return { ...plain, isUnchecked: true };
    const ids = causes.explain(finding);
    return ids.length === 0 ? plain : { ...plain, causes: [...new Set(ids)] };
  };

  const concluded = verdicts.map((verdict) =>
    verdict.findings === undefined
      ? verdict
      : concludeVerdict(verdict, verdict.findings.map(attributed), resembledBy, facts.events),
  );
  // The times come last, because the cutoff must know which findings the disks show only at the end.
  const grouped = withIncidents(withTimes(concluded, facts.events));
  return cutoff === undefined ? grouped : [cutoff.verdict(allFindings), ...grouped];
}

/** A response does not show who decided it. The servers' logs do. */
function withLeader(finding: Finding, facts: Facts): Finding {
  const blamesNobody = blamedServers(finding.blame).length === 0 && sourceOf(finding.kind) === "responses";
  const leader = blamesNobody ? facts.leaderAt(finding) : undefined;
  return leader === undefined ? finding : { ...finding, leader };
}

class Causes {
  readonly #facts: Facts;
  readonly #triggers: readonly MetTrigger[];

  constructor(findings: readonly Finding[], facts: Facts) {
    this.#facts = facts;
    this.#triggers = [...findTriggers(findings, facts), ...restoreTriggers(findings, facts)];
  }

  explain(finding: Finding): readonly string[] {
    if (finding.kind === "user-pattern" || finding.kind === "known-exception")
      return this.#declaredCauses(finding);
    // An experiment has decided these.
    if (finding.kind in episodeKinds) return finding.causes ?? [];
    return this.sightingsOf(finding).map(({ defect }) => defect.id);
  }

  /** The causes that the user or a record has given for a pattern, as far as the build can have these defects. */
  #declaredCauses({ blame, causes = [] }: Finding): readonly string[] {
    const releases = this.#facts.releases(blamedServers(blame));
    return causes.filter((id) => !this.#facts.fixed.includes(id) && isPossibleIn(releases, id));
  }

  /** The defects that have both this symptom and their trigger, and that the build may or should lack. */
  resembledBy(finding: Finding): readonly KnownIssue[] {
    const releases = this.#facts.releases(blamedServers(finding.blame));
    return findTriggered(finding, this.#triggers, this.#facts).flatMap(({ defect }) => {
      const because = this.#whyNotCause(defect, releases);
      return because === undefined ? [] : { ...asIssue(defect), because };
    });
  }

  /** Undefined if the defect is not worth a mention. */
  #whyNotCause(defect: Sighting["defect"], releases: readonly string[]): string | undefined {
    if (this.#facts.fixed.includes(defect.id)) return "the servers have its fix or its patch";
    // If nothing names the release, the build may have the defect or its fix.
    if (isPossibleIn(releases, defect.id)) return "the release is unknown";
    if (releases.every((release) => isFixedIn(release, defect)))
      return `${releases.join(", ")} has its fix, so this may be a regression`;
    return undefined;
  }

  /** A warning is legal and needs no cause. It counts only if it is its own trigger. */
  sightingsOf(finding: Finding): readonly Sighting[] {
    return findSightings(finding, finding.severity === "warning" ? [] : this.#triggers, this.#facts);
  }
}

/**
 * Revises a verdict after attribution. A guarantee that only unchecked findings break stays `violated`, and
 * is marked as `isUnchecked`.
 */
function concludeVerdict(
  verdict: Verdict,
  findings: readonly Finding[],
  resembledBy: (finding: Finding) => readonly KnownIssue[],
  events: readonly Event[],
): Verdict {
  const checked = findings.filter(({ isUnchecked }) => isUnchecked !== true);
  const concluded = { ...concludeChecked(verdict, checked, resembledBy, events), findings };
  if (checked.length === findings.length || concluded.verdict !== "violated") return concluded;
  const violations = checked.filter(({ severity }) => outcomeOfSeverity[severity] === "violated");
  if (violations.length === 0) return { ...concluded, isUnchecked: true };

  const shown = violations.find(({ causes }) => causes === undefined) ?? violations[0]!;
  if (shown === findings[0]) return concluded;
  const { messages: _, ...rest } = concluded;
  return { ...rest, detail: describeFinding(shown), violation: asViolation(shown, events) };
}

/**
 * A finding is *explained* if it has `causes`. The first case that fits
 * decides:
 *
 *     no cause is a defect (none, or all by design)   the outcome stays
 *     an unexplained finding violates the check       the outcome stays, and the verdict shows that finding
 *     an explained finding is a violation             the outcome stays: a known cause restores no guarantee
 *     a milder finding is unexplained                 `unknown`
 *     everything but warnings is explained            `known-defect`
 */
function concludeChecked(
  verdict: Verdict,
  findings: readonly Finding[],
  resembledBy: (finding: Finding) => readonly KnownIssue[],
  events: readonly Event[],
): Verdict {
  const explained = findings.filter(({ causes }) => causes !== undefined);
  const unexplainedFindings = findings.filter(
    ({ causes, severity }) => causes === undefined && severity !== "warning",
  );
  const issues = distinct(explained.flatMap(describeCauses));
  const resembles = distinct(unexplainedFindings.flatMap(resembledBy));
  const annotated = withAttribution(verdict, { findings, issues, resembles });

  const hasKnownDefect = issues.some(({ issue }) => serverDefect(issue)?.isByDesign !== true);
  if (!hasKnownDefect) return annotated;

  const newViolations = unexplainedFindings.filter(
    ({ severity }) => outcomeOfSeverity[severity] === "violated",
  );
  const [firstNew] = newViolations;
  if (firstNew !== undefined) {
    // The messages belong to the first finding, so they must go if the verdict now shows another one.
    if (firstNew !== findings[0]) delete annotated.messages;
    const detail = summarizeUnexplained(newViolations, explained);
    return { ...annotated, detail, violation: asViolation(firstNew, events) };
  }

  const knownViolation = explained.find(({ severity }) => severity === "violation");
  if (knownViolation !== undefined) return { ...annotated, causedBy: knownViolation.causes![0]! };

  // In the last two cases the verdict is no longer `violated`, so it must not show a violation.
  delete annotated.violation;
  if (unexplainedFindings.length > 0) {
    const detail = summarizeUnexplained(unexplainedFindings, explained);
    return { ...annotated, verdict: "unknown", detail };
  }
  return {
    ...annotated,
    verdict: "known-defect",
    detail: summarizeFindings(explained),
    causedBy: issues[0]!.issue,
  };
}

type VerdictDraft = { -readonly [Field in keyof Verdict]: Verdict[Field] };

/**
 * A copy of the verdict. A stored one may carry the results of an earlier attribution, which this replaces.
 */
function withAttribution(
  verdict: Verdict,
  { findings, issues, resembles }: Required<Pick<Verdict, "findings" | "issues" | "resembles">>,
): VerdictDraft {
  const {
    causedBy: _causedBy,
    isUnchecked: _isUnchecked,
    issues: _issues,
    resembles: _resembles,
    ...unattributed
  } = verdict;
  const draft: VerdictDraft = { ...unattributed, findings };
  if (issues.length > 0) draft.issues = issues;
  if (resembles.length > 0) draft.resembles = resembles;
  return draft;
}

/** A cause may also be a name in the user's own tracker. */
function describeCauses(finding: Finding): readonly KnownIssue[] {
  return (finding.causes ?? []).map((issue) => {
    const defect = serverDefect(issue);
    return defect === undefined ? { issue, summary: describeFinding(finding), fixedIn: [] } : asIssue(defect);
  });
}

function distinct(issues: readonly KnownIssue[]): readonly KnownIssue[] {
  return [...new Map(issues.map((issue) => [issue.issue, issue])).values()];
}

function summarizeFindings([first, ...otherFindings]: readonly Finding[]): string {
  const more = otherFindings.length === 0 ? "" : ` (and ${otherFindings.length} more)`;
  return `${describeFinding(first!)}${more}`;
}

function summarizeUnexplained(unexplained: readonly Finding[], explained: readonly Finding[]): string {
  const clause = summarizeFindings(unexplained).replace(/\.$/, "");
  return `${clause}; known defects explain another ${explained.length}`;
}

/** `history` is empty if the check had none. The violation then has at most a time. */
function asViolation(finding: Finding, history: readonly Event[]): Violation {
  const { events: indexes, timeNs } = finding;
  const recordedEvents = new ListedEvents(history);
  const events = history.length === 0 ? [] : indexes.map((index) => recordedEvents.at(index));
  // `earliest` is the event at which the violation first shows, not the first of the events involved.
  const earliest = events.findLast(({ time }) => time === timeNs) ?? events.at(-1);
  const violation = { summary: describeFinding(finding), isInDetail: true, events };
  if (earliest !== undefined) return { ...violation, earliest };
  return timeNs === undefined ? violation : { ...violation, time: timeNs };
}
