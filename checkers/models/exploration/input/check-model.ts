import { InputError } from "../../../../model/errors.ts";
import { isRecord } from "../../../../model/json.ts";
import {
  isIdentity,
  listsOf,
  ModelError,
  nameOf,
  parameterFunctions,
  type Action,
  type Fairness,
  type HistoryDeclaration,
  type HistoryGuarantee,
  type Invariant,
  type Measure,
  type Model,
  type ModelDefinition,
  type ParameterDeclaration,
  type PathHistory,
  type Presentation,
  type Recoverable,
  type TemporalProperty,
  type VariantDeclaration,
  type Witness,
} from "../../../../model/specification/index.ts";

/*
 * Validates the shape of a user's model before it is explored. No compiler has checked a model in JavaScript:
 * a misspelt field would be ignored, and with it perhaps a property.
 *
 * `fields` lists what each kind of declaration may contain, and `satisfies` keeps it in step with the types.
 * The functions add the rules that span several fields. In their messages, "it" is the model.
 */

/** The name of the verdict about deadlocks. No property may have it. */
export const deadlockName = "Deadlock";

type Kind = "list" | "function" | "text" | "flag" | "record" | "integer" | "anything";

/** What a field must be. A question mark makes it optional. */
type Rule = Kind | `${Kind}?`;

/** The rule for each field that a declaration may have. */
type Rules = { readonly [field: string]: Rule };

/** Rules for exactly the fields of a type. */
type Fields<T> = { readonly [K in keyof Required<T>]: Rule };

interface KindTest {
  /** Completes the message "its field 'name' must be ...". */
  readonly description: string;
  readonly test: (value: unknown) => boolean;
}

const kinds: { readonly [K in Kind]: KindTest } = {
  list: { description: "a list", test: Array.isArray },
  function: { description: "a function", test: (value) => typeof value === "function" },
  text: { description: "a string", test: (value) => typeof value === "string" },
  flag: { description: "true or false", test: (value) => typeof value === "boolean" },
  record: { description: "a record", test: isRecord },
  integer: { description: "a whole number", test: Number.isInteger },
  anything: { description: "given", test: (value) => value !== undefined },
};

/** How messages refer to the model itself. */
const theModel = "it";

const property = { name: "text", meaning: "text?" } as const;
const parameter = { kind: "text", summary: "text" } as const;

