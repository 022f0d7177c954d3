import type { DeclaredType, Event, EventTable, TornLine, Partiality } from "../../../model/index.ts";

/** The formats that histories come in. */
export const formats = ["zabcheck", "jepsen-edn", "jepsen-json", "jepsen-log", "etcd-report"] as const;
export type Format = (typeof formats)[number];

/**
 * Reads one history from chunks of bytes, which may end anywhere. It keeps the events but never more of the
 * text than one unfinished form. Both methods throw InputError, naming file, line and rule, if the input is
 * not a history.
 */
export interface HistoryReader {
  write(chunk: Uint8Array): void;
  /** Call it once, after the last chunk. */
  end(): ParsedHistory;
}

/** A parsed history, with warnings about oddities that its format allows. */
export interface ParsedHistory {
  readonly format: Format | "pcap";
  /** Present if the history may lack writes. */
  readonly partial?: Partiality | undefined;
  /** Present if the file names its own type. */
  readonly declared?: DeclaredType;
  /** The indexes are the file's own if it has any; otherwise they count from 0. */
  readonly table: EventTable;
  readonly warnings: readonly string[];
  /** True if the file begins in the middle of a recording, so that the object's initial state is unknown. */
  readonly isExcerpt: boolean;
  /**
   * The number of leading invocations that are not in the file and were built from their responses. Absent if
   * none is missing.
   */
  readonly begunBefore?: number;
  /** "file:line" of an event of this history. */
  locate(event: Pick<Event, "index">): string;
  /**
   * The line of an event, by its index. Absent if the file numbers its events itself, or has several on a
   * line.
   */
  lineOf?(index: number): number;
}

/** The line of the event with this index, or else of the next one; undefined if there is none. */
export function lineOfIndex(table: EventTable, index: number): number | undefined {
  const position = table.positionOf(index);
  return position < table.length ? table.lineAt(position) : undefined;
}

/** The longest line, or form of EDN or JSON, that is read, in bytes. */
export const textBytesMax: number = 32 * 1024 * 1024;

/** The warning about a last line that was left out. */
export function tornWarnings(file: string, torn: TornLine | undefined): readonly string[] {
  if (torn === undefined) return [];
  return [`${file}:${torn.line}: the last line is cut off after ${torn.bytes} bytes and was left out`];
}

/** True if a field beside an event's value is a part of the call: for this function, or without one for any. */
export type IsOfCall = (field: string, f?: string) => boolean;
