import {
  type ServerDisk,
  type SkimmedLog,
  type Zxid,
  runLengthMax,
  successorOf,
} from "../../../model/index.ts";
import { sumBy } from "../../support/collections.ts";
import { afterAllZxids, initialZxid } from "../../support/zxids.ts";
import type { DiskFinding } from "./findings.ts";
import { type LogRuns, runsOf } from "./log-runs.ts";
import type { ServerLog } from "./server-log.ts";

/** The number of records on a skimmed disk; 0 for a disk that was read completely. */
export function countOfRecords(disk: ServerDisk): number {
  if (disk.skimmed === undefined) return 0;
  return countIn(runsOf(disk));
}

export function countOfSkimmedRecords({ skimmed = [] }: ServerDisk): number {
  return countIn(skimmed);
}

function countIn(logs: readonly LogRuns[]): number {
  const runs = logs.flatMap((log) => log.runs);
  return sumBy(runs, ({ from, to }) => to - from + 1);
}

/**
 * Checks the logs that were only skimmed, and their seam with the others: damage, holes, and blocks of
 * transactions whose headers differ between servers. O(records / `runLengthMax`).
 */
export function checkSkimmedLogs(servers: readonly ServerLog[]): readonly DiskFinding[] {
  const large = servers.filter(({ disk }) => disk.skimmed !== undefined);
  return [
    ...large.flatMap((server) => [...findDamage(server.disk), ...findHoles(server)]),
    ...differingBlocks(large.map(({ disk }) => disk)),
  ];
}

function findDamage({ name: server, skimmed = [] }: ServerDisk): readonly DiskFinding[] {
  return skimmed.flatMap(({ path: file, end }): DiskFinding[] => {
    if (end.kind === "clean") return [];
    const { kind, offset, reason } = end;
    const severity = kind === "unread" ? "undecided" : "warning";
    const details = { case: "skimmed-end", server, file, end: kind, offset, reason } as const;
    return [{ kind: `${kind}-log`, severity, server, file, details }];
  });
}

/** The other checks cover the gaps within the decoded logs. */
function findHoles({ disk, afterDeletedLogs }: ServerLog): readonly DiskFinding[] {
  const { name: server, logs } = disk;
  return gapsWithoutSnapshot(disk)
    .filter(({ next }) => oldestSnapshotZxid(disk) < next && next <= (logs[0]?.firstZxid ?? afterAllZxids))
    .filter(({ next }) => !afterDeletedLogs.has(next))
    .map(({ from, next }) => ({
      kind: "hole-in-log",
      severity: "violation",
      server,
      zxid: from,
      to: next - 1,
      count: next - from,
      details: { case: "skimmed-hole", server, range: [from, next - 1], next },
    }));
}

/** The gaps in all logs that are legal only if a purge has deleted the snapshot that filled them. */
export function countPurgedGaps({ disk, purgedTo }: ServerLog): number {
  return gapsWithoutSnapshot(disk).filter(({ next }) => next <= Math.min(purgedTo, oldestSnapshotZxid(disk)))
    .length;
}

function oldestSnapshotZxid({ snapshots }: ServerDisk): Zxid {
  return snapshots[0]?.zxid ?? afterAllZxids;
}

function gapsWithoutSnapshot(disk: ServerDisk): readonly { readonly from: Zxid; readonly next: Zxid }[] {
  const gaps = [];
  let highest = initialZxid;
  for (const { from: next, to } of runsOf(disk).flatMap((log) => log.runs)) {
    const from = successorOf(highest, next, disk.firstCounter);
    // Nothing is expected of the first run, because older logs may have been purged.
    if (highest !== initialZxid && next > from) gaps.push({ from, next });
    highest = Math.max(highest, to);
  }
  return gaps.filter(({ from, next }) => !disk.snapshots.some(({ zxid }) => from <= zxid && zxid < next));
}

/** Compares each block with that of the first server that has the same part of it. */
function differingBlocks(disks: readonly ServerDisk[]): readonly DiskFinding[] {
  const firstByRange = new Map<string, { readonly name: string; readonly sum: number }>();
  const findings: DiskFinding[] = [];
  for (const { name, skimmed = [] } of disks) {
    for (const { from, next, sum } of contiguousBlocks(skimmed)) {
      const other = firstByRange.getOrInsertComputed(`${from} ${next}`, () => ({ name, sum }));
      if (other.sum === sum) continue;
      findings.push({
        kind: "conflicting-transactions",
        severity: "violation",
        server: name,
        otherServer: other.name,
        zxid: from,
        details: {
          case: "blocks-differ",
          servers: [name, other.name],
          range: [from, next - 1],
        },
      });
    }
  }
  return findings;
}

/** The logged zxids between two multiples of `runLengthMax`, with the checksum of their headers. */
interface Block {
  readonly from: Zxid;
  sum: number;
  /** The zxid at which the next run must begin for the block to stay contiguous. */
  next: Zxid;
  isContiguous: boolean;
}

/**
 * Joins runs into aligned blocks, because servers begin new files, and so new runs, at different zxids. No
 * run crosses the border of a block, and checksums are sums. So a block's sum does not depend on how it was
 * split.
 */
function contiguousBlocks(logs: readonly SkimmedLog[]): readonly Block[] {
  const blocks = new Map<Zxid, Block>();
  for (const { from, to, sum } of logs.flatMap(({ runs }) => runs)) {
    const start = from - (from % runLengthMax);
    const block = blocks.getOrInsertComputed(start, () => ({
      from,
      sum: 0,
      next: from,
      isContiguous: true,
    }));
    if (from !== block.next) block.isContiguous = false;
    block.sum += sum;
    block.next = to + 1;
  }
  return [...blocks.values()].filter(({ isContiguous }) => isContiguous);
}
