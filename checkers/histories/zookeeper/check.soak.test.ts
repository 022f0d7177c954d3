import * as fc from "fast-check";
import { expect, test } from "vitest";
import { checkZookeeper } from "./check.ts";
import { simulatedHistory, stepChoices } from "./testing/simulated-history.ts";

/**
 * Far more lost responses and ended sessions than in a real run, so that the scan has to cross many unseen
 * writes.
 */
test(
  "never blames an ensemble that keeps its guarantees, in 20,000 histories",
  { timeout: 600_000 },
  async () => {
    const releases = fc.constantFrom(["3.9.5"], ["3.8.6"], ["3.8.6", "3.9.5", "3.9.5"]);
    await fc.assert(
      fc.property(releases, stepChoices(800), fc.boolean(), (releases, steps, lastingWatches) => {
        const options = { steps, releases, lastingWatches, losses: 40, expiries: 10 };
        const verdicts = checkZookeeper(simulatedHistory(options));
        const blamed = verdicts.filter(({ verdict }) => verdict !== "holds");
        expect(blamed.map(({ name, detail }) => `${name}: ${detail}`)).toEqual([]);
      }),
      { numRuns: 20_000 },
    );
  },
);
