import {
  afterSpending,
  describeBounds,
  seekDeparture,
  type ExplorationOptions,
} from "../../../checkers/models/exploration/index.ts";
import { omitUndefined } from "../../../checkers/support/collections.ts";
import type { Verdict } from "../../../checkers/verdicts/verdict.ts";
import { plural, type Model } from "../../../model/index.ts";
import type { ShownExploration } from "./histories.ts";

const departs = {
  name: "VariantDeparts",
  meaning: "The variant does something else than the original, so the search has tested it.",
} as const;

/**
 * Says what the pass of a variant is worth. A variant that never departs from its original was not tested.
 * `models` are those of the searches that have passed, and are tried in their order.
 */
export async function withDeparture(
  explored: ShownExploration,
  models: readonly Model<unknown>[],
  options: ExplorationOptions,
): Promise<ShownExploration> {
  const { result } = explored;
  const withVerdict = (outcome: Omit<Verdict, "name">): ShownExploration => ({
    ...explored,
    result: { ...result, verdicts: [...result.verdicts, { ...departs, ...outcome }] },
  });
  const startMs = performance.now();
  for (const model of models) {
    const { symmetry, timeMs, memoryBytesMax, spill, signal, onProgress } = afterSpending(
      options,
      performance.now() - startMs,
    );
    const search = await seekDeparture(
      model,
      omitUndefined({ symmetry, timeMs, memoryBytesMax, spill, signal, onProgress }),
    );
    if ("path" in search) {
      const { path } = search;
      const bounds = describeBounds({ ...result, parameters: model.parameters, variant: null });
      const brief = `departs from the original after ${plural(path.steps.length, "step")}`;
      return {
        ...withVerdict({ verdict: "holds", detail: `${brief} (${bounds})`, brief }),
        departure: { model, path },
      };
    }
    if (search.ending !== "complete")
      return withVerdict({
        verdict: "unknown",
        detail: `the search for a departure has ended early: ${search.ending}`,
      });
  }
  return withVerdict({
    verdict: "unknown",
    detail:
      "not exercised: the variant never departs from the original; check its conditions, or raise the bounds",
  });
}
