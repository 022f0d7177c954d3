import { readFileSync } from "node:fs";
import type { Event } from "../../../model/index.ts";

/** The result of comparing two histories on disk, byte for byte. */
export type HistoryComparison =
  | { readonly same: true; readonly events: number }
  | {
      readonly same: false;
      /** The number of equal events at the beginning. */
      readonly events: number;
      /** The history that is a prefix of the other. */
      readonly ended: "first" | "second" | "neither";
      /** The time of the first event that differs. If both histories have one, it is the earlier time. */
      readonly differsAtNs: number;
    };

/** Compares two history files. A torn last line is ignored. */
export function compareHistories(first: string, second: string): HistoryComparison {
  const a = wholeLines(first);
  const b = wholeLines(second);
  if (a.equals(b)) return { same: true, events: eventsIn(a) };
  const common = commonLines(a, b);
  const events = eventsIn(a.subarray(0, common));
  const difference = {
    same: false,
    events,
    differsAtNs: Math.min(timeAt(a, common), timeAt(b, common)),
  } as const;
  if (common === a.length) return { ...difference, ended: "first" };
  return { ...difference, ended: common === b.length ? "second" : "neither" };
}

/** The time of the event whose line begins at this offset, in ns. Infinity if there is none. */
function timeAt(lines: Buffer, offset: number): number {
  try {
    const { time } = JSON.parse(lines.toString("utf8", offset, lines.indexOf(lineFeed, offset))) as Event;
    return time ?? Infinity;
  } catch {
    return Infinity;
  }
}

const lineFeed = 10;
/** The number of bytes that are compared at a time. */
const chunkBytes = 1 << 16;

/** Only events are compared. The line feed of the header stays, so that one precedes each event. */
function wholeLines(path: string): Buffer {
  const bytes = readFileSync(path);
  return bytes.subarray(Math.max(0, bytes.indexOf(lineFeed)), bytes.lastIndexOf(lineFeed) + 1);
}

/** The length of the complete lines with which both begin, in bytes. */
function commonLines(a: Buffer, b: Buffer): number {
  const shorter = Math.min(a.length, b.length);
  let at = 0;
  while (
    at + chunkBytes <= shorter &&
    a.subarray(at, at + chunkBytes).equals(b.subarray(at, at + chunkBytes))
  )
    at += chunkBytes;
  while (at < shorter && a[at] === b[at]) at++;
  return a.lastIndexOf(lineFeed, at - 1) + 1;
}

/** The first line is the header. */
function eventsIn(lines: Buffer): number {
  let count = 0;
  for (let index = lines.indexOf(lineFeed); index !== -1; index = lines.indexOf(lineFeed, index + 1)) count++;
  return Math.max(0, count - 1);
}
