import { join } from "node:path";
import {
  type ServerDisk,
  type Transaction,
  type Zxid,
  epochOf,
  hexZxid,
  makeZxid,
  redact,
  successorOf,
} from "../../../model/index.ts";
import { writeAtomically } from "../../../results/index.ts";

/** Bounds the work of the page, which replays all transactions when the reader opens the tree. */
const transactionsMax = 100_000;

/** Writes each server's `log.jsonl`, from which the page builds the tree. */
export function writeReadableLogs(folder: string, disks: readonly ServerDisk[]): void {
  for (const [path, text] of readableLogs(disks)) writeAtomically(join(folder, path), redact(text));
}

/** The path and the text of each `log.jsonl`. */
export function readableLogs(disks: readonly ServerDisk[]): readonly (readonly [string, string])[] {
  return disks.flatMap((disk) => {
    const lines = unbrokenLog(disk)
      .slice(0, transactionsMax)
      .map(({ header, body }) => `${JSON.stringify({ ...header, zxid: hexZxid(header.zxid), body })}\n`);
    if (lines.length === 0) return [];
    const { initialZnodes = [] } = disk;
    if (initialZnodes.length > 0) lines.unshift(`${JSON.stringify({ initialZnodes })}\n`);
    return [[`${disk.name}/log.jsonl`, lines.join("")] as const];
  });
}

/** A server's transactions up to the first gap, such as the one that a SNAP leaves. */
function unbrokenLog(disk: ServerDisk): readonly Transaction[] {
  const allTransactions = disk.logs.flatMap(({ records }) => records.map(({ transaction }) => transaction));
  let previousZxid: Zxid = 0;
  for (const [index, { header }] of allTransactions.entries()) {
    if (isGap(previousZxid, header.zxid, disk)) return allTransactions.slice(0, index);
    previousZxid = header.zxid;
  }
  return allTransactions;
}

/** True if the log does not continue in order from `previous` to `next`. */
function isGap(previous: Zxid, next: Zxid, { snapshots, firstCounter }: ServerDisk): boolean {
  if (next !== successorOf(previous, next, firstCounter)) return true;

  // A new epoch makes zxids jump, as from 1:7 to 2:1. That is a gap only if a snapshot shows a transaction in
  // between, such as 1:9. The zxid 2:0 only marks the start of the epoch.
  const epochStart = makeZxid(epochOf(next), 0);
  return snapshots.some(({ newestZxid }) => previous < newestZxid && newestZxid < epochStart);
}
