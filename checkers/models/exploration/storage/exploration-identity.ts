import { isDeepStrictEqual } from "node:util";
import { InputError } from "../../../../model/errors.ts";
import {
  fixedLists,
  hashText,
  parameterFunctions,
  type Model,
  type Value,
} from "../../../../model/specification/index.ts";
import { encodeValue } from "../states/value-codec.ts";
import { attempt } from "../steps/attempt.ts";

/** Changed with every change of the engine that affects checkpoints, so that an older one is recognised. */
const engineVersion = "14";

/** What identifies an exploration. A checkpoint of another exploration cannot be resumed. */
export interface ExplorationIdentity {
  readonly engine: string;
  readonly model: string;
  readonly parameters: string;
  readonly variant: string;
  readonly symmetry: boolean;
  readonly view: boolean;
  readonly deadlock: boolean;
  /** A hash of the model's code. */
  readonly signature: string;
  /** A hash of its initial states, parameter lists, witnesses, ghosts and identities. */
  readonly structure: string;
  /** A hash of the option `sourceText`, which also covers helper functions and constants. */
  readonly sourceHash: string;
}

export function identityOf(
  model: Model<unknown>,
  options: {
    readonly symmetry: boolean;
    readonly view: boolean;
    readonly deadlock: boolean;
    readonly sourceText?: string;
  },
): ExplorationIdentity {
  return {
    engine: engineVersion,
    model: model.name,
    parameters: JSON.stringify(model.parameters),
    variant: model.variant ?? "",
    symmetry: options.symmetry,
    view: options.view,
    deadlock: options.deadlock,
    signature: signatureOf(model),
    structure: structureOf(model),
    sourceHash: digestOf(options.sourceText ?? ""),
  };
}

/** A hash of the model's code: it changes if the text of an action or a property changes. */
export function signatureOf(model: Model<unknown>): string {
  const texts = [
    ...model.actions.map(({ name, effect }) => `${name} ${effect.toString()}`),
    ...[...(model.invariants ?? []), ...(model.stepProperties ?? [])].map(
      ({ name, holds }) => `${name} ${holds.toString()}`,
    ),
    String(model.constraint),
    ...(model.temporalProperties ?? []).map(({ name, from, to }) => `${name} ${String(from)} ${String(to)}`),
  ];
  return digestOf(texts.join("\n"));
}

function structureOf(model: Model<unknown>): string {
  const { initial, actions, invariants, stepProperties, witnesses, ghosts, identities } = model;
  const declared = [
    initial,
    actions.map((action) => parameterFunctions(action)?.map(String) ?? fixedLists(action)),
    invariants?.map(({ parameters }) => parameters),
    stepProperties?.map(({ parameters }) => parameters),
    witnesses?.map(({ name, seen }) => [name, String(seen)]),
    ghosts,
    identities,
  ];
  return digestOf(
    attempt("an initial state or a parameter", undefined, () =>
      JSON.stringify(encodeValue(declared as Value)),
    ),
  );
}

function digestOf(text: string): string {
  const { lo, hi } = hashText(text);
  return `${(hi >>> 0).toString(16)}${(lo >>> 0).toString(16).padStart(8, "0")}`;
}

/** Names for the fields of an identity whose values mean nothing to users. */
const internalFields: { readonly [field: string]: string } = {
  engine: "zabcheck's engine",
  signature: "the model's code",
  structure: "the model's structure",
  sourceHash: "the text of the model's files",
};

/** The fields that a new release of zabcheck can change, although the user has changed nothing. */
const releaseFields: readonly string[] = ["engine", "signature", "structure"];

/** The checkpoint is of the same command and files, but of other code. */
export class OutdatedCheckpoint extends InputError {}

/**
 * Throws InputError if the checkpoint in a directory, whose identity is `storedIdentity`, belongs to another
 * exploration.
 */
export function checkIdentity(
  directory: string,
  storedIdentity: ExplorationIdentity,
  identity: ExplorationIdentity,
): void {
  // A flag that was added to the model since then was off.
  const parameters = withFlagsOff(storedIdentity.parameters, identity.parameters);
  const before: Record<string, unknown> = { ...storedIdentity, parameters };
  const differing = Object.entries(identity).filter(
    ([field, value]) => !isDeepStrictEqual(before[field], value),
  );
  if (differing.length === 0) return;
  const [field, value] = differing[0]!;
  const hint =
    field in internalFields
      ? "start over without --resume"
      : `there it is ${show(before[field])}, here ${show(value)}`;
  const Refusal = differing.every(([name]) => releaseFields.includes(name)) ? OutdatedCheckpoint : InputError;
  throw new Refusal(
    `${directory}: the checkpoint belongs to another exploration: ${internalFields[field] ?? field} differs`,
    hint,
  );
}

/** Both arguments are parameters as JSON. Returns `current` if it only has more flags that are off. */
function withFlagsOff(stored: string, current: string): string {
  const kept = Object.entries(JSON.parse(current) as object).filter(
    ([name, value]) => value !== false || stored.includes(`${JSON.stringify(name)}:`),
  );
  return JSON.stringify(Object.fromEntries(kept)) === stored ? current : stored;
}

function show(value: unknown): string {
  return value === "" ? "none" : String(value);
}
