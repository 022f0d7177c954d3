import { expect, it } from "vitest";
import {
  buildModel,
  decodePath,
  departureOf,
  explore,
  propertiesOf,
  walksOf,
  type Counterexample,
  exploreHistories,
} from "../../checkers/models/index.ts";
import { exploreNaively } from "../../checkers/models/testing/index.ts";
import { checkZookeeper } from "../../checkers/histories/zookeeper/index.ts";
import { disabled, eventsOf, withProperties, type Model, type Parameters } from "../index.ts";
import { sized } from "../testing/index.ts";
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
  const { distinct, verdicts, witnesses, actions } = await explore(zabModel, {
    symmetry: true,
    liveness: sized(false, true),
  });
  expect(distinct).toBe(32_222);
  expect(verdicts.filter(({ verdict, vacuous }) => verdict !== "holds" || vacuous === true)).toEqual([]);
  // Only single steps reach this one.
  expect(witnesses.filter(({ seen }) => !seen)).toMatchObject([{ name: "LateReply" }]);
  expect(actions.filter(({ generated }) => generated === 0)).toEqual([]);
});

it("has as many states in a plain search as in the engine", async () => {
  const model = buildModel(zabModel, { parameters: { failures: 1 } });
  expect(exploreNaively(model).distinct).toBe((await explore(model)).distinct);
});

it("holds with five servers, and with three failures", { tags: "soak" }, async () => {
  for (const parameters of [
    { servers: 5, failures: 1 },
    { transactions: 3, failures: 3 },
  ]) {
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

it.each(ofProtocol.filter(([name]) => sized(name === "own-history" || name === "silent-commits", true)))(
  "%s ends as it is listed, departs from ZAB at a marked step, and shows its harm in its history",
  async (variant, { property: breaks }) => {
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

it.each(ofProtocol)(
  "%s ends the same without the reduction",
  { tags: "soak" },
  async (variant, { property: breaks }) => {
    const options = { variant, parameters: { unreduced: true }, symmetry: true };
    expect((await explore(zabModel, options)).counterexample?.property).toBe(breaks);
  },
);

/** A variant as a user's mistake: with the default bounds, and with all properties of ZAB. */
function asMistake(variant: string, parameters: Parameters = {}): Model<unknown> {
  const right = buildModel(zabModel, { parameters });
  return { ...right, actions: zabModel.build(right.parameters, variant).actions };
}

const harmful = ofProtocol.filter(([, { property: breaks }]) => breaks !== undefined);

it.each(harmful.filter(([, { parameters }]) => parameters?.["servers"] === undefined))(
  "the default bounds refute %s, and the path reaches the harm",
  { tags: "soak" },
  async (variant) => {
    const { counterexample } = await explore(asMistake(variant), { symmetry: true });
    expect(counterexample).not.toBeNull();
    expect(counterexample!.property).not.toBe("Durability");
  },
);

it("finds a lost write from the lemma, even if the bounds have no failure", async () => {
  const model = asMistake("early-commit", { failures: 0, transactions: 1 });
  const { verdicts, counterexample } = await explore(model, { symmetry: true });
  expect(verdicts.filter(({ verdict }) => verdict === "violated")).toMatchObject([
    { name: "PrimaryIntegrity" },
    { name: "Durability" },
  ]);
  expect(violatedIn(model, counterexample!)).toContain("acknowledged-writes");
});

const harmingData = harmful.filter(([, { property: breaks }]) =>
  guarantees.some(({ name }) => name === breaks),
);

/** One read within the variant's own bounds is not enough for these. */
const widerBounds: { readonly [variant: string]: Parameters } = {
  // An unanswered write is missing, and then returns. It takes two reads to see both.
  "highest-zxid": { reads: 2, transactions: 1 },
  // The wrong server seems to be behind, so it refuses the client unless that has lost its reply.
  "reversed-history": { failures: 1 },
};

it.each(harmingData)("histories alone refute %s", { tags: "soak" }, async (variant) => {
  const model = withProperties(
    buildModel(zabModel, { variant, parameters: { reads: 1, ...widerBounds[variant] } }),
    () => false,
  );
  const { examples } = await exploreHistories(model, { symmetry: true, seeksAnomalies: false });
  expect(examples).toMatchObject([{ kind: "violation" }]);
});

it("has a variant that breaks each property", async () => {
  const right = buildModel(zabModel, { parameters: { servers: 4 } });
  const harms = Object.values(variants).map(({ property }) => property);
  // These are causes, and no variant stops before the harm.
  expect(propertiesOf(right).filter((name) => !harms.includes(name))).toEqual([
    "OneLeaderPerEpoch",
    "Durability",
    "StableLeader",
  ]);
  const { actions } = buildModel(zabModel, { variant: "half-quorum" });
  const model = withProperties({ ...right, actions }, (name) => name === "OneLeaderPerEpoch");
  expect((await explore(model, { symmetry: true })).counterexample?.property).toBe("OneLeaderPerEpoch");
});

it("refutes servers that leave their leader without a failure, instead of searching forever", async () => {
  const right = buildModel(zabModel, {});
  const crash = right.actions.find(({ name }) => name === "Crash")!;
  const effect: typeof crash.effect = (now, next, ...parameters) => {
    if (crash.effect(now, next, ...parameters) === disabled) return disabled;
    Object.assign(next as object, { failures: 0 });
  };
  const actions = right.actions.map((action) => (action === crash ? { ...crash, effect } : action));
  expect((await explore({ ...right, actions })).counterexample?.property).toBe("StableLeader");
});
