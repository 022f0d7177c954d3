import * as fc from "fast-check";
import {
  disabled,
  opaque,
  update,
  vacuous,
  vocabulary,
  type Action,
  type Model,
  type Now,
} from "../../../../model/index.ts";

/** Models in which many paths lead to states that differ only in ghosts. Properties read the ghosts. */
interface State {
  level: number;
  value: number;
  /** Ghosts. */
  last: string;
  path: string;
}

/** States of one level that were reached by one way. */
interface Reached {
  readonly level: number;
  readonly way: number;
}

interface Way {
  readonly adds: number;
  /** Most ways set `last`, so that paths meet. One that does not keeps them apart. */
  readonly setsLast: boolean;
  readonly path: "set" | "added to" | "left";
  readonly lists: "fixed" | "dependent";
}

export interface LadderPlan {
  readonly levels: number;
  readonly ways: readonly Way[];
  /** True if the state has a second ghost, which contains the path. */
  readonly hasPath: boolean;
  readonly forbidden: Reached | null;
  readonly forbiddenStep: Reached | null;
  readonly namesAction: boolean;
  readonly seen: Reached | null;
  /** Values of 0 end here. */
  readonly constraint: number | null;
}

const levelsMax = 5;
const reached: fc.Arbitrary<Reached> = fc.record({
  level: fc.integer({ min: 1, max: levelsMax }),
  way: fc.integer({ min: 0, max: 2 }),
});
const rarely = fc.option(reached, { freq: 2 });
const wayPlan: fc.Arbitrary<Way> = fc.record({
  adds: fc.integer({ min: 0, max: 2 }),
  setsLast: fc.integer({ min: 0, max: 5 }).map((chance) => chance > 0),
  path: fc.constantFrom("set" as const, "set" as const, "added to" as const, "left" as const),
  lists: fc.constantFrom("fixed" as const, "dependent" as const),
});

/** Plans of ladders: each way leads from each level to the next. */
export const ladderPlan: fc.Arbitrary<LadderPlan> = fc.record({
  levels: fc.integer({ min: 2, max: levelsMax }),
  ways: fc.array(wayPlan, { minLength: 2, maxLength: 4 }),
  hasPath: fc.boolean(),
  forbidden: rarely,
  forbiddenStep: rarely,
  namesAction: fc.boolean(),
  seen: rarely,
  constraint: fc.option(fc.integer({ min: 1, max: levelsMax }), { freq: 2 }),
});

const { action, invariant, stepProperty, witness } = vocabulary<State>();
const append = (path: string, way: string): string => path + way;

function isAt(place: Reached | null, now: Now<State>): boolean {
  return place !== null && now.level === place.level && now.last === `Way${place.way}`;
}

/** The model of a plan. */
export function ladderOf(plan: LadderPlan): Model<unknown> {
  const { levels, ways, hasPath, forbidden, forbiddenStep, namesAction, seen, constraint } = plan;
  const actions = ways.map((way, index): Action<State> => {
    const name = `Way${index}`;
    const lists = {
      fixed: [[way.adds]] as const,
      dependent: (now: Now<State>) => (now.value === 2 ? [] : [[way.adds]]) as readonly (readonly [number])[],
    }[way.lists];
    return action(name, lists, (now, next, adds: number) => {
      if (now.level === levels) return disabled;
      next.level = now.level + 1;
      next.value = (now.value + adds) % 3;
      if (way.setsLast) next.last = name;
      if (hasPath && way.path === "set") next.path = name;
      if (hasPath && way.path === "added to") update(next, "path", append, name);
      return undefined;
    });
  });
  const mayFollow = (before: Now<State>): boolean => !isAt(forbiddenStep, before);
  return opaque<State>({
    name: "ladder",
    parameters: {},
    identities: [],
    initial: [{ level: 0, value: 0, last: "", path: "" }],
    actions,
    ghosts: hasPath ? ["last", "path"] : ["last"],
    ...(constraint === null ? {} : { constraint: (now) => now.level !== constraint || now.value !== 0 }),
    invariants: [
      invariant("Forbidden", (now) => (now.level === forbidden?.level ? !isAt(forbidden, now) : vacuous)),
    ],
    stepProperties: [
      namesAction
        ? stepProperty(
            "ForbiddenStep",
            [[1] as const],
            (before, _, one: number, taken) => taken.action === `Way${one}` || mayFollow(before),
          )
        : stepProperty("ForbiddenStep", (before, after) => after.value === before.value || mayFollow(before)),
    ],
    witnesses: [witness("Seen", (now) => isAt(seen, now))],
  });
}
