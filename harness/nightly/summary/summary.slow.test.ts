import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { JSDOM } from "jsdom";
import { expect, onTestFinished, test } from "vitest";
import { junitOf } from "./junit.ts";
import { markdownOf } from "./markdown.ts";
import {
  type FailureGroup,
  type JobSummary,
  makeNightlyDirectory,
  nightlyFiles,
  nightlyRunsOfPlan,
  type NightlySummary,
  readSummary,
} from "../../../results/nightly/index.ts";
import { StoreReader } from "../../../results/site/index.ts";
import { nightlyTerminalSummary } from "./text.ts";
import { writeSummary } from "./write-summary.ts";

const hostile = `</script><script>document.title="owned"</script><img src=x onerror=alert(1)>&"'\`|*_ ]]>\u0000\u0007`;

function job(id: string, change: Partial<JobSummary> = {}): JobSummary {
  return {
    id,
    topic: { kind: "run", name: "register", where: "zookeeper 3.9.5", faults: "kill,pause", seed: 7 },
    status: "done",
    verdict: "holds",
    detail: "",
    directory: `runs/${id}/register/20260101T000000Z-7`,
    command: `zabcheck run register --seed 7`,
    failed: [],
    held: ["order"],
    vacuous: [],
    operations: 1200,
    seconds: 61.5,
    starts: 1,
    ...change,
  };
}

function group(change: Partial<FailureGroup> = {}): FailureGroup {
  return {
    key: "order | register",
    title: "session-order",
    where: "register on zookeeper 3.9.5",
    places: [{ name: "register", where: "zookeeper 3.9.5" }],
    verdict: "violated",
    summary: `what a session saw ran back ${hostile}`,
    since: "2026-01-01T22:00:00.000Z",
    isNew: true,
    jobs: Array.from({ length: 7 }, (_, i) => ({
      id: `job-${i}`,
      faults: "kill,pause",
      seed: i,
      directory: `runs/job+${i}/register/x`,
      command: `zabcheck run register --seed ${i} --option 'a=${hostile}'`,
    })),
    ...change,
  };
}

const figures = {
  runs: 3,
  operations: 120_000,
  elections: 9,
  deposedLeaders: 4,
  disconnections: 40,
  movedSessions: 90,
  ...{
    synchronizations: { DIFF: 12, TRUNC: 1, SNAP: 3 },
    expiredSessions: 2,
    unanswered: 80,
    staleReads: 700,
  },
  operationsInFlight: 10,
  watchesPending: 4,
  exercised: ["order"],
  vacuous: ["multi"],
};

const summary: NightlySummary = {
  format: "zabcheck-nightly-summary",
  formatVersion: 3,
  zabcheck: "0.1.0",
  plan: "docker",
  seed: 3,
  startedAt: "2026-01-02T22:00:00.000Z",
  endedAt: "2026-01-03T06:00:00.000Z",
  ending: "out of time",
  verdict: "violated",
  failures: [
    group(),
    group({ key: "watches", title: "watches", isNew: false, jobs: group().jobs.slice(0, 1) }),
    group({ key: "hung", title: "hung", verdict: "unknown", summary: "it did not end within 5 min" }),
  ],
  gone: [{ key: "multi", title: "multi", where: "register on embedded", since: "2026-01-01T22:00:00.000Z" }],
  comparedWith: "2026-01-01T22:00:00.000Z",
  undecided: [{ name: "the fault pause on embedded", jobs: ["undecided", "hanging"] }],
  jobs: [
    job("good"),
    job("bad", {
      verdict: "violated",
      failed: [{ title: "session-order", verdict: "violated", summary: hostile }],
    }),
    job("undecided", {
      verdict: "unknown",
      failed: [{ title: "writes", verdict: "unknown", summary: "no time" }],
    }),
    job("hanging", {
      verdict: "unknown",
      status: "hung",
      detail: `it did not end ${hostile}`,
      directory: null,
    }),
    job("late", {
      verdict: "unknown",
      status: "not run",
      detail: "there was no time left",
      directory: null,
    }),
    job("model", {
      topic: { kind: "exploration", name: "zab", where: "model", faults: "", seed: null },
      operations: 0,
    }),
  ],
  coverage: {
    cells: [
      { workload: "leader-election", fault: "kill", runs: 2, applied: 6, effective: 6 },
      { workload: "register", fault: "kill", runs: 3, applied: 9, effective: 7 },
      { workload: "register", fault: "pause", runs: 3, applied: 4, effective: 0 },
    ],
    figures: [
      { workload: "leader-election", where: "zookeeper 3.9.5", ...figures },
      { workload: "register", where: "zookeeper 3.9.5", ...figures },
    ],
    never: ["pause with an effect: in register", `zookeeper 3.9.5: ${hostile}`],
    unplanned: ["the fault partition"],
  },
  command: "zabcheck nightly docker --fresh --seed 3",
};

