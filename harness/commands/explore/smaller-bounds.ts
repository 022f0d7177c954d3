/*
 * Liveness and recoverability need the graph of all states, in single steps. A search that is too large for
 * that, or that joins steps, *postpones* them. They are then checked within each of the largest bounds that fit,
 * and their verdicts say so.
 */
import {
  buildModel,
  graphStatesMax,
  inPhase,
  type ExplorationOptions,
  type ExplorationResult,
} from "../../../checkers/models/index.ts";
import { omitUndefined } from "../../../checkers/support/collections.ts";
import { isUntested, type Verdict } from "../../../checkers/verdicts/verdict.ts";
import { InputError, type Model, type ModelDefinition, type Parameters } from "../../../model/index.ts";
import { combineVerdicts, optionsOf, whyStopped, type MadeSearch, type RunSearch } from "./searches.ts";

type Bounds = { readonly [name: string]: number };

/** Recoverability keeps the symmetry, so it may fit where liveness does not. After so many states, neither will. */
export function whatMustFit({ distinct }: ExplorationResult): "some" | "all" {
  return distinct > graphStatesMax ? "all" : "some";
}

/** Whether `graphMustFit` has ended a further search. No other limit of its depth can. */
export function isAbandoned({ explored: { result } }: MadeSearch): boolean {
  return result.ending === "depth" && result.counterexample === null;
}

/**
 * The search, and those that check what it has postponed. Each property keeps only the verdict that decides
 * it. If no bounds fit and exercise it, that is the first search's `unknown`.
 */
export async function withPostponed(
  definition: ModelDefinition,
  first: MadeSearch,
  options: ExplorationOptions,
  run: RunSearch,
): Promise<readonly MadeSearch[]> {
  const { result } = first.explored;
  const { postponed = [] } = result;
  if (postponed.length === 0 || result.counterexample !== null) return [first];
  const attempt = async (model: Model<unknown>, names: readonly string[], graphMustFit: "some" | "all") => {
    const isNamed = ({ name }: { readonly name: string }): boolean => names.includes(name);
    const explored = await run(model, {
      ...optionsOf({ model }, inPhase("seeking bounds for liveness", options)),
      ...(model.recoverable?.some(isNamed) !== true && { recoverability: false }),
      ...(model.temporalProperties?.some(isNamed) !== true && { liveness: false }),
      graphMustFit,
    });
    return { model, explored: { ...explored, result: { ...explored.result, notChecked: [] } } };
  };

  if (result.reduction !== undefined) {
    const single = await attempt(first.model, postponed, whatMustFit(result));
    if (!isAbandoned(single))
      return [replacing(first, postponed, []), ...(await withPostponed(definition, single, options, run))];
  }

  const fitting: MadeSearch[] = [];
  for (const bounds of boundsBelow(definition, first.model.parameters)) {
    if (fitting.some(({ model }) => isWithin(bounds, model.parameters))) continue;
    if (whyStopped(options) !== undefined)
      return [first, ...fitting.map((each) => replacing(each, postponed, []))];
    const model = modelWith(definition, first.model, bounds);
    const smaller = model && (await attempt(model, postponed, "all"));
    if (smaller === undefined || isAbandoned(smaller)) continue;
    if (smaller.explored.result.counterexample !== null) return [first, smaller];
    fitting.push(smaller);
  }
  const verdicts = result.verdicts
    .filter(({ name }) => postponed.includes(name))
    .map((verdict) => verdictWithin(fitting, first.model.parameters, verdict));
  return [replacing(first, postponed, verdicts), ...fitting.map((each) => replacing(each, postponed, []))];
}

/** The search with other verdicts for these properties. */
function replacing(made: MadeSearch, names: readonly string[], verdicts: readonly Verdict[]): MadeSearch {
  const { postponed: _, ...result } = made.explored.result;
  const kept = result.verdicts.filter(({ name }) => !names.includes(name));
  return { ...made, explored: { ...made.explored, result: { ...result, verdicts: [...kept, ...verdicts] } } };
}

/** Every way to lower the model's bounds. Each comes before all that lie within it. */
function boundsBelow(
  { bounds = [], parameters: declared }: ModelDefinition,
  given: Parameters,
): readonly Bounds[] {
  let all: readonly Bounds[] = [{}];
  for (const name of bounds) {
    const parameter = declared[name];
    if (parameter?.kind !== "integer") continue;
    const most = Number(given[name]);
    const values = Array.from({ length: most - parameter.minimum + 1 }, (_, less) => most - less);
    all = all.flatMap((others) => values.map((value) => ({ ...others, [name]: value })));
  }
  // The first are the given ones.
  return all.slice(1);
}

function isWithin(bounds: Bounds, parameters: Parameters): boolean {
  return Object.entries(bounds).every(([name, value]) => value <= Number(parameters[name]));
}

/** Undefined if the model or its variant does not work within these bounds. */
function modelWith(
  definition: ModelDefinition,
  model: Model<unknown>,
  bounds: Bounds,
): Model<unknown> | undefined {
  const parameters = { ...model.parameters, ...bounds };
  if (definition.refusal?.(parameters) !== undefined) return undefined;
  try {
    return buildModel(definition, omitUndefined({ parameters, variant: model.variant }));
  } catch (error) {
    if (error instanceof InputError) return undefined;
    throw error;
  }
}

function verdictWithin(fitting: readonly MadeSearch[], given: Parameters, postponed: Verdict): Verdict {
  const found = fitting.flatMap(({ model, explored }) =>
    explored.result.verdicts
      .filter((verdict) => verdict.name === postponed.name && !isUntested(verdict))
      .map((verdict) => ({
        verdict,
        lowered: Object.entries(model.parameters).filter(([name, value]) => value !== given[name]),
      })),
  );
  if (found.length === 0) return postponed;
  const combined = combineVerdicts(found.map(({ verdict }) => verdict));
  if (combined.verdict !== "holds") return combined;
  const each = found.map(
    ({ lowered }) => `with ${lowered.map(([name, value]) => `${name} ${value}`).join(" and ")}`,
  );
  const brief = `too many states, so checked only within smaller bounds: holds ${each.join(", ")}`;
  const evidence = { smallerBounds: found.map(({ lowered }) => Object.fromEntries(lowered)) };
  return {
    ...combined,
    brief,
    detail: `${brief}. Within those: ${combined.detail}`,
    evidence,
  };
}
