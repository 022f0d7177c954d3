import * as fc from "fast-check";
import { expect, test } from "vitest";
import { drawTargetedPace, drawTargetedSchedule } from "../targeted-schedule.ts";
import { formatSchedule, parseSchedule } from "../schedule.ts";
import { targetedFamilies } from "./targeted.ts";

const bounds = { durationMs: 120_000, servers: 3 };

test.each(targetedFamilies.map((family) => [family.name, family] as const))(
  "%s: every plan is a script that waits for nothing forever",
  async (_, family) => {
    expect(family.plans(2, 0)).toBeUndefined();
    await fc.assert(
      fc.property(family.plans(3, 0)!, (plan) => {
        for (const step of family.steps(plan)) {
          if (step.do === "await message" || step.do === "await role") expect(step.orMs).toBeGreaterThan(0);
        }
      }),
    );
  },
);

test("a schedule has every targeted fault, and in some runs deaths that overlap them", async () => {
  const drawn = await Array.fromAsync({ length: 40 }, (_, seed) =>
    drawTargetedSchedule(seed, targetedFamilies, bounds),
  );
  expect(drawn[7]).toEqual(await drawTargetedSchedule(7, targetedFamilies, bounds));
  for (const schedule of drawn) {
    expect(parseSchedule(JSON.parse(JSON.stringify(formatSchedule(schedule))), "here")).toEqual(schedule);
    const targeted = new Set(schedule.faults.map(({ family }) => family).filter((name) => name !== "kill"));
    for (const { name } of targetedFamilies) expect([...targeted]).toContain(name);
  }
  const disturbed = drawn.filter((schedule) => schedule.faults.some(({ family }) => family === "kill"));
  expect(disturbed.length).toBeGreaterThan(8);
  expect(disturbed.length).toBeLessThan(32);
});

test("a plan from a file is checked like steps", () => {
  const entry = { startMs: 0, holdMs: 9000, family: "mid-join", plan: { at: "HELLO" } };
  expect(() => parseSchedule([entry], "x.json")).toThrow("x.json: fault 1: unknown message type 'HELLO'");
});

test("runs differ in their rate and their keys", () => {
  const paces = Array.from({ length: 50 }, (_, seed) => drawTargetedPace(seed));
  expect(new Set(paces.map(({ rate }) => rate)).size).toBe(4);
  expect(new Set(paces.map(({ keys }) => keys)).size).toBe(3);
});
