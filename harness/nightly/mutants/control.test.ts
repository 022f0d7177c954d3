import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import type { Verdict } from "../../../checkers/verdicts/verdict.ts";
import { episodes } from "../../run/peers/kind.ts";
import type { Job } from "../plan/job.ts";
import { job } from "../testing/jobs.ts";
import { type NewIncident, type Observation, withControls } from "./control.ts";
import { type MutantScore, scoreMutants } from "./score.ts";
import { linesOfScore } from "./summary.ts";
import { threwIn, titlesIn } from "./trial.ts";

type Servers = (job: Job, mutants: readonly string[], call: number) => Partial<Observation>;

/** Scores mutants in the jobs a and b. Each run takes a second. By default, all fire, and nothing fails. */
async function night(mutants: readonly string[], servers: Servers, complaint?: string, first = job("a", [])) {
  const runs: string[] = [];
  const scores: MutantScore[] = [];
  const { signal } = new AbortController();
  const observe = async (observed: Job, group: readonly string[]): Promise<Observation> => {
    runs.push(`${[observed.id, ...observed.words].join(" ")}: ${group.join(" ") || "stock"}`);
    const { incidents = [], ...rest } = servers(observed, group, runs.length);
    const hasStarted = rest.startFailure === undefined;
    return {
      startFailure: undefined,
      isComplete: hasStarted,
      fired: hasStarted ? group : [],
      threw: [],
      hidesViolation: false,
      incidents,
      titles: incidents.map(({ title }) => title),
      knownDefects: [],
      excusedBy: [],
      seconds: 1,
      directory: hasStarted ? `run-${runs.length}` : null,
      imageIds: ["image"],
      ...rest,
    };
  };
  await scoreMutants(mutants, [first, job("b", [])], {
    timeMs: 10_000,
    parallel: 1,
    stop: signal,
    tryMutants: withControls(observe, signal),
    withPatches: ({ id }) => (id === "a" ? job("patched", []) : undefined),
    changesReplication: (mutant) => mutant !== "api",
    whyUnfit: async () => complaint,
    onScore: (score) => scores.push(score),
  });
  const text = scores.map((score) => linesOfScore(score).join(" ").replaceAll(/ +/g, " "));
  return { runs, scores, text };
}

const incident = (title: string, mayFollow?: string): NewIncident => ({
  title,
  checks: [`${title} check`],
  blamedOn: [],
  mayFollow,
});
const slow = { startFailure: "no quorum" };

test("mutants of replication run alone among peers, and only the survivors continue in Docker", async () => {
  const servers: Servers = ({ id }, [mutant]) => {
    if (id !== "p") return {};
    const failure = { kind: "no-answer", baseline: { release: "3.9.5", fails: mutant === "y" } };
    return {
      incidents: [incident("no answer")],
      ownControl: {
        ...episodes.comparisonIn({ episodes: { failures: [failure] } }),
        isComplete: true,
        directory: null,
      },
    };
  };
  const { runs, scores } = await night(
    ["x", "y", "api"],
    servers,
    undefined,
    job("p", ["--cluster", "peers"]),
  );
  expect(runs).toEqual(["p --cluster peers: x", "p --cluster peers: y", "b: y api"]);
  expect(scores).toMatchObject([
    { mutant: "x", caughtBy: ["no answer check"] },
    { mutant: "y", caughtBy: [], discounts: [{ reason: "it also appears without any rule" }] },
    { mutant: "api", runs: 1 },
  ]);
});

test("mutants share one control, and do not pay for it", async () => {
  const { runs, scores } = await night(["x", "y"], (_, group) => ({
    incidents: group.map((name) => incident(name)),
  }));
  expect(runs).toEqual(["a: x y", "a: stock", "a: x", "a: y"]);
  expect(scores).toMatchObject([
    { caughtBy: ["x check"], seconds: 1, runs: 1 },
    { caughtBy: ["y check"], seconds: 1, runs: 1 },
  ]);
});

test("the exception of a broken rule catches nobody, and hides no other mutant", async () => {
  const { scores, text } = await night(["broken", "y"], (_, group) => ({
    threw: group.filter((name) => name === "broken"),
    incidents: group.map((name) => incident(name)),
  }));
  expect(scores).toMatchObject([
    { mutant: "y", caughtBy: ["y check"] },
    { mutant: "broken", caughtBy: [] },
  ]);
  expect(text[1]).toContain("a rule failed with an exception");
});

test("a violation behind a known defect gets the job again, with patches", async () => {
  const { runs, scores } = await night(["x"], ({ id }, group) =>
    id === "a" ? { hidesViolation: true } : { incidents: group.map((name) => incident(name)) },
  );
  expect(runs).toEqual(["a: x", "patched: x", "patched: stock"]);
  expect(scores).toMatchObject([{ caughtBy: ["x check"], runs: 2 }]);
});

