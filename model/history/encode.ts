import { formatVersions } from "../formats/index.ts";
import type { Json } from "../json.ts";
import type { Event } from "./events.ts";

/*
 * Histories as text: JSON lines. The first line is the header, every other line an event; a line ends with a
 * line feed. A writer appends whole lines, so only the last line can be torn, when the writer was cut off.
 */
export const historyFormat = "zabcheck-history";
export const historyVersion: typeof formatVersions.history = formatVersions.history;

/** The longest line that is read, in bytes. */
export const historyLineBytesMax: number = 32 * 1024 * 1024;

/**
 * What a history says about itself if other clients may have written, too: `"partial": true` in its header.
 */
export interface Partiality {
  /** False if each server's events have their own clock: `"clocks": "per-server"`. */
  readonly hasOneClock: boolean;
}

/** How a history asks to be checked, in its header: the defaults of `zabcheck check --as` and `--initial`. */
export interface DeclaredType {
  readonly as: string;
  readonly initial?: Json | undefined;
}

/** What has written a history to a file of the user's. Only the same source may overwrite that file. */
export type HistoryWriter = "model" | "capture" | "embedded";

/** The first line, with its line feed. */
export function encodeHeader(partial?: Partiality, type?: DeclaredType, source?: HistoryWriter): string {
  // JSON leaves out the fields that are undefined.
  const header = {
    format: historyFormat,
    version: historyVersion,
    source,
    as: type?.as,
    initial: type?.initial,
    partial: partial === undefined ? undefined : true,
    clocks: partial === undefined || partial.hasOneClock ? undefined : "per-server",
  };
  return `${JSON.stringify(header)}\n`;
}

/** An event's line, with its line feed. */
export function encodeEvent(event: Event): string {
  return `${JSON.stringify(event)}\n`;
}
