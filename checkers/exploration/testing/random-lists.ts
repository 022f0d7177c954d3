import { inspect } from "node:util";
import fc from "fast-check";
import {
  disabled,
  equal,
  opaque,
  project,
  servers,
  setOf,
  update,
  vocabulary,
  type FiniteSet,
  type Model,
  type Now,
  type Server,
} from "../../../model/index.ts";

type List = readonly number[];

/** The engine splits `left`, `right` and `owners`. The other variables are places to which a list can escape. */
interface State {
  left: List;
  right: List;
  owners: readonly (Server | null)[];
  copy: List;
  box: { readonly list: List } | null;
  sets: FiniteSet<{ readonly list: List }>;
  sum: number;
}

const { action, invariant, witness } = vocabulary<State>();
const two = servers(2, { symmetric: true });
const other = (bit: number | undefined): number => (bit === 1 ? 0 : 1);
const firstOf = (list: List): number => list[0] ?? 0;
const boxed = (_: unknown, list: List): State["box"] => ({ list });
const mirrored = (list: List): List => list.toReversed();

/** Ways to look at lists; `i` is 0 or 1. */
const questions: Record<string, (now: Now<State>, i: number) => boolean> = {
  element: ({ left }, i) => left[i] === 0,
  last: ({ right }) => right.at(-1) !== 1,
  beyond: ({ left }) => left[3] === undefined,
  length: ({ left }) => left.length === 3,
  indirect: ({ left, right }, i) => right[left[i] ?? 0] === 0,
  includes: ({ left }) => left.includes(0),
  borrowed: ({ left }) => Array.prototype.includes.call(left, 1),
  spread: ({ right }) => [...right][1] === 0,
  values: ({ left }) => Object.values(left)[2] === 0,
  inspected: ({ left }) => inspect(left) !== "[ 1, 1, 0 ]",
  json: ({ left }) => JSON.stringify(left) !== "[1,1,0]",
  clone: ({ left, right }, i) => right[i] === 0 && structuredClone(left)[1] === 0,
  equal: ({ left, right }) => !equal(left, right),
  derived: ({ left }, i) => left.with(i, 1)[1 - i] === 0,
  member: ({ left, sets }) => !sets.has({ list: left }),
  projected: (now) => project(now, "left", firstOf) === 0,
  owned: ({ owners }, i) => owners[i] === null,
  sum: ({ sum }) => sum === 0,
};

/** Ways to change them. Lists keep at least two elements. */
const changes: Record<string, (now: Now<State>, next: State, i: number, server: Server) => unknown> = {
  flip: ({ left }, next, i) => (next.left = left.with(i, other(left[i]))),
  blind: ({ right }, next, i) => (next.right = right.with(i, 1)),
  negative: ({ left }, next, i) => (next.left = left.with(i - 2, 1)),
  twice: ({ right }, next, i) => (next.right = right.with(i, 1).with(1 - i, 0)),
  draft: (_, next, i) => (next.left = next.left.with(i, other(next.left[1 - i]))),
  restore: ({ left }, next) => (next.left = left),
  reset: (_, next) => (next.left = [0, 0, 0]),
  across: ({ left }, next, i) => (next.right = left.with(i, 0)),
  swap: ({ left, right }, next) => ([next.left, next.right] = [right, left]),
  map: ({ left }, next, i) => (next.left = left.map((bit, at) => (at === i ? 1 : bit))),
  afterwards: ({ right }, next, i) => {
    const copy = [...right];
    next.right = copy;
    copy[i] = other(copy[i]);
  },
  edit: ({ left }, next, i) => {
    const copy = left.with(i, 0);
    next.left = copy;
    Reflect.set(copy, 1 - i, 1);
  },
  pop: ({ right }, next, i) => {
    const copy = right.with(i, 1);
    copy.pop();
    copy.push(0);
    next.right = copy.with(0, i);
  },
  rotate: ({ left }, next) => {
    const copy = left.with(0, 1);
    copy.push(copy.shift()!);
    next.left = copy;
  },
  argument: ({ left }, next) => update(next, "box", boxed, left),
  shorten: ({ left }, next) => (next.left = left.slice(-2)),
  lengthen: ({ left }, next) => (next.left = [...left, 0].slice(-4)),
  replace: (_, next) => (next.left = [1, 0]),
  update: (_, next) => update(next, "left", mirrored),
  later: ({ left }, next, i) => update(next, "sum", (sum) => (sum + left[i]!) % 2),
  copy: ({ left }, next, i) => (next.copy = left.with(i, 0)),
  box: ({ left }, next) => (next.box = { list: left }),
  unbox: ({ box }, next) => (next.left = structuredClone(box)?.list.with(0, 1) ?? [0, 0, 1]),
  collect: ({ right }, next) => (next.sets = setOf({ list: right })),
  take: ({ sets }, next) => (next.right = structuredClone([...sets])[0]?.list ?? [0, 1, 0]),
  own: ({ owners }, next, i, server) => (next.owners = owners.with(i, server)),
};

