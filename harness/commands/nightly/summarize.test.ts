import { expect, test } from "vitest";
import { type FaultEvidence, type RunEvidence } from "../../../results/index.ts";
import {
  type AcceptedFailure,
  type BehaviourComparison,
  headline,
  nightlySummarySchema,
  type NightlySummary,
  type JobResult,
} from "../../../results/nightly/index.ts";
import { job as jobNamed } from "../../nightly/testing/jobs.ts";
import { type Job, type JobPurpose, jobPurposes } from "../../nightly/plan/job.ts";
import { notRun } from "../../nightly/scheduler/job-result.ts";
import type { NightlyRun } from "../../nightly/scheduler/nightly-file.ts";
import { junitOf } from "../../nightly/summary/junit.ts";
import { markdownOf } from "../../nightly/summary/markdown.ts";
import { nightlyTerminalSummary } from "../../nightly/summary/text.ts";
import { decidingOutcome, summarize } from "./summarize.ts";

const fault: FaultEvidence = {
  ...{ id: 0, family: "kill", label: "kill leader", outcome: "applied" },
  ...{ operationsInFlight: 3, watchesPending: 2, effects: { disconnections: 4 } },
};

const evidence: RunEvidence = {
  ...{ elections: 2, deposedLeaders: 1, synchronizations: { DIFF: 3, TRUNC: 1, SNAP: 0 } },
  ...{ disconnections: 4, movedSessions: 3, expiredSessions: 0, unanswered: 1, staleReads: 5 },
  ...{ staleSyncedReads: null, faults: [fault] },
};

function job(id: string, workload = "register", where = "embedded", faults = "kill"): Job {
  return { ...jobNamed(id, []), topic: { kind: "run", name: workload, where, faults, seed: 7 } };
}

function done(change: Partial<JobResult> = {}): JobResult {
  return {
    ...notRun(job("x"), ""),
    ...{ status: "done", verdict: "holds", held: ["order"], operations: 10, evidence },
    ...change,
  };
}

const broken = (name: string): Partial<JobResult> => ({
  verdict: "violated",
  failed: [{ title: name, verdict: "violated", summary: `${name} ran back` }],
  held: [],
});

let nightlyRuns = 0;
function nightlyRun(
  results: readonly (readonly [Job, JobResult | undefined])[],
  earlier: readonly NightlySummary[] = [],
  ending: NightlySummary["ending"] = "finished",
  knownDefects: NightlySummary["knownDefects"] = "fail",
  accepted: readonly AcceptedFailure[] = [],
  behaviour?: BehaviourComparison,
): NightlySummary {
  const startedAt = new Date(Date.UTC(2026, 0, 1 + nightlyRuns++)).toISOString();
  const of: NightlyRun = {
    ...{ directory: "/night", name: "test", written: {}, seed: 1, startedAt, zabcheck: "0" },
    plan: { attempts: 3, keep: {}, runs: [], explorations: [], reproductions: [] },
    jobs: results.map(([each]) => each),
  };
  const outcome = {
    ending,
    jobs: of.jobs,
    results: new Map(results.flatMap(([each, result]) => (result === undefined ? [] : [[each.id, result]]))),
    starts: new Map(results.map(([each]) => [each.id, 1])),
  };
  const triage = { file: "t.json", accepted, patches: [] };
  const summary = summarize(of, outcome, { earlier, command: "plan.json", knownDefects, triage, behaviour });
  expect(nightlySummarySchema.safeParse(summary).error).toBeUndefined();
  return summary;
}

test("groups failures of the same title, whatever their servers, seeds and faults", () => {
  const { failures, verdict } = nightlyRun([
    [job("a"), done(broken("order"))],
    [job("b", "register", "embedded", "pause"), done(broken("order"))],
    [job("c", "register", "zookeeper 3.9.5"), done(broken("order"))],
    [job("d"), done(broken("watches"))],
    [job("e"), done()],
  ]);
  expect(failures.map(({ title, where, jobs }) => [title, where, jobs.map(({ id }) => id)])).toEqual([
    ["order", "register on embedded; register on zookeeper 3.9.5", ["a", "b", "c"]],
    ["watches", "register on embedded", ["d"]],
  ]);
  expect(verdict).toBe("violated");
});

