import { InputError } from "../../../../model/errors.ts";
import { formatVersions, readStored } from "../../../../model/formats/index.ts";
import {
  evaluateInvariant,
  evaluateStepProperty,
  stateKey,
  successors,
  ModelError,
  type Model,
  type ModelDefinition,
  type Parameters,
} from "../../../../model/specification/index.ts";
import { propertiesOf } from "../input/select-properties.ts";
import { signatureOf } from "../storage/exploration-identity.ts";
import { decodeValue, type EncodedValue } from "../states/value-codec.ts";
import { firstViolationOn } from "./finding.ts";
import { isBrokenBy } from "./liveness-violation.ts";
import {
  changesBetween,
  describeKind,
  type EntryChange,
  type Counterexample,
  counterexampleKinds,
  takeIfOffered,
} from "./counterexample.ts";
import { layoutOf } from "../states/layout.ts";

/** A trace that the results page has made of a walk has this signature. */
const unknownSignature = "";

/** A counterexample with everything that is needed to repeat it. */
export interface Trace {
  readonly format: "zabcheck-trace";
  readonly formatVersion: typeof formatVersions.trace;
  readonly model: string;
  /** The URL of the module that exports the model; null for a built-in model. */
  readonly module: string | null;
  readonly parameters: Parameters;
  readonly variant: string | null;
  /** For a variant in a user's file, whose path is `variant`: the SHA-256 of its text. */
  readonly variantHash?: string;
  /** A hash of the model's code (see `signatureOf`); "" if it is not known. */
  readonly signature: string;
  readonly counterexample: Counterexample;
}

export function traceOf(model: Model<unknown>, module: string | null, counterexample: Counterexample): Trace {
  return {
    format: "zabcheck-trace",
    formatVersion: formatVersions.trace,
    model: model.name,
    module,
    parameters: model.parameters,
    variant: model.variant ?? null,
    signature: signatureOf(model),
    counterexample,
  };
}

/** One step of a replay. */
export interface ReplayedStep {
  readonly action: string;
  readonly parameters: readonly EncodedValue[];
  readonly changes: readonly EntryChange[];
}

/** How a replay ended. */
export interface TraceReplay {
  readonly steps: readonly ReplayedStep[];
  /**
   * `broken`: the property is violated again. `holds`: all steps are the same, but the property is not
   * violated. `changed`: the model has changed, and the path is not possible.
   */
  readonly outcome: "broken" | "holds" | "changed";
  /** True if the model's code has changed since the trace was written. */
  readonly differs: boolean;
  /** One sentence. */
  readonly detail: string;
}

/**
 * Repeats a trace step by step. If a step is not enabled, or leads to another state, the model has changed.
 * Throws InputError if the trace belongs to another model.
 */
export function replay(definition: ModelDefinition, trace: Trace): TraceReplay {
  const model = definition.build(trace.parameters, trace.variant ?? undefined);
  // Changed code is only reported. The trace may still be possible, which the steps below decide.
  const differs = trace.signature !== unknownSignature && signatureOf(model) !== trace.signature;
  const layout = layoutOf(model);
  const { counterexample } = trace;
  const steps: ReplayedStep[] = [];
  const changed = (detail: string): TraceReplay => ({
    steps,
    outcome: "changed",
    differs,
    detail: `the model has changed: ${detail}`,
  });

  let state: unknown = model.initial.find((each) => isSameState(each, counterexample.initial));
  if (state === undefined) return changed("the trace's first state is no longer an initial state");
  let before: unknown = state;
  for (const [index, { action: name, parameters, state: recorded }] of counterexample.steps.entries()) {
    const at = `step ${index + 1}, ${name}`;
    const action = model.actions.find((action) => action.name === name);
    if (action === undefined) return changed(`${at}: there is no such action any more`);
    let next: unknown;
    try {
      next = takeIfOffered(action, state, parameters.map(decodeValue));
    } catch (error) {
      if (error instanceof ModelError) return changed(`${at}: ${error.message}`);
      throw error;
    }
    if (next === undefined) return changed(`${at}: it is not enabled any more`);

    const changes = changesBetween(layout, state, next);
    steps.push({ action: name, parameters, changes });
    if (!isSameState(next, recorded)) {
      const first = changesBetween(layout, decodeValue(recorded), next)[0];
      return changed(
        `${at}: it leads to a different state; the first difference is in ${first?.entry ?? "the state's variables"}`,
      );
    }
    before = state;
    state = next;
  }

  if (lacksProperty(model, counterexample)) return changed(`it has no ${counterexample.property} any more`);
  const { outcome, detail } = checkOutcome(model, counterexample, before, state);
  return { steps, outcome, differs, detail };
}

