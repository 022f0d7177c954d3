import assert from "node:assert/strict";
import { test } from "vitest";
import { ZnodeTree, defaultRelease, serverTraits } from "../../../model/index.ts";
import type { Verdict } from "../../verdicts/verdict.ts";
import { checkZookeeper } from "./check.ts";
import { type SimulatedDefect, simulatedRun } from "./testing/simulated-history.ts";

/** In how many of three histories each kind of evidence shows a defect. It need not act in each. */
const caught: { readonly [defect in SimulatedDefect | "none"]: object } = {
  none: { whole: 0, log: 0, capture: 0 },
  "lost-write": { whole: 1, log: 1, capture: 1 },
  "applied-twice": { whole: 1, log: 1, capture: 1 },
  "torn-multi": { whole: 3, log: 3, capture: 3 },
  "session-from-the-future": { whole: 3, log: 3, capture: 3 },
  "stale-server-jumps-back": { whole: 3, log: 3, capture: 3 },
  "event-after-data": { whole: 2, log: 2, capture: 2 },
  "event-twice": { whole: 3, log: 3, capture: 3 },
  "event-lost": { whole: 3, log: 3, capture: 3 },
  "missed-change-untold": { whole: 1, log: 1, capture: 1 },
  "ephemeral-survives": { whole: 2, log: 2, capture: 0 },
  "session-lives-on": { whole: 2, log: 2, capture: 2 },
  "number-reused": { whole: 3, log: 3, capture: 3 },
  "wrong-data": { whole: 2, log: 2, capture: 2 },
  "zxid-not-in-real-time": { whole: 3, log: 3, capture: 3 },
  "diverged-server": { whole: 3, log: 3, capture: 3 },
};

const isViolated = (verdicts: readonly Verdict[]): boolean =>
  verdicts.some(({ verdict }) => verdict === "violated");

test.each(Object.entries(caught))("%s", (name, expected) => {
  const defect = name === "none" ? {} : { defect: name as SimulatedDefect };
  const figures = { whole: 0, log: 0, capture: 0 };
  for (const seed of [1, 2, 3]) {
    const { events, log } = simulatedRun({
      seed: 7919 * seed,
      steps: 600,
      losses: 120,
      expiries: 10,
      answersAtOnce: true,
      ...defect,
    });
    const traits = [serverTraits(defaultRelease)];
    const logged = { transactions: log, tree: new ZnodeTree(), isFinal: true, hasRequestOrder: true };
    if (isViolated(checkZookeeper(events))) figures.whole++;
    if (isViolated(checkZookeeper(events, { traits, log: logged }))) figures.log++;
    if (isViolated(checkZookeeper(events, { partial: { hasOneClock: true } }))) figures.capture++;
  }
  assert.deepEqual(figures, expected);
});