test("a failure is new in its first nightly run, then known since that nightly run, and gone when it does not occur again", () => {
  const first = nightlyRun([[job("a"), done(broken("order"))]]);
  expect(first.failures[0]).toMatchObject({ isNew: true, since: first.startedAt });
  expect([first.comparedWith, first.gone]).toEqual([null, []]);
  const second = nightlyRun(
    [
      [job("a"), done(broken("order"))],
      [job("b"), done(broken("watches"))],
    ],
    [first],
  );
  expect(second.failures.map(({ title, isNew, since }) => [title, isNew, since])).toEqual([
    ["watches", true, second.startedAt],
    ["order", false, first.startedAt],
  ]);
  const third = nightlyRun([[job("a"), done(broken("order"))]], [first, second]);
  expect(third.failures[0]).toMatchObject({ title: "order", isNew: false, since: first.startedAt });
  expect(third.gone.map(({ title, since }) => [title, since])).toEqual([["watches", second.startedAt]]);
  const fourth = nightlyRun([[job("a"), done()]], [first, second, third]);
  expect([fourth.failures, fourth.gone.length, fourth.verdict]).toEqual([[], 1, "holds"]);
});

test("the headline calls a known defect a new failure only if it fails the nightly run", () => {
  const failed = [{ title: "ZOOKEEPER-4882", verdict: "known-defect", summary: "a hole" }] as const;
  const met = [[job("a"), done({ verdict: "known-defect", failed })]] as const;
  const before = [nightlyRun([[job("a"), done()]])];
  expect(headline(nightlyRun(met, before, "finished", "fail"))).toContain("1 failure is new");
  expect(headline(nightlyRun(met, before, "finished", "report"))).toBe(
    "0 of 1 job holds, 1 hit a known defect.",
  );
});

test("the headline shows the unknown check of a job that has also hit a known defect", () => {
  const failed = [
    { title: "ZOOKEEPER-4882", verdict: "known-defect", summary: "a hole" },
    { title: "server-logs", verdict: "unknown", summary: "an exception" },
  ] as const;
  const summary = nightlyRun(
    [[job("a"), done({ verdict: "known-defect", failed })]],
    [],
    "finished",
    "report",
  );
  expect(summary.verdict).toBe("unknown");
  expect(headline(summary)).toBe(
    "0 of 1 job holds, 1 hit a known defect (1 of them not checked to the end). No job decided the workload register on embedded and the fault kill on embedded.",
  );
});

test("lists the jobs that the scheduler dropped, and does not count them as failures", () => {
  const summary = nightlyRun([
    [job("a"), done()],
    [job("b"), undefined],
  ]);
  expect(summary).toMatchObject({
    verdict: "holds",
    failures: [],
    jobs: [{ id: "a" }],
    dropped: [{ id: "b", status: "not run", detail: "there was no time left" }],
  });
});

test("a failure is not gone if the nightly run did not look for it", () => {
  const first = nightlyRun([[job("a"), done(broken("order"))]]);
  expect(nightlyRun([[job("a", "leader-election"), done()]], [first]).gone).toEqual([]);
  expect(nightlyRun([[job("a"), notRun(job("a"), "no time")]], [first]).gone).toEqual([]);
  expect(nightlyRun([[job("a"), done()]], [first]).gone).toHaveLength(1);
});

test("an interrupted nightly run counts its unfinished jobs neither as new failures nor as gone ones", () => {
  const first = nightlyRun([[job("a"), done(broken("order"))]]);
  const open = done({
    ...{ status: "ended early", verdict: "unknown" },
    failed: [{ title: "run-coverage", verdict: "unknown", summary: "ended before its first fault" }],
  });
  const unfinished = [
    [job("a"), notRun(job("a"), "ended early")],
    [job("b"), open],
    [job("c"), done()],
  ] as const;
  const second = nightlyRun(unfinished, [first], "ended early");
  expect([second.failures, second.gone, second.verdict]).toEqual([[], [], "unknown"]);
  // Its violations count, and those that the nightly run before also found are not new.
  const found = nightlyRun([[job("b"), { ...open, ...broken("watches") }]], [first], "ended early");
  expect(found.failures.map(({ title }) => title)).toEqual(["watches"]);
  const third = nightlyRun([[job("a"), done(broken("order"))]], [first, second]);
  expect(third.failures[0]).toMatchObject({ isNew: false, since: first.startedAt });
});

