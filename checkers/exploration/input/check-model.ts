import {
  isIdentity,
  listsOf,
  ModelError,
  parameterFunctions,
  type Action,
  type Model,
} from "../../../model/specification/index.ts";

/** The fields of a model, as modules in JavaScript may misspell them. */
const fields: { readonly [K in keyof Required<Model<unknown>>]: "list" | "function" | "other" } = {
  name: "other",
  parameters: "other",
  variant: "other",
  identities: "list",
  initial: "list",
  actions: "list",
  constraint: "function",
  invariants: "list",
  stepProperties: "list",
  witnesses: "list",
  recoverable: "list",
  temporalProperties: "list",
  fairness: "list",
  measures: "list",
  history: "other",
  ghosts: "list",
  presentation: "other",
};

/** Throws ModelError if this is not a valid model. Modules in JavaScript were not checked by a compiler. */
export function checkModel(model: Model<unknown>): void {
  if (typeof model !== "object" || model === null) refuse("its function `build` does not return a model");
  checkFields(model);
  const { initial, actions, identities } = model;
  if (!Array.isArray(initial) || initial.length === 0) refuse("it has no initial state");
  if (!initial.every(isRecord))
    refuse("an initial state must be a record of variables, such as { counter: 0 }");
  if (!Array.isArray(actions) || actions.length === 0) refuse("it has no actions");
  if (!Array.isArray(identities))
    refuse("it does not list its identities (identities: [] if there are none)");
  if (!identities.every(({ members }) => Array.isArray(members) && members.every(isIdentity)))
    refuse("identities must be sets of identities, as servers(3, ...) and clients(2, ...) make them");
  const names = new Set<string>();
  for (const action of actions) {
    checkAction(action);
    if (names.has(action.name)) refuse(`two actions have the name ${action.name}`);
    names.add(action.name);
  }
  const variables = Object.keys(initial[0] as object);
  const unknown = model.ghosts?.find((ghost) => !variables.includes(ghost));
  if (unknown !== undefined)
    refuse(
      `ghosts names ${String(unknown)}, which is not a variable; the variables are: ${variables.join(", ")}`,
    );
  checkFairness(model);
  checkProperties(model, names);
}

function refuse(what: string): never {
  throw new ModelError(what);
}

function isRecord(value: unknown): boolean {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

function checkFields(model: Model<unknown>): void {
  for (const [name, value] of Object.entries(model)) {
    if (value === undefined) continue;
    const expected = (fields as { readonly [name: string]: string })[name];
    if (expected === undefined)
      refuse(
        `it has a field '${name}', which a model does not have; it can have: ${Object.keys(fields).join(", ")}`,
      );
    if (expected === "list" && !Array.isArray(value)) refuse(`its field '${name}' must be a list`);
    if (expected === "function" && typeof value !== "function")
      refuse(`its field '${name}' must be a function of the state`);
  }
}

const exampleOfAction = 'action("Increment", [[]], (now, next) => { next.counter = now.counter + 1; })';

function checkAction(action: Action<unknown>): void {
  if (!isRecord(action) || typeof action.name !== "string" || typeof action.effect !== "function") {
    const name = isRecord(action) && typeof action.name === "string" ? `${action.name}: ` : "";
    refuse(
      `${name}an action needs a name and an effect, with parameter lists between them: ${exampleOfAction}`,
    );
  }
  const functions = parameterFunctions(action);
  if (functions === undefined) located(action.name, () => listsOf(action.parameters));
  else if (!functions.every((each) => typeof each === "function"))
    refuse(`${action.name}: its parameters must be lists, or functions of the state, but not both`);
}

function checkFairness({ actions, fairness = [] }: Model<unknown>): void {
  const names = actions.map(({ name }) => name);
  for (const condition of fairness) {
    const isSound = isRecord(condition) && Array.isArray(condition.actions);
    if (!isSound || !["weak", "strong"].includes(condition.kind))
      refuse("fairness is declared by weakFairness([Action, ...]) or strongFairness([Action, ...])");
    const unknown = condition.actions.find((name) => !names.includes(name));
    if (unknown !== undefined) refuse(`its fairness names ${unknown}, which is not one of its actions`);
  }
}

const promises: readonly unknown[] = ["eventually", "always eventually", "eventually always", "leads to"];

function checkProperties(model: Model<unknown>, names: Set<string>): void {
  const check = (kind: string, name: unknown, condition: unknown, field: string): void => {
    if (typeof name !== "string" || typeof condition !== "function")
      refuse(`${kind} needs a name and a function '${field}'`);
  };
  for (const { name, holds, parameters } of [...(model.invariants ?? []), ...(model.stepProperties ?? [])]) {
    check("a property", name, holds, "holds");
    if (names.has(name)) refuse(`two of its actions or properties have the name ${name}`);
    names.add(name);
    located(name, () => listsOf(parameters));
  }
  for (const { name, to } of model.recoverable ?? []) check("a recoverable property", name, to, "to");
  for (const { name, promise, parameters, from, to } of model.temporalProperties ?? []) {
    check("a temporal property", name, to, "to");
    if (!promises.includes(promise)) refuse(`${name}: its promise must be one of: ${promises.join(", ")}`);
    if (promise === "leads to") check("a temporal property of the form `leads to`", name, from, "from");
    if (names.has(name)) refuse(`two of its actions or properties have the name ${name}`);
    names.add(name);
    located(name, () => listsOf(parameters));
  }
  for (const { name, seen } of model.witnesses ?? []) check("a witness", name, seen, "seen");
}

function located(name: string, check: () => unknown): void {
  try {
    check();
  } catch (error) {
    if (!(error instanceof ModelError)) throw error;
    refuse(`${name}: ${error.message}`);
  }
}
