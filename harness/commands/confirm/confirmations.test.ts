import { expect, test } from "vitest";
import { defectRows } from "../../../model/zookeeper/index.ts";
import { defects, hasDefect } from "../../../model/index.ts";
import { confirmations } from "./confirmations.ts";

test.each(confirmations.map((confirmation) => [confirmation.id, confirmation] as const))(
  "%s was shown on a release that has it, and not on one with the fix",
  (id, { fixed, measured }) => {
    const defect = defects.find((each) => each.id === id)!;
    const row = defectRows.find((each) => each.id === id)!;
    const [shown, survived] = measured;
    expect([shown?.release, survived?.release]).toEqual([row.release, fixed ?? row.fixed]);
    expect(hasDefect(shown!.release, defect)).toBe(true);
    expect(shown!.shown).toBeGreaterThanOrEqual(0.9 * shown!.runs);
    if (survived === undefined) return;
    expect(hasDefect(survived.release, defect)).toBe(false);
    expect(survived.shown).toBe(0);
  },
);
