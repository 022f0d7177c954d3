import { afterEach, expect, test, vi } from "vitest";
import type { CheckFlags } from "./flags.ts";
import { windowEvents } from "./memory.ts";

afterEach(() => vi.unstubAllEnvs());

function windowWith(heapMiB: number, flags: Partial<CheckFlags> = {}, isLive = false): number {
  vi.stubEnv("NODE_OPTIONS", `--max-old-space-size=${heapMiB}`);
  return windowEvents(flags as CheckFlags, { isLive });
}

test("the window grows with the heap, unless an option decides", () => {
  expect(windowWith(400)).toBeGreaterThan(4 * windowWith(100));
  expect(windowWith(400, { window: 50 })).toBe(50);
  expect(windowWith(100, { election: "/leader" })).toBe(Infinity);
});

test("the window of a live check stops growing, unless an option decides", () => {
  expect(windowWith(1000, {}, true)).toBe(300_000);
  expect(windowWith(100, {}, true)).toBe(windowWith(100));
  expect(windowWith(1000, { window: 400_000 }, true)).toBe(400_000);
});

test("the servers' data take room from the window", () => {
  expect(windowWith(400, { logs: [import.meta.dirname] })).toBeLessThan(windowWith(400));
});
