import {
  type EntryHead,
  HeadReader,
  type HeadedLine,
} from "../../../../checkers/servers/server-logs/index.ts";
import type { ServerLogText } from "./server-bands.ts";

/** An entry of a server's log, on the time axis of the run. */
export interface LogLine {
  readonly server: string;
  /** The line number in the file, from 1. */
  readonly number: number;
  /** Since the start of the run. Negative while the ensemble starts. */
  readonly timeNs: number;
  readonly level: string | undefined;
  /** Without time, thread and class. */
  readonly message: string;
  /** The line as the server wrote it, and the following lines that have no time, such as a stack trace. */
  readonly source: string[];
}

/** Parses a server's log. Lines before the first timestamp are left out. */
export function parseLogLines(
  { server, text, kind, zeroMs }: ServerLogText,
  originNs: number,
): readonly LogLine[] {
  const entries: LogLine[] = [];
  const take = ({ number, text: line, head }: Omit<HeadedLine, "writer">): void => {
    if (head?.timeMs === undefined) return void entries.at(-1)?.source.push(line);
    const timeNs = Math.round((head.timeMs - zeroMs) * 1e6 - originNs);
    entries.push({ server, number, timeNs, level: head.level, message: head.message, source: [line] });
  };
  const reader = new HeadReader(take);
  for (const [index, line] of text.trimEnd().split(/\r?\n/).entries()) {
    if (kind === "embedded") take({ number: index + 1, text: line, head: parseEmbeddedHead(line) });
    else reader.write(line);
  }
  reader.end();
  return entries;
}

/** An embedded server logs seconds and a message: "0.250000 starts". */
function parseEmbeddedHead(line: string): EntryHead | undefined {
  const [, seconds, message] = /^\s*(\d+\.\d+) (.*)$/.exec(line) ?? [];
  return message === undefined ? undefined : { timeMs: Number(seconds) * 1000, level: undefined, message };
}
