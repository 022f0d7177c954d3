import type { Finding, PlannedRestore, ServerDisk } from "../../model/index.ts";
import { changesOf } from "../restores/changes.ts";
import { planRestores } from "../restores/index.ts";
import { startOfTime } from "../time-units.ts";
import { unbrokenLog } from "../transaction-logs/index.ts";
import { afterAllZxids } from "../zxids.ts";
import type { Facts } from "./facts.ts";
import { type CommittedChanges, loadPatterns } from "./load-patterns.ts";
import type { MetTrigger } from "./met-trigger.ts";
import { isReplayFinding } from "./replay-patterns.ts";
import { restorePatterns, stalePzxidPatterns } from "./restore-patterns.ts";

/*
 * A snapshot is *fuzzy*: the server keeps applying transactions while it writes the file, so the file holds
 * some changes after its zxid. A *replay* applies those transactions a second time, and several known defects
 * strike there. A replay happens in a *restore*, which zabcheck has the build perform after a run, and in a
 * *load*, in which a server starts from a snapshot or receives one from its leader.
 *
 * A *trigger* is the situation that a defect needs. This file finds those that each replay may have met, and
 * says which findings they can explain. A *pattern* is a trigger with a test for those findings.
 */

/** The triggers in all restores and loads (README.md). */
export function replayTriggers(findings: readonly Finding[], facts: Facts): readonly MetTrigger[] {
  if (findings.every(({ severity }) => severity === "warning")) return [];
  const filesWithFindings = new Set(findings.map(({ file }) => file));
  // If it is unknown where the log begins, it covers no load.
  const { records, after = afterAllZxids } = unbrokenLog(facts.disks);
  const committed = { after, changes: records.flatMap(({ transaction }) => changesOf(transaction)) };
  return facts.disks.flatMap((disk) => {
    const plans = planRestores(disk).filter(({ snapshot }) => filesWithFindings.has(snapshot.path));
    return [...plans.flatMap((plan) => restoreTriggers(plan, disk)), ...loadTriggers(disk, committed, facts)];
  });
}

/** A restore explains only findings about its own snapshot, whatever their time. */
function restoreTriggers(plan: PlannedRestore, disk: ServerDisk): readonly MetTrigger[] {
  return [...restorePatterns(plan), ...stalePzxidPatterns(plan, disk)].map(({ kind, fits }) => ({
    kind,
    server: disk.name,
    timeNs: startOfTime,
    concerns: (finding) => finding.file === plan.snapshot.path && fits(finding),
  }));
}

/** A load explains what its server did afterwards. */
function loadTriggers(
  disk: ServerDisk,
  committed: CommittedChanges,
  { logs, clock }: Facts,
): readonly MetTrigger[] {
  const { name: server, snapshots } = disk;
  // Without its log, the server may have started from any of its snapshots.
  const loads =
    logs.find((log) => log.server === server)?.loaded ??
    snapshots.map(({ zxid }) => ({ zxid, timeMs: undefined, isReceived: false }));
  return loads.flatMap((load) =>
    loadPatterns(load, disk, committed).map(({ kind, fits }): MetTrigger => {
      const concerns = (finding: Finding): boolean => {
        const isBeforeLoad = finding.zxid !== undefined && finding.zxid <= load.zxid;
        if (isBeforeLoad || isReplayFinding(finding)) return false;
        return fits(finding);
      };
      return { kind, server, timeNs: clock(server, load.timeMs) ?? startOfTime, concerns };
    }),
  );
}
