import { expect, test } from "vitest";
import { formatSchedule } from "../schedules/schedule.ts";
import { noProgress } from "../io/terminal/progress.ts";
import { parseRunSpec } from "./parse-spec.ts";
import { prepareRun } from "./prepare.ts";

// Users keep seeds in plans and in tickets. A change of fast-check or of a family must not give them other
// faults unnoticed.
test.each([
  ["all", 1],
  ["partition,kill,pause", 7],
  ["targeted", 3],
])("--faults %s --seed %d keeps its schedule", async (faults, seed) => {
  const { schedule, cluster } = await prepareRun(
    parseRunSpec("register", { faults, seed, time: "40s" }),
    noProgress,
  );
  await cluster.stop();
  const lines = formatSchedule(schedule).map((fault) => `${JSON.stringify(fault)}\n`);
  await expect(lines.join("")).toMatchFileSnapshot(`testing/schedule-${seed}.txt`);
});
