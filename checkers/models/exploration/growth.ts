import { inWords, plural } from "../../../model/plural.ts";
import { Random } from "../../../model/random.ts";
import { parameterLists, take, type Model, type Now } from "../../../model/specification/index.ts";

/*
 * Why does a search not end? Usually a number or a list has no bound. Random walks seldom stay on such a path.
 * So these walks begin again near the state that holds a variable's record, as in Go-Explore (Ecoffet et al.,
 * Nature 2021). A bounded variable soon stops breaking its record. This is a hint, and proves nothing.
 */

/** A variable that has grown far beyond the model's bounds on one path. */
export interface Growth {
  readonly variable: string;
  readonly size: number;
  readonly steps: number;
  /** The actions that have made it grow, the most frequent first. */
  readonly actions: readonly string[];
}

type State = { readonly [variable: string]: unknown };

interface Visit {
  readonly state: State;
  readonly sizes: readonly number[];
  readonly depth: number;
  readonly action?: string;
  readonly parent?: Visit;
}

/** A variable counts as growing once it has risen this often on one path, and more often than any bound. */
const rises = { min: 30, perBound: 4 };
const walkSteps = 40;
/** A record may lie in a dead end, so a walk begins up to this many steps before it. */
const backStepsMax = 30;

/** Undefined if no variable has grown so far when `isOver` returns true. */
export function findGrowth(model: Model<unknown>, isOver: () => boolean): Growth | undefined {
  const random = new Random(1);
  const variables = Object.keys(model.initial[0] as State);
  const bounds = Object.values(model.parameters).filter((value) => typeof value === "number");
  const risesMin = Math.max(rises.min, rises.perBound * Math.max(0, ...bounds));
  const visitOf = (state: unknown, parent?: Visit, action?: string): Visit => {
    const sizes = variables.map((name, at) =>
      parent !== undefined && parent.state[name] === (state as State)[name]
        ? parent.sizes[at]!
        : sizeOf((state as State)[name]),
    );
    return {
      state: state as State,
      sizes,
      ...(parent ? { depth: parent.depth + 1, parent, action: action! } : { depth: 0 }),
    };
  };
  const start = visitOf(model.initial[0]);
  const records = variables.map(() => ({ visit: start, count: 0 }));

  while (!isOver()) {
    // Half of the walks follow the variable that has risen most often.
    const best = records.reduce((one, other) => (other.count > one.count ? other : one));
    let { visit } = random.chance(0.5) ? best : random.pick(records);
    const backSteps = random.chance(0.1) ? random.below(visit.depth + 1) : random.below(backStepsMax);
    for (let back = 0; back < backSteps; back++) visit = visit.parent ?? visit;
    for (let step = 0; step < walkSteps; step++) {
      const next = randomStep(model, visit.state, random);
      if (next === undefined) break;
      visit = visitOf(next.state, visit, next.action);
      for (const [at, record] of records.entries()) {
        if (visit.sizes[at]! <= record.visit.sizes[at]!) continue;
        const actions = raisingActions(visit, at);
        records[at] = { visit, count: actions.length };
        if (actions.length >= risesMin)
          return {
            variable: variables[at]!,
            size: visit.sizes[at]!,
            steps: visit.depth,
            actions: byFrequency(actions),
          };
      }
    }
  }
  return undefined;
}

function randomStep(
  model: Model<unknown>,
  state: State,
  random: Random,
): { state: unknown; action: string } | undefined {
  const candidates = model.actions.flatMap((action) =>
    parameterLists(action, state as Now<unknown>).map((parameters) => ({ action, parameters })),
  );
  while (candidates.length > 0) {
    const { action, parameters } = candidates.splice(random.below(candidates.length), 1)[0]!;
    const next = take(action, state, parameters);
    if (next !== undefined && model.constraint?.(next as Now<unknown>) !== false)
      return { state: next, action: action.name };
  }
  return undefined;
}

/** The greatest number or length within a value. */
function sizeOf(value: unknown): number {
  if (typeof value === "number" || typeof value === "bigint") return Math.abs(Number(value));
  if (typeof value === "string") return value.length;
  if (typeof value !== "object" || value === null) return 0;
  const parts: readonly unknown[] =
    Symbol.iterator in value ? [...(value as Iterable<unknown>)] : Object.values(value);
  return parts.reduce<number>((size, part) => Math.max(size, sizeOf(part)), parts.length);
}

/** For each time that a variable has broken its record on a path: the action. */
function raisingActions(last: Visit, at: number): readonly string[] {
  const path: Visit[] = [];
  for (let visit: Visit | undefined = last; visit !== undefined; visit = visit.parent) path.push(visit);
  let record = path.pop()!.sizes[at]!;
  return path.toReversed().flatMap(({ sizes, action }) => {
    if (sizes[at]! <= record) return [];
    record = sizes[at]!;
    return action!;
  });
}

function byFrequency(actions: readonly string[]): readonly string[] {
  const countOf = (name: string): number => actions.filter((each) => each === name).length;
  return [...new Set(actions)].sort((one, other) => countOf(other) - countOf(one));
}

/** The cause, and what to do about it. */
export function describeGrowth({ variable, size, steps, actions }: Growth): string {
  const named = actions.slice(0, 3);
  return (
    `${variable} keeps growing, by the step${named.length === 1 ? "" : "s"} ${inWords(named)}: it reaches ${size} within ` +
    `${plural(steps, "step")}. So this search will probably not end; disable such a step at a bound, or add a constraint`
  );
}
