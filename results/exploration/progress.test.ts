import * as fc from "fast-check";
import { expect, test } from "vitest";
import { describeProgress, ProgressMeter } from "./progress.ts";

const progress = { distinct: 200_000, level: 14, waiting: 45_000, bytes: 312e6 };

test("the rate is that of the present search, and absent until that has reported twice", () => {
  const meter = new ProgressMeter();
  expect(describeProgress(meter.measure(progress, 1000))).toBe(
    "200,000 states, 13 steps deep, 45,000 still to explore, 312 MB of memory",
  );
  expect(meter.measure({ ...progress, distinct: 1_200_000 }, 3000).rate).toBe(500_000);
  const next = { ...progress, phase: "search 2 of 7" };
  expect(meter.measure({ ...next, distinct: 1_300_000 }, 4000).rate).toBeUndefined();
  expect(describeProgress(meter.measure({ ...next, distinct: 1_302_000 }, 5000))).toMatch(
    /^search 2 of 7, 1,302,000 states, 2,000 a second, /,
  );
});

test("a rate is never negative or infinite", async () => {
  const report = fc.record({ distinct: fc.nat(1000), afterMs: fc.nat(8000) });
  await fc.assert(
    fc.property(fc.array(report), (reports) => {
      const meter = new ProgressMeter();
      let elapsedMs = 0;
      for (const { distinct, afterMs } of reports) {
        const { rate = 0 } = meter.measure({ ...progress, distinct }, (elapsedMs += afterMs));
        expect(Number.isSafeInteger(rate) && rate >= 0).toBe(true);
      }
    }),
  );
});
