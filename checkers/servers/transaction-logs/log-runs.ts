import type { ServerDisk, SkimmedLog, Zxid, ZxidRun } from "../../../model/index.ts";
import type { LoggedTransaction } from "../../../model/server-disk.ts";

/** A log as the zxids in it. */
export type LogRuns = Omit<SkimmedLog, "runs"> & { readonly runs: readonly Omit<ZxidRun, "sum">[] };

/** All logs of a disk in their order, whether they were skimmed or not. */
export function runsOf({ skimmed = [], logs }: ServerDisk): readonly LogRuns[] {
  const decodedLogs = logs.map(({ records, ...log }) => ({ ...log, runs: runsIn(records) }));
  return [...skimmed, ...decodedLogs];
}

function runsIn(records: readonly LoggedTransaction[]): LogRuns["runs"] {
  const runs: { from: Zxid; to: Zxid }[] = [];
  for (const { transaction } of records) {
    const { zxid } = transaction.header;
    const last = runs.at(-1);
    if (last?.to === zxid - 1) last.to = zxid;
    else runs.push({ from: zxid, to: zxid });
  }
  return runs;
}
