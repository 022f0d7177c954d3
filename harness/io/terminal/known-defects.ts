import { Option } from "commander";
import { describeFinding } from "../../../checkers/verdicts/sentences/index.ts";
import { type Outcome, type Verdict, worst } from "../../../checkers/verdicts/verdict.ts";
import type { RunManifest } from "../../../results/index.ts";

/**
 * Whether known defects of the servers count as failures for the exit code. Reports name them in both cases.
 */
export type KnownDefects = "fail" | "report";

/** `--known-defects fail|report`. */
export function knownDefectsOption(): Option {
  return new Option(
    "--known-defects <how>",
    "fail with exit code 3 if a server shows a known defect of ZooKeeper, or only report it",
  )
    .choices(["fail", "report"])
    .default("fail");
}

/** The outcomes that decide the exit code. */
export function decidingOutcomes(
  outcomes: readonly Outcome[],
  how: KnownDefects = "fail",
): readonly Outcome[] {
  // A defect that is only reported leaves the pass that the rest has earned.
  return how === "fail"
    ? outcomes
    : outcomes.map((outcome) => (outcome === "known-defect" ? "holds" : outcome));
}

/**
 * A run's verdicts as exit codes and nightly runs count them. All findings that `attribute` has blamed on one
 * known defect become one verdict with the defect's name. A finding without a known cause keeps its verdict.
 */
export function collapseKnownDefects(verdicts: readonly Verdict[]): readonly Verdict[] {
  const allVerdicts = verdicts.flatMap(splitByDefect);
  const isFirstOfItsName = (verdict: Verdict): boolean =>
    allVerdicts.find(({ name }) => name === verdict.name) === verdict;
  return allVerdicts.filter((verdict) => verdict.verdict !== "known-defect" || isFirstOfItsName(verdict));
}

/** One verdict for each finding with a known cause, and what remains of the verdict itself. */
function splitByDefect(verdict: Verdict): readonly Verdict[] {
  if (verdict.verdict === "holds") return [verdict];
  const defects = defectVerdicts(verdict);
  // The verdict `checked-to-end` stands for it.
  if (verdict.isUnchecked === true) return defects;
  // `causedBy` says that known defects explain every finding that broke the property.
  const isExplained = verdict.causedBy !== undefined && defects.length > 0;
  return isExplained ? [...defects, ...undecidedRemainder(verdict)] : [verdict, ...defects];
}

/** A `known-defect` verdict for each finding with a known cause. It has the name of the first such cause. */
function defectVerdicts({ findings = [] }: Verdict): readonly Verdict[] {
  return findings.flatMap((finding): readonly Verdict[] => {
    const id = finding.causes?.[0];
    return id === undefined ? [] : [{ name: id, verdict: "known-defect", detail: describeFinding(finding) }];
  });
}

/**
 * What remains of a verdict whose violations are all explained. If one of its findings is undecided and has
 * no known cause, the property remains as `unknown`. Otherwise nothing remains.
 */
function undecidedRemainder({ name, findings = [] }: Verdict): readonly Verdict[] {
  const finding = findings.find(({ severity, causes }) => severity === "undecided" && causes === undefined);
  return finding === undefined ? [] : [{ name, verdict: "unknown", detail: describeFinding(finding) }];
}

/**
 * The outcome that decides the exit code of a run. It is `violated` only if a violation has no known cause.
 */
export function exitOutcome(
  { outcome, verdicts }: Pick<RunManifest, "outcome" | "verdicts">,
  how?: KnownDefects,
): Outcome {
  if (outcome === null) return "unknown";
  const outcomes = collapseKnownDefects(verdicts).map(({ verdict }) => verdict);
  // The run's own outcome counts too, except for `violated`: known defects may explain all violations, and
  // any other violation is among the collapsed verdicts.
  const counted = outcome === "violated" ? outcomes : [outcome, ...outcomes];
  return worst(decidingOutcomes(counted, how));
}
