import { type KnownIssue, asIssue, serverDefect } from "../../model/defects/index.ts";
import type { Event, Finding } from "../../model/index.ts";
import { ListedEvents } from "../recorded-events.ts";
import { describeFinding } from "../sentences/index.ts";
import { type Verdict, type Violation, outcomeOfSeverity } from "../verdict.ts";

/**
 * Revises a verdict after attribution. A finding is *explained* if it has `causes`. The first case that fits
 * decides:
 *
 *     no cause is a defect (none, or all by design)   the outcome stays
 *     an unexplained finding violates the check       the outcome stays, and the verdict shows that finding
 *     an explained finding is a violation             the outcome stays: a known cause repairs no guarantee
 *     a milder finding is unexplained                 `unknown`
 *     everything but warnings is explained            `known-defect`
 */
export function concludeVerdict(
  verdict: Verdict,
  findings: readonly Finding[],
  resembledBy: (finding: Finding) => readonly KnownIssue[],
  events: readonly Event[],
): Verdict {
  const explained = findings.filter(({ causes }) => causes !== undefined);
  const unexplained = findings.filter(
    ({ causes, severity }) => causes === undefined && severity !== "warning",
  );
  const issues = distinct(explained.flatMap(describeCauses));
  const resembles = distinct(unexplained.flatMap(resembledBy));
  // A stored verdict may carry the results of an earlier attribution.
  const { causedBy: _causedBy, issues: _issues, resembles: _resembles, ...unattributed } = verdict;
  const annotated = {
    ...unattributed,
    findings,
    ...(issues.length === 0 ? {} : { issues }),
    ...(resembles.length === 0 ? {} : { resembles }),
  };
  const hasKnownDefect = issues.some(({ issue }) => serverDefect(issue)?.isByDesign !== true);
  if (!hasKnownDefect) return annotated;

  const newViolations = unexplained.filter(({ severity }) => outcomeOfSeverity[severity] === "violated");
  const [firstNew] = newViolations;
  if (firstNew !== undefined) {
    const { messages, ...withoutMessages } = annotated;
    // The messages belong to the first finding.
    const keepsMessages = messages !== undefined && firstNew === findings[0];
    return {
      ...(keepsMessages ? annotated : withoutMessages),
      detail: summarizeFindings(newViolations, explained.length),
      violation: asViolation(firstNew, events),
    };
  }

  const knownViolation = explained.find(({ severity }) => severity === "violation");
  if (knownViolation !== undefined) return { ...annotated, causedBy: knownViolation.causes![0]! };

  const { violation: _violation, ...withoutViolation } = annotated;
  if (unexplained.length > 0)
    return {
      ...withoutViolation,
      verdict: "unknown",
      detail: summarizeFindings(unexplained, explained.length),
    };
  return {
    ...withoutViolation,
    verdict: "known-defect",
    detail: summarizeFindings(explained, 0),
    causedBy: issues[0]!.issue,
  };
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

function summarizeFindings([first, ...others]: readonly Finding[], explainedCount: number): string {
  const more = others.length === 0 ? "" : ` (and ${others.length} more)`;
  const explained = explainedCount === 0 ? "" : `; known defects explain another ${explainedCount}`;
  return `${describeFinding(first!)}${more}${explained}`;
}

/** `history` is empty if the check had none. The violation then has at most a time. */
function asViolation(finding: Finding, history: readonly Event[]): Violation {
  const { events: indexes, timeNs } = finding;
  const recorded = new ListedEvents(history);
  const events = history.length === 0 ? [] : indexes.map((index) => recorded.at(index));
  const earliest = events.findLast(({ time }) => time === timeNs) ?? events.at(-1);
  const violation = { summary: describeFinding(finding), isInDetail: true, events };
  if (earliest !== undefined) return { ...violation, earliest };
  return timeNs === undefined ? violation : { ...violation, time: timeNs };
}
