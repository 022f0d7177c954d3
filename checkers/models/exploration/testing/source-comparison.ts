import * as fc from "fast-check";
import { expect } from "vitest";
import { InputError } from "../../../../model/errors.ts";
import { explore } from "../explore.ts";
import type { ExplorationResult } from "../findings/result.ts";
import { hasSharedTable, searchPlainly, type PlainSearchResult } from "./plain-search.ts";
import { evaluate, sourceModels, type SourceModel } from "./source-models.ts";

const statesMax = 2000;

const sharesMin = { clean: 0.35, violated: 0.15, holds: 0.15, refused: 0.05 };
/**
 * A small sample can miss a share by chance, and then grows by this many models. About 24 % of all models are
 * violated, so one in 16 samples of 60 has too few of them.
 */
const extraModels = 200;

type Outcome = "violated" | "holds" | "unknown" | "refused";

/**
 * Explores this many random models with the engine and with the plain search. Throws, with the model's
 * source, if they differ or if a clean model is refused. Also throws if the models are too much alike to show
 * anything.
 */
export async function compareSourceModels(count: number): Promise<void> {
  const tally = { clean: 0, violated: 0, holds: 0, unknown: 0, refused: 0 };
  const printable = sourceModels.map((model) => ({
    ...model,
    [fc.toStringMethod]: () => `\n// ${JSON.stringify(model.options)}\n${model.source}\n`,
  }));
  let compared = 0;
  const property = fc.property(printable, async (model) => {
    tally[await compareSourceModel(model)]++;
    if (model.isClean) tally.clean++;
    compared++;
  });
  const rareKinds = (): string[] =>
    Object.entries(sharesMin)
      .filter(([kind, shareMin]) => tally[kind as keyof typeof sharesMin] / compared <= shareMin)
      .map(([kind]) => kind);

  // A bias towards small choices would mostly give models in which nothing happens.
  await fc.assert(property, { numRuns: count, plugins: [fc.unbiased()] });
  if (rareKinds().length > 0) await fc.assert(property, { numRuns: extraModels, plugins: [fc.unbiased()] });
  expect(rareKinds(), `kinds that are too rare in ${JSON.stringify(tally)}`).toEqual([]);
}

/** Explores one model both ways. Throws if they differ, or if the engine refuses it without a reason. */
export async function compareSourceModel(model: SourceModel): Promise<Outcome> {
  const { source, options, isClean } = model;
  // A step can share a table, clone it and end the sharing again. No state shows that.
  let hasClonedSharedTable = false;
  const watchedClone = (value: object): object => {
    hasClonedSharedTable ||= hasSharedTable(value);
    return structuredClone(value);
  };
  const plain = searchPlainly(evaluate(source, { structuredClone: watchedClone }), {
    deadlock: options.deadlock,
    aliasing: !isClean,
    statesMax,
  });
  fc.pre(plain !== undefined);
  let result: ExplorationResult;
  try {
    result = await explore(evaluate(source), options);
  } catch (error) {
    // docs/models.md: a model must not use `structuredClone` and put one table in two places.
    const breaksCloneRule =
      hasClonedSharedTable || (plain.sharesTables && source.includes("structuredClone"));
    if (error instanceof InputError && (!isClean || breaksCloneRule)) return "refused";
    throw error;
  }
  expectSameVerdicts(result, plain, model);
  if (result.counterexample !== null) return "violated";
  if (isClean && !options.symmetry && !options.view) {
    const { distinct, generated, depth, witnesses } = result;
    expect({ distinct, generated, depth }).toEqual(plain.counts);
    expect(new Set(witnesses.filter(({ seen }) => seen).map(({ name }) => name))).toEqual(plain.seen);
  }
  return result.verdicts.every(({ verdict }) => verdict === "holds") ? "holds" : "unknown";
}

function expectSameVerdicts(
  { counterexample, verdicts }: ExplorationResult,
  { shortest }: PlainSearchResult,
  { options, hidesEvidence }: SourceModel,
): void {
  for (const { name, verdict, detail } of verdicts) {
    const hasReason = options.view || counterexample !== null || detail.startsWith("nothing was tested");
    if (verdict !== "unknown") expect(verdict, name).toBe(shortest.has(name) ? "violated" : "holds");
    else expect(hasReason, `a reason why ${name} is unknown`).toBe(true);
  }
  const length = counterexample?.length ?? Infinity;
  const least = counterexample === null ? 0 : (shortest.get(counterexample.property) ?? Infinity);
  expect(length, "states of the counterexample").toBeGreaterThanOrEqual(least);
  // A view may hide the shortest counterexample of a property that reads a ghost, or all of them.
  if (!hidesEvidence) expect(length, "states of the counterexample").toBe(Math.min(...shortest.values()));
}
