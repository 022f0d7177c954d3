import type { ParsedHistory, Verdict } from "../../../checkers/index.ts";
import type { Event } from "../../../model/index.ts";

/** An event with its line number in the file. */
export interface LinedEvent extends Event {
  readonly line?: number;
}

const namedEvents = /\bevent(s?) (\d+)(?:-(\d+))?/g;

/**
 * Makes a verdict name events by their lines. Checkers name them by their index, which is hard to find in a file that does
 * not show indexes. The events keep their index and get a `line`.
 */
export function namedByLine(verdict: Verdict, { lineOf }: Pick<ParsedHistory, "lineOf">): Verdict {
  if (lineOf === undefined) return verdict;
  const renamed = (text: string): string =>
    text.replace(namedEvents, (_, plural: string, first: string, last: string | undefined) => {
      const end = last === undefined ? "" : `-${String(lineOf(Number(last)))}`;
      return `line${plural} ${String(lineOf(Number(first)))}${end}`;
    });
  const detail = renamed(verdict.detail);
  if (verdict.violation === undefined) return { ...verdict, detail };
  const { summary, events, earliest } = verdict.violation;
  const lined = (event: Event): LinedEvent => ({ ...event, line: lineOf(event.index) });
  const violation = {
    summary: renamed(summary),
    events: events.map(lined),
    ...(earliest === undefined ? {} : { earliest: lined(earliest) }),
  };
  return { ...verdict, detail, violation };
}
