import {
  afterSpending,
  buildModel,
  inPhase,
  explore,
  exploreEach,
  exploreEachDefect,
  notSelected,
  propertiesOf,
  type ExplorationOptions,
  type ExplorationResult,
} from "../../../checkers/models/exploration/index.ts";
import { type Verdict, isUntested } from "../../../checkers/verdicts/verdict.ts";
import {
  InputError,
  type HistoryGuarantee,
  type Model,
  type ModelDefinition,
  formatCount,
} from "../../../model/index.ts";
import { hintOfNames } from "../../io/terminal/names.ts";
import { withDeparture } from "./departure.ts";
import type { Flags } from "./flags.ts";
import { furtherSearchesOf, searchAll } from "./further-searches.ts";
import { withoutHistories, type ShownExploration } from "./histories.ts";

/**
 * Explores a model and checks what was asked for: all properties, some of them, or one witness. Throws
 * InputError.
 */
export async function exploreSelected(
  definition: ModelDefinition,
  model: Model<unknown>,
  flags: Pick<Flags, "property" | "show" | "continue">,
  options: ExplorationOptions,
): Promise<ShownExploration> {
  const { property, show } = flags;
  if (show !== undefined) {
    if (property !== undefined)
      throw new InputError("--show and --property cannot be combined", "choose one of them");
    return withoutHistories(await exploreWitness(definition, model, show, options));
  }

  if (options.variantModule !== undefined) requireKnownProperty(definition, model);
  const further = furtherSearchesOf(definition, model);
  const known = [model, ...further.map((each) => each.model)].flatMap(namesIn);
  requireKnownNames("property", property ?? [], [...new Set(known)]);
  const isWanted = (search: { readonly model: Model<unknown> }): boolean =>
    property === undefined || namesIn(search.model).some((name) => property.includes(name));
  const searches = [{ model }, ...further].filter(isWanted);
  const startMs = performance.now();
  const explored = await searchAll(searches, options, (each, own) =>
    exploreProperties(definition, each, flags, own),
  );
  const hasPassed = explored.result.verdicts.every(({ verdict }) => verdict === "holds");
  if (model.variant === undefined || !hasPassed) return explored;
  const left = (phase: string): ExplorationOptions =>
    inPhase(phase, afterSpending(options, performance.now() - startMs));
  const models = searches.map((search) => search.model);
  const departed = await withDeparture(explored, models, left("seeking the variant's departure"));
  return departed.departure === undefined
    ? departed
    : withLostCoverage(definition, model, departed, left("exploring without the variant"));
}

/**
 * A variant can pass because it never gets to the work: an election without candidates has no two leaders. So
 * a property that only the original exercises is `unknown`.
 */
async function withLostCoverage(
  definition: ModelDefinition,
  { parameters }: Model<unknown>,
  explored: ShownExploration,
  {
    variant: _variant,
    variantModule: _module,
    checkpoint: _checkpoint,
    resume: _resume,
    ...options
  }: ExplorationOptions,
): Promise<ShownExploration> {
  const { result } = explored;
  const original = buildModel(definition, { parameters });
  const known = [{ model: original }, ...furtherSearchesOf(definition, original)].flatMap(({ model }) =>
    namesIn(model),
  );
  const property = result.verdicts
    .filter((each) => isUntested(each) && known.includes(each.name))
    .map(({ name }) => name);
  if (property.length === 0) return explored;

  const without = await exploreSelected(definition, original, { property }, { ...options, parameters });
  const verdicts = result.verdicts.map((verdict): Verdict => {
    const { name, meaning } = verdict;
    const other = without.result.verdicts.find((each) => each.name === name);
    if (!property.includes(name) || other === undefined || isUntested(other)) return verdict;
    const detail = `not exercised with the variant${other.verdict === "unknown" ? "" : ", although it is without it"}`;
    return { name, ...(meaning !== undefined && { meaning }), verdict: "unknown", detail };
  });
  return { ...explored, result: { ...result, verdicts } };
}

/** Throws InputError if a variant from a file expects a property to fail that no search has. */
function requireKnownProperty(definition: ModelDefinition, { variant, parameters }: Model<unknown>): void {
  const declared = definition.variants?.[variant ?? ""];
  if (declared?.property === undefined || definition.variability === undefined) return;
  const { build } = definition.variability;
  const searches = [{ parameters: {} }, ...(definition.furtherSearches?.(parameters) ?? [])];
  const known = searches.flatMap((search) =>
    namesIn(build({ ...parameters, ...search.parameters }, { ...declared, alone: false })),
  );
  requireKnownNames("property", [declared.property], [...new Set(known)]);
}

