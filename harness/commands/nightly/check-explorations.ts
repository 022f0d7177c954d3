import { withLocation } from "../../nightly/plan/parse-plan.ts";
import { type NightlyPlan, wordsOfOptions } from "../../nightly/plan/plan.ts";
import { commandFor, loadModel, withVariantFile } from "../explore/index.ts";

/** Throws InputError if `zabcheck explore` would refuse an exploration of a plan. `where` names its file. */
export async function checkExplorations({ explorations }: NightlyPlan, where: string): Promise<void> {
  for (const [i, { model, options }] of explorations.entries()) {
    const { found, command } = await withLocation(`${where}: explorations[${i}].model`, async () => {
      const loaded = await loadModel(model);
      return { found: loaded, command: commandFor(model, loaded.definition) };
    });
    await withLocation(`${where}: explorations[${i}].options`, () => {
      command.parse(wordsOfOptions(options), { from: "user" });
      return withVariantFile(found, command.getOptionValue("variant"));
    });
  }
}
