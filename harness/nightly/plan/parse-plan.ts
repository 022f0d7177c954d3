import { InputError } from "../../../model/index.ts";
import { findReproduction, findServerReproduction } from "../../defects/reproductions.ts";
import { firstIssue } from "../../io/files/json-file.ts";
import { planSchema } from "./plan-schema.ts";
import { type NightlyPlan, type RunMatrix } from "./plan.ts";
import { parseMatrix } from "./run-matrix.ts";

/** For errors in a plan's file. */
export const planHint = "expected a plan; for an example, see: zabcheck nightly embedded --print";

/**
 * Checks a plan, except for its explorations. Throws InputError if it is not valid. `where` names its file.
 */
export async function parsePlan(written: unknown, where: string): Promise<NightlyPlan> {
  const parsed = planSchema.safeParse(written);
  if (!parsed.success) throw new InputError(`${where}: ${firstIssue(parsed.error)}`, planHint);
  const { runs, logPatterns, ...plan } = parsed.data;

  const matrices: RunMatrix[] = [];
  for (const [i, matrix] of runs.entries())
    matrices.push(await withLocation(`${where}: runs[${i}]`, () => parseMatrix(matrix, logPatterns)));

  // The reproductions are only validated here.
  const find = plan.reproduceOn === undefined ? findReproduction : findServerReproduction;
  for (const [i, name] of plan.reproductions.entries())
    await withLocation(`${where}: reproductions[${i}]`, () => find(name));
  return { ...plan, runs: matrices };
}

/** Adds the place in the plan to an InputError. */
export async function withLocation<T>(where: string, step: () => T | Promise<T>): Promise<T> {
  try {
    return await step();
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    throw new InputError(`${where}: ${error.message}`, error.hint, error);
  }
}
