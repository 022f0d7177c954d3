/*
 * A model has one list of properties, whatever its parameters are. A `build` can drop one, and so can the
 * choice of searches. So a pass is compared with the list, and accounts for each property on it.
 */
import {
  buildModel,
  noProperty,
  notSelected,
  undecided,
  type ExplorationResult,
} from "../../../checkers/models/index.ts";
import { omitUndefined } from "../../../checkers/support/collections.ts";
import { type Verdict, isUntested } from "../../../checkers/verdicts/verdict.ts";
import { InputError, type Model, type ModelDefinition, type Parameters } from "../../../model/index.ts";
import { namesIn, searchesOf } from "./searches.ts";

/** The properties that some search has, for these parameters and without a variant. */
function namesWith(definition: ModelDefinition, parameters: Parameters): readonly string[] {
  return searchesOf(definition, buildModel(definition, { parameters })).flatMap(({ model }) =>
    namesIn(model),
  );
}

/** The properties that only the model's variant has. */
export function ownNames(definition: ModelDefinition, model: Model<unknown>): readonly string[] {
  if (model.variant === undefined) return [];
  const original = namesWith(definition, model.parameters);
  const all = searchesOf(definition, model).flatMap((search) => namesIn(search.model));
  return [...new Set(all)].filter((name) => !original.includes(name));
}

function namesByDefault(definition: ModelDefinition): readonly string[] {
  try {
    return namesWith(definition, {});
  } catch (error) {
    // A model may refuse its defaults, so that users must choose.
    if (error instanceof InputError) return [];
    throw error;
  }
}

/** Why the user has left out a property that has no verdict; undefined if nobody has asked for that. */
function whyLeftOut(definition: ModelDefinition, model: Model<unknown>, name: string): string | undefined {
  for (const [flag, declared] of Object.entries(definition.parameters))
    if (declared.kind === "flag" && model.parameters[flag] === true && declared.leavesOut?.includes(name))
      return `switched off by ${flag}`;
  const isInSearch = searchesOf(definition, model).some((search) => namesIn(search.model).includes(name));
  const isInOriginal = model.variant !== undefined && namesWith(definition, model.parameters).includes(name);
  const isAdded = model.added?.properties.includes(name) === true;
  const isLeftOut = definition.variants?.[model.variant ?? ""]?.leavesOut?.includes(name) === true;
  return (isInOriginal || (isAdded && isLeftOut)) && !isInSearch ? "left out by the variant" : undefined;
}

/**
 * Adds the properties that a result does not mention: as skipped if the user has
 * left them out, and otherwise as `unknown`. `selected` has those of `--property`.
 */
export function withAllProperties(
  definition: ModelDefinition,
  model: Model<unknown>,
  result: ExplorationResult,
  selected: readonly string[] | undefined,
): ExplorationResult {
  const own = searchesOf(definition, model).flatMap((search) => namesIn(search.model));
  const isDefault = Object.entries(definition.parameters).every(
    ([name, declared]) => model.parameters[name] === declared.default,
  );
  const all = new Set([
    ...own,
    ...(model.added?.properties ?? []),
    ...(isDefault && model.variant === undefined ? [] : namesByDefault(definition)),
  ]);
  for (const { name } of [...result.verdicts, ...result.notChecked]) all.delete(name);

  const verdicts = [...result.verdicts];
  const notChecked = [...result.notChecked];
  for (const name of all) {
    const reason = whyLeftOut(definition, model, name);
    const advice = own.includes(name)
      ? "no complete search has come to it"
      : "the model lacks it with these parameters; change them, or choose properties with --property";
    if (selected?.includes(name) === false) notChecked.push(notSelected(name));
    else if (reason !== undefined) notChecked.push({ name, reason });
    else verdicts.push({ name, ...undecided(`not checked: ${advice}`) });
  }
  const decided = isInert(result) ? verdicts.map(withoutSteps) : verdicts;
  return { ...result, verdicts: requireExercised(decided, selected), notChecked };
}

/** True if a model has actions, and a complete search could take none of them. */
function isInert({ ending, actions }: ExplorationResult): boolean {
  return ending === "complete" && actions.length > 0 && actions.every(({ generated }) => generated === 0);
}

function withoutSteps(verdict: Verdict): Verdict {
  if (verdict.verdict !== "holds") return verdict;
  const { name, meaning } = verdict;
  const reason = "not exercised: no action is enabled in any initial state; check their conditions";
  return { name, ...omitUndefined({ meaning }), ...undecided(reason) };
}

/** A property that the user has named cannot hold vacuously, and neither can all of them. */
function requireExercised(verdicts: readonly Verdict[], selected: readonly string[] | undefined): Verdict[] {
  const isRequired = selected !== undefined || verdicts.every(isUntested);
  return verdicts
    .filter(({ name }) => name !== noProperty || verdicts.length === 1)
    .map((verdict) => {
      if (!isRequired || !isUntested(verdict)) return verdict;
      const { name, meaning, brief, counts } = verdict;
      return { name, ...omitUndefined({ meaning, brief, counts }), ...undecided(verdict.detail) };
    });
}
