import { Option } from "commander";
import { describeFinding } from "../../checkers/sentences/index.ts";
import { type Outcome, type Verdict, worst } from "../../checkers/verdict.ts";
import type { RunManifest } from "../../results/index.ts";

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
  return how === "fail" ? outcomes : outcomes.filter((outcome) => outcome !== "known-defect");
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
  const { name, causedBy, findings = [] } = verdict;
  if (verdict.verdict === "holds") return [verdict];
  const defects = findings.flatMap((finding): readonly Verdict[] => {
    const id = finding.causes?.[0];
    return id === undefined ? [] : [{ name: id, verdict: "known-defect", detail: describeFinding(finding) }];
  });
  const isExplained = causedBy !== undefined && defects.length > 0;
  if (!isExplained) return [verdict, ...defects];
  const undecidedFinding = findings.find(
    ({ severity, causes }) => severity === "undecided" && causes === undefined,
  );
  return undecidedFinding === undefined
    ? defects
    : [...defects, { name, verdict: "unknown", detail: describeFinding(undecidedFinding) }];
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
  return worst(decidingOutcomes(outcome === "violated" ? outcomes : [outcome, ...outcomes], how));
}
