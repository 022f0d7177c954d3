import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { performIn } from "../testing/trial.ts";

const slow = { family: "slow-disk", plan: { target: "one", first: 1, delayMs: 50 } };
const damage = { family: "damage", plan: { target: "minority", first: 0, damage: "torn" } };
const killAll = { family: "kill", plan: { target: "all", first: 0 } };
const pauseLeader = { family: "pause", plan: { target: "leader", first: 0 } };

test.each([
  ["damage waits for the end of a fault that rules it out", slow, damage],
  ["a fault that is aimed at the leader waits for one", killAll, pauseLeader],
])("%s", async (_, first, second) => {
  const results = mkdtempSync(join(tmpdir(), "zabcheck-faults-"));
  try {
    const schedule = [
      { startMs: 1_000, holdMs: 4_000, ...first },
      { startMs: 2_000, holdMs: 1_000, ...second },
    ];
    const { manifest } = await performIn(results, "register", {
      time: "12s",
      clients: 3,
      rate: 50,
      schedule,
    });
    expect(manifest.evidence?.faults.map(({ family, outcome }) => [family, outcome])).toEqual([
      [first.family, "applied"],
      [second.family, "applied"],
    ]);
    expect(manifest.outcome).toBe("holds");
  } finally {
    rmSync(results, { recursive: true, force: true });
  }
});
