import { expect, it } from "vitest";
import {
  buildModel,
  decodePath,
  departureOf,
  explore,
  propertiesOf,
  walksOf,
  type Counterexample,
} from "../../checkers/exploration/index.ts";
import { exploreNaively } from "../../checkers/exploration/testing/slow-twin.ts";
import { checkZookeeper } from "../../checkers/zookeeper/index.ts";
import { eventsOf, withProperties, type Model } from "../index.ts";
import { largeTest, sampled, sized } from "../testing/index.ts";
import { zabModel } from "./index.ts";
import { guarantees } from "./properties.ts";
import { variants } from "./variants.ts";

/** The guarantees that the checker of real runs finds violated in the history of a path. */
function violatedIn(model: Model<unknown>, path: Counterexample): readonly string[] {
  const { states, taken } = decodePath(path);
  const verdicts = checkZookeeper(eventsOf(model.pathHistory!.of(states, taken)));
  return verdicts.filter(({ verdict }) => verdict === "violated").map(({ name }) => name);
}

it("keeps and exercises every property within its default bounds", async () => {
  const { distinct, verdicts, witnesses, actions } = await explore(zabModel, { symmetry: true });
  expect(distinct).toBe(2928);
  expect(verdicts.filter(({ verdict, vacuous }) => verdict !== "holds" || vacuous === true)).toEqual([]);
  expect(witnesses.filter(({ seen }) => !seen)).toEqual([]);
  expect(actions.filter(({ generated }) => generated === 0)).toEqual([]);
});

largeTest("has as many states in a plain search as in the engine", async () => {
  expect(exploreNaively(buildModel(zabModel, {})).distinct).toBe((await explore(zabModel)).distinct);
});

largeTest("holds with five servers, and with three failures", async () => {
  for (const parameters of [{ servers: 5 }, { transactions: 3, failures: 3 }]) {
    const { verdicts } = await explore(zabModel, {
      parameters,
      symmetry: true,
      liveness: false,
      recoverability: true,
    });
    expect(verdicts.filter(({ verdict }) => verdict !== "holds")).toEqual([]);
  }
});

it("gives histories in which the checker of real runs finds nothing wrong", () => {
  const model = buildModel(zabModel, { parameters: { transactions: 4, failures: 2 } });
  const walks = walksOf(model, { count: sized(2, 100), seed: 1, depthMax: 40 });
  expect(walks.flatMap((walk) => violatedIn(model, walk))).toEqual([]);
});

const ofProtocol = Object.entries(variants).filter(([, { rules, steps }]) => (rules ?? steps) !== undefined);

it.each(sampled(ofProtocol, ([name]) => name === "own-history" || name === "silent-commits"))(
  "%s ends as it is listed, departs from ZAB at a marked step, and shows its harm in its history",
  async (variant, { breaks }) => {
    const model = buildModel(zabModel, { variant });
    const { counterexample } = await explore(model, { symmetry: true });
    expect(counterexample?.property).toBe(breaks);
    if (counterexample === null) return;
    const { step } = departureOf(model, counterexample)!;
    expect(step).toBeGreaterThanOrEqual(1);
    expect(step).toBeLessThanOrEqual(counterexample.steps.length);
    // The new leader picks its history in this step.
    if (variant === "own-history") expect(step).toBe(10);
    const harmsData = guarantees.some(({ name }) => name === breaks);
    expect(violatedIn(model, counterexample).length > 0).toBe(harmsData);
  },
);

it.each(sampled(ofProtocol, ([name]) => name === "corrupted-proposal"))(
  "%s ends the same without merged steps",
  async (variant, { breaks }) => {
    const options = { variant, parameters: { merge: false }, symmetry: true };
    expect((await explore(zabModel, options)).counterexample?.property).toBe(breaks);
  },
);

it("has a variant that breaks each property", async () => {
  const right = buildModel(zabModel, { parameters: { servers: 4 } });
  const harms = Object.values(variants).map(({ breaks }) => breaks);
  // Two leaders are a cause, and no variant stops before the harm.
  expect(propertiesOf(right).filter((name) => !harms.includes(name))).toEqual(["OneLeaderPerEpoch"]);
  const { actions } = buildModel(zabModel, { variant: "half-quorum" });
  const model = withProperties({ ...right, actions }, (name) => name === "OneLeaderPerEpoch");
  expect((await explore(model, { symmetry: true })).counterexample?.property).toBe("OneLeaderPerEpoch");
});
