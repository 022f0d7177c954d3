import { expect, test } from "vitest";
import { models } from "../../../model/registry.ts";
import {
  canonical,
  disabled,
  opaque,
  stateKey,
  successors,
  vocabulary,
  type Model,
} from "../../../model/specification/index.ts";
import { sized } from "../../../model/testing/index.ts";
import { buildModel } from "./explore.ts";
import { departureOf } from "./findings/departures.ts";
import { seekDeparture } from "./seek-departure.ts";

/** The slow twin: the fewest steps to a state in which the two models have different successors. */
function stepsToDeparture(variant: Model<unknown>): number | undefined {
  const stepsOf = (model: Model<unknown>, state: unknown): string =>
    successors(model, state)
      .map((step) => `${step.action} ${canonical(step.parameters)} ${stateKey(step.state)}`)
      .toSorted()
      .join("\n");
  const original = variant.original!();
  const seen = new Set<string>();
  for (let level = variant.initial, steps = 0; level.length > 0; steps++) {
    if (level.some((state) => stepsOf(variant, state) !== stepsOf(original, state))) return steps;
    const next = level.flatMap((state) => successors(variant, state).map((step) => step.state));
    level = next.filter((state) => !seen.has(stateKey(state)) && seen.add(stateKey(state)));
  }
  return undefined;
}

const small = { servers: 2, transactions: 1, clients: 2 };
const rows = models
  .filter(({ variability }) => variability !== undefined)
  .flatMap((definition) => Object.keys(definition.variants!).map((name) => [definition.name, name] as const));
// Another result, a step more, a step less, a ghost, and no departure at all.
const inGate = ["no-protection", "asks-before-it-writes", "never-resigns", "old-snapshot", "stale-read"];

test.each(rows.filter(([, variant]) => sized(inGate.includes(variant), true)))(
  "the departure of %s %s is as near as plain execution says",
  async (name, variant) => {
    const definition = models.find((each) => each.name === name)!;
    const parameters = Object.fromEntries(
      Object.entries(small).filter(([key]) => key in definition.parameters),
    );
    const model = buildModel(definition, { variant, parameters });
    const search = await seekDeparture(model, { symmetry: true });
    const steps = stepsToDeparture(model);
    if (steps === undefined) return expect(search).toEqual({ ending: "complete" });

    if (!("path" in search)) throw new Error("no departure was found");
    const { path } = search;
    // The path has the step that differs, unless only the original can take it.
    const { step, sentence } = departureOf(model, path)!;
    expect(step).toBe(path.steps.length);
    expect(step).toBe(sentence.includes("could come next") ? steps : steps + 1);
  },
);

test("a step that returns `disabled` departs, even if it has written what the original writes", async () => {
  const counter = (result: typeof disabled | undefined): Model<unknown> =>
    opaque({
      name: "counter",
      parameters: {},
      identities: [],
      initial: [{ count: 0 }],
      actions: [
        vocabulary<{ count: number }>().action("Set", [[]], (_, next) => {
          next.count = 1;
          return result;
        }),
      ],
    });
  const variant = { ...counter(disabled), original: () => counter(undefined) };
  expect(await seekDeparture(variant, {})).toMatchObject({ path: { steps: [] } });
});
