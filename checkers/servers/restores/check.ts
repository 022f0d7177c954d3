import {
  type Finding,
  type PlannedRestore,
  type RestoreResult,
  type ServerDisk,
  type Zxid,
  plural,
} from "../../../model/index.ts";
import { type RuleReport, describeFinding } from "../../verdicts/sentences/index.ts";
import { indexServerLog, lastShown } from "../transaction-logs/server-log.ts";
import { stateDifferences } from "../transaction-logs/tree-difference.ts";
import { type Verdict, violatedWith } from "../../verdicts/verdict.ts";
import { isOneHistory, planRestores } from "./plan.ts";
import { declared } from "../../verdicts/checks/index.ts";
import { conclude, undecided } from "../../verdicts/conclude.ts";

/**
 * Compares what the servers' own classes have restored from each snapshot and its fuzzy range with what the
 * znode model restores from them (README.md). O(snapshots x znodes).
 */
export function checkRestores(
  disks: readonly ServerDisk[],
  resultOf: (plan: PlannedRestore) => RestoreResult | undefined,
): Verdict {
  const servers = disks.map(indexServerLog);
  const plans = disks.flatMap(planRestores).filter((plan) => isOneHistory(plan, servers));
  const findings: Finding[] = [];
  let restored = 0;
  let fuzzy = 0;
  for (const plan of plans) {
    const result = resultOf(plan);
    if (result === undefined) continue;
    restored++;
    if (lastShown(plan.snapshot) > plan.snapshot.zxid) fuzzy++;
    for (const finding of compareRestore(plan, result)) findings.push(finding);
  }

  const skipped = disks.flatMap(({ snapshots }) => snapshots).length - restored;
  const more = findings.length > 1 ? ` (and ${findings.length - 1} more)` : "";
  const noResult = `The build gave no result for ${plans.length - restored} of ${plural(plans.length, "snapshot")}. A run has its output in restores/output.txt.`;
  const doubt = restored < plans.length ? undecided(noResult) : undefined;
  return conclude({
    ...declared("restores"),
    failure: findings[0] === undefined ? doubt : violatedWith(describeFinding(findings[0]) + more),
    detail: `The build restored ${plural(restored, "snapshot")} correctly, ${fuzzy} of them fuzzy. Skipped as empty, invalid, too large, or ahead of the log: ${skipped}.`,
    covered: restored,
    findings,
    coverage: { examined: restored, skipped },
    counts: { restored, fuzzy },
  });
}

function compareRestore(plan: PlannedRestore, result: RestoreResult): readonly Finding[] {
  const { server, snapshot, to, transactions } = plan;
  const file = snapshot.path;
  const violation = (zxid: number, report: RuleReport): Finding => ({
    ...report,
    severity: "violation",
    blame: { all: [server] },
    file,
    zxid,
    events: [],
  });
  if ("exception" in result) {
    const { exception } = result;
    const zxid = failedZxid(plan, result.applied);
    return [violation(zxid, { kind: "restore-failed", details: { server, file, zxid, exception } })];
  }

  // `planRestores` plans only snapshots that can be read.
  const tree = snapshot.readTree!();
  for (const { header, body } of transactions) tree.applyWithoutResponse(header, body);
  return stateDifferences({ name: "the server", tree: result.tree }, { name: "the model", tree }).map(
    (difference) =>
      violation(to, { kind: "restore-differs", details: { server, file, zxid: to, difference } }),
  );
}

function failedZxid({ snapshot, transactions }: PlannedRestore, applied: Zxid): Zxid {
  const hasLoadedSnapshot = applied >= snapshot.zxid;
  if (!hasLoadedSnapshot) return snapshot.zxid;
  return transactions.find(({ header }) => header.zxid > applied)?.header.zxid ?? snapshot.zxid;
}
