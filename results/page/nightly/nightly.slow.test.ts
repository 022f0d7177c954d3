import { readdirSync, symlinkSync, utimesSync, writeFileSync } from "node:fs";
import { basename, dirname, join, relative } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import { expect } from "vitest";
import type { CodeCoverage, NightlySummary } from "../../nightly/index.ts";
import { inlineEntry, renderRun, StoreReader } from "../../site/index.ts";
import { manifestFor } from "../testing/store.ts";
import { beginNightlyRun, topics, type WrittenNightlyRun } from "../testing/nightly.ts";
import { pageTests, type Seen } from "../testing/index.ts";

const { store, served, inlined, reported, opened, test } = pageTests();

const hostile = `</script><script>document.title = "owned"</script>\u202Egnp`;
const idOf = ({ directory }: WrittenNightlyRun): string => `nightly-release/${basename(directory)}`;

/** Five nightly runs: a defect that comes back, and one that the last nightly run is the first to see. */
function writeNightlyRuns(): WrittenNightlyRun {
  let before: NightlySummary | undefined;
  let last: WrittenNightlyRun | undefined;
  for (let day = 1; day <= 5; day++) {
    const nightlyRun = beginNightlyRun(store, `2026-01-0${day}T22:00:00.000Z`);
    for (const { id, topic } of nightlyRun.plan.jobs) {
      const isOld = topic.name === "lock" && topic.where === "zookeeper 3.6.4" && day % 2 === 1;
      const isNew = topic.name === "register" && topic.faults === "targeted" && day === 5;
      if (isOld) nightlyRun.end(id, "known-defect", "ZOOKEEPER-4685: an acknowledgement came too early");
      else if (isNew) nightlyRun.end(id, "violated", `a session saw older data than before ${hostile}`);
      else nightlyRun.end(id, topic.name === "queue" && day === 3 ? "unknown" : "holds");
    }
    before = nightlyRun.finish(before);
    last = nightlyRun;
  }
  return last!;
}

