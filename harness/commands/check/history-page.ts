import type { FileHistory, Observation, Verdict } from "../../../checkers/index.ts";
import { byWeight } from "../../../checkers/verdicts/verdict.ts";
import type { Event, Finding } from "../../../model/index.ts";
import { plural } from "../../../model/plural.ts";
import {
  failureLines,
  hasClock,
  headlineOf,
  renderHistory,
  spacingNs,
  writeOutput,
} from "../../../results/index.ts";
import type { CheckedInput, FileOutcome, ShownHistory } from "./file-outcome.ts";
import { assumedTypeLine, initialLine } from "./initial-value.ts";
import { readingLine } from "./reading.ts";

/**
 * Maps an event's index to its line in the file. Undefined unless the lines increase from event to event. In
 * an excerpt they may not, because an invocation that began before the file has no line of its own.
 */
function lineNumbers({ events, lineOf }: ShownHistory): FileHistory["lineOf"] {
  if (lineOf === undefined) return undefined;
  const lines = events.map(({ index }) => lineOf(index));
  return lines.every((line, index) => index === 0 || line > lines[index - 1]!) ? lineOf : undefined;
}

/** The page's numbers and times of the events, by their index in the history. */
interface Placement {
  readonly numberOf: (index: number) => number;
  /** Undefined if the events keep their times. */
  readonly timeOf: ((index: number) => number) | undefined;
}

function placedEvent<Item extends Event>(event: Item, { numberOf, timeOf }: Placement): Item {
  return { ...event, index: numberOf(event.index), time: timeOf?.(event.index) ?? event.time };
}

/** Findings and violations refer to events, and so must get the same numbers and times. */
function placedVerdict(verdict: Verdict, placement: Placement, events: readonly Event[]): Verdict {
  const { violation, findings } = verdict;
  const place = (event: Event): Event => placedEvent(event, placement);
  return {
    ...verdict,
    ...(findings && { findings: findings.map((finding) => placedFinding(finding, placement, events)) }),
    ...(violation && {
      violation: {
        ...violation,
        events: violation.events.map(place),
        ...(violation.earliest && { earliest: place(violation.earliest) }),
      },
    }),
  };
}

function placedFinding(finding: Finding, { numberOf, timeOf }: Placement, events: readonly Event[]): Finding {
  const { timeNs, details } = finding;
  const placed = { ...finding, events: finding.events.map(numberOf) };
  if (details !== undefined) {
    // Details name an event by a field `index`, at any depth.
    const renumber = (name: string, value: unknown): unknown =>
      name === "index" && typeof value === "number" ? numberOf(value) : value;
    placed.details = JSON.parse(JSON.stringify(details, renumber)) as typeof details;
  }
  if (timeOf === undefined || timeNs === undefined) return placed;
  // Without a clock, many events can have one time. Those of the finding's own proof are the best guess.
  const own = new Set(finding.events);
  const atThatTime = events.filter(({ time }) => time === timeNs);
  const shown = atThatTime.findLast(({ index }) => own.has(index)) ?? atThatTime.at(-1) ?? events.at(-1)!;
  return { ...placed, timeNs: timeOf(shown.index) };
}

/**
 * Writes an HTML page about the history that has decided the command's verdict, and names the verdicts of
 * `all` files. Throws OperationError if it cannot be written.
 */
export function writeHistoryPage(path: string, input: CheckedInput, all: readonly FileOutcome[]): void {
  const { checks: verdicts, observations, withoutEvidence = [], assumedType, initial, format, error } = input;
  const history = input.shown();
  const { events } = history;
  const facts = [...input.warnings];
  if (error === undefined) facts.unshift(`${plural(events.length, "event")}, ${history.format}`);
  if (assumedType !== undefined) facts.push(assumedTypeLine(assumedType));
  if (input.reading !== undefined) facts.push(readingLine(input.reading));
  if (initial !== undefined && format !== undefined) facts.push(initialLine(initial, format));
  if (withoutEvidence.length > 0)
    facts.push(`Not checked, for lack of evidence: ${withoutEvidence.join(", ")}`);
  const lineOf = lineNumbers(history);
  if (lineOf !== undefined) facts.push("Events are numbered by their lines");
  const numberOf = lineOf ?? ((index: number): number => index);
  const firstDrawn = hasClock(events) || events[0] === undefined ? undefined : numberOf(events[0].index);
  if (firstDrawn !== undefined)
    facts.push("The history has no clock, so the timeline shows only the order of events");
  const timeOf =
    firstDrawn === undefined
      ? undefined
      : (index: number): number => (numberOf(index) - firstDrawn) * spacingNs;
  const placement = { numberOf, timeOf };

  // No text may name a time that is only drawn.
  const headline = error === undefined ? headlineOf(verdicts) : `Not checked: ${error}`;
  const holding = all.filter(({ verdict }) => verdict === "holds").length;
  const isAlone = all.length === 1;

  const page = renderHistory({
    title: isAlone ? history.file : `${history.file} and ${plural(all.length - 1, "other file")}`,
    outcome: input.verdict,
    observations,
    allFiles: isAlone ? undefined : tableOfFiles(all),
    numbering: {
      unit: lineOf === undefined ? "event" : "line",
      ...(firstDrawn !== undefined && { firstDrawn }),
    },
    notes: facts.map((note) => `${note}.`),
    headline: isAlone ? headline : `${holding} of ${all.length} files hold. In ${history.file}: ${headline}`,
    failures: [
      ...failureLines(verdicts),
      ...(isAlone ? [] : all.map(({ file, verdict }) => `${file}: ${verdict}`)),
    ],
    verdicts: verdicts.map((verdict) => placedVerdict(verdict, placement, events)),
    events: events.map((event) => placedEvent(event, placement)),
  });
  writeOutput(path, "report", page);
}

function tableOfFiles(all: readonly FileOutcome[]): Observation {
  const worstFirst = all.toSorted((a, b) => byWeight.indexOf(a.verdict) - byWeight.indexOf(b.verdict));
  return {
    name: "Checked files",
    summary: "The rest of this page is about one of them. For another, check it alone with --report.",
    columns: ["file", "verdict", "result"],
    rows: worstFirst.map(({ file, verdict, checks, error }) => [file, verdict, error ?? headlineOf(checks)]),
  };
}
