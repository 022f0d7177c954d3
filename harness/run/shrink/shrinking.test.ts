import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { TimedFault } from "../../schedules/schedule.ts";
import { shrinkByDeltaDebugging } from "./by-delta-debugging.ts";
import { effective, sizeOf, type Candidate } from "./candidate.ts";
import { ddmin, smallestFailing } from "./minimize.ts";

/** Every part of a few items, by definition: the slow twin of ddmin. */
function partsOf<T>(items: readonly T[]): readonly (readonly T[])[] {
  return items.reduce<readonly (readonly T[])[]>(
    (parts, item) => [...parts, ...parts.map((part) => [...part, item])],
    [[]],
  );
}

const eight = [0, 1, 2, 3, 4, 5, 6, 7];
const never = (): boolean => false;

test("delta debugging finds exactly the items that a failure needs", async () => {
  await fc.assert(
    fc.property(fc.uniqueArray(fc.nat(40), { maxLength: 6 }), fc.nat(60), async (needed, more) => {
      const items = Array.from({ length: 41 + more }, (_, i) => i);
      const fails = (part: readonly number[]): Promise<boolean> =>
        Promise.resolve(needed.every((item) => part.includes(item)));
      expect((await ddmin(items, fails)).toSorted((a, b) => a - b)).toEqual(needed.toSorted((a, b) => a - b));
    }),
  );
});

test("finds a minimal failing part, like a search of all parts", async () => {
  const part = fc.subarray(eight, { minLength: 1 });
  await fc.assert(
    fc.property(fc.array(part, { minLength: 1, maxLength: 4 }), async (ways) => {
      const isFailing = (some: readonly number[]): boolean =>
        ways.some((way) => way.every((item) => some.includes(item)));
      fc.pre(isFailing(eight));
      const minimal = partsOf(eight).filter(
        (some) => isFailing(some) && some.every((item) => !isFailing(some.filter((other) => other !== item))),
      );
      const found = await ddmin(eight, (some) => Promise.resolve(isFailing(some)));
      expect(minimal.map(String)).toContain(String(found));
    }),
  );
});

test("finds a failing part from which no item can be removed, even if larger parts can pass", async () => {
  await fc.assert(
    fc.property(fc.array(fc.boolean(), { minLength: 256, maxLength: 256 }), async (table) => {
      const isFailing = (some: readonly number[]): boolean =>
        some.length === 8 || table[some.reduce((bits, item) => bits | (1 << item), 0)] === true;
      const found = await ddmin(eight, (some) => Promise.resolve(isFailing(some)));
      expect(isFailing(found)).toBe(true);
      for (const item of found) {
        if (found.length > 1) expect(isFailing(found.filter((other) => other !== item))).toBe(false);
      }
    }),
  );
});

test("binary search finds the smallest failing number if all larger ones fail", async () => {
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 200 }), fc.integer({ min: 1, max: 200 }), async (a, b) => {
      const [smallest, max] = [Math.min(a, b), Math.max(a, b)];
      expect(await smallestFailing(1, max, (value) => Promise.resolve(value >= smallest))).toBe(smallest);
    }),
  );
});

function fault(startMs: number, holdMs: number, first: number): TimedFault {
  return { startMs, holdMs, family: "kill", plan: { target: "one", first } };
}

const large: Candidate = {
  durationMs: 60_000,
  clients: 10,
  steps: [],
  faults: Array.from({ length: 20 }, (_, i) => fault(2500 * i, 2000, i)),
};

/**
 * Fails if it has faults 3 and 11, the second lasts 900 ms, there are three clients, and the run continues
 * for a second after each fault has begun.
 */
function needs({ durationMs, clients, faults }: Candidate): boolean {
  const of = (first: number): TimedFault | undefined => faults.find(({ plan }) => plan["first"] === first);
  const [early, late] = [of(3), of(11)];
  return (
    early !== undefined &&
    late !== undefined &&
    late.holdMs >= 900 &&
    clients >= 3 &&
    durationMs >= late.startMs + 1000
  );
}

