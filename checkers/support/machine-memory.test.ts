import { expect, test } from "vitest";
import { availableInVmStat, availableMemory, machineMemory } from "./machine-memory.ts";

test("some of the machine's memory is available", () => {
  expect(availableMemory()).toBeGreaterThan(0);
  expect(availableMemory()).toBeLessThanOrEqual(machineMemory());
});

// Written after the format strings in Apple's vm_stat.c, and not recorded on a Mac.
test("on macOS, inactive pages are available too", () => {
  const text = `Mach Virtual Memory Statistics: (page size of 16384 bytes)
Pages free:                                4000.
Pages active:                            400000.
Pages inactive:                          390000.
Pages speculative:                         6000.
Pages throttled:                              0.
Pages wired down:                        150000.
Pages purgeable:                           9000.
`;
  expect(availableInVmStat(text)).toBe(400_000 * 16_384);
});