test("a nightly run that only reports known defects is unknown if that is what fails it", () => {
  const defect = { title: "ZOOKEEPER-4882", verdict: "known-defect", summary: "s2: a hole" } as const;
  const known = [job("d"), done({ verdict: "known-defect", failed: [defect] })] as const;
  const open = [job("u", "lock"), done({ verdict: "unknown" })] as const;
  expect(nightlyRun([known], [], "finished", "report").verdict).toBe("known-defect");
  expect(nightlyRun([known, open], [], "finished", "report").verdict).toBe("unknown");
});

test("a known defect is a failure of its own, listed after what is unknown", () => {
  const defect = { title: "ZOOKEEPER-4882", verdict: "known-defect", summary: "s2: a hole" } as const;
  const { failures, verdict } = nightlyRun([
    [job("h"), { ...notRun(job("h"), "it did not end"), status: "hung" }],
    [job("d"), done({ verdict: "known-defect", failed: [defect] })],
  ]);
  expect(verdict).toBe("known-defect");
  expect(failures.map(({ title, verdict: each }) => [title, each])).toEqual([
    ["hung", "unknown"],
    ["ZOOKEEPER-4882", "known-defect"],
  ]);
});

test("jobs without verdicts are unknown, grouped by how they ended, after violations", () => {
  const hung: JobResult = { ...notRun(job("h"), "it did not end within 5 s"), status: "hung" };
  const { failures, verdict } = nightlyRun([
    [job("h"), hung],
    [job("i"), hung],
    [job("n"), notRun(job("n"), "there was no time left")],
    [
      job("u"),
      done({ verdict: "unknown", failed: [{ title: "order", verdict: "unknown", summary: "no time" }] }),
    ],
  ]);
  expect(verdict).toBe("unknown");
  expect(failures.map(({ title, jobs }) => [title, jobs.length])).toEqual([
    ["hung", 2],
    ["not run", 1],
    ["order", 1],
  ]);
  const mixed = nightlyRun([
    [job("h"), hung],
    [job("b"), done(broken("order"))],
  ]);
  expect(mixed.failures.map(({ verdict: each }) => each)).toEqual(["violated", "unknown"]);
});

test("sums up what runs exercised, by workload and fault, and by workload and server", () => {
  const idle = { ...fault, effects: {} };
  const skipped = { ...fault, outcome: "skipped" as const, effects: {} };
  const { coverage } = nightlyRun([
    [job("a"), done()],
    [job("b"), done({ evidence: { ...evidence, faults: [fault, idle, skipped] } })],
    [
      job("c", "leader-election"),
      done({ evidence: { ...evidence, elections: null, synchronizations: null } }),
    ],
    [job("d"), notRun(job("d"), "no time")],
  ]);
  expect(coverage.cells).toEqual([
    { workload: "leader-election", fault: "kill", runs: 1, applied: 1, effective: 1 },
    { workload: "register", fault: "kill", runs: 2, applied: 3, effective: 2 },
  ]);
  expect(coverage.figures.find(({ workload }) => workload === "register")).toMatchObject({
    ...{ runs: 2, operations: 20, elections: 4, deposedLeaders: 2, staleReads: 10 },
    ...{ synchronizations: { DIFF: 6, TRUNC: 2, SNAP: 0 }, operationsInFlight: 3, watchesPending: 2 },
  });
  expect(coverage.figures.find(({ workload }) => workload === "leader-election")?.elections).toBe(0);
});

test("names exactly what no nightly run has exercised", () => {
  const lazy = { ...evidence, elections: 1, deposedLeaders: 0, faults: [{ ...fault, effects: {} }] };
  const vacuous = { vacuous: ["multi"], held: ["order"] };
  const first = nightlyRun([
    [job("a", "register", "embedded", "kill,pause"), done({ evidence: lazy, ...vacuous })],
  ]);
  expect(first.coverage.never).toEqual([
    "kill with an effect: in register",
    "pause with an effect: in register",
    "the property multi",
  ]);
  const second = nightlyRun([[job("a", "register", "embedded", "kill,pause"), done(vacuous)]], [first]);
  expect(second.coverage.never).toEqual(["pause with an effect: in register", "the property multi"]);
  // What an earlier nightly run has exercised is not missing now.
  const third = nightlyRun(
    [[job("a", "register", "embedded", "kill,pause"), done({ evidence: lazy, held: ["order", "multi"] })]],
    [first, second],
  );
  expect(third.coverage.never).toEqual(["pause with an effect: in register"]);
});

