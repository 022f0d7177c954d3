import {
  disabled,
  projecting,
  take,
  type Action,
  type Model,
  type Value,
} from "../../../model/specification/index.ts";
import { attempt } from "./attempt.ts";
import type { SampledStep } from "./equal-values.ts";
import { ListViews, plainCopy } from "./list-views.ts";
import type { Show } from "./state-view.ts";

/** A condition that reads a split list as a whole gets slower with each element. Many lists would make rows too wide. */
const lengthMax = 10;
const listsMax = 16;
/** A list is split if the steps that use it read, on average, at most this many elements and this share of them. */
const elementsMax = 2;
const shareMax = 2 / 3;

type State = { readonly [variable: string]: Value };

/** The variables that can be stored element by element (see `SplitList`): those that begin as short lists. */
export function splittableLists({ initial, ghosts = [], stepProperties = [] }: Model<unknown>): string[] {
  // Step properties cannot read split lists. They mostly compare whole lists, so splitting would gain nothing.
  if (stepProperties.length > 0) return [];
  // Ghosts are mostly changed with `update`, and an action that calls it counts as reading whole lists.
  if (ghosts.length > 0) return [];
  return Object.entries(initial[0] as State)
    .filter(([, value]) => Array.isArray(value) && value.length >= 2 && value.length <= lengthMax)
    .slice(0, listsMax)
    .map(([name]) => name);
}

/** The lists that are worth splitting, because the steps of a sample usually read only one or two of their elements. */
export function listsToSplit(model: Model<unknown>, sample: readonly SampledStep[]): string[] {
  const names = splittableLists(model);
  if (names.length === 0) return [];
  const used = sample.map((step) => elementsRead(step, names));
  return names.filter((name) => {
    const counts = used.flatMap((each) => each.get(name) ?? []);
    const average = counts.reduce((sum, count) => sum + count, 0) / counts.length;
    const { length } = (model.initial[0] as State)[name] as readonly Value[];
    return average <= Math.min(elementsMax, shareMax * length);
  });
}

/** For each of these lists that a step reads or changes: how many elements it reads. */
function elementsRead(
  { action, state, parameters }: SampledStep,
  names: readonly string[],
): Map<string, number> {
  const now = { ...(state as State) };
  const read = new Map(names.map((name) => [name, new Set<number>()]));
  for (const [name, positions] of read) {
    const list = now[name];
    if (Array.isArray(list)) now[name] = new ListViews((at) => positions.add(at)).of(list, [...list.keys()]);
  }
  // `project` saves more than splitting would, but only on a list that is not split. So it counts as reading all elements.
  const value = (name: string, show: Show, more: readonly Value[]): Value =>
    show(plainCopy(now[name]!), ...more);
  Object.defineProperty(now, projecting, { value });
  const counts = new Map<string, number>();
  const effect: Action<State>["effect"] = (_, next) => {
    action.effect(now as never, next, ...parameters);
    for (const [name, { size }] of read) if (size > 0 || next[name] !== now[name]) counts.set(name, size);
    return disabled;
  };
  try {
    attempt(action.name, action.effect, () => take({ ...action, effect } as Action<State>, now, parameters));
  } catch {
    // The step succeeded in the sample, so the model is not deterministic. The exploration will say so.
  }
  return counts;
}
