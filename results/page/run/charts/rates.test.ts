import * as fc from "fast-check";
import { expect, test } from "vitest";
import { HistoryBuilder } from "../../../../model/history/index.ts";
import { historyOf } from "../testing/history-of.ts";
import { quantiles, ratesOf } from "./rates.ts";

test("quantiles are those of sorted latencies, and at most 4.5 % greater", async () => {
  await fc.assert(
    fc.property(fc.array(fc.integer({ min: 1, max: 1e9 }), { minLength: 1, maxLength: 40 }), (lengths) => {
      const builder = new HistoryBuilder();
      // All end at the same time, so they share a bin.
      const order = lengths
        .map((length, process) => ({ length, process }))
        .sort((a, b) => b.length - a.length);
      for (const { length, process } of order) builder.at(1e9 - length).invoke(process, "getData");
      for (const { process } of order) builder.at(1e9).ok(process);
      const { operations } = historyOf(builder.events);
      const bins = ratesOf(operations, { from: 0, to: 2e9 }, () => true);
      const [bin] = bins.filter(({ rates }) => rates.ok > 0);
      const sorted = lengths.toSorted((a, b) => a - b);
      quantiles.forEach((share, at) => {
        const exact = sorted[Math.ceil(share * sorted.length) - 1]!;
        expect(bin!.latencies[at]!).toBeGreaterThanOrEqual(exact * 0.999);
        expect(bin!.latencies[at]!).toBeLessThanOrEqual(exact * 1.045);
      });
    }),
    { numRuns: 40 },
  );
});

test("counts by outcome, and only what passes", () => {
  const builder = new HistoryBuilder()
    .invoke(0, "getData")
    .ok(0)
    .invoke(1, "getData")
    .info(1)
    .invoke(2, "getData");
  const { operations } = historyOf(builder.events);
  const all = ratesOf(operations, { from: 0, to: 1e9 }, () => true);
  const sum = (outcome: "ok" | "info"): number =>
    all.reduce((total, { rates }) => total + (rates[outcome] * 1) / all.length, 0);
  expect([sum("ok"), sum("info")]).toEqual([1, 1]);
  expect(ratesOf(operations, { from: 0, to: 1e9 }, () => false).every(({ rates }) => rates.ok === 0)).toBe(
    true,
  );
});
