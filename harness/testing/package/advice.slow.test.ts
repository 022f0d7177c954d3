/* For each kind of job and each ending, the advice of a nightly run is followed, and must do what it promises. */
import { appendFileSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { findRun } from "../../../results/index.ts";
import { nightlyFiles, nightlyRunsOfPlan, readSummary } from "../../../results/nightly/index.ts";
import { StoreReader } from "../../../results/site/index.ts";
import { after, shellIn } from "./shell.ts";

async function project(plan: object = {}) {
  const folder = mkdtempSync(join(tmpdir(), "zabcheck advice-"));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true, maxRetries: 5 }));
  writeFileSync(join(folder, "plan.json"), JSON.stringify(plan));
  const results = join(folder, "zabcheck-results");
  return {
    ...(await shellIn(folder)),
    folder,
    results,
    nights: () => nightlyRunsOfPlan(results, "plan"),
    /** As the list and the page show the newest entry. */
    entry: () => new StoreReader(results, "", () => false).index().entries[0],
  };
}

/** The lines that follow each offer, as a user would select them in the terminal. */
const entriesIn = (output: string) =>
  [...output.matchAll(/triage\.json:\n((?: {12}.*\n)+)/g)].map(([, lines]) => lines).join("");

const failingRun = { workloads: ["lock"], variant: "watch-all", time: "4s", clients: 5, seeds: [1] };
const fixedPath = { model: "lock", options: { variant: "fixed-path" } };

test.each([
  ["a run", { runs: [failingRun] }],
  ["an exploration", { explorations: [fixedPath] }],
  ["random walks", { explorations: [{ model: "die-hard", options: { simulate: true, walks: 3000 } }] }],
  ["a model of the user's", { explorations: [{ model: "./model.js" }] }],
])("violated, %s: `next` fails again, and the offered entries make the night pass", async (_, plan) => {
  const { folder, paste, directoryIn } = await project(plan);
  const source = new URL("../../../dist/model/examples/die-hard.js", import.meta.url);
  writeFileSync(join(folder, "model.js"), `export { dieHard as default } from "${source}";`);
  const output = await paste("zabcheck nightly plan.json --verbose", 1);
  await paste(after("next", output), 1);
  expect(after("next", output).replaceAll(/\\\n */g, "")).toBe(
    readSummary(directoryIn(output))!.failures[0].jobs[0].command,
  );

  writeFileSync(
    join(folder, "zabcheck-triage.json"),
    '[{"incident":"x","issue":"A-1","until":"2099-01-01"}]\n',
  );
  appendFileSync(join(folder, "zabcheck-triage.json"), entriesIn(output).replaceAll("YOUR-ISSUE", "OPS-1"));
  const accepted = await paste(readSummary(directoryIn(output))!.command, 0);
  expect(accepted).toContain("OPS-1");
  expect(readFileSync(join(directoryIn(accepted), nightlyFiles.junit), "utf8")).not.toContain("<error");
});

test("unknown: `next` shows the same limit, and nothing is offered to accept it", async () => {
  const { paste } = await project({ explorations: [{ model: "paxos", options: { depth: 2 } }] });
  const output = await paste("zabcheck nightly plan.json", 2);
  expect(entriesIn(output)).toBe("");
  await paste(after("next", output), 2);
});

describe.each(["SIGINT", "SIGKILL"] as const)("after %s", (signal) => {
  test("the command of the terminal and of the page resumes the night, even if that began with --fresh", async () => {
    const runs = [{ workloads: ["register"], time: "2s", rate: 50, seeds: [1] }];
    const { start, paste, nights, entry } = await project({
      runs,
      explorations: [{ model: "two-phase-commit" }],
    });
    const night = start("zabcheck nightly plan.json --fresh --processors 1");
    const journal = () => readFileSync(join(nights()[0], nightlyFiles.journal), "utf8");
    await expect.poll(journal, { interval: 10 }).toContain('"running"');
    night.process.kill(signal);
    const { stdout } = await night.ended;

    const { next, state } = entry();
    expect(state).toBe(signal === "SIGINT" ? "interrupted" : "killed");
    if (signal === "SIGINT") expect(after("next", stdout)).toBe(next!.command);
    await paste(next!.command, 0);
    expect(nights()).toHaveLength(1);
    expect(entry()).toMatchObject({ state: "ended", outcome: "holds", next: undefined });
  });
});

test("a killed run's page names the check, and then has its verdicts", async () => {
  const { start, paste, results, entry } = await project();
  const run = start("zabcheck run lock --variant watch-all --time 15m --clients 5 --seed 1");
  const recorded = () => readFileSync(join(findRun("latest", results), "history.jsonl")).length;
  await expect.poll(recorded).toBeGreaterThan(500_000);
  run.process.kill("SIGKILL");
  await run.ended;

  expect(entry()).toMatchObject({ state: "killed", outcome: null });
  await paste(entry().next!.command, 1);
  expect(entry()).toMatchObject({ state: "interrupted", outcome: "violated", next: undefined });
  expect(existsSync(join(findRun("latest", results), "report.html"))).toBe(true);
});

test("the next command of check works beside a report.html of the user's, and behind --", async () => {
  const { folder, paste } = await project();
  const read = '{"process":0,"type":"invoke","f":"read"}\n{"process":0,"type":"ok","f":"read","value":1}\n';
  writeFileSync(join(folder, "-h.jsonl"), read);
  writeFileSync(join(folder, "report.html"), "mine");
  const output = await paste("zabcheck check --as register --initial 0 -- -h.jsonl", 1);
  await paste(after("next", output), 1);
  expect(readFileSync(join(folder, "report.html"), "utf8")).toBe("mine");
});
