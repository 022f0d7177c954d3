import { expect, test } from "vitest";
import { type ExplorationOptions, buildModel } from "../../../checkers/models/index.ts";
import { type ModelDefinition, opaque, vocabulary } from "../../../model/index.ts";
import { exploreSelected } from "./selection.ts";

const { action, invariant, witness } = vocabulary<{ count: number }>();

/** It counts to 4, in steps of two unless it is unreduced. */
function exploreCounter(
  forbidden: number,
  options: ExplorationOptions = {},
  onSingleStep = (): void => {},
  flags = {},
) {
  const definition: ModelDefinition = {
    kind: "model",
    name: "counter",
    summary: "",
    parameters: { unreduced: { kind: "flag", summary: "", default: false } },
    furtherSearches: () => [{ parameters: { unreduced: true } }],
    build: (parameters) =>
      opaque({
        name: "counter",
        parameters,
        reduction: parameters["unreduced"] ? undefined : "double steps",
        identities: [],
        initial: [{ count: 0 }],
        actions: [
          action("Count", [[]], (now, next) => {
            if (parameters["unreduced"]) onSingleStep();
            next.count = Math.min(4, now.count + (parameters["unreduced"] ? 1 : 2));
          }),
        ],
        invariants: [invariant("Avoids", ({ count }) => count !== forbidden)],
        witnesses: [witness("Odd", ({ count }) => count === 1)],
      }),
  };
  return exploreSelected(definition, buildModel(definition, {}), flags, options);
}

test("a violation that the reduction hides is reported with the parameters that show it", async () => {
  const { result } = await exploreCounter(3);
  expect(result).toMatchObject({ parameters: { unreduced: true }, verdicts: [{ verdict: "violated" }] });
});

test("--continue makes the further search also after a violation", async () => {
  expect((await exploreCounter(2)).result.searches).toBeUndefined();
  const { result } = await exploreCounter(2, {}, undefined, { continue: true });
  expect(result).toMatchObject({ parameters: { unreduced: false }, verdicts: [{ verdict: "violated" }] });
  expect(result.searches).toMatchObject([{ distinct: 3 }, { distinct: 5 }]);
});

test("a pass names both searches, and has the coverage of both", async () => {
  const { result } = await exploreCounter(9);
  expect(result.searches).toMatchObject([{ distinct: 3, reduction: "double steps" }, { distinct: 5 }]);
  expect(result.verdicts[0]!.detail).toMatch(/all 3 states \(double steps\).*all 5 states.*unreduced true/);
  expect(result.witnesses).toMatchObject([{ seen: true }]);
});

test("a further search that does not finish leaves the property undecided", async () => {
  const interruption = new AbortController();
  const { result } = await exploreCounter(9, { signal: interruption.signal }, () => interruption.abort());
  expect(result).toMatchObject({ ending: "interrupted", verdicts: [{ verdict: "unknown" }] });
});
