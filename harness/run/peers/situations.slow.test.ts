import { expect, test } from "vitest";
import { predict } from "../../../clusters/peers/index.ts";
import { describeSituation, exploreSituations, setups } from "../../../model/peers/index.ts";
import { modelSituations } from "./situations.ts";

const remedy = "after a change of the model, run npm run situations";

test("the model can take every move of the stored episodes", async () => {
  const situations = await modelSituations();
  expect(situations.size).toBeGreaterThan(1000);
  for (const episode of new Set(situations.values()))
    expect((await predict(episode)).episode, remedy).toEqual(episode);
});

test("each situation has a sentence of its own", async () => {
  const situations = [...(await modelSituations()).keys()];
  expect(new Set(situations.map(describeSituation)).size).toBe(situations.length);
});

test("a move that is not possible at its turn is reported with its number", async () => {
  const crash = { kind: "crashes", server: 2 } as const;
  const impossible = { kind: "follows", server: 1, other: 3 } as const;
  const { episode, skipped } = await predict({ setup: setups[0]!, moves: [crash, impossible, crash] });
  expect([episode.moves, skipped]).toEqual([[crash, crash], [{ number: 2, move: impossible }]]);
});

test("they meet every situation that the exploration finds", { tags: "soak" }, async () => {
  const stored = await modelSituations();
  expect(
    [...(await exploreSituations()).keys()].filter((each) => !stored.has(each)),
    remedy,
  ).toEqual([]);
});