test("names workloads and faults that the plan leaves out", () => {
  const { unplanned } = nightlyRun([[job("a"), done()]]).coverage;
  expect(unplanned).toContain("the workload leader-election");
  expect(unplanned).toContain("the fault pause");
  expect(unplanned).not.toContain("the fault kill");
});

test("a failure that comes back is not new", () => {
  const first = nightlyRun([[job("a"), done(broken("order"))]]);
  const second = nightlyRun([[job("a"), done()]], [first]);
  const { failures } = nightlyRun([[job("a"), done(broken("order"))]], [first, second]);
  expect(failures).toMatchObject([{ isNew: false, since: first.startedAt }]);
});

const undecided = done({ verdict: "unknown" });
const withWords = (of: Job, words: string): Job => ({ ...of, words: words.split(" ") });
const flooding = withWords(job("u"), "--dimensions floods");
const quiet = (id: string): Job => job(id, "register", "embedded", "none");

test.each<[string, Job, JobResult]>([
  ["the fault pause on embedded", job("u", "register", "embedded", "kill,pause"), undecided],
  ["the workload lock on embedded", job("u", "lock"), undecided],
  ["the workload register on zookeeper 3.9.5", job("u", "register", "zookeeper 3.9.5", "none"), undecided],
  [
    "the dimension client-tls on embedded",
    withWords(job("u"), "--dimensions client-tls"),
    { ...undecided, status: "could not start" },
  ],
  [
    "the dimension floods on embedded (its check is back-pressure)",
    flooding,
    done({ vacuous: ["back-pressure"] }),
  ],
  ["the schedule of u", withWords(job("u", "register", "embedded", "schedule"), "--schedule [1]"), undecided],
  [
    "embedded without patches",
    { ...job("u"), overrides: { patches: "none" } },
    { ...undecided, status: "hung" },
  ],
  ["the job u", { ...job("u"), topic: { ...job("u").topic, kind: "exploration" } }, undecided],
])("nine jobs that hold do not make up for %s", (name, of, result) => {
  const holding = Array.from({ length: 9 }, (_, i) => [job(`h${i}`), done()] as const);
  const summary = nightlyRun([...holding, [of, result]]);
  expect(summary).toMatchObject({ verdict: "unknown", undecided: [{ name, jobs: ["u"] }] });
  expect(headline(summary)).toContain(`No job decided ${name}.`);
  expect(junitOf(summary)).toContain('failures="0" errors="1" skipped="0"');
});

test.each<[string, Job, JobResult]>([
  ["has the same fault and workload", job("h"), done()],
  ["has applied that fault among all", job("h", "register", "embedded", "all"), done()],
])("a job that %s stands in for three undecided ones", (_, of, result) => {
  const open = ["a", "b", "c"].map((id) => [job(id), undecided] as const);
  expect(nightlyRun([...open, [of, result]]).verdict).toBe("holds");
});

test.each<[string, Partial<JobResult>]>([
  ["a job has exercised its check", { held: ["back-pressure"] }],
  ["the build cannot have it", { dimensions: [] }],
  ["the machine prevents its check", { machineLimits: [{ name: "back-pressure", reason: "" }] }],
])("a dimension is not owed if %s", (_, change) => {
  expect(nightlyRun([[flooding, done(change)]]).verdict).toBe("holds");
});

test("a prevented check is owed until a retry shows that no other dimension prevents it", () => {
  const prevented = done({ notChecked: [{ name: "back-pressure", reason: "" }] });
  expect(nightlyRun([[flooding, prevented]]).verdict).toBe("unknown");
  expect(nightlyRun([[{ ...flooding, retryOf: "a" }, prevented]]).verdict).toBe("holds");
});

test("a nightly run without a result does not hold", () => {
  expect(nightlyRun([[job("a"), undefined]]).verdict).toBe("unknown");
});

