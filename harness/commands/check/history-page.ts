import { writeFileSync } from "node:fs";
import type { FileHistory, Verdict, Observation } from "../../../checkers/index.ts";
import { OperationError } from "../../../model/errors.ts";
import type { Event } from "../../../model/index.ts";

type ShownHistory = Pick<FileHistory, "file" | "format" | "events" | "lineOf">;

const drawnNs = 1e6;

/** Events with times that can be drawn. The times of a history without a clock only count its events. */
function drawable(events: readonly Event[]): {
  readonly events: readonly Event[];
  readonly clock: readonly string[];
} {
  if (events.some(({ time }, at) => at > 0 && time - (events[at - 1] as Event).time > drawnNs / 1000))
    return { events, clock: [] };
  return {
    events: events.map((event, at) => ({ ...event, time: at * drawnNs })),
    clock: ["The history has no clock, so events are drawn one millisecond apart"],
  };
}

/** The line numbers of events, if they are complete. In an excerpt, missing invocations have no line. */
function lineNumbers({ events, lineOf }: ShownHistory): FileHistory["lineOf"] {
  const lines = lineOf === undefined ? [] : events.map(({ index }) => lineOf(index));
  return lines.every((line, at) => at === 0 || line > (lines[at - 1] as number)) ? lineOf : undefined;
}

/** Writes an HTML page about a checked history. Throws OperationError if it cannot be written. */
export async function writeHistoryPage(
  path: string,
  history: ShownHistory,
  verdicts: readonly Verdict[],
  notes: readonly string[],
  observations?: readonly Observation[],
): Promise<void> {
  const { renderHistory } = await import("../../../results/index.ts");
  const { events, clock } = drawable(history.events);
  const lineOf = lineNumbers(history);
  const byLine = <Item extends Event>(event: Item): Item =>
    lineOf === undefined ? event : { ...event, index: lineOf(event.index) };
  const numbers = lineOf === undefined ? [] : ["Events are numbered by their lines"];
  const facts = [
    `${String(history.events.length)} events, ${history.format}`,
    ...notes,
    ...clock,
    ...numbers,
  ];
  const page = renderHistory({
    title: history.file,
    observations,
    notes: facts.map((note) => `${note}.`),
    verdicts: verdicts.map(({ violation, ...verdict }): Verdict => {
      if (violation === undefined) return verdict;
      const { earliest } = violation;
      return {
        ...verdict,
        violation: {
          ...violation,
          events: violation.events.map(byLine),
          ...(earliest === undefined ? {} : { earliest: byLine(earliest) }),
        },
      };
    }),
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
