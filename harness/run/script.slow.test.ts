import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { readHistory } from "../../checkers/index.ts";
import type { Event } from "../../model/index.ts";
import { readManifest } from "../../results/index.ts";
import type { WrittenSchedule } from "../schedules/schedule.ts";
import { performIn } from "../testing/trial.ts";
import type { RunResult } from "./run-kind.ts";

const folder = mkdtempSync(join(tmpdir(), "zabcheck-script-"));
afterAll(() => rmSync(folder, { recursive: true }));

function runSteps(schedule: WrittenSchedule, durationMs = 20_000): Promise<RunResult> {
  return performIn(folder, "register", { schedule, time: `${durationMs}ms`, clients: 3, rate: 200 });
}

async function stepsOf({ history }: RunResult): Promise<readonly Event[]> {
  const { events } = await readHistory(history);
  return events.filter(({ process }) => process === "faults");
}

test("a server whose proposals are held lags behind, and a leader can be killed at that moment", async () => {
  const result = await runSteps([
    "hold PROPOSAL from L to A",
    "wait for PROPOSAL from L to A",
    "kill L",
    "wait until L is down",
    "wait until B leads",
    "release all",
    "start L",
    "wait until L follows",
  ]);
  expect(result.manifest.verdicts.find(({ name }) => name === "run-coverage")).toMatchObject({
    verdict: "holds",
  });
  const faults = await stepsOf(result);
  expect(faults.filter(({ value }) => (value as { action: string }).action === "applied")).toHaveLength(8);
});

test("the workload ends with the step 'end', long before its time", async () => {
  const result = await runSteps(["kill A", "start A", "wait until A serves", "end"], 600_000);
  expect(result.manifest.outcome).toBe("holds");
  expect((await stepsOf(result)).at(-1)!.time).toBeLessThan(20e9);
});

test("a targeted fault is one entry of the schedule, and its kills have their own events", async () => {
  const plan = { aloneMs: 300, deathMs: 200, restMs: 500, swapped: true };
  const result = await runSteps([{ startMs: 1000, holdMs: 15_000, family: "left-behind", plan }]);
  expect(result.manifest.outcome).toBe("holds");
  expect(result.manifest.evidence?.faults).toMatchObject([{ family: "left-behind", outcome: "applied" }]);
  const tested = result.manifest.verdicts.find(({ name }) => name === "run-coverage");
  expect(tested?.detail).toMatch(/1 of 1 fault was injected/);
  const kills = (await stepsOf(result)).filter(({ f, value }) => f === "kill" && "fault" in Object(value));
  expect(new Set(kills.map(({ value }) => JSON.stringify(Object(value).fault.servers))).size).toBe(3);
  expect(kills.map(({ value }) => String(Object(value).plan.step)).toSorted()).toEqual([
    "kill s1",
    "kill s2",
    "kill s3",
  ]);
});

test("a targeted fault that runs out of time before its last kill does not count, and says why", async () => {
  const plan = { aloneMs: 300, deathMs: 200, restMs: 500, swapped: true };
  const { manifest } = await runSteps([{ startMs: 1000, holdMs: 100, family: "left-behind", plan }]);
  expect(manifest.evidence?.faults).toMatchObject([{ family: "left-behind", outcome: "unfired" }]);
  const tested = manifest.verdicts.find(({ name }) => name === "run-coverage");
  expect(tested).toMatchObject({ verdict: "unknown", detail: expect.stringContaining("its time was up") });
});

test("a wait with a time limit continues when the limit is reached", async () => {
  const steps = ["kill A", "wait for ACK from A to L or 1s", "wait until A serves or 1s", "start A", "end"];
  expect((await runSteps(steps)).manifest.outcome).toBe("holds");
});

test("a step that does not happen makes the run unknown, and the steps after it are not taken", async () => {
  const result = await runSteps(["kill A", "wait for ACK from A to L", "start A"], 3000);
  const { verdicts, outcome } = readManifest(result.directory);
  expect(outcome).toBe("unknown");
  expect(verdicts[0]?.detail).toMatch(/^Step 2 of the schedule, 'wait for ACK from A to L', was not taken: /);
});

test("clients write and read only where steps ask for it", async () => {
  const result = await runSteps([
    "wait until quiet",
    "write at L",
    "wait for answer 1",
    "wait until quiet",
    "hold PROPOSAL from L to A",
    "write at B",
    "wait for answer 2",
    "read at A",
    "wait for answer 3",
    "release all",
    "read at L",
    "wait for answer 4",
    "end",
  ]);
  expect(result.manifest.outcome).toBe("holds");
  const { events } = await readHistory(result.history);
  const done = events.filter(
    ({ type, f, value }) =>
      type === "ok" && ["setData", "getData"].includes(f) && !("final" in Object(value)),
  );
  // Server A lacks the second write, and the leader has both.
  expect(done.map(({ f, value }) => `${f} ${Object(value).data}`)).toEqual([
    "setData written by 1",
    "setData written by 2",
    "getData written by 1",
    "getData initial",
    "getData written by 1",
    "getData written by 2",
  ]);
});

test("the client that moves opens a session, and closes it on another server", async () => {
  const requests = ["open at A", "connect at B", "send at B", "close at B", "open at L"];
  const result = await runSteps([
    ...requests.flatMap((step, i) => [step, `wait for answer ${i + 1}`]),
    "end",
  ]);
  expect(result.manifest.outcome).toBe("holds");
  const { events } = await readHistory(result.history);
  const [first, second] = events.filter(
    ({ type, value }) => type === "invoke" && Object(value).mode === "ephemeral",
  );
  const writes = events.filter(
    ({ type, f, session }) => type === "ok" && f !== "exists" && session === first!.session,
  );
  expect(writes.map(({ f, server }) => [f, server === first!.server])).toEqual([
    ["create", true],
    ["setData", false],
    ["closeSession", false],
  ]);
  expect(second!.session).not.toBe(first!.session);
});

test.each([
  [["hold PROPOSAL from L to A", "wait 500ms"], "applied", "holds"],
  [["hold PROPOSAL from A to L", "wait 500ms"], "unfired", "unknown"],
  [["hold PROPOSAL from A to L", "wait 500ms", "release all"], "unfired", "unknown"],
  [["hold PROPOSAL from A to L", "kill B", "wait 500ms"], "unfired", "holds"],
  [["slow-disk A by 50ms", "wait 500ms"], "applied", "holds"],
  [["disk-error A", "wait 500ms"], "applied", "holds"],
  [["slow-disk A by 50ms", "kill A", "wait 500ms"], "unfired", "unknown"],
  [["disk-error A", "kill A", "wait 500ms"], "unfired", "unknown"],
])("in %j the first step is %s, and the run's verdict is %s", async (steps, outcome, verdict) => {
  const { manifest } = await runSteps([...steps, "end"]);
  expect([manifest.evidence?.faults[0]?.outcome, manifest.outcome]).toEqual([outcome, verdict]);
});
