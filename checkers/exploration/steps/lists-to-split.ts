import { Random } from "../../../model/random.ts";
import {
  canonical,
  draft,
  freeze,
  parameterLists,
  take,
  type Action,
  type Model,
  type Now,
  type Value,
} from "../../../model/specification/index.ts";
import { isEnding } from "../../running-calls.ts";
import { attempt } from "./attempt.ts";
import { listView } from "./list-views.ts";

/** Longer lists would make rows too wide. So would too many lists. */
const lengthMax = 16;
const listsMax = 16;
/** The size of the sample: calls in all, and parameter lists of one action in one state. */
const callsMax = 500;
const callsPerAction = 20;
/** A state counts as one call for this many characters of its text. */
const charactersPerCall = 100;
/** A list is split if the steps that use it read, on average, at most this many elements and this share of them. */
const elementsMax = 2;
const shareMax = 2 / 3;

type State = { readonly [variable: string]: Value };

/** A list that could be split, and what the steps of the sample have read of it. */
interface Candidate {
  readonly name: string;
  readonly length: number;
  steps: number;
  elements: number;
}

/**
 * The variables that should be stored element by element (see `SplitList`): short lists of which a step usually reads only one or
 * two elements. It takes a short random walk to find out. The choice affects only the speed, never a result.
 */
export function listsToSplit(model: Model<unknown>): string[] {
  const candidates = Object.entries(model.initial[0] as State)
    .map(([name, value]) => ({
      name,
      length: Array.isArray(value) ? value.length : 0,
      steps: 0,
      elements: 0,
    }))
    // Actions change ghosts without reading them, which needs a single component.
    .filter(
      ({ name, length }) => length >= 2 && length <= lengthMax && !model.ghosts?.includes(name as never),
    );
  if (candidates.length === 0) return [];
  try {
    walk(model, candidates);
  } catch {
    // The exploration meets the same error if it is reachable, and can say more about it.
  }
  return candidates
    .filter(({ length, steps, elements }) => elements / steps <= Math.min(elementsMax, shareMax * length))
    .slice(0, listsMax)
    .map(({ name }) => name);
}

function walk(model: Model<unknown>, candidates: readonly Candidate[]): void {
  const random = new Random(0);
  const pick = <T>(all: readonly T[]): T => all[random.below(all.length)]!;
  let next: readonly unknown[] = [];
  for (let calls = 0; calls < callsMax && !isEnding();) {
    const state = freeze(pick(next.length > 0 ? next : model.initial) as State);
    calls += 1 + canonical(state).length / charactersPerCall;
    next = (isExpanded(model, state) ? model.actions : []).flatMap((action) =>
      attempt(action.name, action.effect, () => {
        const all = parameterLists(action, state as Now<unknown>);
        const lists =
          all.length <= callsPerAction ? all : Array.from({ length: callsPerAction }, () => pick(all));
        calls += lists.length;
        return lists.flatMap((parameters) => countedStep(action, state, parameters, candidates) ?? []);
      }),
    );
  }
}

/** False if the exploration would not continue from a state. The model's functions may not even end there. */
function isExpanded({ constraint, invariants = [] }: Model<unknown>, state: State): boolean {
  const now = state as Now<unknown>;
  return (
    attempt("the constraint", constraint, () => constraint?.(now) !== false) &&
    invariants.every(({ name, holds, parameters }) =>
      attempt(name, holds, () => parameters.every((list) => holds(now, ...list) !== false)),
    )
  );
}

/** Takes a step, and counts the elements that it reads. Returns undefined if it is not enabled. */
function countedStep(
  action: Action<unknown>,
  state: State,
  parameters: readonly Value[],
  candidates: readonly Candidate[],
): unknown {
  const next = take(action as Action<State>, state, parameters);
  if (next === undefined) return undefined;
  const viewed = { ...state };
  const read = candidates.map(({ name }) => {
    const [list, positions] = [state[name], new Set<number>()];
    if (Array.isArray(list)) viewed[name] = listView([...list], [...list.keys()], (at) => positions.add(at));
    return positions;
  });
  action.effect(viewed as Now<unknown>, draft(viewed), ...parameters);
  for (const [i, { size }] of read.entries()) {
    const candidate = candidates[i]!;
    if (size > 0 || next[candidate.name] !== state[candidate.name]) candidate.steps++;
    candidate.elements += size;
  }
  return next;
}
