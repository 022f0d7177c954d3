import type { Outcome, ServerMessage, Verdict, Violation } from "../../checkers/index.ts";
import { describeEachOnce, type KnownIssue } from "../../checkers/known-issues.ts";
import { formatZxid } from "../../model/index.ts";
import type { LinedEvent } from "../commands/check/event-lines.ts";

/** A verdict that can be stored and printed: without a checker's additional fields, and with the property's meaning. */
export function plainVerdict(verdict: Verdict): Verdict {
  const { name, meaning, detail, vacuous, violation, sameCauseAs, issues, counts, messages, evidence } =
    verdict;
  return {
    name,
    verdict: verdict.verdict,
    ...(meaning === undefined ? {} : { meaning }),
    detail,
    ...(vacuous === undefined ? {} : { vacuous }),
    ...(violation === undefined ? {} : { violation: bounded(violation) }),
    ...(sameCauseAs === undefined ? {} : { sameCauseAs }),
    ...(issues === undefined ? {} : { issues }),
    ...(counts === undefined ? {} : { counts }),
    ...(messages === undefined ? {} : { messages }),
    ...(evidence === undefined ? {} : { evidence }),
  };
}

/** The maximum number of events that a violation keeps. The history has all of them. */
const eventsMax = 60;

/** Keeps only the events nearest to the earliest unexplained one if there are too many. */
function bounded(violation: Violation): Violation {
  const { events, earliest, summary } = violation;
  if (events.length <= eventsMax) return violation;
  const centre = earliest?.index ?? events.at(-1)?.index ?? 0;
  const kept = events
    .toSorted((a, b) => Math.abs(a.index - centre) - Math.abs(b.index - centre))
    .slice(0, eventsMax)
    .toSorted((a, b) => a.index - b.index);
  return {
    ...violation,
    summary: `${summary} (${kept.length} of ${events.length} events are shown)`,
    events: kept,
  };
}

/**
 * The lines for several verdicts. Consequences of another violation are named with it. A known issue is described once.
 * Properties that nothing exercised are named in one line at the end.
 */
export function allVerdictLines(verdicts: readonly Verdict[]): readonly string[] {
  const idle = verdicts.filter(({ vacuous, verdict }) => vacuous === true && verdict === "holds");
  const roots = new Set(verdicts.map(({ name }) => name));
  const describe = describeEachOnce();
  const isCaused = ({ sameCauseAs }: Verdict): boolean => sameCauseAs !== undefined && roots.has(sameCauseAs);
  const told = verdicts
    .filter((verdict) => !idle.includes(verdict) && !isCaused(verdict))
    .flatMap((verdict) => {
      const lines = verdictLines(verdict, describe);
      if (verdict.verdict !== "violated") return lines;
      const caused = verdicts.filter((each) => isCaused(each) && each.sameCauseAs === verdict.name);
      if (caused.length === 0) return lines;
      return [...lines, `          the same cause violates ${caused.map(({ name }) => name).join(", ")}`];
    });
  if (idle.length === 0) return told;
  return [...told, `vacuous   not tested: ${idle.map(({ name }) => name).join(", ")}`];
}

/** The beginning of a verdict's line for each outcome. All have the same width. */
export const verdictMarks: { readonly [outcome in Outcome]: string } = {
  holds: "holds   ",
  violated: "VIOLATED",
  "known-defect": "DEFECT  ",
  unknown: "unknown ",
};

/** The lines for one verdict. */
export function verdictLines(
  verdict: Verdict,
  describe: (issue: KnownIssue) => string = describeEachOnce(),
): readonly string[] {
  const mark = verdictMarks[verdict.verdict];
  const vacuous = verdict.vacuous === true ? " (vacuous: not tested)" : "";
  const first = `${mark}  ${verdict.name.padEnd(24)} ${verdict.detail}${vacuous}`;
  const meaning = verdict.verdict === "holds" ? undefined : verdict.meaning;
  const notes = [
    ...(meaning === undefined ? [] : [`          expected: ${meaning}`]),
    ...(verdict.issues ?? []).map((issue) => `          ${describe(issue)}`),
  ];
  const messages = messageLines(verdict.messages ?? []);
  if (verdict.violation === undefined) return [first, ...notes, ...messages];
  const { summary, events, earliest } = verdict.violation;
  const shown = events.slice(-8).map((event: LinedEvent) => {
    const here = event.index === earliest?.index ? ">" : " ";
    const evidence = [
      event.server,
      event.zxid === undefined ? undefined : `zxid ${formatZxid(event.zxid)}`,
      event.error,
    ];
    const value = JSON.stringify(event.value);
    const name = event.line === undefined ? `event ${event.index}` : `line ${event.line}`;
    return `        ${here} ${name} at ${(event.time / 1e9).toFixed(3)} s: ${event.process} ${event.type} ${event.f} ${value.length > 120 ? `${value.slice(0, 119)}…` : value} ${evidence.filter((part) => part !== undefined).join(", ")}`;
  });
  const more = events.length > 8 ? [`          and ${events.length - 8} events before them`] : [];
  return [
    first,
    ...(verdict.detail.startsWith(summary) ? [] : [`          ${summary}`]),
    ...notes,
    ...shown,
    ...more,
    ...messages,
  ];
}

/** The unexplained message and the last ones before it. */
function messageLines(messages: readonly ServerMessage[]): readonly string[] {
  const end = messages.findIndex(({ isUnexplained }) => isUnexplained === true) + 1;
  return messages.slice(Math.max(0, end - 8), end).map(({ time, from, to, text, isUnexplained }) => {
    const here = isUnexplained === true ? ">" : " ";
    return `        ${here} ${time.toFixed(3)} s: ${from} to ${to}: ${text}`;
  });
}
