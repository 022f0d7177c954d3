import { ModelError, take } from "../../../model/specification/index.ts";
import { entriesOf } from "../states/layout.ts";
import { showCall, showValue } from "../states/show-value.ts";
import { encodeValue } from "../states/value-codec.ts";
import type { Program } from "./program.ts";
import type { Instance } from "../steps/transitions.ts";
import type { ParentLinks } from "../storage/parent-links.ts";

/** A path: the number of its initial state, and its steps. */
export interface Path {
  readonly initial: number;
  readonly instances: readonly Instance[];
}

/** The path on which a state was found. */
export function pathTo(program: Program, parents: ParentLinks, lastState: number): Path {
  const instances: Instance[] = [];
  let state = lastState;
  while (!parents.isInitial(state)) {
    instances.push(program.transitions.instances[parents.instanceOf(state)]!);
    state = parents.parentOf(state);
  }
  return { initial: parents.initialIndexOf(state), instances: instances.reverse() };
}

/** Adds to a model's error the state in which it occurred, and the last steps of the path to it. */
export function locateError(error: unknown, program: Program, path: () => Path): unknown {
  if (!(error instanceof ModelError)) return error;
  const { initial, instances } = path();
  const last = instances
    .slice(-3)
    .map(({ action, parameters }) => showCall(action.name, parameters.map(encodeValue)));
  const where =
    instances.length === 0
      ? "in an initial state"
      : `after ${instances.length} step${instances.length === 1 ? "" : "s"}, the last being ${last.join(", ")}`;
  const state = entryLines(program, stateAfter(program.model.initial[initial], instances));
  return new ModelError(`${error.message}, ${where}`, { cause: error, place: error.place, state });
}

/** The state at the end of a path; undefined if it cannot be reached again. */
function stateAfter(initial: unknown, instances: readonly Instance[]): unknown {
  try {
    return instances.reduce<unknown>(
      (state, { action, parameters }) => (state === undefined ? undefined : take(action, state, parameters)),
      initial,
    );
  } catch {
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