/** True if the path's property was renamed or removed. The replay then cannot tell whether it holds. */
function lacksProperty(model: Model<unknown>, { kind, property }: Counterexample): boolean {
  if (kind === "walk" || kind === "deadlock") return false;
  const witnesses = (model.witnesses ?? []).map(({ name }) => name);
  return ![...propertiesOf(model), ...witnesses].includes(property);
}

/**
 * Checks the property after all steps were repeated. `before` and `after` are the states around the last
 * step.
 */
function checkOutcome(
  model: Model<unknown>,
  counterexample: Counterexample,
  before: unknown,
  after: unknown,
): Pick<TraceReplay, "outcome" | "detail"> {
  const { kind, steps } = counterexample;
  if (kind === "walk") {
    const first = firstViolationOn(model, counterexample);
    return first === undefined
      ? { outcome: "holds", detail: `all ${steps.length} steps are possible, and lead to the same states` }
      : { outcome: "broken", detail: `${describeKind(first)} after ${first.steps.length} steps` };
  }

  const claim = describeKind(counterexample);
  return isBroken(model, counterexample, before, after)
    ? { outcome: "broken", detail: `${claim} after ${steps.length} steps` }
    : { outcome: "holds", detail: `the steps are as they were, but it is not true any more that ${claim}` };
}

function isTemporalPropertyBroken(
  model: Model<unknown>,
  { property, initial, steps, length, loop }: Counterexample,
): boolean {
  const brokenProperty = model.temporalProperties?.find(({ name }) => name === property);
  // A path that was made by hand may continue after its loop.
  const states = [initial, ...steps.map(({ state }) => state)].slice(0, length).map(decodeValue);
  return (
    brokenProperty !== undefined && loop !== undefined && isBrokenBy(model, brokenProperty, states, loop.at)
  );
}

function isSameState(state: unknown, encoded: EncodedValue): boolean {
  return stateKey(state) === stateKey(decodeValue(encoded));
}

/** Whether the path still shows what it claims. `before` and `after` are the states around its last step. */
function isBroken(
  model: Model<unknown>,
  counterexample: Counterexample,
  before: unknown,
  after: unknown,
): boolean {
  const { kind, property, steps } = counterexample;
  switch (kind) {
    case "temporal":
      return isTemporalPropertyBroken(model, counterexample);
    case "step": {
      const brokenProperty = model.stepProperties?.find(({ name }) => name === property);
      // The engine gives such a trace at least one step. The defaults serve a file that was edited by hand.
      const { action = "", parameters = [] } = steps.at(-1) ?? {};
      const taken = { action, parameters: parameters.map(decodeValue) };
      return (
        brokenProperty !== undefined &&
        evaluateStepProperty(brokenProperty, before as never, after as never, taken) === false
      );
    }
    case "invariant": {
      const brokenInvariant = model.invariants?.find(({ name }) => name === property);
      return brokenInvariant !== undefined && evaluateInvariant(brokenInvariant, after as never) === false;
    }
    case "witness": {
      // The trace of a witness leads to a state that shows it. Here "broken" only means that it does so
      // again.
      const witness = model.witnesses?.find(({ name }) => name === property);
      return witness?.seen(after as never) === true;
    }
    case "deadlock":
      return successors(model, after).length === 0;
    default:
      // For a `recoverable` property only the steps are compared. More would need an exploration.
      return true;
  }
}

/** Checks that a parsed JSON value is a trace. Throws InputError if it is not. */
export function asTrace(value: unknown, source: string): Trace {
  if (!isObject(value) || (value as Partial<Trace>).format !== "zabcheck-trace") {
    throw new InputError(`${source}: is not a trace`, "expected a file from zabcheck explore --trace FILE");
  }
  const parsed = readStored<Partial<Trace>>("trace", value, { where: source });
  const hasModel = typeof parsed.model === "string" && isObject(parsed.parameters);
  const hasVariant = typeof (parsed.variant ?? "") === "string";
  if (!hasModel || !hasVariant || !isWellFormed(parsed.counterexample))
    throw new InputError(`${source}: is damaged`, "expected a model, its parameters and a counterexample");
  return parsed as Trace;
}

function isWellFormed(counterexample: Counterexample | undefined): boolean {
  if (!isObject(counterexample)) return false;
  const { property, kind, initial, steps } = counterexample;
  const hasClaim = typeof property === "string" && counterexampleKinds.includes(kind);
  return hasClaim && initial !== undefined && Array.isArray(steps) && steps.every(isStep);
}

function isStep(step: unknown): boolean {
  if (!isObject(step) || !("action" in step) || !("state" in step)) return false;
  return "parameters" in step && Array.isArray(step.parameters);
}

function isObject(value: unknown): value is object {
  return typeof value === "object" && value !== null;
}
