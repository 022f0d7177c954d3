import { expect, test } from "vitest";
import { predict } from "../../../clusters/peers/index.ts";
import { exploreSituations } from "../../../model/peers/index.ts";
import { modelSituations } from "./situations.ts";

const remedy = "after a change of the model, run npm run situations";

test("the model can take every move of the stored episodes", async () => {
  const situations = await modelSituations();
  expect(situations.size).toBeGreaterThan(1000);
  for (const episode of new Set(situations.values()))
    expect((await predict(episode)).episode, remedy).toEqual(episode);
});

test("they meet every situation that the exploration finds", { tags: "soak" }, async () => {
  const stored = await modelSituations();
  expect(
    [...(await exploreSituations()).keys()].filter((each) => !stored.has(each)),
    remedy,
  ).toEqual([]);
});
