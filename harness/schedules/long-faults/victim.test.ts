import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { readHistory } from "../../../checkers/index.ts";
import { parseFaultEvent, serversOf } from "../../../model/index.ts";
import { performIn } from "../../testing/trial.ts";

test.each([
  [3, 0],
  [3, 1],
  [3, 2],
  [5, 0],
])("of %i voters, number %i leads after it was killed", async (servers, first) => {
  const results = mkdtempSync(join(tmpdir(), "zabcheck-victim-"));
  onTestFinished(() => rmSync(results, { recursive: true }));
  const length = { until: "others-serve", needed: "as-leader" } as const;
  const schedule = [
    { startMs: 1000, holdMs: 100, family: "kill", plan: { target: "one", first }, ...length },
    // The target of this fault shows which server leads afterwards.
    { startMs: 3000, holdMs: 100, family: "pause", plan: { target: "leader" } },
  ];
  const { manifest, history } = await performIn(results, "register", {
    time: "5s",
    rate: 20,
    servers,
    schedule,
  });
  const { events } = await readHistory(history, "zabcheck");
  const last = events.map(parseFaultEvent).find((event) => event?.id === 1 && event.action === "apply")!;
  expect(serversOf(last.fault!)).toEqual([`s${first + 1}`]);
  expect(manifest.outcome).toBe("holds");
});