const fields = {
  definition: {
    kind: "text",
    name: "text",
    summary: "text?",
    source: "text?",
    parameters: "record",
    variants: "record?",
    variability: "record?",
    exploration: "record?",
    furtherSearches: "function?",
    bounds: "list?",
    refusal: "function?",
    defects: "function?",
    build: "function",
  } satisfies Fields<ModelDefinition>,
  exploration: { symmetry: "flag?", recoverability: "flag?", liveness: "flag?" } satisfies Fields<
    NonNullable<ModelDefinition["exploration"]>
  >,
  variant: {
    summary: "text?",
    holds: "flag?",
    property: "text?",
    alone: "flag?",
    leavesOut: "list?",
    source: "text?",
    parameters: "record?",
  } satisfies Fields<VariantDeclaration>,
  // `initial`, `actions` and `identities` are required. They are optional here only because `checkModel` has
  // better messages for them.
  model: {
    name: "text?",
    parameters: "record?",
    variant: "text?",
    original: "function?",
    adapt: "function?",
    added: "record?",
    joinable: "record?",
    reduction: "text?",
    identities: "list?",
    initial: "list?",
    actions: "list?",
    constraint: "function?",
    invariants: "list?",
    stepProperties: "list?",
    witnesses: "list?",
    recoverable: "list?",
    temporalProperties: "list?",
    fairness: "list?",
    measures: "list?",
    history: "record?",
    pathHistory: "record?",
    recipe: "record?",
    ghosts: "list?",
    presentation: "record?",
  } satisfies Fields<Model<unknown>>,
  action: {
    name: "text",
    parameters: "anything",
    effect: "function",
    wrapped: "function?",
    actor: "function?",
    fault: "flag?",
  } satisfies Fields<Action<unknown>>,
  invariant: {
    ...property,
    kind: "text?",
    parameters: "anything",
    holds: "function",
    isLemma: "flag?",
  } satisfies Fields<Invariant<unknown>>,
  witness: { ...property, seen: "function", isOptional: "flag?" } satisfies Fields<Witness<unknown>>,
  recoverable: { ...property, from: "function?", to: "function" } satisfies Fields<Recoverable<unknown>>,
  temporal: {
    ...property,
    operator: "text",
    parameters: "anything",
    from: "function?",
    to: "function",
    isGivenUp: "function?",
  } satisfies Fields<TemporalProperty<unknown>>,
  fairness: { kind: "text", actions: "list", each: "function?" } satisfies Fields<Fairness>,
  measure: { name: "text", most: "integer", of: "function" } satisfies Fields<Measure<unknown>>,
  history: { variable: "text", guarantees: "list" } satisfies Fields<HistoryDeclaration<unknown>>,
  pathHistory: { as: "text", of: "function" } satisfies Fields<PathHistory<unknown>>,
  guarantee: {
    ...property,
    as: "text",
    verdict: "text?",
    initial: "anything?",
    only: "list?",
    anomaly: "text?",
  } satisfies Fields<HistoryGuarantee>,
  presentation: {
    channel: "text?",
    message: "function?",
    traffic: "function?",
    step: "function?",
    explanation: "function?",
    picture: "function?",
    finding: "function?",
    added: "record?",
    sources: "record?",
  } satisfies Fields<Presentation<unknown>>,
} as const;

const parameterFields: { readonly [K in ParameterDeclaration["kind"]]: Rules } = {
  integer: { ...parameter, default: "integer", minimum: "integer", maximum: "integer" },
  flag: { ...parameter, default: "flag", leavesOut: "list?" },
  choice: { ...parameter, default: "anything", choices: "list" },
  list: { ...parameter, default: "anything", choices: "list" },
};

/** Throws InputError if a definition has a field that it cannot have, or lacks one. */
export function checkDefinition(definition: ModelDefinition): void {
  try {
    checkFields("its definition", definition, fields.definition);
    checkFields("its field 'exploration'", definition.exploration ?? {}, fields.exploration);
    // With a `variability`, a variant also has the parts that it replaces.
    const declarations = definition.variability === undefined ? (definition.variants ?? {}) : {};
    for (const [name, variant] of Object.entries(declarations))
      checkFields(`its variant ${name}`, variant, { ...fields.variant, adds: "function?" });
    for (const [name, declared] of Object.entries(definition.parameters)) {
      const known = isRecord(declared) && Object.hasOwn(parameterFields, declared.kind);
      if (!known) refuse(`its parameter ${name} needs a kind: ${Object.keys(parameterFields).join(", ")}`);
      checkFields(`its parameter ${name}`, declared, parameterFields[declared.kind]);
    }
  } catch (error) {
    if (!(error instanceof ModelError)) throw error;
    throw new InputError(`the model ${definition.name}: ${error.message}`, "correct the model", error);
  }
}