test("a nightly run shows its matrix, what broke, what is new, and each cell's history", async () => {
  const nightlyRun = writeNightlyRuns();
  await served({}, async ({ page, text, flaws }) => {
    await page.getByRole("link", { name: 'nightly run of the plan "release"' }).first().click();
    const all = await text("What failed");
    for (const words of [
      "failures are new",
      `a session saw older data than before ${hostile.replace("\u202E", "<U+202E>")}`.trim(),
      "Not covered yet",
      "targeted: faults that hit",
    ]) {
      expect(all).toContain(words);
    }
    expect(await page.locator(".badge.new").count()).toBe(2);
    expect(await flaws(".matrix", ".failure")).toEqual([]);
    expect(await page.locator("#recoveries").innerText()).toMatch(
      /this one\s+12\s+0\.9 s\s+4\.8 s\s+15\.9 s\s+2026-01-04 22:00/,
    );
    await page.getByText("Not covered yet").click();
    await text("The plan does not ask for the fault corrupt-log.");
    await page.getByRole("tab", { name: "Coverage" }).click();
    expect(await text("7/9")).toContain("0/4");
    await page.getByRole("tab", { name: "Repeat and files" }).click();
    await text("zabcheck nightly release --fresh --seed 3");
    await page.getByRole("tab", { name: "Overview" }).click();
    await text("What failed");
    const cells = page.locator("#matrix-run button.cell");
    expect(await cells.count()).toBe(topics.length - 1);
    await page
      .getByRole("button", { name: /^known defect/ })
      .last()
      .focus();
    await page.keyboard.press("Enter");
    await text("lock on zookeeper 3.6.4, faults: targeted");
    expect(new URL(page.url()).hash).toContain("cell=");
    expect(await page.locator(".nights").innerText()).toMatch(
      /2026-01-04[^]*holds[^]*2026-01-03[^]*known-defect[^]*2026-01-02[^]*holds/,
    );
    await page.locator(".nights a").nth(1).click();
    await text("2026-01-03 22:00:00 UTC");
    await text("lock on zookeeper 3.6.4, faults: targeted");
    await page.getByRole("link", { name: "report" }).first().click();
    await text("All 2 properties that this run exercised hold.");
  });
  await inlined(idOf(nightlyRun), {}, async ({ page, text }) => {
    await text("What failed");
    expect(await page.title()).toBe('nightly run of the plan "release": violated');
    const report = await page.getByRole("link", { name: "report" }).first().getAttribute("href");
    expect(report).toMatch(/^runs\/register.*\/report\.html#\/\?incident=session-order$/);
    await page.setViewportSize({ width: 390, height: 900 });
    const topOf = async (selector: string): Promise<number> =>
      (await page.locator(selector).first().boundingBox())!.y;
    expect(await topOf("#failures")).toBeLessThan(await topOf(".matrix"));
    expect(await topOf(".matrix")).toBeLessThan(await topOf("#never"));
    expect(readdirSync(nightlyRun.directory)).toContain("runs");
  });
});

test("a nightly run is followed while it runs, and after its command was stopped", async () => {
  const nightlyRun = beginNightlyRun(store, "2026-02-01T22:00:00.000Z");
  const [first, second] = nightlyRun.plan.jobs;
  const at = new Date().toISOString();
  await served({ hash: `#/nightly/${idOf(nightlyRun)}` }, async ({ page, text }) => {
    await text("0 of 25 jobs are done; 0 are running.");
    nightlyRun.note({ event: "started", at, job: first!.id });
    await text("Running now");
    nightlyRun.end(first!.id, "violated");
    nightlyRun.note({ event: "started", at, job: second!.id });
    await text("1 of 25 jobs are done, 1 violated; 1 is running.");
    await text("What failed");
    // A line that a kill has torn.
    const journal = join(nightlyRun.directory, "journal.jsonl");
    writeFileSync(journal, '{"event":"ended","at"\n', { flag: "a" });
    const longAgo = new Date(Date.now() - 3_600_000);
    utimesSync(journal, longAgo, longAgo);
    await text("The nightly run was killed: 1 of 25 jobs are done, 1 violated.");
    // The same command again.
    nightlyRun.note({ event: "session", at: new Date().toISOString(), owner: { pid: process.pid } });
    await text("1 of 25 jobs are done, 1 violated; ");
    for (const { id } of nightlyRun.plan.jobs.slice(1)) nightlyRun.end(id, "holds");
    nightlyRun.finish();
    await text("24 of 25 jobs hold, 1 violated");
    expect(await page.getByText("Running now").count()).toBe(0);
  });
});

test("the Coverage tab is left out if no job was a run with verdicts", async () => {
  const nightlyRun = beginNightlyRun(store, "2026-03-01T22:00:00.000Z");
  for (const { id } of nightlyRun.plan.jobs) nightlyRun.end(id, "holds");
  const summary = nightlyRun.finish();
  const coverage = { ...summary.coverage, cells: [], figures: [] };
  writeFileSync(join(nightlyRun.directory, "summary.json"), JSON.stringify({ ...summary, coverage }));
  await inlined(idOf(nightlyRun), {}, async ({ page, text }) => {
    await text("Nothing has failed");
    expect(await page.getByRole("tab").allInnerTexts()).toEqual(["Overview", "Jobs", "Repeat and files"]);
  });
});

test("the Code tab puts a changed method that never ran first, and links to JaCoCo's report", async () => {
  const nightlyRun = beginNightlyRun(store, "2026-03-02T22:00:00.000Z");
  for (const { id } of nightlyRun.plan.jobs) nightlyRun.end(id, "holds");
  const share = { covered: 3, total: 4 };
  const ran = { name: "Leader.lead:600", isNew: false, hasRun: true, changedLines: share, interruptions: 2 };
  const idle = {
    ...ran,
    name: "DataTree.<init>:90",
    hasRun: false,
    changedLines: { covered: 0, total: 4 },
    interruptions: 0,
  };
  const build: CodeCoverage = {
    where: "zookeeper 3.9.5",
    jobs: 2,
    folder: "coverage/build",
    hasHtml: false,
    packages: [{ name: "quorum", lines: share, branches: share }],
    unreached: [{ name: "QuorumOracleMaj", lines: 80 }],
    comparison: { kind: "compared", with: "release 3.9.4", changed: [ran, idle], removed: [] },
  };
  const summary = { ...nightlyRun.finish(), code: [build] };
  writeFileSync(join(nightlyRun.directory, "summary.json"), JSON.stringify(summary));
  await served({ hash: `#/nightly/${idOf(nightlyRun)}?tab=code` }, async ({ page, text, flaws }) => {
    expect(await text("Changed since release 3.9.4")).toMatch(
      /DataTree\.<init>:90\s+never ran\s+Leader\.lead:600\s+3 of 4\s+2.*quorum\s+75.*QuorumOracleMaj\s+80 lines/s,
    );
    await expect
      .poll(() => page.getByRole("link", { name: "XML" }).getAttribute("href"))
      .toMatch(/\/coverage\/build\/jacoco\.xml$/);
    expect(await flaws(".code-tables")).toEqual([]);
  });
});

test("the link of a failure opens its run at that incident, from disk and from the server", async () => {
  const nightlyRun = beginNightlyRun(store, "2026-04-01T22:00:00.000Z");
  const { id } = nightlyRun.plan.jobs[0]!;
  for (const job of nightlyRun.plan.jobs) nightlyRun.end(job.id, job.id === id ? "violated" : "holds");
  const run = join(nightlyRun.directory, nightlyRun.finish().jobs[0]!.directory!);
  const verdicts = ["staleness", "session-order"].map((name, time) => {
    const violation = { summary: `${name} is broken`, events: [], time };
    return { name, verdict: "violated", detail: "", violation } as const;
  });
  writeFileSync(join(run, "manifest.json"), JSON.stringify(manifestFor({ outcome: "violated", verdicts })));
  await renderRun(run);

  const followLink = async ({ page, text }: Seen): Promise<void> => {
    await page.locator(".failure-head").getByRole("link", { name: "report" }).click();
    await text("Incident 2 of 2, session-order is broken");
  };
  await served({ hash: `#/nightly/${idOf(nightlyRun)}` }, followLink);
  await reported(async (path) => {
    writeFileSync(path, inlineEntry(new StoreReader(store, "0.0.0"), idOf(nightlyRun), {}));
    symlinkSync(join(nightlyRun.directory, "runs"), join(dirname(path), "runs"));
  }, followLink);
});

test("a job's report leads back to its night, which lists no hidden file", async () => {
  const nightlyRun = beginNightlyRun(store, "2026-05-01T22:00:00.000Z");
  for (const { id } of nightlyRun.plan.jobs) nightlyRun.end(id, "violated");
  const run = join(nightlyRun.directory, nightlyRun.finish().jobs[0]!.directory!);
  writeFileSync(join(run, "manifest.json"), JSON.stringify(manifestFor()));
  writeFileSync(join(nightlyRun.directory, ".lock"), "");
  writeFileSync(
    join(nightlyRun.directory, "summary.html"),
    inlineEntry(new StoreReader(store, "0.0.0"), idOf(nightlyRun)),
  );
  const followLink = async ({ page, text }: Seen): Promise<void> => {
    await page.getByRole("link", { name: "its nightly run" }).click();
    await text("What failed");
    await page.getByRole("tab", { name: "Repeat and files" }).click();
    expect(await text("summary.json")).not.toContain(".lock");
  };
  await served({ hash: `#/run/${relative(store, run)}` }, followLink);
  await opened(pathToFileURL(await renderRun(run)).href, followLink);
});

test("a night shows what the baseline did, and how the build differs from it", async () => {
  const nightlyRun = beginNightlyRun(store, "2026-06-01T22:00:00.000Z");
  for (const [at, { id }] of nightlyRun.plan.jobs.entries())
    nightlyRun.end(id, at === 0 ? "violated" : "holds");
  const summary = nightlyRun.finish();
  const failures = summary.failures.map((each) => ({ ...each, baseline: "Stock 3.9.4 does not fail." }));
  const behaviour: NightlySummary["behaviour"] = {
    where: "zookeeper 3.9.5",
    with: "release 3.9.4",
    jobs: ["compare-diff-1"],
    seconds: 60,
    calls: [{ change: "new", call: "send", by: "monitor", name: hostile, stack: [] }],
    exceptions: [{ name: "java.io.EOFException", count: 12, baselineCount: 0, jobs: [] }],
  };
  writeFileSync(
    join(nightlyRun.directory, "summary.json"),
    JSON.stringify({ ...summary, failures, behaviour }),
  );
  await inlined(idOf(nightlyRun), {}, async ({ page, text, flaws }) => {
    await text("Stock 3.9.4 does not fail.");
    expect(await page.innerText("#behaviour")).toMatch(
      /release 3\.9\.4.*EOFException.*now sends while it holds <\/script>/s,
    );
    expect(await flaws(".failure-head")).toEqual([]);
  });
});

test("a night is followed even if it changes faster than the server responds", async () => {
  const nightlyRun = beginNightlyRun(store, "2026-07-01T22:00:00.000Z");
  const [first] = nightlyRun.plan.jobs;
  await served({ hash: `#/nightly/${idOf(nightlyRun)}` }, async ({ page, text }) => {
    await text("0 of 25 jobs are done");
    await page.route("**/*", async (route) => {
      if (route.request().method() === "GET") await sleep(1600);
      await route.fallback();
    });
    const start = (): void =>
      nightlyRun.note({ event: "started", at: new Date().toISOString(), job: first!.id });
    using _changes = setInterval(start, 200);
    await text("Running now");
    await page.unrouteAll({ behavior: "ignoreErrors" });
  });
});
