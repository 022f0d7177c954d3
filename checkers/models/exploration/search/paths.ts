import { ModelError, take } from "../../../../model/specification/index.ts";
import { entriesOf } from "../states/layout.ts";
import { showCall, showValue } from "../states/show-value.ts";
import { encodeValue } from "../states/value-codec.ts";
import type { Program } from "./program.ts";
import type { Instance } from "../steps/transitions.ts";
import type { ParentLinks } from "../storage/parent-links.ts";

/** A path: the number of its initial state, and its steps, each an action with its parameters. */
export interface StatePath {
  readonly initial: number;
  readonly instances: readonly Instance[];
}

/** The path on which a state was found. */
export function pathTo(program: Program, parents: ParentLinks, lastState: number): StatePath {
  const instances: Instance[] = [];
  let state = lastState;
  while (!parents.isInitial(state)) {
    instances.push(program.transitions.instances[parents.instanceOf(state)]!);
    state = parents.parentOf(state);
  }
  return { initial: parents.initialIndexOf(state), instances: instances.reverse() };
}

/** An error's message names this many of the last steps. */
const namedStepsMax = 3;

/**
 * Adds to a model's error the state in which it occurred, and the last steps of the path to it. Any other
 * error is returned as it is, and `findPath` is not called.
 */
export function locateError(error: unknown, program: Program, findPath: () => StatePath): unknown {
  if (!(error instanceof ModelError)) return error;
  const { initial, instances } = findPath();
  const where = describeEnd(instances);
  const state = entryLines(program, stateAfter(program.model.initial[initial], instances));
  return new ModelError(`${error.message}; it happened ${where}`, {
    cause: error,
    place: error.place,
    state,
  });
}

/** "after 7 steps, the last being Crash(s1), Restart(s1), Elect(s2)" */
function describeEnd(instances: readonly Instance[]): string {
  if (instances.length === 0) return "in an initial state";
  const lastCalls = instances
    .slice(-namedStepsMax)
    .map(({ action, parameters }) => showCall(action.name, parameters.map(encodeValue)));
  const noun = instances.length === 1 ? "step" : "steps";
  return `after ${instances.length} ${noun}, the last being ${lastCalls.join(", ")}`;
}

/** The state at the end of a path; undefined if it cannot be reached again. */
function stateAfter(initial: unknown, instances: readonly Instance[]): unknown {
  try {
    let state = initial;
    for (const { action, parameters } of instances) {
      if (state === undefined) break;
      state = take(action, state, parameters);
    }
    return state;
  } catch {
    // The model's first error is the one to report, with or without a state.
    return undefined;
  }
}

const lineMax = 400;

/** A state as lines: "  role[s1] = "idle"". */
function entryLines({ layout }: Program, state: unknown): readonly string[] {
  if (state === undefined) return [];
  return entriesOf(layout, state).map((entry, component) => {
    const line = `  ${layout.components[component]!.name} = ${showValue(encodeValue(entry))}`;
    return line.length > lineMax ? `${line.slice(0, lineMax)}...` : line;
  });
}
