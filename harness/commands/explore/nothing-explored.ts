import type { ExplorationResult } from "../../../checkers/exploration/index.ts";
import type { Verdict } from "../../../checkers/index.ts";
import type { Model } from "../../../model/index.ts";
import type { ShownExploration } from "./histories.ts";

/**
 * Turns `holds` into `unknown` if there was nothing to explore. Either the model's constraint allowed no states, or none
 * beyond the initial ones, or no action was enabled.
 */
export function withoutEmptyPasses(explored: ShownExploration, model: Model<unknown>): ShownExploration {
  const { result } = explored;
  const reason = reasonFor(result, model);
  if (reason === undefined) return explored;
  const detail = `nothing was tested: ${reason}`;
  const verdicts = result.verdicts.map((verdict): Verdict =>
    verdict.verdict === "holds" ? { name: verdict.name, verdict: "unknown", detail } : verdict,
  );
  return { ...explored, result: { ...result, verdicts } };
}

function reasonFor(
  { generated, distinct }: ExplorationResult,
  { initial, constraint, actions }: Model<unknown>,
): string | undefined {
  if (actions.every(({ parameters }) => typeof parameters !== "function" && parameters.length === 0))
    return "no action has a parameter list (an action without parameters needs [[]])";
  if (distinct === 0) return "the model's constraint leaves no state to explore";
  const isCut = constraint !== undefined && generated > initial.length && distinct <= initial.length;
  return isCut ? "the model's constraint leaves no state beyond the initial ones to explore" : undefined;
}
