import {
  explore,
  exploreEach,
  exploreEachDefect,
  notSelected,
  propertiesOf,
  type ExplorationOptions,
  type ExplorationResult,
} from "../../../checkers/exploration/index.ts";
import { InputError, type HistoryGuarantee, type Model, type ModelDefinition } from "../../../model/index.ts";
import { hintOfNames } from "../../terminal/names.ts";
import type { Flags } from "./flags.ts";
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
    if (options.deadlock === true)
      throw new InputError("--show and --deadlock cannot be combined", "choose one of them");
    requireKnownNames(
      "witness",
      [show],
      (model.witnesses ?? []).map(({ name }) => name),
    );
    return withoutHistories(
      shownWitness(await explore(definition, { ...options, properties: [show] }), show),
    );
  }

  // Guarantees are properties of the histories that the model's clients see, not of single states.
  const guarantees = model.history?.guarantees ?? [];
  if (property !== undefined)
    requireKnownNames("property", property, [...propertiesOf(model), ...guarantees.map(({ name }) => name)]);
  // Liveness and recoverability are skipped by default in large models. A user who names such a property
  // wants its verdict, so the check is switched on. `options` come later, so --no-liveness still wins.
  const isNamed = ({ name }: { readonly name: string }): boolean => property?.includes(name) === true;
  const selected: ExplorationOptions = {
    ...(model.temporalProperties?.some(isNamed) === true ? { liveness: true } : {}),
    ...(model.recoverable?.some(isNamed) === true ? { recoverability: true } : {}),
    ...options,
    ...(property === undefined ? {} : { properties: property }),
  };

  const checkedGuarantees = property === undefined ? guarantees : guarantees.filter(isNamed);
  const explored = await exploreChecked(definition, model, checkedGuarantees, flags, selected);
  const others = guarantees
    .filter((guarantee) => !checkedGuarantees.includes(guarantee))
    .map(({ name }) => notSelected(name));
  return {
    ...explored,
    result: { ...explored.result, notChecked: [...explored.result.notChecked, ...others] },
  };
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
    const { exploreHistories } = await import("../../../checkers/model-histories/index.ts");
    return exploreHistories(
      { ...model, history: { ...model.history, guarantees } },
      { ...definition.exploration, ...options },
      flags.continue === true ? (_, all) => exploreEach(definition, all) : explore,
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
    : `not reached ${extent} ${distinct.toLocaleString("en")} states`;
  const meaning = result.verdicts.find((verdict) => verdict.name === name)?.meaning;
  return {
    ...result,
    verdicts: [
      { name, verdict: seen ? "holds" : "unknown", detail, ...(meaning === undefined ? {} : { meaning }) },
    ],
    counterexample: seen ? { ...counterexample, kind: "witness" } : null,
  };
}
