import { closeSync, mkdtempSync, openSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { unpackedChunksOf } from "../../../checkers/index.ts";
import {
  CaptureReader,
  type CapturedEvent,
  type Disguise,
  type SeenBytes,
  disguisedPath,
  newDisguise,
} from "../../../clusters/index.ts";
import { InputError, OperationError, encodeEvent, encodeHeader } from "../../../model/index.ts";
import type { FileOutcome } from "./file-outcome.ts";
import type { CheckFlags } from "./flags.ts";

/**
 * Turns packet captures of one ensemble into one partial history in a file, and lets `check` judge that. Throws InputError for a
 * capture without ZooKeeper's traffic, and OperationError if the history cannot be written.
 */
export async function checkCaptures(
  files: readonly string[],
  flags: CheckFlags,
  check: (history: string, flags: CheckFlags) => Promise<FileOutcome>,
): Promise<FileOutcome> {
  if (flags.as !== undefined && !["zookeeper", "znodes"].includes(flags.as))
    throw new InputError(`--as ${flags.as}: a capture is judged by ZooKeeper's promises`, "leave --as out");
  const began = performance.now();
  const disguise = flags.keepData === true ? undefined : newDisguise();
  const disguiseName = flags.hashPaths === true ? newDisguise() : undefined;
  const hashed = (znode: string): string => (disguiseName ? disguisedPath(znode, disguiseName) : znode);
  const folder = mkdtempSync(join(tmpdir(), "zabcheck-capture-"));
  const path = flags.history ?? join(folder, "history.jsonl");
  try {
    const warnings = await writeHistory(path, [...new Set(files)], disguise, disguiseName);
    const seconds = (performance.now() - began) / 1000;
    const file = files.join(", ");
    const outcome = await check(path, {
      ...flags,
      as: "zookeeper",
      format: "zabcheck",
      disguise,
      election: flags.election && hashed(flags.election),
      guards: flags.guards?.map(hashed),
      title: file,
    });
    const later = outcome.warnings.map((warning) => warning.replace(path, file));
    return {
      ...outcome,
      file,
      format: "pcap",
      readSeconds: seconds + outcome.readSeconds,
      warnings: [...warnings, ...later],
    };
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

const textCharactersMax = 1 << 20;

/** Merges the events of the captures by their times. Returns the warnings about the captures. */
async function writeHistory(
  path: string,
  files: readonly string[],
  disguise: Disguise | undefined,
  disguiseName: Disguise | undefined,
): Promise<readonly string[]> {
  const warnings: string[] = [];
  const shared: SeenBytes | undefined = files.length === 1 ? undefined : new Map();
  const sources = files.map((file, first) => {
    const processes = { first, step: files.length };
    const reader = new CaptureReader({ file, disguise, disguiseName, shared, processes });
    return { batches: batchesOf(file, reader, warnings), waiting: [] as CapturedEvent[] };
  });
  const partial = `${path}.partial`;
  const descriptor = writing(path, () => openSync(partial, "w"));
  try {
    let [text, index, zeroUs] = [encodeHeader({ hasOneClock: files.length === 1 }), 0, 0];
    for (;;) {
      for (const source of sources.filter(({ waiting }) => waiting.length === 0)) {
        const { value } = await source.batches.next();
        if (value === undefined) sources.splice(sources.indexOf(source), 1);
        else source.waiting = value.toReversed();
      }
      if (sources.length === 0) break;
      while (sources.every(({ waiting }) => waiting.length > 0)) {
        const { waiting } = sources.reduce((a, b) =>
          b.waiting.at(-1)!.timeUs < a.waiting.at(-1)!.timeUs ? b : a,
        );
        const { timeUs, event } = waiting.pop()!;
        if (index === 0) zeroUs = timeUs;
        text += encodeEvent({
          index: index++,
          time: Math.min(Number.MAX_SAFE_INTEGER, Math.round(1000 * (timeUs - zeroUs))),
          ...event,
        });
        if (text.length < textCharactersMax) continue;
        writing(path, () => writeFileSync(descriptor, text));
        text = "";
      }
    }
    writing(path, () => {
      writeFileSync(descriptor, text);
      renameSync(partial, path);
    });
    return warnings;
  } finally {
    closeSync(descriptor);
    rmSync(partial, { force: true });
  }
}

async function* batchesOf(
  file: string,
  reader: CaptureReader,
  warnings: string[],
): AsyncGenerator<readonly CapturedEvent[], undefined> {
  try {
    for await (const chunk of unpackedChunksOf(file)) yield reader.write(chunk);
  } catch (error) {
    // A compressed file that is cut off has its first packets all the same.
    if (!(error instanceof InputError) || !reader.hasAnswers) throw error;
    warnings.push(error.message);
  }
  const end = reader.end();
  warnings.push(...end.warnings);
  yield end.events;
}

function writing<Result>(path: string, write: () => Result): Result {
  try {
    return write();
  } catch (error) {
    throw new OperationError(
      "unwritable",
      `the history ${path} cannot be written`,
      "free some space, or choose another place with --history",
      error,
    );
  }
}