test("a known defect is no failure if the nightly run has left out its patch", () => {
  const verdictOf = (of: Job, title: string): string => {
    const failed = [{ title, verdict: "known-defect", summary: "" }] as const;
    return nightlyRun([[of, done({ verdict: "known-defect", failed })]]).verdict;
  };
  const unpatched: Job = { ...quiet("a"), overrides: { patches: "none" } };
  expect(verdictOf(unpatched, "ZOOKEEPER-4882")).toBe("holds");
  expect(verdictOf(unpatched, "ZOOKEEPER-4925")).toBe("known-defect");
  expect(verdictOf(quiet("a"), "ZOOKEEPER-4882")).toBe("known-defect");
});

test("a job that a known defect has harmed counts as no coverage", () => {
  const failed = [{ title: "checked-to-end", verdict: "unknown", summary: "" }] as const;
  expect(nightlyRun([[job("a"), done({ verdict: "known-defect", failed })]]).coverage.cells).toEqual([]);
});

const incidents = (...titles: string[]): JobResult =>
  done({ verdict: "violated", failed: titles.map((title) => ({ title, verdict: "violated", summary: "" })) });

test("the suggested entry accepts its failure, and nothing else", () => {
  const { suggested } = nightlyRun([[job("a"), incidents("lost write")]]).triage!;
  const outcome = (of: Job, result: JobResult): string =>
    decidingOutcome(nightlyRun([[of, result]], [], "finished", "report", suggested));
  expect(outcome(job("a"), incidents("lost write"))).toBe("holds");
  expect(outcome(job("a"), incidents("lost write", "wrong mtime"))).toBe("violated");
  expect(outcome(job("a", "lock"), incidents("lost write"))).toBe("holds");
  expect(outcome(job("a", "register", "zookeeper 3.9.5"), incidents("lost write"))).toBe("violated");
});

test("an entry with faults accepts only an incident with the same, and one without accepts any", () => {
  const lostBy = (faults: string): JobResult =>
    done({
      verdict: "violated",
      failed: [{ title: "lost write", verdict: "violated", summary: "", faults }],
    });
  const entriesFor = (faults: string): readonly AcceptedFailure[] =>
    nightlyRun([[job("a"), lostBy(faults)]]).triage!.suggested;
  const verdictOf = (faults: string, entries: readonly AcceptedFailure[]): string =>
    nightlyRun([[job("a"), lostBy(faults)]], [], "finished", "report", entries).verdict;
  expect(verdictOf("partition", entriesFor("partition"))).toBe("known-defect");
  expect(verdictOf("power-cut", entriesFor("partition"))).toBe("violated");
  expect(entriesFor("none")[0]).not.toHaveProperty("faults");
  expect(verdictOf("power-cut", entriesFor("none"))).toBe("known-defect");
});

test("each incident of a job gets an entry of its own, which leaves the other one violated", () => {
  const results = [[job("a"), incidents("server down", "wrong cversion")]] as const;
  const { suggested } = nightlyRun(results).triage!;
  expect(suggested.map(({ incident }) => incident)).toEqual(["server down", "wrong cversion"]);
  const { verdict, failures } = nightlyRun(results, [], "finished", "report", suggested.slice(0, 1));
  expect([verdict, failures[0]?.title]).toEqual(["violated", "wrong cversion"]);
});

test("an incident that is accepted is not gone", () => {
  const results = [[job("a"), incidents("server down")]] as const;
  const first = nightlyRun(results);
  expect(nightlyRun(results, [first], "finished", "report", first.triage!.suggested).gone).toEqual([]);
});

test("an entry counts on its last day, and is reported after it or without a match", () => {
  const until = new Date(Date.UTC(2026, 0, 1 + nightlyRuns)).toISOString().slice(0, 10);
  const entry = { incident: "lost write", issue: "OPS-7", until };
  const idle = { incident: "wrong mtime", issue: "OPS-8", until: "2099-01-01" };
  const next = (): NightlySummary =>
    nightlyRun([[job("a"), incidents("lost write")]], [], "finished", "report", [entry, idle]);
  expect(next()).toMatchObject({ verdict: "known-defect", triage: { expired: [], unmatched: [idle] } });
  expect(next()).toMatchObject({ verdict: "violated", triage: { expired: [entry] } });
});

