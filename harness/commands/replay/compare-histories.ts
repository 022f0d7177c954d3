import { readFileSync } from "node:fs";

/** The result of comparing two histories on disk, byte for byte. */
export type HistoryComparison =
  | { readonly same: true; readonly events: number }
  /**
   * `events` is the number of equal events at the beginning. `ended` names the history that is a prefix of
   * the other.
   */
  | { readonly same: false; readonly events: number; readonly ended: "first" | "second" | "neither" };

/** Compares two history files. A torn last line is ignored. */
export function compareHistories(first: string, second: string): HistoryComparison {
  const a = wholeLines(first);
  const b = wholeLines(second);
  if (a.equals(b)) return { same: true, events: eventsIn(a) };
  const common = commonLines(a, b);
  const events = eventsIn(a.subarray(0, common));
  if (common === a.length) return { same: false, events, ended: "first" };
  return { same: false, events, ended: common === b.length ? "second" : "neither" };
}

const lineFeed = 10;
/** The number of bytes that are compared at a time. */
const chunkBytes = 1 << 16;

function wholeLines(path: string): Buffer {
  const bytes = readFileSync(path);
  return bytes.subarray(0, bytes.lastIndexOf(lineFeed) + 1);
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
