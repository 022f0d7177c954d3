import {
  buildModel,
  undecided,
  type ExplorationOptions,
  type ExplorationResult,
} from "../../../checkers/models/index.ts";
import { omitUndefined } from "../../../checkers/support/collections.ts";
import { type Verdict, isUntested } from "../../../checkers/verdicts/verdict.ts";
import { isMeasuring, type Model, type ModelDefinition, type Property } from "../../../model/index.ts";
import { searchAll } from "./further-searches.ts";
import type { ShownExploration } from "./histories.ts";
import { namesIn, searchesOf } from "./searches.ts";

/** Checks only these properties of a model. */
type CheckOnly = (
  model: Model<unknown>,
  properties: readonly string[],
  options: ExplorationOptions,
) => Promise<ShownExploration>;

/** The witnesses that a variant owes, and has not reached. */
export function missedWitnesses(model: Model<unknown>, result: ExplorationResult): readonly Property[] {
  return (model.original?.().witnesses ?? []).filter(
    ({ name, isOptional }) =>
      isOptional !== true &&
      !isMeasuring(model.measures ?? [], name) &&
      result.witnesses.some((witness) => witness.name === name && !witness.seen),
  );
}

/**
 * A variant can pass because it never gets to the work: an election without candidates has no two leaders. So
 * a property that only the original exercises is `unknown`, and so is a witness that only the original
 * reaches. The original is explored only if there is something to compare.
 */
export async function withLostCoverage(
  definition: ModelDefinition,
  result: ExplorationResult,
  { parameters, witnesses }: { parameters: Model<unknown>["parameters"]; witnesses: readonly Property[] },
  options: ExplorationOptions,
  checkOnly: CheckOnly,
): Promise<ExplorationResult> {
  const all = [...searchesOf(definition, buildModel(definition, { parameters }))];
  if (result.reduction !== undefined) {
    // Where the variant has needed joined steps, the original needs its reduction.
    const reduced = { ...parameters, unreduced: false };
    all[0] = { parameters: reduced, model: buildModel(definition, { parameters: reduced }) };
  }
  const known = all.flatMap(({ model }) => namesIn(model));
  const untested = result.verdicts
    .filter((verdict) => isUntested(verdict) && known.includes(verdict.name))
    .map(({ name }) => name);
  const searches = all.filter(
    ({ model }) => witnesses.length > 0 || namesIn(model).some((name) => untested.includes(name)),
  );
  if (searches.length === 0) return result;

  const { variant: _variant, variantModule: _module, checkpoint: _at, resume: _from, ...rest } = options;
  const { result: original } = await searchAll(definition, searches, { ...rest, parameters }, (model, own) =>
    checkOnly(model, untested, own),
  );
  const isComplete = (original.searches ?? [original]).every(({ ending }) => ending === "complete");

  const verdicts = result.verdicts.map((verdict): Verdict => {
    const other = original.verdicts.find(({ name }) => name === verdict.name);
    if (!untested.includes(verdict.name) || other === undefined || isUntested(other)) return verdict;
    return lost(verdict, "not exercised", comparison(other.verdict !== "unknown"));
  });
  const lostWitnesses = witnesses.flatMap((witness) => {
    const isSeen = original.witnesses.some(({ name, seen }) => name === witness.name && seen);
    return isSeen || !isComplete ? [lost(witness, "never reached", comparison(isSeen))] : [];
  });
  return { ...result, verdicts: [...verdicts, ...lostWitnesses] };
}

/** `isCertain` is false if the search of the original has ended too early to tell. */
function comparison(isCertain: boolean): string {
  return isCertain
    ? ", although it is without it"
    : "; the search without it has not finished, so raise --time";
}

function lost({ name, meaning }: Property, what: string, remark = ""): Verdict {
  const detail = `${what} with the variant${remark}`;
  return { name, ...omitUndefined({ meaning }), ...undecided(detail) };
}

/** Nobody adds a property, a step or a witness for any other reason than to have it tested. */
export function withAdditionsExercised(
  { added }: Model<unknown>,
  result: ExplorationResult,
  needsWitnesses: boolean,
): ExplorationResult {
  if (added === undefined) return result;
  const verdicts = result.verdicts.map((verdict) =>
    added.properties.includes(verdict.name) && isUntested(verdict) ? lost(verdict, "not exercised") : verdict,
  );
  const unseen = result.witnesses.filter(
    ({ name, seen }) => needsWitnesses && !seen && added.witnesses.includes(name),
  );
  const isTaken = (name: string): boolean =>
    result.actions.some((action) => action.name === name && action.generated > 0);
  const idle = needsWitnesses ? added.actions.filter((name) => !isTaken(name)) : [];
  return {
    ...result,
    verdicts: [
      ...verdicts,
      ...unseen.map((witness) => lost(witness, "never reached")),
      ...idle.map((name) => lost({ name }, "this step is never enabled")),
    ],
  };
}
