import type { Finding } from "../../../model/index.ts";
import { names } from "../names-of.ts";
import { type RuleReport, describeFinding } from "../../verdicts/sentences/index.ts";
import { type CheckCoverage, type Verdict, violatedWith } from "../../verdicts/verdict.ts";
import { type Tolerated, sumTolerated } from "../../verdicts/tolerances.ts";

/** A violation for which one of these servers is to blame. */
export function violationOn(servers: readonly { readonly name: string }[], report: RuleReport): Finding {
  const blame = servers.length === 1 ? { all: names(servers) } : { oneOf: names(servers) };
  return { ...report, severity: "violation", blame, events: [] };
}

export function undecidedOn(servers: readonly string[], report: RuleReport): Finding {
  return { ...report, severity: "undecided", blame: { all: servers }, events: [] };
}

interface CheckResult {
  readonly name: string;
  readonly meaning: string;
  readonly findings: readonly Finding[];
  readonly coverage: CheckCoverage;
  readonly tolerated?: Tolerated;
  readonly detailIfHolds: string;
}

/**
 * The verdict is unknown if all findings are undecided, and violated if there is any other. Without findings
 * it holds, vacuously if nothing could be examined.
 */
export function verdictFromFindings(result: CheckResult): Verdict {
  const { name, meaning, findings, coverage, detailIfHolds } = result;
  const common = { name, meaning, findings, coverage, ...sumTolerated([result]) };
  const problems = findings.filter(({ severity }) => severity !== "undecided");
  if (problems.length > 0) return { ...common, ...violatedWith(problems.map(describeFinding).join("; ")) };
  if (findings.length > 0)
    return { ...common, verdict: "unknown", detail: findings.map(describeFinding).join("; ") };
  return coverage.examined === 0
    ? { ...common, verdict: "holds", vacuous: true, detail: "the given files do not show it" }
    : { ...common, verdict: "holds", detail: detailIfHolds };
}

export function serverCoverage(examined: number, servers: readonly unknown[]): CheckCoverage {
  return { examined, skipped: servers.length - examined };
}