test("shows the recovery times of all jobs beside those of earlier nightly runs", () => {
  const recovering = (...timesMs: number[]): JobResult =>
    done({ evidence: { ...evidence, recoveries: timesMs.map((ms) => ({ ms, boundMs: 15_000 + ms })) } });
  const first = nightlyRun([[job("a"), recovering(400)]]);
  const without = nightlyRun([[job("a"), done()]], [first]);
  const second = nightlyRun([[job("a"), recovering(500, 600, 700)]], [first, without]);
  const third = nightlyRun(
    [
      [job("a"), recovering(900, 4000)],
      [job("b"), recovering(1000)],
    ],
    [first, without, second],
  );
  expect(without.recoveries).toBeUndefined();
  expect(nightlyTerminalSummary(third, "/night").brief().slice(0, 2)).toEqual([
    "The servers made 3 recoveries: median 1.0 s, longest 4.0 s (bound 19.0 s).",
    "Before, the latest first: median 0.6 s, 0.4 s; longest 0.7 s, 0.4 s.",
  ]);
  expect(markdownOf(third)).toContain(
    `| this one | 3 | 1.0 s | 4.0 s | 19.0 s |\n| ${second.startedAt.slice(0, 10)} 00:00 | 3 | 0.6 s | 0.7 s | 15.7 s |`,
  );
});

test("says in how many jobs a dimension has prevented a check", () => {
  const notChecked = [{ name: "follows-zab", reason: "TLS hides the messages" }];
  const summary = nightlyRun([
    [job("a"), done({ notChecked })],
    [job("b"), done({ notChecked })],
    [job("c"), done({ notChecked: [{ name: "watch-leaks", reason: "it is lazy" }] })],
  ]);
  expect(markdownOf(summary)).toContain(
    "Not checked in 2 of 3 jobs: follows-zab, because TLS hides the messages; in 1: watch-leaks, because",
  );
});

test("the headline says how many jobs had patches", () => {
  const patched = done({ patches: { loaded: ["kept-ack"], unfit: [] } });
  const summary = nightlyRun([
    [job("a"), done()],
    [job("b"), patched],
  ]);
  expect(headline(summary)).toBe("2 of 2 jobs hold. 1 job had patches.");
});

const lockedSend = { change: "new", call: "send", by: "monitor", name: "Tree", stack: [] } as const;

/** A night whose one planned job holds, and which has added a job for each purpose. */
function comparedNight(
  found: Partial<BehaviourComparison>,
  results: Partial<Record<JobPurpose, Partial<JobResult>>> = {},
) {
  const added = jobPurposes.map(
    (purpose) => [{ ...job(purpose, "api"), purpose }, done(results[purpose])] as const,
  );
  const nothing = { where: "mine", with: "release 3.9.5", jobs: [], seconds: 0, calls: [], exceptions: [] };
  return nightlyRun([[job("a"), done()], ...added], [], "finished", "fail", [], { ...nothing, ...found });
}

test("a different call is shown, and changes no verdict", () => {
  const summary = comparedNight({ calls: [lockedSend] });
  expect(summary.verdict).toBe("holds");
  for (const text of [markdownOf(summary), nightlyTerminalSummary(summary, "/night").next.join("\n")])
    expect(text).toContain("now sends while it holds Tree");
});

test.each([
  ["observe baseline", "holds"],
  ["observe build", "violated"],
  ["hold", "violated"],
  ["reach", "violated"],
] as const)("with a violation in a job added to %s, the verdict is %s", (purpose, verdict) => {
  expect(comparedNight({}, { [purpose]: broken("order") }).verdict).toBe(verdict);
  expect(comparedNight({}, { [purpose]: { verdict: "unknown", held: [] } }).verdict).toBe("holds");
});

test("an exception that only the build logs often keeps the night from passing, also in JUnit", () => {
  const exception = { name: "NullPointerException", count: 314, baselineCount: 0, jobs: ["observe build"] };
  const summary = comparedNight({ exceptions: [exception] });
  expect(summary.verdict).toBe("unknown");
  expect(junitOf(summary)).toMatch(/<error [^>]*NullPointerException/);
});
