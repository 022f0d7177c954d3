import fc from "fast-check";
import { expect, test } from "vitest";
import { visitSteps } from "./step-lists.ts";
import type { Step } from "./steps.ts";

test("shows every step once and in order to every check", () => {
  fc.assert(
    fc.property(fc.nat(2000), fc.nat(3), (count, viewers) => {
      const steps = Array.from({ length: count }, (_, at) => ({ invokedAt: at }) as Step);
      const seen = Array.from({ length: viewers }, (): Step[] => []);
      visitSteps(
        steps,
        seen.map((list) => (step) => list.push(step)),
      );
      for (const list of seen) expect(list).toEqual(steps);
    }),
    { numRuns: 30 },
  );
});
