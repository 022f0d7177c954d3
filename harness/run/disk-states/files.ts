import { readFileSync, statSync } from "node:fs";
import { basename } from "node:path";
import { ProtocolError, bufferSource, readLog, zxidOfLog, zxidOfSnapshot } from "../../../clusters/index.ts";
import type { LoggedTransaction, ServerDisk, Zxid } from "../../../model/index.ts";

/** The content of a folder `version-2`, by name. */
export type DataFiles = Readonly<Record<string, Buffer>>;

export type FileKind = "snapshot" | "log" | "currentEpoch" | "acceptedEpoch";

/** For each kind of file: the zxid by which it is sorted; undefined for a file of another kind. */
const kinds: Readonly<Record<FileKind, (name: string) => Zxid | undefined>> = {
  snapshot: zxidOfSnapshot,
  log: zxidOfLog,
  currentEpoch: (name) => (name === "currentEpoch" ? 0 : undefined),
  acceptedEpoch: (name) => (name === "acceptedEpoch" ? 0 : undefined),
};

/** The oldest first. */
export function namesOf(files: DataFiles, kind: FileKind): readonly string[] {
  const zxidOf = kinds[kind];
  const names = Object.keys(files).filter((name) => zxidOf(name) !== undefined);
  return names.toSorted((one, other) => zxidOf(one)! - zxidOf(other)!);
}

export function withoutFiles(files: DataFiles, names: readonly string[]): DataFiles {
  return Object.fromEntries(Object.entries(files).filter(([name]) => !names.includes(name)));
}

/** The last transaction in these logs, or 0. */
export function lastLogged(files: DataFiles): Zxid {
  for (const name of namesOf(files, "log").toReversed()) {
    const last = recordsIn(files[name]!).at(-1);
    if (last !== undefined) return last.transaction.header.zxid;
  }
  return 0;
}

function recordsIn(log: Buffer): readonly LoggedTransaction[] {
  try {
    return [...readLog(bufferSource(log))];
  } catch (error) {
    // A crash can leave a log without its header.
    if (error instanceof ProtocolError) return [];
    throw error;
  }
}

/** A purge keeps three, so it takes four to see which ones it deletes. */
const snapshotCount = { min: 4, max: 5 };
/** Each of about 80 states is a copy. */
export const stateBytesMax: number = 2 ** 20;

/** A disk as it was after its first snapshots. Undefined if it has too few, or if they are large or damaged. */
export function beginningOf({
  snapshots,
  logs,
  currentEpoch,
  acceptedEpoch,
}: ServerDisk): DataFiles | undefined {
  const valid = snapshots.filter(({ invalid, unread }) => invalid === undefined && unread === undefined);
  const kept = valid.slice(0, snapshotCount.max);
  const nextZxid = valid[kept.length]?.zxid ?? Infinity;
  const keptLogs = logs.filter(({ firstZxid }) => firstZxid <= nextZxid);
  const paths = [...kept, ...keptLogs, currentEpoch, acceptedEpoch].flatMap((file) => file?.path ?? []);
  const isSound = keptLogs.length > 0 && keptLogs.every(({ end }) => end.kind === "clean");
  const bytes = paths.reduce((sum, path) => sum + statSync(path).size, 0);
  if (kept.length < snapshotCount.min || !isSound || bytes > stateBytesMax) return undefined;
  return Object.fromEntries(paths.map((path) => [basename(path), readFileSync(path)]));
}
