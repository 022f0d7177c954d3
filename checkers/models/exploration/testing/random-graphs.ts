import * as fc from "fast-check";
import {
  disabled,
  opaque,
  vocabulary,
  type Fairness,
  type Model,
  type TemporalProperty,
} from "../../../../model/index.ts";

interface Place {
  at: number;
}

const { action, eventually, alwaysEventually, eventuallyAlways, leadsTo, weakFairness, strongFairness } =
  vocabulary<Place>();

/** A graph as a model: each step belongs to one of three actions, and is its parameters. */
export interface GraphPlan {
  readonly places: number;
  readonly initial: readonly number[];
  readonly steps: readonly (readonly [action: number, from: number, to: number])[];
  readonly fairness: readonly {
    readonly isStrong: boolean;
    readonly actions: readonly number[];
    /** All steps together, each place by itself, each step by itself, or only steps from even places. */
    readonly each: "all" | "from" | "step" | "even";
  }[];
  readonly operator: TemporalProperty<unknown>["operator"];
  readonly from: readonly number[];
  readonly to: readonly number[];
  /** Places from this one on are out of the model's bounds. */
  readonly bound: number;
}

const places = 6;
const place = fc.nat({ max: places - 1 });
const actionNumber = fc.nat({ max: 2 });

export const graphPlan: fc.Arbitrary<GraphPlan> = fc.record({
  places: fc.constant(places),
  initial: fc.uniqueArray(place, { minLength: 1, maxLength: 2 }),
  steps: fc.uniqueArray(fc.tuple(actionNumber, place, place), {
    maxLength: 14,
    selector: (step) => step.join(),
  }),
  fairness: fc.array(
    fc.record({
      isStrong: fc.boolean(),
      actions: fc.uniqueArray(actionNumber, { minLength: 1, maxLength: 3 }),
      each: fc.constantFrom("all" as const, "from" as const, "step" as const, "even" as const),
    }),
    { maxLength: 4 },
  ),
  operator: fc.constantFrom(
    "eventually" as const,
    "always eventually" as const,
    "eventually always" as const,
    "leads to" as const,
  ),
  from: fc.uniqueArray(place, { minLength: 1, maxLength: 2 }),
  to: fc.uniqueArray(place, { minLength: 1, maxLength: 3 }),
  bound: fc.constantFrom(places, places, places - 1, places - 2),
});

export function graphOf(plan: GraphPlan): Model<unknown> {
  const actions = [0, 1, 2].map((number) =>
    action(
      `Step${number}`,
      plan.steps.filter(([its]) => its === number).map(([, from, to]) => [from, to] as const),
      (now, next, from, to) => {
        if (now.at !== from) return disabled;
        next.at = to;
      },
    ),
  );
  const fairness = plan.fairness.map(({ isStrong, actions: numbers, each }): Fairness => {
    const fair = isStrong ? strongFairness : weakFairness;
    const its = numbers.map((number) => actions[number]!);
    if (each === "all") return fair(its);
    if (each === "from") return fair(its, (from) => from);
    if (each === "step") return fair(its, (...step) => step);
    return fair(its, (from) => (Number(from) % 2 === 0 ? 0 : undefined));
  });
  return opaque({
    name: "graph",
    parameters: {},
    identities: [],
    initial: plan.initial.map((at) => ({ at })),
    actions,
    fairness,
    ...(plan.bound < plan.places ? { constraint: (now) => now.at < plan.bound } : {}),
    temporalProperties: [guaranteeOf(plan)],
  } satisfies Model<Place>);
}

function guaranteeOf({ operator, from, to }: GraphPlan): TemporalProperty<Place> {
  const name = "Promise";
  if (operator === "leads to")
    return leadsTo(
      name,
      (now) => from.includes(now.at),
      (now) => to.includes(now.at),
    );
  const declare = {
    eventually,
    "always eventually": alwaysEventually,
    "eventually always": eventuallyAlways,
  }[operator];
  return declare(name, (now) => to.includes(now.at));
}
