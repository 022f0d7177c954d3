import type { Event, TornLine } from "../../model/index.ts";

/** The formats that histories come in. */
export const formats = ["zabcheck", "jepsen-edn", "jepsen-json", "jepsen-log", "etcd-report"] as const;
export type Format = (typeof formats)[number];

/**
 * Reads one history from chunks of bytes, which may end anywhere. It keeps the events but never more of the text than
 * one unfinished form. Both methods throw InputError, naming file, line and rule, for what is not a history.
 */
export interface HistoryReader {
  write(chunk: Uint8Array): void;
  end(): ParsedHistory;
}

/** A history as read, with what was odd about it but is accepted where it comes from. */
export interface ParsedHistory {
  readonly format: Format;
  /** Their indexes are the file's own where it has such, else they count from 0. */
  readonly events: readonly Event[];
  readonly warnings: readonly string[];
  /** True where the file begins in the middle of a recording, so that nobody knows the object's state at first. */
  readonly isExcerpt: boolean;
  /**
   * How many of the first events are invocations that are not in the file, made of the answers. Absent where it has them
   * all.
   */
  readonly begunBefore?: number;
  /** "file:line" of an event of this history. */
  locate(event: Pick<Event, "index">): string;
  /** The line of an event, by its index. Absent where the file numbers its events itself, or has several on a line. */
  lineOf?(index: number): number;
}

/** The longest line, or form of EDN or JSON, that is read, in bytes. */
export const textBytesMax: number = 32 * 1024 * 1024;

/** The warning about a last line that was left out. */
export function tornWarnings(file: string, torn: TornLine | undefined): readonly string[] {
  if (torn === undefined) return [];
  return [`${file}:${torn.line}: the last line is cut off after ${torn.bytes} bytes and was left out`];
}
