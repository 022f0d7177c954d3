import { writeFileSync } from "node:fs";
import type { FileHistory, Verdict, Observation } from "../../../checkers/index.ts";
import { OperationError } from "../../../model/errors.ts";
import type { Event } from "../../../model/index.ts";
import { plural } from "../../../model/plural.ts";

type ShownHistory = Pick<FileHistory, "file" | "format" | "events" | "lineOf">;

/** The distance at which events are drawn if the history has no clock. */
const spacingNs = 1e6;
/** Times that never advance by more than this only count events. */
const counterStepMaxNs = 1000;

function hasClock(events: readonly Event[]): boolean {
  return events.some(({ time }, index) => index > 0 && time - events[index - 1]!.time > counterStepMaxNs);
}

/**
 * Maps an event's index to its line in the file. Undefined unless the lines increase from event to event. In
 * an excerpt they may not, because an invocation that began before the file has no line of its own.
 */
function lineNumbers({ events, lineOf }: ShownHistory): FileHistory["lineOf"] {
  if (lineOf === undefined) return undefined;
  const lines = events.map(({ index }) => lineOf(index));
  return lines.every((line, index) => index === 0 || line > lines[index - 1]!) ? lineOf : undefined;
}

type Renumber = <Item extends Event>(event: Item) => Item;

/** A violation has its own list of events, which must get the same numbers as those of the history. */
function renumberViolation({ violation, ...verdict }: Verdict, renumber: Renumber): Verdict {
  if (violation === undefined) return verdict;
  const { earliest } = violation;
  const renumbered = { ...violation, events: violation.events.map(renumber) };
  if (earliest === undefined) return { ...verdict, violation: renumbered };
  return { ...verdict, violation: { ...renumbered, earliest: renumber(earliest) } };
}

/** Writes an HTML page about a checked history. Throws OperationError if it cannot be written. */
export async function writeHistoryPage(
  path: string,
  history: ShownHistory,
  verdicts: readonly Verdict[],
  notes: readonly string[],
  observations?: readonly Observation[],
): Promise<void> {
  // The page's code is imported only now, so that a check without a report starts fast.
  const { renderHistory } = await import("../../../results/index.ts");
  let { events } = history;
  const facts = [`${plural(events.length, "event")}, ${history.format}`, ...notes];
  if (!hasClock(events)) {
    events = events.map((event, index) => ({ ...event, time: index * spacingNs }));
    facts.push("The history has no clock, so events are drawn one millisecond apart");
  }
  const lineOf = lineNumbers(history);
  if (lineOf !== undefined) facts.push("Events are numbered by their lines");
  const byLine = <Item extends Event>(event: Item): Item =>
    lineOf === undefined ? event : { ...event, index: lineOf(event.index) };

  const page = renderHistory({
    title: history.file,
    observations,
    notes: facts.map((note) => `${note}.`),
    verdicts: verdicts.map((verdict) => renumberViolation(verdict, byLine)),
    events: events.map(byLine),
  });
  writeReport(path, page);
}

/** Throws OperationError if the file cannot be written. */
export function writeReport(path: string, page: string): void {
  try {
    writeFileSync(path, page);
  } catch (error) {
    throw new OperationError(
      "unwritable",
      `the report ${path} cannot be written`,
      "choose a writable folder",
      error,
    );
  }
}
