import { expect, test, vi } from "vitest";
import { LaneLimit } from "./lane-limit.ts";
import { LaneMemory } from "./lane-memory.ts";

/** The lanes that fit on a machine with 100 bytes, after these measurements of its lanes. */
async function fitting(otherBytes: number, measurements: number[][], engineBytes?: number): Promise<number> {
  const machine = { totalBytes: () => 100, availableBytes: vi.fn<() => number>() };
  const memory = new LaneMemory({ memoryBytes: 70, processors: 1, engineBytes }, machine);
  for (const sizes of measurements) {
    machine.availableBytes.mockReturnValue(sizes.reduce((left, bytes) => left - bytes, 100 - otherBytes));
    await memory.measure(sizes.map((bytes) => ({ residentBytes: async () => bytes })));
  }
  return memory.lanesMax;
}

test.each([
  ["the capacity", 0, [[10]], undefined, 7],
  ["the peak of any lane, even after it has ended", 0, [[5, 20], [5]], undefined, 3],
  ["a free quarter beside other processes", 35, [[10, 10]], undefined, 4],
  ["the Engine's memory", 0, [[10]], 40, 3],
])("lanes are limited by %s", async (_, otherBytes, measurements, engineBytes, lanes) => {
  expect(await fitting(otherBytes, measurements, engineBytes)).toBe(lanes);
});

test("one lane always runs, and the others leave room for a fresh run", () => {
  const [roomy, full] = [new LaneLimit({ lanesMax: 4 }), new LaneLimit({ lanesMax: 0 })];
  expect([2, 3].map((lanes) => roomy.allowsAnother(lanes))).toEqual([true, false]);
  expect([3, 4].map((lanes) => roomy.isExceededBy(lanes))).toEqual([false, true]);
  expect([0, 1].map((lanes) => full.allowsAnother(lanes))).toEqual([true, false]);
  expect([1, 2].map((lanes) => full.isExceededBy(lanes))).toEqual([false, true]);
});
