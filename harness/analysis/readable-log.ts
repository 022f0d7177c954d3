import { join } from "node:path";
import { type ServerDisk, type Transaction, counterOf, hexZxid, redact } from "../../model/index.ts";
import { writeAtomically } from "../../results/index.ts";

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
    return lines.length === 0 ? [] : [[`${disk.name}/log.jsonl`, lines.join("")] as const];
  });
}

/** A server's transactions up to the first gap, such as the one that a SNAP leaves. */
function unbrokenLog({ logs, snapshots }: ServerDisk): readonly Transaction[] {
  const allTransactions = logs.flatMap(({ records }) => records.map(({ transaction }) => transaction));
  const gap = allTransactions.findIndex(({ header: { zxid } }, index) => {
    const before = allTransactions[index - 1]?.header.zxid ?? 0;
    if (zxid === before + 1) return false;
    const beginsEpoch = zxid > before && counterOf(zxid) === 1;
    // A new epoch makes zxids jump. That is a gap only if a snapshot shows transactions in between.
    return !beginsEpoch || snapshots.some(({ newestZxid }) => newestZxid > before && newestZxid < zxid - 1);
  });
  return gap === -1 ? allTransactions : allTransactions.slice(0, gap);
}
