import { describe, expect, it } from "vitest";
import { sized } from "../../../model/testing/index.ts";
import {
  configurationModel,
  doubleBarrierModel,
  leaderElectionModel,
  lockModel,
  membershipModel,
  queueModel,
  readWriteLockModel,
  uniqueIdsModel,
} from "../../../model/recipes/index.ts";
import { greatest, isMeasuring, type ModelDefinition, type Parameters } from "../../../model/index.ts";
import { recipeModels } from "../../../model/registry.ts";
import { buildModel, explore } from "../../models/index.ts";
import { sayings } from "./testing/models.ts";

/** Every mistake, and the states of its shortest counterexample within the variant's own bounds. */
const mistakes: readonly (readonly [ModelDefinition, string, number])[] = [
  [leaderElectionModel, "no-protection", 3],
  [leaderElectionModel, "never-resigns", 9],
  [leaderElectionModel, "watch-leader", 15],
  [leaderElectionModel, "watch-parent", 10],
  [leaderElectionModel, "single-node", 12],
  [leaderElectionModel, "lead-when-notified", 14],
  [leaderElectionModel, "lost-wake-up", 8],
  [leaderElectionModel, "no-fencing", 11],
  [leaderElectionModel, "asks-before-it-writes", 12],
  [leaderElectionModel, "guid-of-closing-session", 10],
  [leaderElectionModel, "keeps-leadership", 11],
  [leaderElectionModel, "takes-leadership-back", 11],
  [leaderElectionModel, "lock-in-memory", 3],
  [leaderElectionModel, "lock-kept-by-the-dead", 5],
  [lockModel, "fixed-path", 10],
  [lockModel, "fixed-path-never-held", 10],
  [lockModel, "watch-all", 14],
  [lockModel, "lost-wake-up", 10],
  [lockModel, "never-released", 8],
  [readWriteLockModel, "readers-watch-all", 14],
  [readWriteLockModel, "writers-ignore-readers", 7],
  [readWriteLockModel, "lost-wake-up", 10],
  [readWriteLockModel, "never-released", 8],
  [queueModel, "ephemeral-elements", 4],
  [queueModel, "careless", 11],
  [queueModel, "last-first", 13],
  [queueModel, "exactly-once-by-deletion", 8],
  [queueModel, "exactly-once-by-processing", 10],
  [doubleBarrierModel, "leaves-early", 11],
  [doubleBarrierModel, "enters-early", 4],
  [doubleBarrierModel, "watches-nothing", 5],
  [doubleBarrierModel, "joins-too-late", 17],
  [doubleBarrierModel, "works-on", 16],
  [configurationModel, "unanswered-write", 3],
  [configurationModel, "watch-after-read", 9],
  [configurationModel, "watch-lost-with-session", 9],
  [membershipModel, "unanswered-join", 3],
  [membershipModel, "watch-after-read", 6],
  [membershipModel, "persistent-members", 6],
  [uniqueIdsModel, "read-then-write", 7],
];

/**
 * Correct recipes, within bounds that take a second or two. See
 * harness/testing/package/shipped-models.soak.test.ts for the default bounds.
 */
const right: readonly (readonly [ModelDefinition, string | undefined, Parameters])[] = [
  [
    leaderElectionModel,
    undefined,
    { clients: 2, "sessions-expire": 2, "connection-losses": 1, candidacies: 2 },
  ],
  [lockModel, undefined, {}],
  [readWriteLockModel, undefined, { "connection-losses": 0 }],
  [doubleBarrierModel, undefined, { clients: 2 }],
  [configurationModel, undefined, {}],
  [membershipModel, undefined, { joins: 1 }],
];

/** Correct recipes with a herd effect, and how many of three clients they wake. */
const herds: readonly (readonly [ModelDefinition, string, number])[] = [
  [leaderElectionModel, "watch-leader", 2],
  [leaderElectionModel, "watch-parent", 3],
  [leaderElectionModel, "single-node", 2],
  [lockModel, "watch-all", 2],
  [readWriteLockModel, "readers-watch-all", 2],
];

