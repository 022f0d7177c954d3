/*
 * One search cannot afford large bounds, single steps and histories together. So a model can ask for further
 * searches (`ModelDefinition.furtherSearches`). A property holds only if it holds in each search that has it.
 */
import {
  buildModel,
  inPhase,
  noProperty,
  propertiesOf,
  type ExplorationOptions,
  type ExplorationResult,
  type SearchSummary,
} from "../../../checkers/models/exploration/index.ts";
import { omitUndefined } from "../../../checkers/support/collections.ts";
import { type Verdict, fromTheWorst } from "../../../checkers/verdicts/verdict.ts";
import type { Model, ModelDefinition, Parameters } from "../../../model/index.ts";
import type { ShownExploration } from "./histories.ts";

interface Search {
  readonly model: Model<unknown>;
  /** Absent for the search that the user has asked for. */
  readonly parameters?: Parameters;
  readonly isSafetyOnly?: boolean | undefined;
}

/** The search that the user has asked for, and then the further ones. */
export function searchesOf(definition: ModelDefinition, main: Model<unknown>): readonly Search[] {
  const further = (definition.furtherSearches?.(main.parameters) ?? []).map((search) => {
    const parameters = { ...main.parameters, ...search.parameters };
    const model = buildModel(definition, omitUndefined({ parameters, variant: main.variant }));
    return { ...search, parameters, model };
  });
  // Some bounds need a reduction, which a variant's additions may have turned off.
  const affordable = further.filter(
    ({ model, parameters }) => model.parameters["unreduced"] === parameters["unreduced"],
  );
  return [{ model: main }, ...affordable];
}

/** Guarantees are properties of the histories that the model's clients see, not of single states. */
export function namesIn(model: Model<unknown>): readonly string[] {
  return [...propertiesOf(model), ...(model.history?.guarantees ?? []).map(({ name }) => name)];
}

/**
 * Runs the searches within one deadline. The first one with a counterexample is the result, so its
 * parameters may differ from those that the user gave. Otherwise the verdicts and the coverage are combined.
 * If it `continues`, the later searches add their verdicts to that result, but not their paths.
 */
export async function searchAll(
  searches: readonly Search[],
  options: ExplorationOptions,
  run: (model: Model<unknown>, options: ExplorationOptions) => Promise<ShownExploration>,
  continues: boolean = false,
): Promise<ShownExploration> {
  const startMs = performance.now();
  const [first, ...further] = searches as readonly [Search, ...Search[]];
  const main = await run(first.model, {
    ...options,
    ...(first.parameters && { parameters: first.parameters }),
  });
  const endsHere = ({ result }: ShownExploration): boolean => result.counterexample !== null && !continues;
  const isComplete = main.result.ending === "complete" && main.result.mode === "breadth-first";
  if (!isComplete || endsHere(main) || further.length === 0) return main;

  let shown = main;
  const results = [main.result];
  for (const [index, search] of further.entries()) {
    const phase = `search ${index + 2} of ${searches.length}`;
    const explored = await run(search.model, optionsOf(search, inPhase(phase, options)));
    if (endsHere(explored)) return explored;
    if (shown.result.counterexample === null && explored.result.counterexample !== null) shown = explored;
    // What only this search leaves out, the user has not switched off.
    results.push(search.isSafetyOnly === true ? { ...explored.result, notChecked: [] } : explored.result);
  }
  const summaries = results.map((result, at) => summaryOf(searches[at]!.model, result));
  const seconds = (performance.now() - startMs) / 1000;
  return { ...shown, result: { ...combine(shown.result, results), searches: summaries, seconds } };
}

/** A further search is small, so it needs none of the options that make a large one possible. */
function optionsOf({ model, isSafetyOnly }: Search, main: ExplorationOptions) {
  const { checkpoint: _checkpoint, resume: _resume, depthMax: _depthMax, ...rest } = main;
  const own = { parameters: model.parameters, workers: 1, view: false, seeksAnomalies: false };
  // A full audit of each search would take several times as long as all of them.
  const audit = main.audit ?? (main.variantModule === undefined ? undefined : "sample");
  return {
    ...rest,
    ...own,
    ...(audit && { audit }),
    ...(isSafetyOnly && { liveness: false, recoverability: false }),
  };
}

function summaryOf(
  { reduction }: Model<unknown>,
  { parameters, ending, distinct, verdicts }: ExplorationResult,
): SearchSummary {
  const histories = verdicts.find(({ counts }) => counts !== undefined)?.counts?.["histories"];
  return omitUndefined({ parameters, ending, distinct, reduction, histories });
}

function combine(main: ExplorationResult, all: readonly ExplorationResult[]): ExplorationResult {
  const byName = <T extends { readonly name: string }>(items: readonly T[]) => [
    ...Map.groupBy(items, ({ name }) => name).values(),
  ];
  const verdicts = byName(
    all.flatMap((result) => result.verdicts.filter(({ name }) => name !== noProperty)),
  ).map(combineVerdicts);
  const notChecked = byName(all.flatMap((result) => result.notChecked)).map(([first]) => first!);
  const witnesses = main.witnesses.map((witness) => ({
    ...witness,
    seen: all.some((result) => result.witnesses.some(({ name, seen }) => name === witness.name && seen)),
  }));
  const ending = all.find((result) => result.ending !== "complete")?.ending ?? "complete";
  return {
    ...main,
    ending,
    verdicts: verdicts.length === 0 ? main.verdicts : verdicts,
    notChecked,
    witnesses,
  };
}

/** The verdicts of one property. */
function combineVerdicts(verdicts: readonly Verdict[]): Verdict {
  const [worst] = fromTheWorst(verdicts);
  if (worst!.verdict !== "holds") return worst!;
  const exercised = verdicts.find(({ vacuous }) => vacuous !== true) ?? verdicts[0]!;
  return { ...exercised, detail: verdicts.map(({ detail }) => detail).join(". Also: ") };
}