export interface ListPlan {
  readonly actions: readonly {
    readonly guard: string | null;
    readonly changes: readonly string[];
    readonly isDependent: boolean;
  }[];
  /** An invariant says that not all of these are false. */
  readonly required: readonly string[];
  readonly wanted: string;
  readonly constraint: string | null;
  readonly beginsShort: boolean;
}

const question = fc.constantFrom(...Object.keys(questions));
const change = fc.constantFrom(...Object.keys(changes));

/** Plans of small models whose lists are split, and which use them in all sorts of ways. */
export const listPlan: fc.Arbitrary<ListPlan> = fc.record({
  actions: fc.array(
    fc.record({
      guard: fc.option(question, { freq: 2 }),
      changes: fc.array(change, { minLength: 1, maxLength: 2 }),
      isDependent: fc.boolean(),
    }),
    { minLength: 2, maxLength: 4 },
  ),
  required: fc.array(question, { minLength: 3, maxLength: 5 }),
  wanted: question,
  constraint: fc.option(question, { freq: 2 }),
  beginsShort: fc.boolean(),
});

/** Its many steps read one element of each list. They outweigh the other actions when the engine chooses what to split. */
const Look = action(
  "Look",
  Array.from({ length: 20 }, (_, i) => [i]),
  ({ left, right, owners }) => void [left[0], right[0], owners[0]],
);

/** The model of a plan. */
export function listModelOf(plan: ListPlan): Model<unknown> {
  const ask = (name: string, now: Now<State>, i: number): boolean => questions[name]!(now, i);
  const lists = two.members.flatMap((server) => [0, 1].map((i) => [i, server] as const));
  const actions = plan.actions.map(({ guard, changes: names, isDependent }, index) => {
    const parameters = isDependent ? ({ right }: Now<State>) => lists.filter(([i]) => right[i] === 0) : lists;
    return action(`Action${index}`, parameters, (now, next, i, server) => {
      if (guard !== null && !ask(guard, now, i)) return disabled;
      for (const name of names) changes[name]!(now, next, i, server);
    });
  });
  const first: State = {
    left: [0, 0, 0],
    right: [0, 0, 1],
    owners: [null, null],
    copy: [],
    box: null,
    sets: setOf(),
    sum: 0,
  };
  const { required, wanted, constraint } = plan;
  return opaque<State>({
    name: "random-lists",
    parameters: {},
    identities: [two],
    initial: plan.beginsShort ? [first, { ...first, left: [0, 1] }] : [first],
    actions: [Look, ...actions],
    ...(constraint === null ? {} : { constraint: (now) => now.left[1] === 0 || ask(constraint, now, 0) }),
    invariants: [
      invariant(
        "Required",
        [[0], [1]],
        (now, i) =>
          now.left[0] !== now.right[1] || now.left[i] === 0 || required.some((name) => ask(name, now, i)),
      ),
    ],
    witnesses: [witness("Wanted", (now) => ask(wanted, now, 1))],
  });
}
