import * as fc from "fast-check";
import { expect, test } from "vitest";
import { sized } from "../../../../model/testing/index.ts";
import { plan } from "../testing/watched-histories.ts";
import { compare, compareMany, neverBlames, neverBlamesLosses } from "../testing/watches-comparison.ts";

test("agrees with trying every way in which the servers may have answered", async () => {
  const counts = await compareMany(plan, sized(3000, 6000));
  for (const damage of ["lost", "twice", "moved", "elsewhere", "retyped", "without zxid", "other zxid"]) {
    const seen = counts.get(`${damage} violated`) ?? 0;
    expect([damage, seen > 1, (counts.get(`${damage} holds`) ?? 0) > 1]).toEqual([damage, true, true]);
  }
  for (const what of ["missed", "old", "recursive", "pipelined", "unanswered", "removed", "multi"])
    expect([what, (counts.get(what) ?? 0) > 5]).toEqual([what, true]);
});

test("blames nobody if ephemeral nodes may disappear at any time", async () => {
  expect(await neverBlames(300)).toBeGreaterThan(20);
});

test("blames nobody if any responses are lost, and if the end of a connection is not recorded", async () => {
  expect(await neverBlamesLosses(sized(375, 1500))).toBeGreaterThan(sized(50, 200));
});

test("the random plans contain something to watch", async () => {
  const drawn = (await fc.sample(plan, { numRuns: 300 })).map((each) => compare({ ...each, damage: "none" }));
  expect(
    drawn.filter(({ events }) => events.some(({ process }) => process === "watches")).length,
  ).toBeGreaterThan(100);
  for (const { legal, fast } of drawn) expect([legal, fast]).toEqual([true, "holds"]);
});