test("finds fewer faults, shorter holds, less time and fewer clients that still fail", async () => {
  let trials = 0;
  const found = await shrinkByDeltaDebugging(
    large,
    (candidate) => (trials++, Promise.resolve(needs(candidate))),
    never,
  );
  expect(needs(found)).toBe(true);
  expect(found.clients).toBe(3);
  expect(found.faults.map(({ plan }) => plan["first"])).toEqual([3, 11]);
  const [early, late] = found.faults;
  expect(early!.holdMs).toBeLessThanOrEqual(500);
  expect(late!.holdMs).toBeLessThanOrEqual(1000);
  expect(found.durationMs).toBeLessThanOrEqual(late!.startMs + 1600);
  expect(trials).toBeLessThan(200);
});

test("always finds a candidate that fails and is no larger than the original", async () => {
  const needed = fc.record({
    faults: fc.subarray([...large.faults.keys()], { maxLength: 4 }),
    clients: fc.integer({ min: 1, max: 10 }),
    durationMs: fc.integer({ min: 1, max: 60_000 }),
  });
  await fc.assert(
    fc.property(needed, async ({ faults, clients, durationMs }) => {
      const isFailing = (candidate: Candidate): boolean =>
        candidate.clients >= clients &&
        candidate.durationMs >= durationMs &&
        faults.every((first) => candidate.faults.some(({ plan }) => plan["first"] === first));
      const found = await shrinkByDeltaDebugging(
        large,
        (candidate) => Promise.resolve(isFailing(candidate)),
        never,
      );
      expect(isFailing(found)).toBe(true);
      expect(found.clients).toBe(clients);
      expect(found.faults.map(({ plan }) => plan["first"])).toEqual(faults);
      expect(found.durationMs).toBeLessThanOrEqual(Math.max(durationMs * 1.2, durationMs + 600));
    }),
    { numRuns: 20 },
  );
});

test("returns a candidate that cannot get smaller, and ends when its time is over", async () => {
  const tiny: Candidate = { durationMs: 10, clients: 1, steps: [], faults: [fault(0, 1, 0)] };
  const isTiny = (candidate: Candidate): boolean =>
    candidate.faults.length === 1 && candidate.durationMs >= 10;
  expect(
    effective(await shrinkByDeltaDebugging(tiny, (candidate) => Promise.resolve(isTiny(candidate)), never)),
  ).toEqual(tiny);
  let trials = 0;
  const found = await shrinkByDeltaDebugging(
    large,
    (candidate) => (trials++, Promise.resolve(needs(candidate))),
    () => trials >= 5,
  );
  expect(trials).toBe(5);
  expect(needs(found)).toBe(true);
});

test("faults after the end make no difference, and faults end with the run", () => {
  const cut = effective({
    durationMs: 3000,
    clients: 1,
    steps: [],
    faults: [fault(2500, 2000, 1), fault(3000, 1, 2)],
  });
  expect(cut.faults).toEqual([fault(2500, 500, 1)]);
  expect(sizeOf(cut)).toBe("1 fault held for 500 ms, 3.0 s, 1 client");
});

test("takes dimensions away first, each with the faults that it has added", async () => {
  const faults = [{ startMs: 0, holdMs: 500, family: "upgrade", plan: {} }, fault(1000, 500, 0)];
  const failing = {
    durationMs: 2000,
    clients: 1,
    dimensions: ["upgrade", "netty", "purge"],
    faults,
    steps: [],
  };
  const tried: Candidate[] = [];
  const fails = (candidate: Candidate): Promise<boolean> => {
    tried.push(candidate);
    const hasKill = candidate.faults.some(({ family }) => family === "kill");
    return Promise.resolve(hasKill && candidate.dimensions?.includes("netty") === true);
  };
  const smallest = await shrinkByDeltaDebugging(failing, fails, never);
  expect(tried[0]).toMatchObject({ dimensions: [], faults: [{ family: "kill" }] });
  expect(sizeOf(smallest)).toMatch(/^1 fault .* with netty$/);
});
