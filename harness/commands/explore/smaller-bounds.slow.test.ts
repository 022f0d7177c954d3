import { expect, test } from "vitest";
import { buildModel, type ExplorationOptions } from "../../../checkers/models/index.ts";
import { disabled, opaque, servers, vocabulary, type ModelDefinition } from "../../../model/index.ts";
import { describeSmallerBounds } from "../../../results/text/index.ts";
import { exploreSelected } from "./selection.ts";

const { action, invariant, leadsTo, weakFairness } = vocabulary<{ x: number; y: number }>();
const integer = { kind: "integer", summary: "", default: 3, minimum: 0, maximum: 9 } as const;

/**
 * It counts to `500 ** x` and to `500 ** y`. Symmetric servers make the checker expect 6 states for each
 * one, so that a small search stands for a large one.
 */
function exploreGrid(
  change: { isFair?: boolean; from?: number; bounds?: string[] },
  options: ExplorationOptions = {},
) {
  const { isFair = true, from = 0, bounds = ["x", "y"] } = change;
  const definition: ModelDefinition = {
    kind: "model",
    name: "grid",
    summary: "",
    parameters: { x: { ...integer, default: 1 }, y: { ...integer, default: 1 } },
    bounds,
    build(parameters) {
      const [Right, Up] = (["x", "y"] as const).map((axis) =>
        action(axis, [[]], (now, next) => {
          if (now[axis] === 500 ** Number(parameters[axis])) return disabled;
          next[axis] = now[axis] + 1;
        }),
      );
      return opaque({
        name: "grid",
        parameters,
        identities: [servers(3, { symmetric: true })],
        initial: [{ x: 0, y: 0 }],
        actions: [Right!, Up!],
        invariants: [invariant("Positive", ({ x }) => x >= 0)],
        fairness: isFair ? [weakFairness([Right!, Up!])] : [],
        temporalProperties: [
          leadsTo(
            "Moves",
            ({ x, y }) => Math.min(x, y) === from,
            ({ x, y }) => Math.min(x, y) > from,
          ),
        ],
      });
    },
  };
  return exploreSelected(
    definition,
    buildModel(definition, {}),
    {},
    { symmetry: true, audit: "sample", ...options },
  );
}

test("liveness that is too large is checked within each of the largest bounds that fit, and says so", async () => {
  const { verdicts, searches } = (await exploreGrid({})).result;
  expect(searches!.map(({ parameters }) => parameters)).toEqual([
    { x: 1, y: 1 },
    { x: 1, y: 0 },
    { x: 0, y: 1 },
  ]);
  const smaller = expect.stringContaining("only within smaller bounds: holds with y 0, with x 0");
  expect(verdicts).toMatchObject([
    { name: "Positive", verdict: "holds", brief: "holds in all 251,001 states" },
    {
      name: "Moves",
      verdict: "holds",
      brief: smaller,
      detail: smaller,
      evidence: { smallerBounds: [{ y: 0 }, { x: 0 }] },
    },
  ]);
  expect(describeSmallerBounds(verdicts)).toContain("but Moves only within smaller ones");
});

test("a violation within smaller bounds is reported with those bounds", async () => {
  const { result } = await exploreGrid({ isFair: false });
  expect(result).toMatchObject({ parameters: { x: 1, y: 0 }, counterexample: { property: "Moves" } });
});

test.each([
  ["no smaller bounds exercise it", { from: 2 }],
  ["the model names no bounds", { bounds: [] }],
])("it stays unknown if %s", async (_, change) => {
  const { verdicts } = (await exploreGrid(change)).result;
  expect(verdicts.at(-1)).toMatchObject({
    verdict: "unknown",
    detail: expect.stringContaining("use --liveness"),
  });
});

test("--liveness checks it within the given bounds", async () => {
  const { result } = await exploreGrid({}, { liveness: true });
  expect(result.searches).toBeUndefined();
  expect(result.verdicts.at(-1)).toMatchObject({
    verdict: "holds",
    brief: expect.stringContaining("251,001"),
  });
});
