import type { Finding, AutomaticRepair } from "../../../model/index.ts";
import { describeFinding, type RuleReport } from "../../verdicts/sentences/index.ts";
import { type Verdict, violatedWith } from "../../verdicts/verdict.ts";
import { conclude } from "../../verdicts/conclude.ts";
import { declared } from "../../verdicts/checks/index.ts";

/**
 * Reports the holes that a run found in transaction logs when it repaired a server. That disk is gone by the
 * end of the run. A refusal to start needs no finding here, because the server's own log has it. Returns
 * nothing if there was no hole.
 */
export function checkRepairs(repairs: readonly AutomaticRepair[]): readonly Verdict[] {
  const findings = repairs.flatMap((repair): readonly Finding[] => {
    // The time of the repair is not that of the hole.
    const { server, kind, summary, isEmptied: _isEmptied, timeNs: _timeNs, ...lost } = repair;
    if (kind === "refusal") return [];
    const blame = { all: [server] };
    const report: RuleReport = { kind, details: { case: "repaired", server, text: summary } };
    return [{ ...report, severity: "anomaly", blame, ...lost, events: [] }];
  });
  if (findings.length === 0) return [];
  return [
    conclude({
      ...declared("repairs"),
      failure: violatedWith(findings.map(describeFinding).join(" ")),
      detail: "",
      covered: findings.length,
      findings,
      coverage: { examined: repairs.length, skipped: 0 },
    }),
  ];
}
