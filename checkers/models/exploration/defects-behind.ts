import {
  evaluateInvariant,
  evaluateStepProperty,
  take,
  type PatchableIssue,
  type Model,
  type ModelDefinition,
  type Parameters,
} from "../../../model/specification/index.ts";
import { explore } from "./explore.ts";
import type { Counterexample } from "./findings/counterexample.ts";
import type { ExplorationResult } from "./findings/result.ts";
import type { ExplorationOptions } from "./options.ts";
import { decodeValue } from "./states/value-codec.ts";

/**
 * Finds the known defects that cause a counterexample. A defect is a candidate if, with it patched, the same
 * steps no longer break the property. Among several candidates, those are preferred whose patch makes the
 * property hold on all paths of that length. The patch of another one may only disable a step of this path,
 * while a similar path still breaks the property.
 *
 * Empty if no known defect explains the counterexample. Undefined if the model knows no defects, or the
 * property is neither an invariant nor a step property.
 */
export async function defectsBehind(
  definition: ModelDefinition,
  parameters: Parameters,
  counterexample: Counterexample,
  options: Pick<ExplorationOptions, "symmetry" | "signal" | "deadline">,
): Promise<readonly PatchableIssue[] | undefined> {
  const { kind, property, length } = counterexample;
  if (definition.defects === undefined || (kind !== "invariant" && kind !== "step")) return undefined;
  const candidates = definition
    .defects(parameters)
    .filter(({ patched }) => !isBrokenAgain(definition.build(patched), counterexample));
  if (candidates.length < 2) return candidates;

  const decisive: PatchableIssue[] = [];
  for (const defect of candidates) {
    if (performance.now() > (options.deadline ?? Infinity)) return candidates;
    const { verdicts, ending } = await explore(definition, {
      ...options,
      parameters: defect.patched,
      properties: [property],
      depthMax: length,
      recoverability: false,
    });
    const isBroken = verdicts.some(({ verdict }) => verdict === "violated");
    const hasTriedAllPaths = ending === "depth" || ending === "complete";
    if (!isBroken && hasTriedAllPaths) decisive.push(defect);
  }
  // If no single patch is enough, or the searches were cut short, we cannot choose among the candidates.
  return decisive.length === 0 ? candidates : decisive;
}

/** A result in which the verdict and the counterexample of a violation name the known defects behind it. */
export async function withDefects(
  definition: ModelDefinition,
  result: ExplorationResult,
  options: Pick<ExplorationOptions, "signal" | "deadline">,
): Promise<{ readonly result: ExplorationResult; readonly defects: readonly PatchableIssue[] }> {
  const { counterexample, parameters, symmetry } = result;
  if (counterexample === null) return { result, defects: [] };
  const defects = await defectsBehind(definition, parameters, counterexample, { ...options, symmetry });
  if (defects === undefined) return { result, defects: [] };

  const issues = defects.map(({ issue, summary, fixedIn }) => ({ issue, summary, fixedIn }));
  const verdicts = result.verdicts.map((verdict) =>
    verdict.name === counterexample.property && issues.length > 0 ? { ...verdict, issues } : verdict,
  );
  const named = { ...counterexample, issues: issues.map(({ issue }) => issue) };
  return { result: { ...result, verdicts, counterexample: named }, defects };
}

/** Whether the same steps are possible in another model, and break the property there as well. */
function isBrokenAgain(model: Model<unknown>, { initial, steps, property }: Counterexample): boolean {
  let before: unknown;
  let state: unknown = decodeValue(initial);
  for (const { action: name, parameters } of steps) {
    const action = model.actions.find((action) => action.name === name);
    const next = action && take(action, state, parameters.map(decodeValue));
    // The patch has removed or disabled this step, so the counterexample is gone.
    if (next === undefined) return false;
    before = state;
    state = next;
  }

  const invariant = model.invariants?.find(({ name }) => name === property);
  if (invariant !== undefined) return evaluateInvariant(invariant, state as never) === false;
  const step = model.stepProperties?.find(({ name }) => name === property);
  const last = steps.at(-1);
  if (step === undefined || last === undefined) return false;
  const taken = { action: last.action, parameters: last.parameters.map(decodeValue) };
  return evaluateStepProperty(step, before as never, state as never, taken) === false;
}
