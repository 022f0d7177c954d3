import type { Outcome, ServerMessage, Verdict, Observation } from "../../../checkers/index.ts";
import {
  type Incident,
  describeGuess,
  describeIncident,
  incidentsOf,
  isBareVerdict,
} from "../../../checkers/verdicts/incidents/index.ts";
import { describeEachOnce } from "../../../checkers/verdicts/known-issues.ts";
import { describeTolerated } from "../../../checkers/verdicts/tolerances/index.ts";
import { isUntested } from "../../../checkers/verdicts/verdict.ts";
import type { KnownIssue } from "../../../model/index.ts";
import { describeNotExercised, formatEvent } from "../../../results/text/index.ts";
import { printJson } from "./command-line.ts";

/**
 * The lines for several verdicts. A known issue is described once. Properties that nothing exercised are
 * named in one line. The incidents come last:
 *
 *     holds     NAME                     detail
 *     VIOLATED  NAME                     detail
 *               summary of the violation
 *               expected: meaning of the property
 *               an event that leads to it
 *             > the first event that cannot be explained
 *     skipped   not exercised: NAME, NAME
 *     incident  its title, start and servers
 *               NAME: a finding of each kind
 */
export function allVerdictLines(verdicts: readonly Verdict[]): readonly string[] {
  const describe = describeEachOnce();
  const lines = verdicts.filter((each) => !isUntested(each)).flatMap((each) => verdictLines(each, describe));
  const untested = verdicts.filter(isUntested);
  if (untested.length > 0) lines.push(`skipped   not exercised: ${describeNotExercised(untested)}`);
  for (const incident of incidentsOf(verdicts).filter((each) => !isBareVerdict(each))) {
    lines.push(`incident  ${incidentSentence(incident)}`);
    lines.push(...incident.evidence.map(({ check, summary }) => indented(`${check}: ${summary}`)));
  }
  return lines;
}

/** The title, the start and the servers of an incident, and what it may follow from. */
export function incidentSentence(incident: Incident): string {
  const guess = describeGuess(incident);
  return describeIncident(incident) + (guess === undefined ? "" : `; ${guess}`);
}

/** Writes the object of `--json` for a command with verdicts, and adds their incidents. */
export function printVerdictsAsJson<Output extends { readonly checks: readonly Verdict[] }>(
  output: Output,
): void {
  printJson({ ...output, incidents: incidentsOf(output.checks) });
}

/** The beginning of a verdict's line for each outcome. All have the same width. */
export const verdictMarks: { readonly [outcome in Outcome]: string } = {
  holds: "holds   ",
  violated: "VIOLATED",
  "known-defect": "DEFECT  ",
  unknown: "unknown ",
};

/** How many events or messages are printed for a violation. */
const shownMax = 8;

/** The width of a property's name. */
const nameColumns = 24;

/** A line below a verdict's first one. A `>` in the margin points out what cannot be explained. */
function indented(text: string, { isUnexplained = false } = {}): string {
  return `        ${isUnexplained ? ">" : " "} ${text}`;
}

/** The lines for one verdict. */
function verdictLines(verdict: Verdict, describe: (issue: KnownIssue) => string): readonly string[] {
  const { name, detail, meaning, violation, tolerated } = verdict;
  const lines = [`${verdictMarks[verdict.verdict]}  ${name.padEnd(nameColumns)} ${detail}`];

  if (violation !== undefined && violation.isInDetail !== true) lines.push(indented(violation.summary));
  if (verdict.verdict !== "holds" && meaning !== undefined) lines.push(indented(`expected: ${meaning}`));
  if (tolerated !== undefined) lines.push(indented(`tolerated: ${describeTolerated(tolerated)}`));
  for (const issue of verdict.issues ?? []) lines.push(indented(describe(issue)));
  for (const issue of verdict.resembles ?? []) lines.push(indented(`resembles ${describe(issue)}`));

  if (violation !== undefined) lines.push(...eventLines(violation));
  lines.push(...messageLines(verdict.messages ?? []));
  return lines;
}

/** The last events of a violation. They begin early enough to include the first unexplained one. */
function eventLines({ events, earliest }: NonNullable<Verdict["violation"]>): readonly string[] {
  const marked = events.findIndex(({ index }) => index === earliest?.index);
  const startOfLast = Math.max(0, events.length - shownMax);
  const start = marked === -1 ? startOfLast : Math.min(marked, startOfLast);
  const lines = events
    .slice(start, start + shownMax)
    .map((event) => indented(formatEvent(event), { isUnexplained: event.index === earliest?.index }));
  if (start > 0) lines.push(indented(`and ${start} events before them`));
  if (start < startOfLast) lines.push(indented(`and ${startOfLast - start} events after them`));
  return lines;
}

/** The unexplained message and the last ones before it. */
function messageLines(messages: readonly ServerMessage[]): readonly string[] {
  const end = messages.findIndex(({ isUnexplained }) => isUnexplained === true) + 1;
  const shown = messages.slice(Math.max(0, end - shownMax), end);
  return shown.map(({ time, from, to, text, isUnexplained = false }) =>
    indented(`${time.toFixed(3)} s: ${from} to ${to}: ${text}`, { isUnexplained }),
  );
}

/** One line for each thing that an application did. */
export function observationLines(observations: readonly Observation[] = []): readonly string[] {
  return observations.map(({ name, summary }) => `observed  ${name.padEnd(nameColumns)} ${summary}`);
}
