import { expect, test } from "vitest";
import { sized, testSeed } from "../../../model/testing/index.ts";
import { answerOf, drawTrial, expectedOf } from "./testing/simulated/comparison.ts";
import { Tally } from "./testing/simulated/tally.ts";
import { simulatedTypes } from "./testing/simulated/types.ts";

const trials = sized(200, 20_000);

/** One in twenty. A small sample may lie three standard deviations above that by chance. */
const mostUndecidedOf = (correct: number) => correct / 20 + sized(3, 0) * Math.sqrt(correct * 0.05 * 0.95);

test.each(simulatedTypes)(
  "a simulated $name gets its true verdict, however its history is spelled",
  (type) => {
    const inferred = new Tally();
    const stated = new Tally();
    const ambiguous = new Tally();
    for (let number = 0; number < trials; number++) {
      const trial = drawTrial(type, `${testSeed}/${number}`);
      const expected = expectedOf(trial);
      if (trial.breakage === undefined) expect(expected, "the search accepts a correct system").toBe("holds");
      // A correct set that acknowledges each add with true writes what a broken one writes that says whether it has
      // changed. No checker can decide those, so they count apart, and only must get no wrong verdict.
      const isAmbiguous = type.name === "set" && trial.spelling.choices["acknowledgement"] === "true";
      (isAmbiguous ? ambiguous : inferred).add(trial, expected, answerOf(trial, {}));
      stated.add(trial, expected, answerOf(trial, trial.spelling.reading));
    }
    console.log(
      `${type.name}, seed ${testSeed}: ${String(inferred)}; with the reading stated: ${String(stated)}`,
    );

    if (ambiguous.correct.all > 0) console.log(`${type.name}, acknowledged with true: ${String(ambiguous)}`);
    expect.soft(ambiguous.shortestWrong, "a wrong verdict, ambiguous").toBeUndefined();
    for (const [label, tally] of Object.entries({ inferred, stated })) {
      expect.soft(tally.shortestWrong, `a wrong verdict, ${label}`).toBeUndefined();
      expect
        .soft(tally.correct.undecided, `undecided, ${label}`)
        .toBeLessThanOrEqual(mostUndecidedOf(tally.correct.all));
      expect.soft(tally.caught, `caught, ${label}`).toEqual(new Set(type.breakages));
    }
  },
);

test.each([
  ["cas-register", "577215/18825", "a refused write of false that looks like an echo"],
  ["read-write-lock", "662607/4148", "two clients on one node"],
])("a broken %s of the seed %s does not pass: %s", (name, seed) => {
  const type = simulatedTypes.find((each) => each.name === name);
  const trial = drawTrial(type, seed);
  expect(expectedOf(trial)).toBe("violated");
  expect(answerOf(trial, {}).outcome).not.toBe("holds");
});
