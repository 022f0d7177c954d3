import * as fc from "fast-check";
import { expect, test } from "vitest";
import { drawNodeFaults } from "./node-faults.ts";

const families = ["freeze-client", "cut-client", "kill-client"] as const;
const usual = {
  seed: 1,
  time: 60_000,
  sessionMs: 2000,
  names: ["a", "b"],
  knowsLeader: true,
  wholeRound: true,
};
const bounds = fc.record({
  seed: fc.nat(),
  time: fc.integer({ min: 100, max: 600_000 }),
  sessionMs: fc.integer({ min: 400, max: 60_000 }),
});

test("each family hits the leader for less and for more than its session timeout, one after the other", async () => {
  await fc.assert(
    fc.property(bounds, (drawn) => {
      const faults = drawNodeFaults(families, { ...usual, ...drawn });
      for (const family of families) {
        const [short, long] = faults.filter((fault) => fault.family === family);
        expect([short!.plan.target, long!.plan.target]).toEqual(["leader", "leader"]);
        expect(short!.holdMs).toBeLessThan((2 / 3) * drawn.sessionMs);
        expect(long!.holdMs).toBeGreaterThan(1.5 * drawn.sessionMs);
      }
      for (const [at, { startMs, holdMs }] of faults.entries()) {
        expect(startMs + holdMs).toBeLessThan(faults[at + 1]?.startMs ?? Infinity);
        if (at >= 2 * families.length) expect(startMs + holdMs).toBeLessThanOrEqual(drawn.time);
      }
    }),
    { seed: 1 },
  );
});

test("a run that must keep its time still gets a fault", async () => {
  await fc.assert(
    fc.property(bounds, (drawn) => {
      const last = drawNodeFaults(families, { ...usual, ...drawn, wholeRound: false }).at(-1)!;
      expect(last.startMs + last.holdMs).toBeLessThanOrEqual(drawn.time);
    }),
    { seed: 1 },
  );
});

test("without a known leader, the nodes take turns, and a given length replaces both", () => {
  const faults = drawNodeFaults(["cut-client"], { ...usual, time: 1, knowsLeader: false, lengthMs: 7 });
  expect(faults.map(({ plan }) => plan.target).toSorted()).toEqual(["a", "b"]);
  expect(faults.map(({ holdMs }) => holdMs)).toEqual([7, 7]);
});
