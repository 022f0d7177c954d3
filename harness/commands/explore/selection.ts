import {
  explore,
  exploreEach,
  exploreEachDefect,
  propertiesOf,
  selectProperties,
  type ExplorationOptions,
  type ExplorationResult,
} from "../../../checkers/exploration/index.ts";
import { InputError, type Model, type ModelDefinition } from "../../../model/index.ts";
import { hintOfNames } from "../../terminal/names.ts";
import type { Flags } from "./flags.ts";
import { plainly, type ShownExploration } from "./histories.ts";

/** Explores a model and judges what was asked for: all properties, some of them, or one witness. Throws InputError. */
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
    check(
      "witness",
      [show],
      (model.witnesses ?? []).map(({ name }) => name),
    );
    return plainly(shownWitness(await explore(definition, { ...options, properties: [show] }), show));
  }
  const promises = model.history?.promises ?? [];
  if (property !== undefined)
    check("property", property, [...propertiesOf(model), ...promises.map(({ name }) => name)]);
  const judged = promises.filter(({ name }) => property?.includes(name) !== false);
  if (model.history !== undefined && judged.length > 0) {
    const history = { ...model.history, promises: judged };
    const { exploreHistories } = await import("../../../checkers/model-histories/index.ts");
    return exploreHistories({ ...selectProperties(model, property), history }, options);
  }
  // A user who requests a temporal property by name wants the answer, however long it takes.
  const isPromise = (model.temporalProperties ?? []).some(({ name }) => property?.includes(name));
  const liveness = isPromise ? { liveness: options.liveness ?? true } : {};
  const selected = property === undefined ? options : { ...options, ...liveness, properties: property };
  const each = definition.defects === undefined ? exploreEach : exploreEachDefect;
  const result = await (flags.continue === true ? each : explore)(definition, selected);
  return plainly(property === undefined ? withUnasked(result, model) : result);
}

/** Says which temporal properties were left out, because the definition checks them only on request. */
function withUnasked(
  result: ExplorationResult,
  { temporalProperties = [] }: Model<unknown>,
): ExplorationResult {
  const told = [...result.verdicts, ...result.notJudged].map(({ name }) => name);
  const unasked = temporalProperties.filter(({ name }) => !told.includes(name));
  const reason = "use --liveness, or --property with its name";
  return { ...result, notJudged: [...result.notJudged, ...unasked.map(({ name }) => ({ name, reason }))] };
}

function check(what: string, names: readonly string[], known: readonly string[]): void {
  for (const name of names) {
    if (known.includes(name)) continue;
    const hint = known.length === 0 ? "it has none" : hintOfNames(name, known);
    throw new InputError(`the model has no ${what} '${name}'`, hint);
  }
}

/** The search treated the path to a witness as a counterexample to an invariant. Here that path is the desired result. */
function shownWitness(result: ExplorationResult, name: string): ExplorationResult {
  const { counterexample, distinct, ending } = result;
  const seen = counterexample !== null;
  const far = ending === "complete" ? "in all" : "in the first";
  const detail = seen
    ? `seen after ${counterexample.length - 1} steps`
    : `not seen ${far} ${distinct.toLocaleString("en")} states`;
  const meaning = result.verdicts.find((each) => each.name === name)?.meaning;
  return {
    ...result,
    verdicts: [
      { name, verdict: seen ? "holds" : "unknown", detail, ...(meaning === undefined ? {} : { meaning }) },
    ],
    counterexample: seen ? { ...counterexample, kind: "witness" } : null,
  };
}