/** Guarantees are properties of the histories that the model's clients see, not of single states. */
function namesIn(model: Model<unknown>): readonly string[] {
  return [...propertiesOf(model), ...(model.history?.guarantees ?? []).map(({ name }) => name)];
}

async function exploreProperties(
  definition: ModelDefinition,
  model: Model<unknown>,
  flags: Pick<Flags, "property" | "continue">,
  options: ExplorationOptions,
): Promise<ShownExploration> {
  const { property } = flags;
  const guarantees = model.history?.guarantees ?? [];
  const isSelected = ({ name }: HistoryGuarantee): boolean =>
    property === undefined || property.includes(name);
  const selected = property === undefined ? options : optionsForProperties(model, property, options);

  const explored = await exploreChecked(definition, model, guarantees.filter(isSelected), flags, selected);
  const others = guarantees
    .filter((guarantee) => !isSelected(guarantee))
    .map(({ name }) => notSelected(name));
  return {
    ...explored,
    result: { ...explored.result, notChecked: [...explored.result.notChecked, ...others] },
  };
}

/**
 * The options that check only the named properties. By default, the engine skips liveness and recoverability
 * in large models. A user who names such a property wants its verdict, so that check is switched on.
 */
function optionsForProperties(
  model: Model<unknown>,
  properties: readonly string[],
  options: ExplorationOptions,
): ExplorationOptions {
  const isNamed = ({ name }: { readonly name: string }): boolean => properties.includes(name);
  const defaults: { liveness?: boolean; recoverability?: boolean } = {};
  if (model.temporalProperties?.some(isNamed) === true) defaults.liveness = true;
  if (model.recoverable?.some(isNamed) === true) defaults.recoverability = true;
  // The user's own --no-liveness or --no-recoverability still wins.
  return { ...defaults, ...options, properties };
}

/** Searches for a shortest path to the witness of `--show`. */
async function exploreWitness(
  definition: ModelDefinition,
  model: Model<unknown>,
  witness: string,
  options: ExplorationOptions,
): Promise<ExplorationResult> {
  if (options.deadlock === true)
    throw new InputError("--show and --deadlock cannot be combined", "choose one of them");
  const witnesses = (model.witnesses ?? []).map(({ name }) => name);
  requireKnownNames("witness", [witness], witnesses);
  return shownWitness(await explore(definition, { ...options, properties: [witness] }), witness);
}

/** Chooses the search: with or without histories, and up to the first violation or beyond it. */
async function exploreChecked(
  definition: ModelDefinition,
  model: Model<unknown>,
  guarantees: readonly HistoryGuarantee[],
  flags: Pick<Flags, "continue">,
  options: ExplorationOptions,
): Promise<ShownExploration> {
  if (model.history !== undefined && guarantees.length > 0) {
    const { exploreHistories } = await import("../../../checkers/models/model-histories/index.ts");
    return exploreHistories(
      { ...model, history: { ...model.history, guarantees } },
      { ...definition.exploration, ...options },
      flags.continue === true ? exploreEach : explore,
    );
  }
  if (flags.continue !== true) return withoutHistories(await explore(definition, options));
  const exploreAll = definition.defects === undefined ? exploreEach : exploreEachDefect;
  return withoutHistories(await exploreAll(definition, options));
}

function requireKnownNames(what: string, names: readonly string[], known: readonly string[]): void {
  for (const name of names) {
    if (known.includes(name)) continue;
    const hint = known.length === 0 ? "it has none" : hintOfNames(name, known);
    throw new InputError(`the model has no ${what} '${name}'`, hint);
  }
}

/**
 * A witness is a state that should be reachable. The search finds it by checking the invariant "it is never
 * reached". This turns the result around: a counterexample to that invariant is a success.
 */
function shownWitness(result: ExplorationResult, name: string): ExplorationResult {
  const { counterexample, distinct, ending } = result;
  const seen = counterexample !== null;
  const extent = ending === "complete" ? "in all" : "in the first";
  const detail = seen
    ? `seen after ${counterexample.length - 1} steps`
    : `not reached ${extent} ${formatCount(distinct)} states`;
  const meaning = result.verdicts.find((verdict) => verdict.name === name)?.meaning;
  return {
    ...result,
    verdicts: [
      { name, verdict: seen ? "holds" : "unknown", detail, ...(meaning === undefined ? {} : { meaning }) },
    ],
    counterexample: seen ? { ...counterexample, kind: "witness" } : null,
  };
}
