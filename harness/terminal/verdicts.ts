import type { Outcome, ServerMessage, Verdict, Observation } from "../../checkers/index.ts";
import { describeEachOnce } from "../../checkers/known-issues.ts";
import { groupByCause } from "../../checkers/same-cause.ts";
import type { KnownIssue } from "../../model/index.ts";
import { formatEvent } from "../../results/text/index.ts";

/**
 * The lines for several verdicts. Consequences of another violation are named with it. A known issue is
 * described once. Properties that nothing exercised are named in one line at the end.
 */
export function allVerdictLines(verdicts: readonly Verdict[]): readonly string[] {
  const { groups, untested } = groupByCause(verdicts);
  const describe = describeEachOnce();
  const names = (some: readonly Verdict[]): string => some.map(({ name }) => name).join(", ");
  return [
    ...groups.flatMap(({ root, caused }) => [
      ...verdictLines(root, describe),
      ...(caused.length === 0 ? [] : [`          the same cause violates ${names(caused)}`]),
    ]),
    ...(untested.length === 0 ? [] : [`skipped   not exercised: ${names(untested)}`]),
  ];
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

/** The lines for one verdict. */
function verdictLines(
  verdict: Verdict,
  describe: (issue: KnownIssue) => string = describeEachOnce(),
): readonly string[] {
  const mark = verdictMarks[verdict.verdict];
  const vacuous = verdict.vacuous === true ? " (not exercised)" : "";
  const first = `${mark}  ${verdict.name.padEnd(24)} ${verdict.detail}${vacuous}`;
  const meaning = verdict.verdict === "holds" ? undefined : verdict.meaning;
  const notes = [
    ...(meaning === undefined ? [] : [`          expected: ${meaning}`]),
    ...(verdict.issues ?? []).map((issue) => `          ${describe(issue)}`),
    ...(verdict.resembles ?? []).map((issue) => `          resembles ${describe(issue)}`),
  ];
  const messages = messageLines(verdict.messages ?? []);
  if (verdict.violation === undefined) return [first, ...notes, ...messages];
  const { summary, isInDetail = false } = verdict.violation;
  const head = isInDetail ? [first] : [first, `          ${summary}`];
  return [...head, ...notes, ...eventLines(verdict.violation), ...messages];
}

/** The last events of a violation. They begin early enough to include the first unexplained one. */
function eventLines({ events, earliest }: NonNullable<Verdict["violation"]>): readonly string[] {
  const marked = events.findIndex(({ index }) => index === earliest?.index);
  const startOfLast = Math.max(0, events.length - shownMax);
  const start = marked === -1 ? startOfLast : Math.min(marked, startOfLast);
  const lines = events
    .slice(start, start + shownMax)
    .map((event) => `        ${event.index === earliest?.index ? ">" : " "} ${formatEvent(event)}`);
  if (start > 0) lines.push(`          and ${start} events before them`);
  if (start < startOfLast) lines.push(`          and ${startOfLast - start} events after them`);
  return lines;
}

/** The unexplained message and the last ones before it. */
function messageLines(messages: readonly ServerMessage[]): readonly string[] {
  const end = messages.findIndex(({ isUnexplained }) => isUnexplained === true) + 1;
  return messages.slice(Math.max(0, end - shownMax), end).map(({ time, from, to, text, isUnexplained }) => {
    const here = isUnexplained === true ? ">" : " ";
    return `        ${here} ${time.toFixed(3)} s: ${from} to ${to}: ${text}`;
  });
}

/** One line for each thing that an application did. */
export function observationLines(observations: readonly Observation[] = []): readonly string[] {
  return observations.map(({ name, summary }) => `observed  ${name.padEnd(24)} ${summary}`);
}
