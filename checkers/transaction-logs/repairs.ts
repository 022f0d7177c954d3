import type { Finding, Repair } from "../../model/index.ts";
import type { Verdict } from "../verdict.ts";

/**
 * Reports the holes that a run found in transaction logs when it repaired a server. That disk is gone by the end of the run. A
 * refusal to start needs no finding here, because the server's own log has it. Returns nothing if there was no hole.
 */
export function checkRepairs(repairs: readonly Repair[]): readonly Verdict[] {
  const findings = repairs.flatMap((repair): readonly Finding[] => {
    const { server, kind, summary, isEmptied: _, ...lost } = repair;
    if (kind === "refusal") return [];
    const blame = { all: [server] };
    return [{ kind, severity: "anomaly", blame, ...lost, events: [], summary: `${server}: ${summary}` }];
  });
  if (findings.length === 0) return [];
  const summary = findings.map((each) => each.summary).join(" ");
  return [
    {
      name: "repairs",
      meaning: "A server can continue with its own transaction log after a fault.",
      verdict: "violated",
      detail: summary,
      findings,
      coverage: { examined: repairs.length, skipped: 0 },
      violation: { summary, events: [] },
    },
  ];
}
