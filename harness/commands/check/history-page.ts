import type { FileHistory, Verdict } from "../../../checkers/index.ts";
import type { Event, Finding } from "../../../model/index.ts";
import { plural } from "../../../model/plural.ts";
import type { FileOutcome } from "./file-outcome.ts";

type ShownHistory = Pick<FileHistory, "file" | "format" | "events" | "lineOf">;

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

/** Writes an HTML page about a checked history. Throws OperationError if it cannot be written. */
export async function writeHistoryPage(
  path: string,
  history: ShownHistory,
  verdicts: readonly Verdict[],
  notes: readonly string[],
  { observations, withoutEvidence = [] }: Pick<FileOutcome, "observations" | "withoutEvidence"> = {},
): Promise<void> {
  // The page's code is imported only now, so that a check without a report starts fast.
  const { failureLines, hasClock, headlineOf, renderHistory, spacingNs, writeNamedFile } =
    await import("../../../results/index.ts");
  const { events } = history;
  const facts = [`${plural(events.length, "event")}, ${history.format}`, ...notes];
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

  const page = renderHistory({
    title: history.file,
    observations,
    numbering: {
      unit: lineOf === undefined ? "event" : "line",
      ...(firstDrawn !== undefined && { firstDrawn }),
    },
    notes: facts.map((note) => `${note}.`),
    // No text may name a time that is only drawn.
    headline: headlineOf(verdicts),
    failures: failureLines(verdicts),
    verdicts: verdicts.map((verdict) => placedVerdict(verdict, placement, events)),
    events: events.map((event) => placedEvent(event, placement)),
  });
  writeNamedFile(path, page);
}
