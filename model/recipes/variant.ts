import { fieldsOf } from "../json.ts";
import type { PartShape, Value } from "../specification/index.ts";
import type { Decision, Decisions, RecipeEvent } from "./decisions.ts";
import type { RecipeRequest } from "./service/requests.ts";

/** The state of a recipe's client. */
type ClientState = Value & { readonly phase: string };

/** The decisions of a correct client, which a variant can change. */
export interface CorrectClient<State extends ClientState, Command extends string> extends Decisions<
  State,
  Command
> {
  /** The znode that it works on, or below. A model and a run have different ones. */
  readonly path: string;
  /** All that exist. Properties and workloads know no others. */
  readonly phases: readonly State["phase"][];
  readonly allCommands: readonly Command[];
}

/**
 * What a variant replaces in one kind of client. Each function also gets the correct client. Where it returns
 * nothing, the correct client decides.
 */
export interface ClientChanges<State extends ClientState, Command extends string, Correct> {
  /** Returns `send(state, request)` or `rest(state)`. It must be pure. */
  readonly decide?: (
    state: State,
    event: RecipeEvent<Command>,
    recipe: Correct,
  ) => Decision<State> | undefined;
  /** The commands that its user may give in this state. */
  readonly commands?: (state: State, recipe: Correct) => readonly Command[] | undefined;
}

/** The shape of `ClientChanges`. */
export const clientShape: { readonly decide: PartShape; readonly commands: PartShape } = {
  decide: "function",
  commands: "function",
};

const readFields = { path: "string", watch: "boolean", sync: "boolean" };

/** The type of each field of a request. */
const requestFields: { readonly [op in RecipeRequest["op"]]: { readonly [field: string]: string } } = {
  create: { path: "string", data: "string", ephemeral: "boolean", sequential: "boolean" },
  delete: { path: "string", version: "number" },
  setData: { path: "string", data: "string", version: "number" },
  exists: readFields,
  getData: readFields,
  getChildren: readFields,
  multi: { operations: "object" },
};

/** The client with these changes. Its functions throw if a change returns what does not exist. */
export function changed<
  State extends ClientState,
  Command extends string,
  Correct extends CorrectClient<State, Command>,
>(
  recipe: Correct & CorrectClient<State, Command>,
  changes: ClientChanges<State, Command, Correct> = {},
): Decisions<State, Command> {
  return {
    start: recipe.start,
    original: recipe,
    commands(state) {
      const commands = changes.commands?.(state, recipe);
      if (commands === undefined) return recipe.commands(state);
      if (!Array.isArray(commands))
        throw new TypeError("the variant's commands must return a list, or nothing");
      for (const command of commands) requireKnown("command", command, recipe.allCommands);
      return commands;
    },
    decide(state, event) {
      const decision = changes.decide?.(state, event, recipe);
      if (decision === undefined) return recipe.decide(state, event);
      requireValid(decision, recipe.phases);
      return decision;
    },
  };
}

function requireValid(decision: Decision<ClientState>, phases: readonly string[]): void {
  if (decision instanceof Promise) throw new TypeError("the variant's decide must not be async");
  if (decision?.state?.phase === undefined || decision.request === undefined)
    throw new TypeError("the variant's decide must return send(state, request), rest(state) or nothing");
  const { state, request } = decision;
  requireKnown("phase", state.phase, phases);
  const [missing] = Object.entries(state).find(([, value]) => value === undefined) ?? [];
  if (missing !== undefined) throw new TypeError(`the variant returns a state whose ${missing} is undefined`);
  if (request === null) return;

  const { op, ...given } = request;
  requireKnown("op", op, Object.keys(requestFields));
  for (const field of Object.keys(given)) requireKnown("field", field, Object.keys(requestFields[op]));
  for (const [field, type] of Object.entries(requestFields[op]))
    if (typeof fieldsOf(given)[field] !== type)
      throw new TypeError(`the variant's ${op} needs a ${type} as its ${field}`);
}

function requireKnown(what: string, name: string, known: readonly string[]): void {
  if (!known.includes(name))
    throw new RangeError(`the variant returns the unknown ${what} '${name}'; there are: ${known.join(", ")}`);
}
