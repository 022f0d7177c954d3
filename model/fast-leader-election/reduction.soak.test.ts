import { expect, it } from "vitest";
import { exploreEach } from "../../checkers/models/index.ts";
import type { Parameters } from "../index.ts";
import { fastLeaderElection } from "./index.ts";
import type { Fle, FleTransaction } from "./state.ts";

/** The verdicts, and every reachable combination of the servers' roles, votes, rounds, epochs and logs. */
async function resultsOf(parameters: Parameters, variant: string | undefined): Promise<object> {
  const results = new Set<string>();
  const { ending, verdicts, witnesses } = await exploreEach(fastLeaderElection, {
    parameters,
    ...(variant === undefined ? {} : { variant }),
    observe(now) {
      const { state, currentVote, logicalClock, currentEpoch, history } = now as Fle;
      const logs = (Object.values(history) as FleTransaction[][]).map((log) => log.map(({ zxid }) => zxid));
      results.add(JSON.stringify([state, currentVote, logicalClock, currentEpoch, logs]));
    },
  });
  expect(ending).toBe("complete");
  expect(results.size).toBeGreaterThan(5);
  return {
    results: [...results].toSorted(),
    verdicts: verdicts.map(({ name, verdict, vacuous }) => ({ name, verdict, vacuous })),
    witnesses,
  };
}

// The reduced model counts any number of notifications, so the plain one must be allowed enough of them.
it.each<{ bounds: Parameters; notifications: number; variant?: string }>([
  { bounds: { servers: 2, rounds: 2, epochs: 1, transactions: 1 }, notifications: 3 },
  { bounds: { servers: 2, rounds: 1, epochs: 1, transactions: 1, messages: 2 }, notifications: 3 },
  { bounds: { servers: 3, rounds: 0 }, notifications: 2 },
  { bounds: { servers: 2 }, notifications: 3, variant: "half-quorum" },
  // With one message, only the plain model has room for two votes that cross and are both adopted.
  { bounds: { servers: 2, messages: 2 }, notifications: 3, variant: "any-vote" },
])(
  "the reduced election has the results of the plain one: %j",
  async ({ bounds, notifications, variant }) => {
    const plain = await resultsOf({ ...bounds, notifications, unreduced: true }, variant);
    expect(await resultsOf(bounds, variant)).toEqual(plain);
  },
);