describe("a recipe", () => {
  it.each(
    right
      .filter(([definition]) => sized([configurationModel, membershipModel].includes(definition), true))
      .map(([definition, variant, parameters]) => ({
        name: definition.name,
        definition,
        variant,
        parameters,
      })),
  )(
    "$name $variant keeps its guarantees, each of them exercised: $parameters",
    async ({ definition, variant, parameters }) => {
      const result = await explore(definition, {
        parameters,
        ...(variant === undefined ? {} : { variant }),
        symmetry: true,
      });
      expect(result.ending).toBe("complete");
      expect(result.verdicts.filter(({ verdict, vacuous }) => verdict !== "holds" || vacuous)).toEqual([]);
      expect(result.notChecked).toEqual([]);
      const { measures = [] } = buildModel(definition, { parameters });
      const unseen = result.witnesses.filter(({ name, seen }) => !seen && !isMeasuring(measures, name));
      expect(unseen.map(({ name }) => name)).toEqual([]);
      expect(measures.map((measure) => greatest(measure, result.witnesses))).toEqual(measures.map(() => 1));
    },
  );

  it.each(
    herds
      .filter(([, variant]) => sized(variant === "single-node", true))
      .map(([definition, variant, woken]) => ({
        name: definition.name,
        definition,
        variant,
        woken,
      })),
  )(
    "$name $variant is right, and one departure wakes $woken of three clients",
    async ({ definition, variant, woken }) => {
      const parameters = { "allow-herd": true };
      const result = await explore(definition, { parameters, variant, symmetry: true, liveness: false });
      expect(result.ending).toBe("complete");
      expect(result.verdicts.filter(({ verdict }) => verdict !== "holds")).toEqual([]);
      const { measures = [] } = buildModel(definition, { parameters, variant });
      expect(measures.map((measure) => greatest(measure, result.witnesses))).toEqual([woken]);
    },
  );
});

describe("a client that waits", () => {
  const waiting = [lockModel, readWriteLockModel, leaderElectionModel].map((definition) => ({
    name: definition.name,
    definition,
  }));
  it.each(waiting.filter(({ definition }) => sized(definition === leaderElectionModel, true)))(
    "gets its turn in $name, under failures, too",
    async ({ definition }) => {
      const parameters = { clients: 2, "sessions-expire": 1, "connection-losses": 1 };
      const options = { parameters, symmetry: true, liveness: true };
      const name = definition === leaderElectionModel ? "EveryCandidateLeads" : "WhoWaitsHolds";
      const { verdicts } = await explore(definition, { ...options, properties: [name] });
      expect(verdicts).toMatchObject([{ name, verdict: "holds" }]);
      expect(verdicts[0]?.vacuous).not.toBe(true);
      const broken = await explore(definition, { ...options, variant: "lost-wake-up", properties: [name] });
      expect(broken.verdicts).toMatchObject([{ name, verdict: "violated" }]);
    },
  );
});

describe("the service's reductions", () => {
  it.each(
    recipeModels.map((definition) => ({
      name: definition.name,
      definition,
    })),
  )("agree with the plain service on $name", async ({ definition }) => {
    for (const [expiries, losses] of [
      [1, 0],
      [0, 1],
    ] as const) {
      const bounds = { clients: 2, "sessions-expire": expiries, "connection-losses": losses };
      const said = await sayings(definition, undefined, bounds);
      expect(said).toEqual(await sayings(definition, undefined, { ...bounds, unreduced: true }));
    }
  });
});

describe("a mistake in a recipe", () => {
  // The gate takes the last mistake of each recipe.
  it.each(
    mistakes
      .filter(([definition], at) => sized(mistakes[at + 1]?.[0] !== definition, true))
      .map(([definition, variant, states]) => ({ name: definition.name, definition, variant, states })),
  )("$name $variant is found in $states states", async ({ definition, variant, states }) => {
    // A mistake that makes the goal unreachable breaks the temporal property, too.
    const liveness = variant.startsWith("never-re");
    const { verdicts, counterexample } = await explore(definition, { variant, symmetry: true, liveness });
    const violated = verdicts.filter(({ verdict }) => verdict === "violated");
    expect(violated.map(({ name }) => name)).toEqual([definition.variants?.[variant]?.property]);
    expect(counterexample?.length).toBe(states);
  });

  it("is known for every property of every recipe", () => {
    for (const definition of recipeModels) {
      const model = definition.build(
        Object.fromEntries(Object.entries(definition.parameters).map(([name, each]) => [name, each.default])),
      );
      const properties = [
        ...(model.invariants ?? []),
        ...(model.stepProperties ?? []),
        ...(model.recoverable ?? []),
        ...(model.temporalProperties ?? []),
      ];
      const broken = Object.values(definition.variants ?? {}).map(({ property }) => property);
      // Their mistakes are no variants: see mistakes.slow.test.ts and answers.slow.test.ts of the models.
      broken.push("NobodyGivesUp", "NobodyHangs", "EveryCallReturns", "NoCommandIgnored", "QueueDrains");
      expect([
        definition.name,
        properties.map(({ name }) => name).filter((name) => !broken.includes(name)),
      ]).toEqual([definition.name, []]);
    }
  });
});
