import { InputError } from "../../../model/index.ts";
import { commandFor, loadModel, withVariantFile } from "../../commands/explore/index.ts";
import { findReproduction, findServerReproduction } from "../../defects/reproductions.ts";
import { firstIssue } from "../../input/json-file.ts";
import { planSchema } from "./plan-schema.ts";
import { type NightlyPlan, type RunMatrix, wordsOfOptions } from "./plan.ts";
import { parseMatrix } from "./run-matrix.ts";

/** For errors in a plan's file. */
export const planHint = "expected a plan; for an example, see: zabcheck nightly embedded --print";

/** Checks a plan. Throws InputError if it is not valid. `where` names its file. */
export async function parsePlan(written: unknown, where: string): Promise<NightlyPlan> {
  const parsed = planSchema.safeParse(written);
  if (!parsed.success) throw new InputError(`${where}: ${firstIssue(parsed.error)}`, planHint);
  const { runs, logPatterns, ...plan } = parsed.data;

  const matrices: RunMatrix[] = [];
  for (const [i, matrix] of runs.entries())
    matrices.push(await withLocation(`${where}: runs[${i}]`, () => parseMatrix(matrix, logPatterns)));

  // The explorations and reproductions are only validated here.
  for (const [i, { model, options }] of plan.explorations.entries()) {
    const { found, command } = await withLocation(`${where}: explorations[${i}].model`, async () => {
      const loaded = await loadModel(model);
      return { found: loaded, command: commandFor(model, loaded.definition) };
    });
    await withLocation(`${where}: explorations[${i}].options`, () => {
      command.parse(wordsOfOptions(options), { from: "user" });
      return withVariantFile(found, command.getOptionValue("variant"));
    });
  }

  const find = plan.reproduceOn === undefined ? findReproduction : findServerReproduction;
  for (const [i, name] of plan.reproductions.entries())
    await withLocation(`${where}: reproductions[${i}]`, () => find(name));
  return { ...plan, runs: matrices };
}

/** Adds the place in the plan to an InputError. */
async function withLocation<T>(where: string, step: () => T | Promise<T>): Promise<T> {
  try {
    return await step();
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    throw new InputError(`${where}: ${error.message}`, error.hint, error);
  }
}
