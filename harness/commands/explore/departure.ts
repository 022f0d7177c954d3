import {
  decide,
  describeBounds,
  seekDeparture,
  type ExplorationOptions,
} from "../../../checkers/models/index.ts";
import { omitUndefined } from "../../../checkers/support/collections.ts";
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
  const { departure, ending } = await firstDeparture(models, options);
  const brief = `departs from the original after ${plural(departure?.path.steps.length ?? 0, "step")}`;
  const { parameters } = departure?.model ?? result;
  const decision = decide({
    gaps: [ending === undefined ? undefined : `the search for a departure has ended early: ${ending}`],
    exercised: Number(departure !== undefined),
    ifExercised: `${brief} (${describeBounds({ ...result, parameters, variant: null })})`,
    ifNotExercised:
      "not exercised: the variant never departs from the original; check its conditions, or raise the bounds",
    isRequired: true,
  });
  const verdicts = [...result.verdicts, { ...departs, ...decision, ...(departure && { brief }) }];
  return { ...explored, result: { ...result, verdicts }, ...(departure && { departure }) };
}

/** `ending` says why a search was cut short. */
async function firstDeparture(
  models: readonly Model<unknown>[],
  options: ExplorationOptions,
): Promise<Pick<ShownExploration, "departure"> & { readonly ending?: string }> {
  const { symmetry, deadline, memoryBytesMax, spill, signal, onProgress } = options;
  for (const model of models) {
    const search = await seekDeparture(
      model,
      omitUndefined({ symmetry, deadline, memoryBytesMax, spill, signal, onProgress }),
    );
    if ("path" in search) return { departure: { model, path: search.path } };
    if (search.ending !== "complete") return { ending: search.ending };
  }
  return {};
}