test("an exception is traced to the mutant whose rule has thrown it", () => {
  const directory = mkdtempSync(join(tmpdir(), "zabcheck-threw-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const mutants = ["a", "b"].map((name) => join(directory, `${name}.btm`));
  for (const file of mutants) writeFileSync(file, "RULE bad rule\nENDRULE\n");
  const failed = "bad rule : org.jboss.byteman.rule.exception.ExecuteException: ArithmeticExpression";
  writeFileSync(join(directory, "s1.log"), `MUTANT a fired\n1 ${failed}\n`);
  expect(threwIn({ directory }, mutants)).toEqual([mutants[1]]);
  writeFileSync(join(directory, "s1.log"), `${failed}\n`);
  expect(threwIn({ directory }, mutants.slice(0, 1))).toEqual([mutants[0]]);
});

test("an incident of stock servers catches nobody, and the mutant survives", async () => {
  const { runs, scores, text } = await night(["x"], ({ id }) =>
    id === "a" ? { incidents: [incident("lost")] } : {},
  );
  expect(runs).toEqual(["a: x", "a: stock", "b: x"]);
  expect(scores[0]!.discounts).toMatchObject([{ incident: "lost", run: "run-1", control: "run-2" }]);
  expect(text).toEqual([
    "MISSED x, after 2.0 s and 2 runs it took effect; 'lost' does not count, because it also appears without any rule",
  ]);
});

test.each([
  ["counts beside an incident of stock servers", undefined, [], ["own check"]],
  ["does not count if it may follow from that", "lost", [], []],
  ["does not count if it may follow from a known defect", "ZOOKEEPER-1", ["ZOOKEEPER-1"], []],
  ["counts beside a known defect that cannot cause it", undefined, ["ZOOKEEPER-1"], ["own check"]],
])("a mutant's own incident %s", async (_, mayFollow, knownDefects, caughtBy) => {
  const { scores } = await night(["x"], (_job, group) =>
    group.length === 0
      ? { incidents: [incident("lost")] }
      : { incidents: [incident("lost"), incident("own", mayFollow)], knownDefects },
  );
  expect(scores).toMatchObject([{ caughtBy }]);
});

test("a control that does not finish confirms nothing", async () => {
  const { text } = await night(["x"], (_, group) =>
    group.length === 0 ? slow : { incidents: [incident("own")] },
  );
  expect(text[0]).toMatch(/^MISSED .* because the run without rules did not finish$/);
});

test("the control of a search for failpoints is its replay", async () => {
  const replay = job("a", ["replayed"]);
  const { runs } = await night(["x", "y"], ({ words }, group) => ({
    incidents: group.map((name) => incident(name)),
    replay: words.length === 0 ? replay : undefined,
  }));
  expect(runs).toEqual(["a: x y", "a replayed: stock", "a replayed: x", "a replayed: y"]);
});

test("a control shows the subject of a violation, even if it blames a known defect or has not checked it", () => {
  const finding = { severity: "violation", blame: { oneOf: [] }, events: [], summary: "" } as const;
  const findings = [
    { ...finding, kind: "lost-write", causes: ["ZOOKEEPER-4882"] },
    { ...finding, kind: "repeated-id", isUnchecked: true },
    { ...finding, kind: "falling-id", severity: "warning" },
  ] as const;
  const verdict: Verdict = {
    name: "writes",
    verdict: "violated",
    detail: "",
    causedBy: "ZOOKEEPER-4882",
    findings,
  };
  expect(titlesIn([verdict])).toEqual(["ZOOKEEPER-4882", "lost write", "repeated id"]);
});

test.each([
  [1, ["a: x", "a: x", "b: x"]],
  [2, ["a: x", "a: x", "a: stock", "a: x", "b: x"]],
  [3, ["a: x", "a: x", "a: stock", "a: stock", "a: x", "b: x"]],
])("%d slow starts cost neither a job nor time", async (count, expected) => {
  const { runs, scores } = await night(["x"], (_job, _group, call) => (call <= count ? slow : {}));
  expect(runs).toEqual(expected);
  expect(scores).toMatchObject([{ seconds: 2, runs: 2, unfit: null, skippedJobs: 0 }]);
});

test("a job that never starts is skipped, and blames no rule", async () => {
  const { runs, text } = await night(["x", "y"], ({ id }) => (id === "a" ? slow : {}));
  expect(runs).toEqual(["a: x y", "a: x y", "a: stock", "a: stock", "b: x y"]);
  expect(text[0]).toBe(
    "MISSED x, after 1.0 s and 1 run it took effect, and broke no check; 1 job did not start, even without rules",
  );
});

test("no mutant is missed if no job starts", async () => {
  await expect(night(["x"], () => slow)).rejects.toThrow(
    "did not start in any job, even without rules: no quorum",
  );
});

test("a rule that keeps the servers from starting is unfit, and the others get their scores", async () => {
  const { runs, text } = await night(["bad", "x"], ({ id }, group) => {
    if (group.includes("bad")) return { startFailure: "s1 exited" };
    return id === "b" && group.length > 0 ? { incidents: [incident("own")] } : {};
  });
  expect(runs.slice(-3)).toEqual(["a: x", "b: x", "b: stock"]);
  expect(text).toEqual([
    expect.stringMatching(/^UNFIT bad, .* the servers start only without it: s1 exited$/),
    "caught x, after 2.0 s and 2 runs it took effect, and broke own check",
  ]);
});

test("a rule that does not compile is unfit", async () => {
  const { text } = await night(["typo", "x"], () => ({ fired: ["x"] }), "no such field");
  expect(text).toEqual([
    "UNFIT typo, after 2.0 s and 2 runs Byteman rejects it: no such field",
    "MISSED x, after 2.0 s and 2 runs it took effect, and broke no check",
  ]);
});
