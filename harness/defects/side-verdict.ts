import type { Verdict } from "../../checkers/verdicts/verdict.ts";
import { inWords } from "../../model/index.ts";
import { type SideConclusion, concludeSide, headlineOfConclusions } from "./headline.ts";
import { describeDecisive } from "./variant.ts";
import type { NamedReproduction } from "./reproductions.ts";
import type { ReproductionResult, ReproductionSide } from "./run-side.ts";

/** The share of runs that must show the defect. Real servers do not behave the same every time. */
const shareMin = 0.9;

/**
 * Whether the runs on one release behaved as expected: they show the defect if it is affected, and nothing
 * otherwise. So "holds" can mean that runs have failed.
 */
export function checkResult(
  chosenReproduction: NamedReproduction,
  result: ReproductionResult,
  runsAsked?: number,
): Verdict {
  const { isAffected, runs, shown, unfinished } = result;
  const check = describeExpectation(chosenReproduction, result);
  const detail = describeResult(chosenReproduction, result);
  const counts = { runs, shown };
  if (unfinished.length === runs) return { ...check, verdict: "unknown", detail, counts };

  // By default the runs end at the first one that shows the defect, so one is enough.
  const shownMin = runsAsked === undefined ? 1 : Math.ceil(shareMin * runsAsked);
  const isAsExpected = isAffected ? shown >= shownMin : shown === 0;
  if (isAsExpected) return { ...check, verdict: "holds", detail, counts };
  const violation = { summary: detail, isInDetail: true, events: [] };
  return { ...check, verdict: "violated", detail, counts, violation };
}

function describeExpectation(
  { defect: { id }, reproduction }: NamedReproduction,
  { on, isAffected, isControl, isPatched }: ReproductionSide,
): Pick<Verdict, "name" | "meaning"> {
  if (isAffected) return { name: `shows-on-${on}`, meaning: `The runs show ${id} on ${on}.` };
  if (isPatched === true)
    return { name: `patched-on-${on}`, meaning: `The runs show nothing on ${on} with the patches.` };
  if (isControl)
    return {
      name: `control-on-${on}`,
      meaning: `The runs show nothing without ${describeDecisive(reproduction)}.`,
    };
  return { name: `absent-on-${on}`, meaning: `The runs do not show ${id} on ${on}, which lacks it.` };
}

/** "3.9.3, which has the defect: 1 of 1 runs showed ZOOKEEPER-4712." */
export function describeResult(
  { defect, reproduction }: NamedReproduction,
  { on, isAffected, isControl, isPatched, runs, shown, unfinished, otherViolations = [] }: ReproductionResult,
): string {
  const absence = isPatched === true ? "with the patches" : "which does not have it";
  const presence = isAffected ? "which has the defect" : absence;
  const expected = isControl ? `without ${describeDecisive(reproduction)}` : presence;
  const missed =
    unfinished.length === 0 ? "." : `; ${unfinished.length} did not finish the schedule: ${unfinished[0]}`;
  // These violations did not count as shown, so they have known causes.
  const hasMetAnother = !isAffected && shown === 0 && otherViolations.length > 0;
  const culprit = hasMetAnother ? "Another known defect" : "Runs without its symptom";
  const others = otherViolations.length === 0 ? "" : ` ${culprit} violated ${inWords(otherViolations)}.`;
  const what = isAffected || hasMetAnother ? defect.id : "a defect";
  return `${on}, ${expected}: ${shown} of ${runs} runs showed ${what}${missed}${others}`;
}

/** "Reproduced on 3.9.3, not on 3.9.4." */
export function headlineOfResults(
  chosenReproduction: NamedReproduction,
  results: readonly ReproductionResult[],
): string {
  return headlineOfConclusions(chosenReproduction, results.map(concludeResult));
}

/** A run that broke a guarantee in another way shows neither the defect nor its absence. */
function concludeResult(result: ReproductionResult): SideConclusion {
  const { isAffected, isControl, runs, shown, unfinished, otherViolations = [] } = result;
  const on = result.isPatched === true ? `${result.on} with the patches` : result.on;
  // On a side that should be free of the defect, `shown` also counts runs that broke in another way.
  const isUnexpectedlyBroken = isAffected ? shown === 0 && otherViolations.length > 0 : shown > 0;
  if (isUnexpectedlyBroken) return { on, isControl, conclusion: "undecided" };
  return concludeSide({ on, isControl, runs, shown, unfinished: unfinished.length });
}
