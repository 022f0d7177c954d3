import { describe, expect, it } from "vitest";
import type { ModelDefinition, Parameters } from "../../../model/index.ts";
import { recipeModels } from "../../../model/registry.ts";
import { buildModel, explore } from "../../models/index.ts";
import { sayings } from "./testing/models.ts";
import { exchangeIdentities } from "./testing/models-symmetry.ts";

const subjects = recipeModels.flatMap((definition) =>
  [undefined, ...Object.keys(definition.variants ?? {})].map((variant) => ({
    name: `${definition.name} ${variant ?? "recipe"}`,
    definition,
    variant,
  })),
);

/** By default, a candidate stands for election only once. */
function standingTwice({ parameters }: ModelDefinition): Parameters {
  return "candidacies" in parameters ? { candidacies: 2 } : {};
}

describe("a recipe that is correct except for its herd effect", () => {
  const herds = subjects.filter(
    ({ definition, variant }) => definition.variants?.[variant ?? ""]?.property === "NoHerd",
  );
  it.each(herds)("$name is right under failures, too", async ({ definition, variant }) => {
    const parameters = { clients: 3, "sessions-expire": 1, "connection-losses": 1, "allow-herd": true };
    const result = await explore(definition, {
      ...(variant === undefined ? {} : { variant }),
      parameters,
      symmetry: true,
      recoverability: true,
      liveness: false,
    });
    expect(result.ending).toBe("complete");
    expect(result.verdicts.filter(({ verdict }) => verdict !== "holds")).toEqual([]);
  });
});

describe("symmetry", () => {
  it.each(subjects.filter(({ definition }) => definition.name !== "double-barrier"))(
    "of $name does not tell clients apart",
    async ({ definition, variant }) => {
      const parameters = {
        clients: 3,
        "sessions-expire": 2,
        "connection-losses": 2,
        ...standingTwice(definition),
      };
      const model = buildModel(definition, { parameters, ...(variant === undefined ? {} : { variant }) });
      expect(await exchangeIdentities(model)).toBeGreaterThan(20);
    },
  );

  it.each(subjects)(
    "gives $name the same verdicts as the full state space",
    async ({ definition, variant }) => {
      const bounds = { clients: 3, "sessions-expire": 1, "connection-losses": 1 };
      const once = Object.keys(definition.parameters).filter((name) =>
        ["candidacies", "joins", "ids", "puts"].includes(name),
      );
      const parameters = { ...bounds, ...Object.fromEntries(once.map((name) => [name, 1])) };
      const said = await sayings(definition, variant, parameters, true);
      expect(said).toEqual(await sayings(definition, variant, parameters, false));
    },
  );
});

describe("the service's reductions", () => {
  it.each(subjects)("agree with the plain service on $name", async ({ definition, variant }) => {
    for (const [expiries, losses] of [
      [1, 0],
      [0, 1],
      [1, 1],
    ] as const) {
      const bounds = {
        clients: 2,
        "sessions-expire": expiries,
        "connection-losses": losses,
        ...standingTwice(definition),
      };
      const said = await sayings(definition, variant, bounds);
      expect(said).toEqual(await sayings(definition, variant, { ...bounds, unreduced: true }));
    }
  });
});
