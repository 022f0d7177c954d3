import {
  canonical,
  isIdentity,
  ModelError,
  nameOf,
  parameterLists,
  take,
  type Action,
  type Identity,
  type Value,
} from "../../../../model/specification/index.ts";
import { encodeValue, type EncodedValue } from "../states/value-codec.ts";
import { hasKeysOf, type Layout, type Shape } from "../states/layout.ts";
import { showCall } from "../states/show-value.ts";
import type { Instance } from "../steps/transitions.ts";

/** What a step did to one entry of the state. */
export interface EntryChange {
  /** "msgs[s1][s2]" */
  readonly entry: string;
  readonly before: EncodedValue;
  readonly after: EncodedValue;
}

export interface CounterexampleStep {
  readonly action: string;
  readonly parameters: readonly EncodedValue[];
  /** Who acted: the lane in a diagram. Null for steps that belong to nobody. */
  readonly actor: string | null;
  readonly fault: boolean;
  readonly changes: readonly EntryChange[];
  /** The whole state after the step. */
  readonly state: EncodedValue;
}

/** What a path shows: the kind of property that it breaks, or that it is a witness or a random walk. */
export const counterexampleKinds: readonly Counterexample["kind"][] = [
  "invariant",
  "step",
  "deadlock",
  "recoverable",
  "temporal",
  "witness",
  "walk",
];

/** A path from an initial state to where a property breaks, or to a witness; or a random walk. */
export interface Counterexample {
  readonly property: string;
  readonly kind: "invariant" | "step" | "deadlock" | "recoverable" | "temporal" | "witness" | "walk";
  /** The number of states up to where the property breaks, with the initial one. */
  readonly length: number;
  readonly initial: EncodedValue;
  readonly steps: readonly CounterexampleStep[];
  /**
   * For what cannot be reached any more: the steps after `length` states show what blocks, and this says
   * where they end. `stuck`: nothing can happen any more. `repeats`: only the same states come again and
   * again. `cut`: there are too many states to say.
   */
  readonly trap?: "stuck" | "repeats" | "cut";
  /**
   * For a temporal property: the steps after the first `at` ones, up to `length`, repeat forever. If there are none, nothing
   * happens any more.
   */
  readonly loop?: {
    readonly at: number;
    /** For whom the property is broken: one of its parameter lists. */
    readonly parameters: readonly EncodedValue[];
    /** Steps that are possible in each state of the loop and are never taken. */
    readonly enabledAlways: readonly string[];
    /** Steps that are possible in some states of the loop and are never taken. */
    readonly enabledSometimes: readonly string[];
  };
  /**
   * Known defects of the modelled system without which this does not happen: "ZOOKEEPER-4925". Empty if none
   * explains it; absent where that was not asked.
   */
  readonly issues?: readonly string[];
}

/** What a counterexample shows: "Agreement is broken". */
export function describeKind({
  kind,
  property,
  issues,
  loop,
}: Pick<Counterexample, "kind" | "property" | "issues" | "loop">): string {
  switch (kind) {
    case "recoverable":
      return `${property} cannot be reached any more`;
    case "witness":
      return `${property} is seen`;
    case "walk":
      return property;
    default:
      return `${withParameters(property, loop?.parameters)} is broken${describeIssues(issues)}`;
  }
}

function describeIssues(issues: Counterexample["issues"]): string {
  if (issues === undefined) return "";
  return issues.length === 0 ? ", and no known defect explains it" : ` through ${issues.join(" or ")}`;
}

/** "WhoWaitsHolds(c1)", or the name alone. */
export function withParameters(property: string, parameters: readonly EncodedValue[] = []): string {
  return parameters.length === 0 ? property : showCall(property, parameters);
}

/** One step of a path, before it is encoded. */
export interface PathStep {
  readonly action: Action<unknown>;
  readonly parameters: readonly Value[];
  readonly state: unknown;
}

/** Repeats a path, step by step. Throws ModelError if a step is not enabled. */
export function replayInstances(initial: unknown, instances: readonly Instance[]): PathStep[] {
  let state = initial;
  return instances.map(({ action, parameters }) => {
    const next = take(action, state, parameters);
    if (next === undefined)
      throw new ModelError(
        `${action.name}: it was enabled before and is not any more, so it depends on something besides the state`,
      );
    state = next;
    return { action, parameters, state };
  });
}

/** Like `take`, but also undefined if these are not among the action's parameters in this state. */
export function takeIfOffered(
  action: Action<unknown>,
  state: unknown,
  parameters: readonly Value[],
): unknown {
  const wanted = canonical(parameters);
  const isOffered = parameterLists(action, state as never).some((list) => canonical(list) === wanted);
  return isOffered ? take(action, state, parameters) : undefined;
}

/** Encodes a path, with the actor and the changes of each step. */
export function buildCounterexample(
  layout: Layout,
  property: string,
  kind: Counterexample["kind"],
  initial: unknown,
  path: readonly PathStep[],
): Counterexample {
  let before = initial;
  const steps = path.map(({ action, parameters, state }) => {
    const changes = changesBetween(layout, before, state);
    before = state;
    return {
      action: action.name,
      parameters: parameters.map(encodeValue),
      actor: actorOf(action, parameters),
      fault: action.fault === true,
      changes,
      state: encodeValue(state as Value),
    };
  });
  return { property, kind, length: steps.length + 1, initial: encodeValue(initial as Value), steps };
}

/** Who acts: what the action says, or else the first identity among the parameters. */
export function actorOf(action: Action<unknown>, parameters: readonly Value[]): string | null {
  const actor = action.actor === undefined ? firstIdentity(parameters) : action.actor(...parameters);
  return actor === undefined ? null : nameOf(actor);
}

function firstIdentity(parameters: readonly Value[]): Identity | undefined {
  return parameters.find(isIdentity);
}

export function changesBetween(layout: Layout, before: unknown, after: unknown): EntryChange[] {
  return changesIn(layout.shape, before as Value, after as Value);
}

function changesIn(shape: Shape, before: Value, after: Value): EntryChange[] {
  if (shape.kind === "table" && hasKeysOf(shape, before) && hasKeysOf(shape, after))
    return [...shape.entries].flatMap(([key, inner]) => changesIn(inner, before[key], after[key]));
  if (canonical(before) === canonical(after)) return [];
  return [{ entry: shape.name, before: encodeValue(before), after: encodeValue(after) }];
}
