import type { Finding } from "../../../model/index.ts";
import { names } from "../names-of.ts";
import type { RuleReport } from "../../verdicts/sentences/index.ts";
import type { CheckCoverage, Verdict } from "../../verdicts/verdict.ts";
import { type Tolerated, sumTolerated } from "../../verdicts/tolerances/index.ts";
import { type CheckName, declared } from "../../verdicts/checks/index.ts";
import { conclude } from "../../verdicts/conclude.ts";

/** A violation for which one of these servers is to blame. */
export function violationOn(servers: readonly { readonly name: string }[], report: RuleReport): Finding {
  const blame = servers.length === 1 ? { all: names(servers) } : { oneOf: names(servers) };
  return { ...report, severity: "violation", blame, events: [] };
}

export function undecidedOn(servers: readonly string[], report: RuleReport): Finding {
  return { ...report, severity: "undecided", blame: { all: servers }, events: [] };
}

interface CheckResult {
  readonly name: CheckName;
  readonly findings: readonly Finding[];
  readonly coverage: CheckCoverage;
  readonly tolerated?: Tolerated;
  readonly counts?: Verdict["counts"] | undefined;
  readonly detailIfHolds: string;
}

/** The verdict of a check whose every examined case meets its cover condition. */
export function verdictFromFindings(result: CheckResult): Verdict {
  const { name, findings, coverage, counts, detailIfHolds: detail } = result;
  const covered = coverage.examined;
  return conclude({
    ...declared(name),
    detail,
    covered,
    findings,
    coverage,
    ...(counts && { counts }),
    ...sumTolerated([result]),
  });
}

export function serverCoverage(examined: number, servers: readonly unknown[]): CheckCoverage {
  return { examined, skipped: servers.length - examined };
}