test("the JUnit file is valid XML for any message, and its counts are those of CI systems", () => {
  const document = new JSDOM(junitOf(summary), { contentType: "text/xml" }).window.document;
  const root = document.documentElement;
  expect(root.tagName).toBe("testsuites");
  const counts = ["tests", "failures", "errors"].map((name) => root.getAttribute(name));
  expect(counts).toEqual(["6", "1", "2"]);
  // What junit-10.xsd of Jenkins's xUnit plugin allows, of the things that we might write.
  const allowed = {
    testsuites: "name time tests failures errors testsuite",
    testsuite: "name time tests failures errors skipped timestamp testcase system-out",
    testcase: "name time classname skipped error failure system-out",
    skipped: "type message",
    error: "type message",
    failure: "type message",
    "system-out": "",
  };
  for (const element of document.querySelectorAll("*")) {
    const parts = [...element.getAttributeNames(), ...[...element.children].map(({ tagName }) => tagName)];
    expect(allowed[element.tagName as keyof typeof allowed].split(" ")).toEqual(
      expect.arrayContaining(parts),
    );
  }
  expect(document.querySelectorAll("testsuite")).toHaveLength(2);
  const kinds = [...document.querySelectorAll("testcase")].map((each) => [
    each.getAttribute("name"),
    each.firstElementChild?.tagName ?? "passed",
  ]);
  expect(kinds).toEqual([
    ["good", "passed"],
    ["bad", "failure"],
    ["undecided", "error"],
    ["hanging", "error"],
    ["late", "skipped"],
    ["model", "passed"],
  ]);
  expect(document.querySelector("failure")?.getAttribute("type")).toBe("session-order");
  expect(document.querySelector("failure")?.textContent).toContain(
    "reproduce: zabcheck run register --seed 7",
  );
});

test("the JUnit file is valid XML for any text", async () => {
  await fc.assert(
    fc.property(fc.array(fc.string({ unit: "binary" }), { minLength: 30, maxLength: 60 }), (texts) => {
      const bad = texts.map((text) =>
        job(text, { verdict: "violated", failed: [{ title: text, verdict: "violated", summary: text }] }),
      );
      const xml = junitOf({ ...summary, plan: texts.join(""), jobs: bad });
      const { document } = new JSDOM(xml, { contentType: "text/xml" }).window;
      expect(document.querySelectorAll("failure")).toHaveLength(bad.length);
    }),
    { numRuns: 5 },
  );
});

test("the Markdown begins with failures, folds the rest, and escapes all texts", () => {
  const text = markdownOf(summary);
  expect(text).toMatch(/^## ❌ zabcheck nightly docker: violated\n/);
  expect(text).toContain("### ❌ session-order: register on zookeeper 3.9.5 (**new**, 7 jobs)");
  expect(text).toContain("# and 5 more");
  expect(text).toContain("| register | 7/9 | 0/4 |");
  expect(text).toContain("**Gone:** multi (register on embedded)");
  const outside = text.replaceAll(/(`{3,})sh\n[^]*?\n\1/g, "");
  expect(outside).not.toMatch(/<(script|img)/);
});

/** The page is made from the whole directory, so it needs this file beside the summary. */
function writePlannedRun(directory: string): void {
  const { zabcheck, startedAt, seed, plan: name } = summary;
  const planned = { format: "zabcheck-nightly", formatVersion: 3, zabcheck, name, seed, startedAt, jobs: [] };
  writeFileSync(join(directory, nightlyFiles.nightlyRun), JSON.stringify(planned));
}

const late = job("late", { verdict: "unknown", status: "not run", detail: "there was no time left" });

test.each<[Partial<NightlySummary>, string]>([
  [{ ending: "finished", dropped: [late] }, "1 of 1 job holds. There was no time for 1 more job."],
  [{ ending: "ended early", jobs: [job("good"), late] }, "It was ended early: 1 job was not run."],
])("every form of a summary says which jobs did not run: %#", (change, sentence) => {
  const results = mkdtempSync(join(tmpdir(), "zabcheck-nights-"));
  onTestFinished(() => rmSync(results, { recursive: true, force: true }));
  const directory = makeNightlyDirectory(results, "docker", summary.startedAt, summary.seed);
  const partial = { ...summary, failures: [], gone: [], jobs: [job("good")], ...change };
  writePlannedRun(directory);
  writeSummary(directory, partial);

  const read = (name: string): string => readFileSync(join(directory, name), "utf8");
  const [entry] = new StoreReader(results, summary.zabcheck, () => false).index().entries;
  expect(entry?.headline).toContain(sentence);
  expect(nightlyTerminalSummary(partial, directory).about).toContain(sentence);
  expect(read(nightlyFiles.markdown)).toContain(sentence);
  expect(read(nightlyFiles.junit)).toContain(sentence);
  expect(read(nightlyFiles.junit)).toContain('tests="2" failures="0" errors="0" skipped="1"');
  expect(readSummary(directory)).toEqual(partial);
});

test("reads back summaries, sorts nightly runs by time, and refuses invalid ones", () => {
  const results = mkdtempSync(join(tmpdir(), "zabcheck-nights-"));
  try {
    const [second, first] = ["2026-01-02T00:00:00.000Z", "2026-01-01T00:00:00.000Z"].map((startedAt) =>
      makeNightlyDirectory(results, "docker", startedAt, 7),
    );
    expect(nightlyRunsOfPlan(results, "docker")).toEqual([first, second]);
    expect(nightlyRunsOfPlan(results, "other")).toEqual([]);
    expect(readSummary(first!)).toBeUndefined();
    writePlannedRun(first!);
    writeSummary(first!, summary);
    expect(readSummary(first!)).toEqual(summary);
    for (const name of ["page", "markdown", "junit"] as const)
      expect(existsSync(join(first!, nightlyFiles[name]))).toBe(true);
    writeFileSync(join(first!, nightlyFiles.summary), '{"format":"other","formatVersion":3}');
    expect(() => readSummary(first!)).toThrow(/summary\.json: format: /);
  } finally {
    rmSync(results, { recursive: true, force: true });
  }
});