/** Throws ModelError if this is not a valid model. */
export function checkModel(model: Model<unknown>): void {
  if (!isRecord(model)) refuse("its function `build` does not return a model");
  // What an instance inherits would be lost when the model is copied.
  if (![Object.prototype, null].includes(Object.getPrototypeOf(model) as object | null))
    refuse("it must be a plain record, not an instance of a class");
  checkFields(theModel, model, fields.model);
  const { initial, actions, identities, history } = model;
  if (!Array.isArray(initial) || initial.length === 0) refuse("it has no initial state");
  if (!initial.every(isRecord))
    refuse("an initial state must be a record of variables, such as { counter: 0 }");
  if (!Array.isArray(actions) || actions.length === 0) refuse("it has no actions");

  if (!Array.isArray(identities))
    refuse("it does not list its identities (identities: [] if there are none)");
  if (!identities.every((set) => Array.isArray(set?.members) && set.members.every(isIdentity)))
    refuse("identities must be sets of identities, as servers(3, ...) and clients(2, ...) make them");
  const twice = duplicateIn(model.identities.flatMap(({ members }) => members.map(nameOf)));
  if (twice !== undefined)
    refuse(`two of its sets of identities contain ${twice}: give one of them another prefix`);

  for (const action of actions) checkAction(action);
  if (history !== undefined) checkFields("its history", history, fields.history);
  if (model.pathHistory !== undefined) checkFields("its pathHistory", model.pathHistory, fields.pathHistory);
  checkFields("its presentation", model.presentation ?? {}, fields.presentation);
  checkVariables(model, "ghosts", model.ghosts ?? []);
  checkVariables(model, "its history", history === undefined ? [] : [history.variable]);
  checkFairness(model);
  checkProperties(model);
  checkNames(model);
}

function refuse(what: string): never {
  throw new ModelError(what);
}

function duplicateIn(names: readonly string[]): string | undefined {
  return names.find((name, index) => names.indexOf(name) < index);
}

/** `what` names the declaration in messages: "the action Crash". */
function checkFields(what: string, declared: unknown, rules: Rules): void {
  const names = Object.keys(rules);
  if (!isRecord(declared)) refuse(`${what} must be a record with the fields ${names.join(", ")}`);
  const given = declared as { readonly [name: string]: unknown };
  // A field whose value is undefined counts as absent, so even an unknown one does no harm.
  const unknown = Object.keys(given).find((name) => !names.includes(name) && given[name] !== undefined);
  if (unknown !== undefined)
    refuse(`${what} has a field '${unknown}', which it cannot have; it can have: ${names.join(", ")}`);

  const prefix = what === theModel ? "" : `${what}: `;
  for (const [name, rule] of Object.entries(rules)) {
    const isOptional = rule.endsWith("?");
    if (isOptional && given[name] === undefined) continue;
    const { description, test } = kinds[rule.replace("?", "") as Kind];
    if (!test(given[name])) refuse(`${prefix}its field '${name}' must be ${description}`);
  }
}

function checkVariables({ initial }: Model<unknown>, what: string, names: readonly string[]): void {
  const variables = Object.keys(initial[0] as object);
  const unknown = names.find((name) => !variables.includes(name));
  if (unknown !== undefined)
    refuse(`${what} names ${unknown}, which is not a variable; the variables are: ${variables.join(", ")}`);
}

const exampleOfAction = 'action("Increment", [[]], (now, next) => { next.counter = now.counter + 1; })';

function checkAction(action: Action<unknown>): void {
  if (!isRecord(action) || typeof action.name !== "string" || typeof action.effect !== "function") {
    const name = isRecord(action) && typeof action.name === "string" ? `${action.name}: ` : "";
    refuse(
      `${name}an action needs a name and an effect, with parameter lists between them: ${exampleOfAction}`,
    );
  }
  checkFields(`the action ${action.name}`, action, fields.action);
  const functions = parameterFunctions(action);
  if (functions === undefined) checkLists(action.name, action.parameters);
  else if (!functions.every((each) => typeof each === "function"))
    refuse(`${action.name}: its parameters must be lists, or functions of the state, but not both`);
}

/** Fixed parameter lists are read many times, so an iterator will not do. */
function checkLists(name: string, lists: unknown): void {
  try {
    listsOf(lists);
  } catch (error) {
    if (!(error instanceof ModelError)) throw error;
    refuse(`${name}: ${error.message}`);
  }
  if (!Array.isArray(lists)) refuse(`${name}: its parameter lists must be an array: write [...lists]`);
}

