import { expect, it } from "vitest";
import { InputError } from "../../../model/errors.ts";
import { compareSourceModel, compareSourceModels } from "./testing/source-comparison.ts";
import type { SourceModel } from "./testing/source-models.ts";

it("refuses a model in ordinary JavaScript, or agrees with a plain search", { tags: "soak" }, async () => {
  await compareSourceModels(60);
});

/** A model that runs the statement, and then clones `link`. None of its states has a row in two places. */
function cloningAfter(statement: string): SourceModel {
  const source = `
    const { action, invariant } = vocabulary();
    const S = servers(2, { symmetric: false });
    const row = (value) => table(S, () => value);
    const clone = action("Clone", each(S), (now, next, s) => {
      ${statement}
      next.link = structuredClone(next.link);
      next.link[s][s] = 0;
      next.link[s] = row(0);
    });
    return {
      name: "cloning", parameters: {}, identities: [S],
      initial: [{ link: table(S, () => row(0)) }],
      actions: [clone],
      invariants: [invariant("Bits", each(S), (now, s) => now.link[s][s] < 2)],
    };`;
  const options = { symmetry: false, view: false, deadlock: false };
  return { source, options, isClean: true, hidesEvidence: false };
}

it("refuses a model that clones a row which is in two places only during a step", async () => {
  const model = cloningAfter("const ones = row(1); next.link = table(S, () => ones);");
  expect(await compareSourceModel(model)).toBe("refused");
});

it("explores that model if each place has its own row", async () => {
  const model = cloningAfter("next.link = table(S, () => row(1));");
  expect(await compareSourceModel(model)).toBe("holds");
});

it("does not accept a refusal only because a model clones", async () => {
  const model = cloningAfter("now.link[s][s] = 1;");
  await expect(compareSourceModel(model)).rejects.toThrow(InputError);
});
