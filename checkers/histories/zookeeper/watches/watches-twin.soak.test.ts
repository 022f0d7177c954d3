import { expect, test } from "vitest";
import { plan } from "../testing/watched-histories.ts";
import { compareMany, neverBlames, neverBlamesLosses } from "../testing/watches-comparison.ts";

/** 300,000 random histories, in parts, so that the test shows its progress. */
test.each(Array.from({ length: 10 }, (_, part) => part))(
  "agrees with trying every possibility, in 30,000 histories, part %i",
  async () => {
    expect((await compareMany(plan, 30_000)).size).toBeGreaterThan(10);
  },
);

test("blames nobody if ephemeral nodes may disappear at any time, in 50,000 histories", async () => {
  expect(await neverBlames(50_000)).toBeGreaterThan(5000);
});

test("blames nobody if any responses are lost, in 100,000 histories", async () => {
  expect(await neverBlamesLosses(100_000)).toBeGreaterThan(20_000);
});