function checkFairness({ actions, fairness = [] }: Model<unknown>): void {
  const names = actions.map(({ name }) => name);
  for (const condition of fairness) {
    const isSound = isRecord(condition) && Array.isArray(condition.actions);
    if (!isSound || !["weak", "strong"].includes(condition.kind))
      refuse("fairness is declared by weakFairness([Action, ...]) or strongFairness([Action, ...])");
    checkFields("a fairness condition", condition, fields.fairness);
    // `find` would not do, because the wrong name may itself be undefined.
    const unknown = condition.actions.findIndex((name) => !names.includes(name));
    if (unknown >= 0)
      refuse(`its fairness names ${condition.actions[unknown]}, which is not one of its actions`);
  }
}

const operators: readonly unknown[] = ["eventually", "always eventually", "eventually always", "leads to"];

function checkProperties(model: Model<unknown>): void {
  const { invariants = [], stepProperties = [], temporalProperties = [] } = model;
  const { witnesses = [], recoverable = [], measures = [], history } = model;
  checkEach("invariant", invariants, fields.invariant);
  checkEach("step property", stepProperties, fields.invariant);
  checkEach("witness", witnesses, fields.witness);
  checkEach("recoverable property", recoverable, fields.recoverable);
  checkEach("temporal property", temporalProperties, fields.temporal);
  checkEach("measure", measures, fields.measure);
  checkEach("guarantee", history?.guarantees ?? [], fields.guarantee);

  // The search would pass an invariant only the state before each step, and never a last state.
  const misplaced =
    invariants.find(({ kind = "invariant" }) => kind !== "invariant") ??
    stepProperties.find(({ kind = "step property" }) => kind !== "step property");
  if (misplaced !== undefined) {
    const list = misplaced.kind === "invariant" ? "invariants" : "stepProperties";
    refuse(`the ${misplaced.kind} ${misplaced.name} belongs in its field '${list}'`);
  }
  for (const { name, parameters } of [...invariants, ...stepProperties, ...temporalProperties])
    checkLists(name, parameters);
  for (const { name, operator, from } of temporalProperties) {
    if (!operators.includes(operator))
      refuse(`${name}: its operator must be one of: ${operators.join(", ")}`);
    const needsFrom = operator === "leads to";
    const hasFrom = from !== undefined;
    if (hasFrom !== needsFrom)
      refuse(`${name}: a temporal property has a function 'from' exactly if its operator is "leads to"`);
  }
}

function checkEach(noun: string, declarations: readonly { readonly name: string }[], rules: Rules): void {
  for (const declared of declarations) {
    // The declaration is not validated yet. It may lack its name, or even be undefined.
    const hasName = typeof declared?.name === "string";
    checkFields(hasName ? `the ${noun} ${declared.name}` : `each ${noun}`, declared, rules);
  }
}

/** Verdicts, counterexamples and options know actions and properties by their names. */
function checkNames(model: Model<unknown>): void {
  const {
    actions,
    invariants = [],
    stepProperties = [],
    witnesses = [],
    recoverable = [],
    temporalProperties = [],
  } = model;
  const namesOf = (...lists: readonly (readonly { readonly name: string }[])[]): string[] =>
    lists.flat().map(({ name }) => name);
  const twoActions = duplicateIn(namesOf(actions));
  if (twoActions !== undefined) refuse(`two actions have the name ${twoActions}`);
  const checked = namesOf(invariants, stepProperties, recoverable, temporalProperties);
  const guarantees = namesOf(model.history?.guarantees ?? []);
  // A name must be unique within each of these. So a witness may have the name of an action, for example.
  const namespaces = [
    [...namesOf(actions), ...checked],
    [...checked, ...namesOf(witnesses), ...guarantees],
    namesOf(model.measures ?? []),
  ];
  for (const names of namespaces) {
    const twice = duplicateIn(names);
    if (twice !== undefined) refuse(`two of its actions or properties have the name ${twice}`);
  }
  if ([...checked, ...guarantees].includes(deadlockName))
    refuse(`the name ${deadlockName} belongs to the verdict of --deadlock: rename the property`);
}
