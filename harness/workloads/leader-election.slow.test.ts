import { expect, test } from "vitest";
import { leaderElectionModel } from "../../model/recipes/index.ts";
import { sized } from "../../model/testing/index.ts";
import { trial, trouble } from "../testing/trial.ts";

test.each([1, 2, 3, 4, 5, 6].filter((seed) => sized(seed === 1, true)))(
  "the recipe holds under faults, seed %i",
  async (seed) => {
    const { violated, outcome } = await trial("leader-election", { faults: trouble, seed });
    expect(violated).toEqual([]);
    expect(outcome("OneLeader")).toBe("holds");
  },
);

/** The others need a fault at a certain request. `zabcheck replay` shows them. */
const metAtRandom = [
  "watch-leader",
  "watch-parent",
  "single-node",
  "never-resigns",
  "lead-when-notified",
  "no-fencing",
  "asks-before-it-writes",
  "lock-in-memory",
  "lock-kept-by-the-dead",
];

test.each(metAtRandom.filter((variant) => sized(variant === "no-fencing", true)))(
  "%s breaks what it breaks in the model",
  async (variant) => {
    const { violated } = await trial("leader-election", { variant, faults: trouble, time: "20s" });
    expect(violated).toContain(leaderElectionModel.variants![variant]!.property);
  },
);
