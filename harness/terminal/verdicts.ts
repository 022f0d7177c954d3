import type { Outcome, ServerMessage, Verdict, Observation } from "../../checkers/index.ts";
import { describeEachOnce } from "../../checkers/verdicts/known-issues.ts";
import { describeTolerated } from "../../checkers/verdicts/tolerances.ts";
import { groupByCause } from "../../checkers/verdicts/verdict.ts";
import type { KnownIssue } from "../../model/index.ts";
import { formatEvent } from "../../results/text/index.ts";

/**
 * The lines for several verdicts. Consequences of another violation are named with it. A known issue is
 * described once. Properties that nothing exercised are named in one line at the end:
 *
 *     holds     NAME                     detail
 *     VIOLATED  NAME                     detail
 *               summary of the violation
 *               expected: meaning of the property
 *               an event that leads to it
 *             > the first event that cannot be explained
 *               the same cause violates NAME, NAME
 *     skipped   not exercised: NAME, NAME
 */
export function allVerdictLines(verdicts: readonly Verdict[]): readonly string[] {
  const { groups, untested } = groupByCause(verdicts);
  const describe = describeEachOnce();
  const names = (some: readonly Verdict[]): string => some.map(({ name }) => name).join(", ");
  const lines: string[] = [];
  for (const { root, caused } of groups) {
    lines.push(...verdictLines(root, describe));
    if (caused.length > 0) lines.push(indented(`the same cause violates ${names(caused)}`));
  }
  if (untested.length > 0) lines.push(`skipped   not exercised: ${names(untested)}`);
  return lines;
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
  const vacuous = verdict.vacuous === true ? " (not exercised)" : "";
  const lines = [`${verdictMarks[verdict.verdict]}  ${name.padEnd(nameColumns)} ${detail}${vacuous}`];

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
