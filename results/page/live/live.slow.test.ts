import { appendFileSync, utimesSync } from "node:fs";
import { basename, join } from "node:path";
import { expect } from "vitest";
import { ExplorationLog } from "../../exploration/index.ts";
import { HistoryRecorder } from "../../store/recorder.ts";
import { RunDirectory } from "../../store/run-directory.ts";
import { pageTests } from "../testing/index.ts";
import { manifestFor } from "../testing/store.ts";

const { store, served, test } = pageTests();

test("follows a run from its start to its verdict, beginning at the list", async () => {
  await served({}, async ({ page, text }) => {
    await text("has no results yet");
    const run = RunDirectory.create(
      store,
      manifestFor({ status: "running", endedAt: null, outcome: null, verdicts: [] }),
    );
    const recorder = new HistoryRecorder(run.file("history"), true);
    await page.getByRole("link", { name: "register on embedded" }).click();
    await text("The run is still running.");
    await text(/^0 operations in/);
    const write = (time: number): void => {
      recorder.append({ time, process: 0, type: "invoke", f: "write", value: 1 });
      recorder.append({ time: time + 1, process: 0, type: "ok", f: "write", value: 1 });
    };
    write(0);
    const fault = { process: "faults", type: "info", f: "kill" } as const;
    recorder.append({ ...fault, time: 5, value: { id: 0, action: "apply", plan: { target: "leader" } } });
    await text("1 operations in");
    await text("kill leader");
    write(3_000_000_000);
    recorder.append({ ...fault, time: 4_000_000_000, value: { id: 0, action: "undone" } });
    expect(await text("2 operations in 4.0 s")).not.toContain("in force");
    recorder.close();
    run.update(manifestFor());
    expect(await text("All 2 properties that this run exercised hold.")).not.toContain("Running");
  });
});

test("follows an exploration, and says so if it was killed", async () => {
  const { zabcheck, host, startedAt } = manifestFor();
  const log = new ExplorationLog(store, {
    model: "zab",
    variant: null,
    zabcheck,
    host,
    startedAt,
    seed: 0,
    command: "zabcheck explore zab",
  });
  const progress = { distinct: 1000, level: 3, waiting: 400, bytes: 5_000_000 };
  log.add(progress, 900);
  expect(log.run).toBeUndefined();
  log.add(progress, 1100);
  const { path } = log.run!;
  await served({ hash: `#/exploration/explore-zab/${basename(path)}` }, async ({ text }) => {
    await text("The exploration is still running.");
    await text(/^1\D000 states in 1\.1 s/);
    log.add({ ...progress, distinct: 21_000, level: 4 }, 11_100);
    await text(
      /^21\D000 states in 11 s, 2\D000 per second, paths of 3 steps, 400 left on the queue, 5\.0 MB of memory/,
    );
    const longAgo = new Date(Date.now() - 120_000);
    for (const file of ["progress.jsonl", "manifest.json"]) utimesSync(join(path, file), longAgo, longAgo);
    await text("The exploration was killed before it was checked.");
  });
});

test("the page stays open and continues after zabcheck serve was restarted", async () => {
  const run = RunDirectory.create(
    store,
    manifestFor({ status: "running", endedAt: null, outcome: null, verdicts: [] }),
  );
  const recorder = new HistoryRecorder(run.file("history"), true);
  const write = (time: number): void => {
    recorder.append({ time, process: 0, type: "invoke", f: "write", value: 1 });
    recorder.append({ time: time + 1, process: 0, type: "ok", f: "write", value: 1 });
  };
  write(0);
  await served({ hash: `#/run/register/${basename(run.path)}` }, async ({ text, restart }) => {
    await text("1 operations in");
    await restart(async () => {
      write(1_000_000_000);
      expect(await text("zabcheck serve does not respond")).toContain("1 operations in");
    });
    await text("2 operations in 1.0 s");
    // The page follows running entries again.
    write(2_000_000_000);
    expect(await text("3 operations in 2.0 s")).not.toContain("does not respond");
    recorder.close();
    run.update(manifestFor());
    await text("All 2 properties that this run exercised hold.");
  });
});

test("a run that was killed shows what it wrote, up to the line that was torn", async () => {
  const run = RunDirectory.create(store, manifestFor({ status: "running", endedAt: null, verdicts: [] }));
  const recorder = new HistoryRecorder(run.file("history"), true);
  for (const time of [0, 1_000_000_000]) {
    recorder.append({ time, process: 0, type: "invoke", f: "write", value: 1 });
    recorder.append({ time: time + 1, process: 0, type: "ok", f: "write", value: 1 });
  }
  recorder.close();
  appendFileSync(run.file("history"), '{"index":4,"time":20000');
  const longAgo = new Date(Date.now() - 120_000);
  for (const file of ["history", "manifest"] as const) utimesSync(run.file(file), longAgo, longAgo);
  await served({ hash: `#/run/register/${basename(run.path)}` }, async ({ text }) => {
    expect(await text("Line 6 is torn after 23 bytes and was left out")).toContain("2 operations");
    await text("The run was killed before it was checked.");
    expect(await text("was killed")).not.toContain("Running");
  });
});
