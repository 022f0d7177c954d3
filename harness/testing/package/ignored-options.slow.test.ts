import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { main, makeProgram } from "../../main.ts";
import { catchPrinted, stderr, stdout } from "../printed.ts";
import { performIn } from "../trial.ts";

catchPrinted();

const folder = mkdtempSync(join(tmpdir(), "zabcheck-ignored-"));
afterAll(() => rmSync(folder, { recursive: true }));

/** The paths that the words in capitals stand for. */
const paths = new Map<string, string>();

beforeAll(async () => {
  const files = {
    STEPS: ["kill A"],
    TRACE: { format: "zabcheck-trace", formatVersion: 1, model: "lock", parameters: {} },
    EPISODE: { format: "zabcheck-episode" },
    PLAN: { runs: [{ workload: "register", cluster: "docker" }], reproductions: ["truncation"] },
    WALKS: { explorations: [{ model: "zab", options: { time: "1s" } }] },
    PATTERNS: [{ pattern: "x", verdict: "holds" }],
    PARTIAL: { format: "zabcheck-history", version: 1, partial: true },
  };
  for (const [name, content] of Object.entries(files)) {
    const path = join(folder, `${name}.json`);
    writeFileSync(path, `${JSON.stringify(content)}\n`);
    paths.set(name, path);
  }
  const { directory, history } = await performIn(folder, "register", { time: "1s", rate: 10 });
  paths.set("RUN", directory).set("HISTORY", history).set("DISK", join(directory, "servers/s1/version-2"));
  const response = join(folder, "zk1.txt");
  writeFileSync(response, "This ZooKeeper instance is not currently serving requests\n");
  paths.set("ANSWER", response);
});

async function expectRefusal(line: string, reason: string): Promise<void> {
  const code = await main(line.split(" ").map((word) => paths.get(word) ?? word));
  expect({ code, stdout }, stderr).toEqual({ code: 64, stdout: "" });
  expect(stderr).toMatch(/^zabcheck: .+ \(.+\)\n$/);
  expect(stderr).toContain(reason);
}

test.each([
  ["run STEPS", "--schedule STEPS"],
  ["run register --print-schedule", "--known-defects report"],
  ["run register --print-schedule", "--junit junit.xml"],
  ["run register --cluster docker --faults kill", "--upgrade-to 3.9.6"],
  ["run register --cluster docker --faults kill", "--upgrade-from 3.9.6"],
  ["run register --connect 127.0.0.1:1 --faults none", "--fault-command true"],
  ["run register --cluster embedded", "--system etcd"],
  ["run register", "--episodes 10"],
  ["run register", "--pairs all"],
  ["run register", "--continue"],
  ["nightly embedded", "--fixed 4882"],
  ["check HISTORY", "--hash-paths"],
  ["check HISTORY", "--window 100"],
  ["check HISTORY", "--servers 10.0.0.1:2181"],
  ["check HISTORY", "--election /a"],
  ["check RUN", "--election /a"],
  ["check HISTORY", "--workload register"],
  ["replay TRACE", "--set snapCount=2"],
  ["nightly PLAN", "--set snapCount=2"],
  ["nightly embedded", "--distribution build"],
  ["nightly embedded", "--baseline 3.9.6"],
  ["nightly embedded", "--no-patches"],
  ["nightly mutants", "--no-patches"],
  ["run register", "--patches all"],
  ["replay TRACE", "--patches all"],
  ["nightly embedded", "--log-patterns PATTERNS"],
  ["nightly embedded --print", "--seed 1"],
  ["nightly mutants", "--memory 1g"],
  ["nightly mutants", "--known-defects fail"],
  ["check RUN", "--logs DISK"],
  ["check RUN", "--format jepsen-edn"],
  ["check RUN", "--time 1s"],
  ["check HISTORY", "--all-keys"],
  ["check HISTORY --as zookeeper", "--memory 1g"],
  ["check HISTORY --as zookeeper", "--clock-error 1s"],
  ["check PARTIAL", "--initial 0"],
  ["diagnose RUN --quiet", "--timeline"],
  ["diagnose ANSWER", "--timeout 1s"],
  ["diagnose DISK --quiet", "--equal-votes"],
  ["diagnose --connect 127.0.0.1:1", "--release 3.9.6"],
  ["diagnose ANSWER --quiet", "--history HISTORY"],
  ["diagnose DISK --quiet", "--log-patterns PATTERNS"],
  ["explore die-hard", "--walks 5"],
  ["explore die-hard", "--seed 5"],
  ["explore die-hard --simulate", "--spill disk"],
  ["explore die-hard --simulate", "--liveness"],
  ["explore die-hard --show Full", "--continue"],
  ["explore die-hard --continue", "--checkpoint folder"],
  ["explore die-hard --continue", "--resume folder"],
  ["reproduce 4925", "--bisect fix"],
  ["reproduce 4925", "--fixed 4882"],
  ["reproduce 4925 --image build", "--release 3.9.6"],
  ["reproduce 4925 --image build", "--release 3.9.3"],
  ["reproduce all --image build", "--bisect fix"],
  ["reproduce", "--release 3.9.6"],
  ["replay RUN", "--changes"],
  ["replay RUN", "--distribution build"],
  ["replay RUN", "--bisect defect"],
  ["replay RUN", "--runs 2"],
  ["replay TRACE", "--bisect defect"],
  ["nightly embedded", "--no-coverage"],
  ["nightly embedded", "--sources src"],
  ["nightly docker --no-coverage", "--sources src"],
  ["run register", "--coverage"],
  ["run register", "--blocking-calls"],
  ["replay RUN", "--cluster docker"],
  ["replay TRACE --cluster embedded", "--changes"],
  ["replay TRACE", "--known-defects report"],
  ["replay TRACE", "--junit junit.xml"],
  ["replay RUN", "--junit junit.xml"],
  ["replay EPISODE", "--yes"],
  ["replay EPISODE", "--results folder"],
  ["replay EPISODE", "--bisect defect"],
  ["replay EPISODE", "--known-defects report"],
  ["replay EPISODE", "--cluster docker"],
  ["replay EPISODE", "--program true"],
  ["serve --report", "--static site"],
  ["serve --static site", "--port 1"],
  ["serve RUN", "--static site"],
])("`%s` refuses `%s`", (command, option) =>
  expectRefusal(`${command} ${option}`, `${option.split(" ")[0]} does not apply to`),
);

test.each([
  ["run register --version 3.8.4", "use --release"],
  ["--version 3.8.4 run register", "takes no arguments"],
  ["run lock --schedule TRACE", "TRACE.json: is a trace of a model"],
  ["run register --faults kill --faults pause", "--faults is given twice"],
  ["nightly WALKS", "next to options"],
])("`%s` is refused", expectRefusal);

const { commands } = await makeProgram([]);

test.each(commands.map((command) => command.name()))(
  "`%s --version` does not print our own version",
  (name) => expectRefusal(`${name} --version 3.8.4`, "zabcheck: "),
);
