import { expect, it } from "vitest";
import { buildModel, explore } from "./explore.ts";
import { untuned } from "./testing/published/untuned.ts";

it("counts the boards of the sliding puzzle as TLC does", async () => {
  const { generated, distinct } = await explore(untuned, {
    audit: "sample",
    parameters: { port: "sliding-puzzle" },
  });
  expect([generated, distinct]).toEqual([88_049, 25_955]);
});

it("keeps the parameters and the variant that a model does not repeat, because workers need them", () => {
  const definition = { ...untuned, variants: { same: { summary: "changes nothing", holds: true } } };
  const options = { parameters: { port: "sliding-puzzle" }, variant: "same" };
  expect(buildModel(definition, options)).toMatchObject(options);
});
