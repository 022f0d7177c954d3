import { buildModel, propertiesOf, type ExplorationOptions } from "../../../checkers/models/index.ts";
import { omitUndefined } from "../../../checkers/support/collections.ts";
import { type Verdict, fromTheWorst } from "../../../checkers/verdicts/verdict.ts";
import type { FurtherSearch, Model, ModelDefinition } from "../../../model/index.ts";
import type { ShownExploration } from "./histories.ts";

/** One of a command's searches. That which the user has asked for has no `parameters` of its own. */
export interface Search extends Partial<FurtherSearch> {
  readonly model: Model<unknown>;
}

export type RunSearch = (model: Model<unknown>, options: ExplorationOptions) => Promise<ShownExploration>;

/** A search that has been made. */
export interface MadeSearch {
  readonly model: Model<unknown>;
  readonly explored: ShownExploration;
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

/** The properties that need the graph of all states. */
export function graphNamesIn({
  recoverable = [],
  temporalProperties = [],
}: Model<unknown>): readonly string[] {
  return [...recoverable, ...temporalProperties].map(({ name }) => name);
}

/** A further search is small, so it needs none of the options that make a large one possible. */
export function optionsOf({ model, isSafetyOnly }: Search, main: ExplorationOptions): ExplorationOptions {
  const { checkpoint: _checkpoint, resume: _resume, depthMax: _depthMax, ...rest } = main;
  const own = {
    parameters: model.parameters,
    workers: 1,
    view: false,
    joinsSteps: false,
    seeksAnomalies: false,
  };
  // A full audit of each search would take several times as long as all of them.
  const audit = main.audit ?? (main.variantModule === undefined ? undefined : "sample");
  return {
    ...rest,
    ...own,
    ...(audit && { audit }),
    ...(isSafetyOnly && { liveness: false, recoverability: false }),
  };
}

/** Why no more searches may begin; undefined if they may. */
export function whyStopped({
  signal,
  deadline = Infinity,
}: ExplorationOptions): "interrupted" | "time" | undefined {
  if (signal?.aborted === true) return "interrupted";
  return performance.now() > deadline ? "time" : undefined;
}

/** The verdict of one property, from those of several searches. */
export function combineVerdicts(verdicts: readonly Verdict[]): Verdict {
  const [worst] = fromTheWorst(verdicts);
  if (worst!.verdict !== "holds") return worst!;
  const exercised = verdicts.find(({ vacuous }) => vacuous !== true) ?? verdicts[0]!;
  return { ...exercised, detail: verdicts.map(({ detail }) => detail).join(". Also: ") };
}
