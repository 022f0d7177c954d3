import { expect, test } from "vitest";
import { buildModel, type ExplorationOptions } from "../../../checkers/models/index.ts";
import { type ModelDefinition, type Parameters, opaque, vacuous, vocabulary } from "../../../model/index.ts";
import { models } from "../../../model/registry.ts";
import { namesIn, searchesOf } from "./searches.ts";
import { exploreSelected } from "./selection.ts";

const { action, invariant, witness } = vocabulary<{ count: number }>();
const flag = { kind: "flag", summary: "", default: false } as const;

/** It counts to 3. Each flag takes a property away, and each variant skips a number. */
const counter: ModelDefinition = {
  kind: "model",
  name: "counter",
  summary: "",
  parameters: { drops: flag, declares: { ...flag, leavesOut: ["Restarts"] }, moves: flag, idle: flag },
  variants: { "skips-1": { summary: "" }, "skips-2": { summary: "" } },
  furtherSearches: ({ moves }) => (moves ? [{ parameters: { moves: false }, isSafetyOnly: true }] : []),
  build: ({ drops, declares, moves, idle }, variant) =>
    opaque({
      name: "counter",
      parameters: {},
      identities: [],
      initial: [{ count: 0 }],
      actions: [
        action("Count", [[]], (now, next) => {
          next.count = (now.count + (variant === `skips-${now.count + 1}` ? 2 : 1)) % 4;
        }),
      ],
      invariants: [invariant("Small", ({ count }) => (idle ? vacuous : count < 4))],
      recoverable: drops || declares || moves ? [] : [{ name: "Restarts", to: ({ count }) => count === 0 }],
      witnesses: [
        witness("One", ({ count }) => count === 1),
        witness({ name: "Two", isOptional: true }, ({ count }) => count === 2),
        witness("Nine", ({ count }) => count === 9),
      ],
    }),
};

test.each<[string, ExplorationOptions, readonly string[], readonly string[]]>([
  ["the defaults", {}, [], []],
  ["a parameter drops a property", { parameters: { drops: true } }, ["Restarts"], []],
  ["a flag declares that", { parameters: { declares: true } }, [], ["Restarts"]],
  ["it is not selected", { parameters: { drops: true }, properties: ["Small"] }, [], ["Restarts"]],
  ["only a search for safety has it", { parameters: { moves: true } }, ["Restarts"], []],
  ["one property is not exercised", { parameters: { idle: true } }, [], []],
  ["none is exercised", { parameters: { idle: true }, recoverability: false }, ["Small"], ["Restarts"]],
  ["a selected one is not", { parameters: { idle: true }, properties: ["Small", "Restarts"] }, ["Small"], []],
  ["a variant misses a witness", { variant: "skips-1" }, ["One"], []],
  ["it misses an optional one", { variant: "skips-2" }, [], []],
])("what is unknown and what is skipped: %s", async (_, { properties, ...options }, unknown, skipped) => {
  const flags = properties === undefined ? {} : { property: [...properties] };
  const { result } = await exploreSelected(counter, buildModel(counter, options), flags, options);
  const undecided = result.verdicts.filter(({ verdict }) => verdict !== "holds");
  expect(undecided).toMatchObject(unknown.map((name) => ({ name, verdict: "unknown" })));
  expect(result.notChecked.map(({ name }) => name)).toEqual(skipped);
});

test.each(models.filter(({ furtherSearches }) => furtherSearches !== undefined))(
  "no bound of $name takes a property out of its searches",
  (definition) => {
    const namesWith = (parameters: Parameters): readonly string[] =>
      searchesOf(definition, buildModel(definition, { parameters }))
        .filter(({ isSafetyOnly }) => isSafetyOnly !== true)
        .flatMap(({ model }) => namesIn(model));
    const usual = [...new Set(namesWith({}))];
    for (const [name, declared] of Object.entries(definition.parameters)) {
      if (declared.kind !== "integer" || name === "notifications") continue;
      for (const value of [declared.minimum, declared.default + 1])
        expect(namesWith({ [name]: value }), `${name} ${value}`).toEqual(expect.arrayContaining(usual));
    }
  },
);
