import { withDefects } from "../../../checkers/exploration/index.ts";
import type { ModelDefinition } from "../../../model/index.ts";
import type { ShownExploration } from "./histories.ts";

/** The minimum time allowed for finding the defect behind a violation. */
const timeMinMs = 20_000;

/** Names the known defects behind a violation, if the model knows any and they are not named yet. */
export async function withKnownDefects(
  definition: ModelDefinition,
  explored: ShownExploration,
): Promise<ShownExploration> {
  const { counterexample, seconds } = explored.result;
  if (counterexample === null || counterexample.issues !== undefined) return explored;
  const timeMs = Math.max(timeMinMs, 2000 * seconds);
  const { result } = await withDefects(definition, explored.result, { timeMs });
  return { ...explored, result };
}
