import assert from "node:assert/strict";
import { test } from "vitest";
import { ZnodeTree, defaultRelease, serverTraits } from "../../model/index.ts";
import type { Verdict } from "../verdict.ts";
import { checkOrderOfReplies, checkPartial, checkZookeeper } from "../zookeeper/index.ts";
import { type SimulatedDefect, simulatedRun } from "../zookeeper/testing/simulated-history.ts";
import { collectExchanges } from "./exchanges.ts";
import { replay } from "./replay.ts";

/**
 * Why there are three checkers: in how many of three histories each one finds a defect. All include the
 * checks of order.
 */
const caught: { readonly [defect in SimulatedDefect | "none"]: object } = {
  none: { replay: 0, log: 0, facts: 0 },
  "lost-write": { replay: 1, log: 1, facts: 1 },
  "applied-twice": { replay: 1, log: 1, facts: 0 },
  "torn-multi": { replay: 3, log: 3, facts: 3 },
  "session-from-the-future": { replay: 3, log: 3, facts: 3 },
  "stale-server-jumps-back": { replay: 3, log: 3, facts: 3 },
  "event-after-data": { replay: 2, log: 2, facts: 2 },
  "event-twice": { replay: 3, log: 3, facts: 3 },
  "event-lost": { replay: 3, log: 3, facts: 3 },
  "missed-change-untold": { replay: 1, log: 1, facts: 0 },
  "ephemeral-survives": { replay: 2, log: 0, facts: 0 },
  "session-lives-on": { replay: 2, log: 2, facts: 2 },
  "number-reused": { replay: 3, log: 3, facts: 0 },
  "wrong-data": { replay: 2, log: 2, facts: 2 },
  "zxid-not-in-real-time": { replay: 3, log: 3, facts: 3 },
  "diverged-server": { replay: 3, log: 3, facts: 3 },
};

const isViolated = (verdicts: readonly Verdict[]): boolean =>
  verdicts.some(({ verdict }) => verdict === "violated");

test.each(Object.entries(caught))("%s", (name, expected) => {
  const defect = name === "none" ? {} : { defect: name as SimulatedDefect };
  const figures = { replay: 0, log: 0, facts: 0 };
  for (const seed of [1, 2, 3]) {
    const { events, log } = simulatedRun({
      seed: 7919 * seed,
      steps: 600,
      losses: 120,
      expiries: 10,
      answersAtOnce: true,
      ...defect,
    });
    const records = log.map((transaction) => ({ transaction, offset: 0, content: "" }));
    const { mismatches } = replay(
      { start: new ZnodeTree(), records },
      collectExchanges(events),
      serverTraits(defaultRelease),
    );
    if (isViolated(checkZookeeper(events))) figures.replay++;
    if (mismatches.length > 0 || isViolated(checkOrderOfReplies(events))) figures.log++;
    if (isViolated(checkPartial(events, { hasOneClock: true }))) figures.facts++;
  }
  assert.deepEqual(figures, expected);
});
