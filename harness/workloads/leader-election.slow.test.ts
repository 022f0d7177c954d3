import { expect, test } from "vitest";
import { sampled } from "../../model/testing/index.ts";
import { trial, trouble } from "../testing/trial.ts";

test.each(sampled([1, 2, 3, 4, 5, 6], (seed) => seed === 1))(
  "the recipe holds under faults, seed %i",
  async (seed) => {
    const { violated, outcome } = await trial("leader-election", { faults: trouble, seed });
    expect(violated).toEqual([]);
    expect(outcome("OneLeader")).toBe("holds");
  },
);
