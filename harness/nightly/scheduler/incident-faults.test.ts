import { expect, test } from "vitest";
import type { FaultEvidence } from "../../../results/index.ts";
import { type Schedule, faultsIn, parseSchedule } from "../../schedules/schedule.ts";
import { faultsOfIncident } from "./incident-faults.ts";

/** The faults begin at 10 s, 20 s, and so on. */
function faultsAt(seconds: number, schedule: Schedule): string {
  const applied = faultsIn(schedule).map(
    ({ id, family }) => ({ id, family, outcome: "applied", fromMs: 10_000 * (id + 1) }) as FaultEvidence,
  );
  return faultsOfIncident({ startNs: seconds * 1e9 }, applied, schedule);
}

function timed(...families: readonly string[]): Schedule {
  const plan = { at: "FileTxnLog.commit", action: "power-cut" };
  return { faults: families.map((family) => ({ startMs: 0, holdMs: 0, family, plan })), steps: [] };
}

test.each([
  [11, timed(), "none"],
  [11, timed("partition", "kill"), "partition"],
  [19, timed("partition", "kill"), "kill"],
  [19, timed("partition", "power-cut"), "power-cut"],
  [11, timed("partition", "power-cut"), "partition,power-cut"],
  [11, timed("slow-power-cut"), "slow-power-cut,power-cut"],
  [11, timed("failpoints"), "failpoints,power-cut"],
  [11, parseSchedule(["kill L", "power-cut all"], "here"), "kill,power-cut"],
])("an incident at %i s, case %#", (seconds, schedule, expected) => {
  expect(faultsAt(seconds, schedule)).toBe(expected);
});
