import { createHmac, randomBytes } from "node:crypto";
import { closeSync, openSync, renameSync, rmSync, writeSync } from "node:fs";
import { type FileHistory, unpackedChunksOf } from "../../../checkers/index.ts";
import { CaptureReader, type CapturedHistory } from "../../../clusters/capture/index.ts";
import {
  type Event,
  InputError,
  OperationError,
  type Partiality,
  encodeEvent,
  encodeHeader,
} from "../../../model/index.ts";
import { checkRead } from "./check-in-memory.ts";
import type { FileOutcome } from "./file-outcome.ts";
import type { CheckFlags } from "./flags.ts";
/**
 * Judges packet captures of one ensemble together, as one partial history. Throws InputError for a file without ZooKeeper's
 * traffic, and OperationError if an output cannot be written.
 */
export async function checkCaptures(files: readonly string[], flags: CheckFlags): Promise<FileOutcome> {
  if (flags.as !== undefined && !["zookeeper", "znodes"].includes(flags.as))
    throw new InputError(`--as ${flags.as}: a capture is judged by ZooKeeper's promises`, "leave --as out");
  const began = performance.now();
  // With a new key each time, nobody can guess a short secret from its hash.
  const key = randomBytes(16);
  const disguise = (data: string): string =>
    data === "" ? "" : `#${createHmac("sha256", key).update(data).digest("base64url").slice(0, 16)}`;
  const processes = { used: 0 };
  const captured: CapturedHistory[] = [];
  for (const file of files) {
    const reader = new CaptureReader(flags.keepData === true ? (data) => data : disguise, processes);
    for await (const chunk of unpackedChunksOf(file)) reader.write(chunk);
    captured.push(reader.end(file));
  }
  const events = historyOf(captured);
  const partial = { hasOneClock: files.length === 1 };
  if (flags.history !== undefined) writeHistory(flags.history, events, partial);
  const history: FileHistory = {
    file: files.join(", "),
    format: "pcap",
    events,
    warnings: captured.flatMap(({ warnings }, i) => warnings.map((warning) => `${files[i]}: ${warning}`)),
    isExcerpt: false,
    partial,
    locate: ({ index }) => `${files.join(", ")}: event ${index}`,
  };
  return checkRead(history.file, history, { ...flags, as: "zookeeper" }, began);
}

/** Merges the events of several captures by their times. */
export function historyOf(captured: readonly CapturedHistory[]): readonly Event[] {
  const all = captured.flatMap(({ events }) => events).sort((a, b) => a.timeUs - b.timeUs);
  const zeroUs = all[0]?.timeUs ?? 0;
  return all.map(({ timeUs, ...event }, index) => ({
    index,
    time: Math.min(Number.MAX_SAFE_INTEGER, Math.round(1000 * (timeUs - zeroUs))),
    ...event,
  }));
}

function writeHistory(path: string, events: readonly Event[], partial: Partiality): void {
  try {
    const descriptor = openSync(`${path}.partial`, "w");
    writeSync(descriptor, encodeHeader(partial));
    for (const event of events) writeSync(descriptor, encodeEvent(event));
    closeSync(descriptor);
    renameSync(`${path}.partial`, path);
  } catch (error) {
    rmSync(`${path}.partial`, { force: true });
    throw new OperationError(
      "unwritable",
      `the history ${path} cannot be written`,
      "choose a writable folder",
      error,
    );
  }
}
