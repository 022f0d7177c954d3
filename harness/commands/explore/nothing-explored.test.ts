import { expect, test } from "vitest";
import { buildModel, explore } from "../../../checkers/exploration/index.ts";
import { opaque, vocabulary, type ModelDefinition } from "../../../model/index.ts";
import { plainly } from "./histories.ts";
import { withoutEmptyPasses } from "./nothing-explored.ts";

interface Counter {
  n: number;
}

/** A counter that is explored only below a limit. */
function below(limit: number): ModelDefinition {
  const { action, invariant } = vocabulary<Counter>();
  return {
    ...{ kind: "model", name: "counter", summary: "counts", source: "none", parameters: {} },
    build: (parameters) =>
      opaque({
        ...{ name: "counter", parameters, identities: [], initial: [{ n: 0 }] },
        actions: [
          action("Count", [[]], (now, next) => {
            next.n = now.n + 1;
          }),
        ],
        invariants: [invariant("Small", (now) => now.n < 100)],
        constraint: (now) => now.n < limit,
      }),
  };
}

test.each([
  [0, "unknown", "no state to explore"],
  [1, "unknown", "no state beyond the initial ones to explore"],
  [2, "holds", "holds in all 2 states"],
])("a constraint that leaves %i states: %s", async (limit, verdict, detail) => {
  const definition = below(limit);
  const model = buildModel(definition, { parameters: {} });
  const { result } = withoutEmptyPasses(plainly(await explore(definition)), model);
  expect(result.verdicts).toMatchObject([
    { name: "Small", verdict, detail: expect.stringContaining(detail) },
  ]);
});
