import {
  decide,
  inPhase,
  explore,
  exploreEach,
  exploreEachDefect,
  notSelected,
  type ExplorationOptions,
  type ExplorationResult,
  exploreHistories,
} from "../../../checkers/models/index.ts";
import {
  InputError,
  buildVariant,
  type HistoryGuarantee,
  type Model,
  type ModelDefinition,
  formatCount,
} from "../../../model/index.ts";
import { hintOfNames } from "../../io/terminal/names.ts";
import { withDeparture } from "./departure.ts";
import type { Flags } from "./flags.ts";
import { searchAll } from "./further-searches.ts";
import { withoutHistories, type ShownExploration } from "./histories.ts";
import { missedWitnesses, withAdditionsExercised, withLostCoverage } from "./lost-coverage.ts";
import { ownNames, withAllProperties } from "./property-list.ts";
import { namesIn, searchesOf } from "./searches.ts";

/**
 * Explores a model and checks what was asked for: all properties, some of them, or one witness. Throws
 * InputError.
 */
export async function exploreSelected(
  definition: ModelDefinition,
  model: Model<unknown>,
  flags: Pick<Flags, "property" | "show" | "continue" | "defect">,
  options: ExplorationOptions,
): Promise<ShownExploration> {
  const { property, show } = flags;
  // With --defect, the question is only whether that defect's switch removes it.
  const refusal = flags.defect === undefined ? definition.refusal?.(model.parameters) : undefined;
  if (refusal !== undefined) throw new InputError(refusal, "choose other parameters");
  if (show !== undefined) {
    if (property !== undefined)
      throw new InputError("--show and --property cannot be combined", "choose one of them");
    return withoutHistories(await exploreWitness(definition, model, show, options));
  }

  if (options.variantModule !== undefined) requireKnownProperty(definition, model);
  const possible = searchesOf(definition, model);
  requireKnownNames("property", property ?? [], [
    ...new Set(possible.flatMap((each) => namesIn(each.model))),
  ]);
  const searches = possible.filter(
    (search) => property === undefined || namesIn(search.model).some((name) => property.includes(name)),
  );
  const searched = await searchAll(
    definition,
    searches,
    { joinsSteps: options.parameters?.["unreduced"] !== true, ...options },
    (each, own) => exploreProperties(definition, each, flags, own),
    flags.continue,
  );
  if (searched.result.counterexample !== null && flags.continue !== true) return searched;

  const all = withAllProperties(definition, model, searched.result, property);
  const explored = withOwnFirst(
    { ...searched, result: withAdditionsExercised(model, all, property === undefined) },
    ownNames(definition, model),
  );
  const hasPassed = explored.result.verdicts.every(({ verdict }) => verdict === "holds");
  const onlyAsks = model.added?.changesSteps === false && model.added.properties.length > 0;
  if (model.variant === undefined || !hasPassed || onlyAsks) return explored;
  const models = searches.map((search) => search.model);
  const departed = await withDeparture(explored, models, inPhase("seeking the variant's departure", options));
  if (departed.departure === undefined) return departed;

  const witnesses = property === undefined ? missedWitnesses(model, departed.result) : [];
  const result = await withLostCoverage(
    definition,
    departed.result,
    { parameters: model.parameters, witnesses },
    inPhase("exploring without the variant", options),
    (each, names, own) => exploreProperties(definition, each, { property: names }, own),
  );
  return { ...departed, result };
}

function withOwnFirst(explored: ShownExploration, own: readonly string[]): ShownExploration {
  const isOther = ({ name }: { readonly name: string }): number => Number(!own.includes(name));
  const verdicts = explored.result.verdicts.toSorted((a, b) => isOther(a) - isOther(b));
  return { ...explored, own, result: { ...explored.result, verdicts } };
}

/** Throws InputError if a variant from a file names a property that no search has. */
function requireKnownProperty(definition: ModelDefinition, { variant, parameters }: Model<unknown>): void {
  const declared = definition.variants?.[variant ?? ""];
  const named = [declared?.property ?? [], declared?.leavesOut ?? []].flat();
  if (named.length === 0) return;
  const whole = { ...declared, alone: false, leavesOut: [] };
  const searches = [{ parameters: {} }, ...(definition.furtherSearches?.(parameters) ?? [])];
  const known = searches.flatMap((search) =>
    namesIn(buildVariant(definition, { ...parameters, ...search.parameters }, whole)),
  );
  requireKnownNames("property", named, [...new Set(known)]);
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
  const decision = decide({
    gaps: [],
    exercised: Number(seen),
    ifExercised: `seen after ${(counterexample?.length ?? 1) - 1} steps`,
    ifNotExercised: `not reached ${extent} ${formatCount(distinct)} states`,
    isRequired: true,
  });
  const meaning = result.verdicts.find((verdict) => verdict.name === name)?.meaning;
  return {
    ...result,
    verdicts: [{ name, ...decision, ...(meaning === undefined ? {} : { meaning }) }],
    counterexample: seen ? { ...counterexample, kind: "witness" } : null,
  };
}
