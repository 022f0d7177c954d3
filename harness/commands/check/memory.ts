import { readdirSync, statSync } from "node:fs";
import { availableMemory } from "../../../checkers/support/machine-memory.ts";
import { join } from "node:path";
import { isCaptureFile, isPipe, textBytesOf } from "../../../checkers/histories/readers/index.ts";
import { chosenHeapBytes, usableHeapBytes } from "../../io/terminal/larger-heap.ts";
import { type CheckFlags, needsAllEvents } from "./flags.ts";

/** The heap in bytes that a check may need for each byte of its input. */
const heapPerByte = {
  history: 12,
  /** Usual traffic needs 6. This is for small requests that share their packets. */
  capture: 100,
  /** The servers' tree is in memory several times. */
  disk: 16,
};
/** An event needs about 1,200 bytes while it is checked. The rest is for the garbage collector. */
const heapPerEvent = 2000;
/** The heap that a check of captures needs besides its events. */
const baseBytes = 32 * 2 ** 20;
const windowEventsMin = 1000;
/** A live check may run for days beside a server, so it stays below 1.5 GB. */
const liveWindowEventsMax = 300_000;

/**
 * The heap that the check of these files may need. We must not look into a pipe: if a process with a larger
 * heap takes over, it would miss the bytes that we have read.
 */
export async function neededHeapBytes(files: readonly string[], flags: CheckFlags): Promise<number> {
  let largestHistory = 0;
  let allCaptures = 0;
  for (const file of files.filter((each) => !isPipe(each))) {
    if (await isCaptureFile(file)) allCaptures += heapPerByte.capture * captureBytesOf(file);
    else largestHistory = Math.max(largestHistory, heapPerByte.history * textBytesOf(file));
  }
  // Windows adapt to a heap that the user has chosen.
  const isWindowFixed = needsAllEvents(flags) || flags.window !== undefined;
  if (chosenHeapBytes() !== undefined && !isWindowFixed) return largestHistory;
  return Math.max(largestHistory, allCaptures) + heapForDisks(flags);
}

/** The size that gzip notes is that of the last member, modulo 4 GiB. So it may be far too small. */
function captureBytesOf(file: string): number {
  const packedBytes = file.endsWith(".gz") ? statSync(file).size : 0;
  return Math.max(textBytesOf(file), 10 * packedBytes);
}

/** How many events of a capture are checked together: as many as fit into memory, unless the user says. */
export function windowEvents(flags: CheckFlags, { isLive }: { readonly isLive: boolean }): number {
  if (needsAllEvents(flags)) return Infinity;
  if (flags.window !== undefined) return flags.window;
  const heapBytes = Math.min(usableHeapBytes(), availableMemory()) - baseBytes;
  // Of a long log, only the transactions of one window are in memory.
  const eventBytes = heapBytes - Math.min(heapBytes / 2, heapForDisks(flags));
  const fitting = Math.max(windowEventsMin, Math.floor(eventBytes / heapPerEvent));
  return isLive ? Math.min(fitting, liveWindowEventsMax) : fitting;
}

function heapForDisks({ logs = [] }: CheckFlags): number {
  return heapPerByte.disk * Math.max(0, ...logs.map(storedBytesIn));
}

/** Counts blocks, because a server pads its log with a hole. The reader of the disks reports any error. */
function storedBytesIn(folder: string): number {
  try {
    const names = readdirSync(folder, { recursive: true, encoding: "utf8" });
    return names.reduce((sum, name) => sum + 512 * statSync(join(folder, name)).blocks, 0);
  } catch {
    return 0;
  }
}
