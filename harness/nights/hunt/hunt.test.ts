import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { noProgress } from "../../terminal/progress.ts";
import { drawOrder } from "./message-orders.ts";
import { searchLevels, type SearchLevel } from "./search-levels.ts";

const folder = mkdtempSync(join(tmpdir(), "zabcheck-hunt-"));
afterAll(() => rmSync(folder, { recursive: true }));

const small: SearchLevel = {
  name: "readers without a leader, small",
  bounds: { readOnlyMode: true, transactions: 1, crashes: 1, departures: 0, epochs: 2 },
};

describe("a hunt", () => {
  const request = {
    ...{ release: "3.9.5", results: folder, searchLevels: [small] },
    ...{ timeMs: 600_000, withServers: false },
  };
  const never = new AbortController().signal;

  test("writes a report on what the model shows, and says that no server reproduced it", async () => {
    await hunt(HuntJournal.open(folder, "3.9.5"), request, noProgress, never);
    const { finds, explored } = HuntJournal.open(folder, "3.9.5").content;
    expect(finds.map(({ name }) => name)).toContain("read-only");
    expect(explored.map(({ name }) => name)).toEqual([small.name]);
    const report = readFileSync(join(folder, "read-only", "report.md"), "utf8");
    expect(report).toContain("not performed: nothing makes a stock server take the step");
    expect(report).toMatch(/^1\. .*s\d/m);
  }, 600_000);

  test("makes servers reproduce what the model finds, and counts the runs that show it", async () => {
    const own = join(folder, "confirmed");
    const ending = new AbortController();
    const verdict = { name: "final-agreement", verdict: "violated", detail: "server-3 differs" } as const;
    const perform: HuntRequest["perform"] = async (_, steps, { seed }) => {
      expect(steps).toContain("write at L");
      if (seed === 3) ending.abort();
      return {
        outcome: "",
        finds: seed === 1 ? [] : [{ name: "", issues: [], verdict }],
        directory: `run-${seed}`,
      };
    };
    const given = {
      withServers: true,
      perform,
      searchLevels: [{ name: "one write", bounds: { transactions: 1 } }],
    };
    await hunt(HuntJournal.open(own, "3.9.5"), { ...request, ...given }, noProgress, ending.signal);
    const report = readFileSync(join(own, "ZOOKEEPER-1549", "report.md"), "utf8");
    expect(report).toContain("On unmodified servers: 1 of 2 runs (run-2)");
    expect(report).toContain("server-3 differs");
  });

  test("does not repeat what it has tried", async () => {
    const before = HuntJournal.open(folder, "3.9.5");
    await hunt(before, request, noProgress, never);
    expect(before.content.explored).toHaveLength(1);
  });

  test("does not continue the hunt on another release", () => {
    expect(() => HuntJournal.open(folder, "3.9.4")).toThrow("expected a hunt on 3.9.4, got one on 3.9.5");
  });
});

test.each(["delays", "priorities"] as const)("orders drawn by %s are reproducible schedules", (strategy) => {
  for (let seed = 1; seed <= 200; seed++) {
    const steps = drawOrder(strategy, seed);
    expect(readSchedule(steps, `seed ${seed}`).map(stepOf)).toEqual(steps);
    expect(drawOrder(strategy, seed)).toEqual(steps);
  }
});

test("every exploration of a hunt has a unique name", () => {
  expect(new Set(searchLevels.map(({ name }) => name)).size).toBe(searchLevels.length);
});
