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
    await text("1 operation in");
    await text("kill leader");
    await text("failures and timeouts");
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
  const progress = { distinct: 21_000, level: 4, waiting: 400, bytes: 5_000_000 };
  log.add({ ...progress, seconds: 0.9 });
  expect(log.run).toBeUndefined();
  log.add({ ...progress, seconds: 1.1, rate: 2000 });
  const { path } = log.run!;
  await served({ hash: `#/exploration/explore-zab/${basename(path)}` }, async ({ page, text }) => {
    await text("The exploration is still running.");
    await text("21,000 states, 2,000 a second, 3 steps deep, 400 still to explore, 5 MB of memory");
    log.add({ ...progress, seconds: 11.1, phase: "search 6 of 7", distinct: 600 });
    expect(await text("search 6 of 7, 600 states, 3 steps deep")).toContain("Progress after 11 s");
    const curve = (await page.locator("polyline.states").getAttribute("points"))!;
    expect(curve).not.toContain("-");
    const longAgo = new Date(Date.now() - 120_000);
    for (const file of ["progress.jsonl", "manifest.json"]) utimesSync(join(path, file), longAgo, longAgo);
    await text("The exploration was killed before it was checked.");
  });
});

test("the page stays open and continues once the address of a restarted server is opened", async () => {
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
    await text("1 operation in");
    await restart(async () => {
      write(1_000_000_000);
      expect(await text("zabcheck serve does not respond")).toContain("1 operation in");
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
  const run = RunDirectory.create(
    store,
    manifestFor({ status: "running", endedAt: null, outcome: null, verdicts: [] }),
  );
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

test("any number of tabs follow a run", async () => {
  const run = RunDirectory.create(
    store,
    manifestFor({ status: "running", endedAt: null, outcome: null, verdicts: [] }),
  );
  await served({ hash: `#/run/register/${basename(run.path)}` }, async ({ page }) => {
    // A browser has six connections to one server, for all its tabs.
    const tabs = [page];
    while (tabs.length < 7) {
      await tabs.at(-1)!.getByText("The run is still running.").waitFor();
      tabs.push(await page.context().newPage());
      await tabs.at(-1)!.goto(page.url());
    }
    run.update(manifestFor());
    for (const tab of tabs) await tab.getByText("All 2 properties that this run exercised hold.").waitFor();
  });
});
