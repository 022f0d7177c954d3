import { mkdtempSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { readRunManifest } from "../../../results/index.ts";
import { main } from "../../main.ts";
import { catchPrinted, forgetPrinted, stdout } from "../../testing/printed.ts";

vi.setConfig({ testTimeout: 120_000 });
catchPrinted();

let results = "";
beforeEach(() => {
  results = mkdtempSync(join(tmpdir(), "zabcheck-recorded-"));
});
afterEach(() => {
  rmSync(results, { recursive: true, force: true });
});

interface Output {
  readonly history: string;
  readonly checks: readonly { readonly name: string; readonly verdict: string }[];
  readonly files: readonly { readonly warnings: readonly string[] }[];
}

async function zabcheck(...words: readonly string[]): Promise<Output> {
  forgetPrinted();
  expect(await main(words)).toBe(0);
  return JSON.parse(stdout) as Output;
}

/** A short run of a workload. */
function recorded(workload: string): Promise<Output> {
  return zabcheck("run", workload, "--time", "1s", "--seed", "1", "--results", results, "--json");
}

test("the checks of the workload check a run's history, in its directory and as a single file", async () => {
  for (const workload of ["lock", "queue"]) {
    const ran = await recorded(workload);
    const checked = await zabcheck("check", ran.history, "--json");
    expect(checked.files[0]?.warnings).toEqual([]);
    const own = ran.checks.filter(
      ({ name }) => !["run-coverage", "recovery", "disks", "transactions"].includes(name),
    );
    expect(checked.checks.map(({ name, verdict }) => [name, verdict])).toEqual(
      own.map(({ name, verdict }) => [name, verdict]),
    );
  }
});

test("a run's directory also gets its servers' disks checked; its history alone gets a hint on how", async () => {
  const ran = await recorded("register");
  const run = dirname(ran.history);
  const namesOf = ({ checks }: Output): readonly string[] => checks.map(({ name }) => name).toSorted();
  expect(namesOf(await zabcheck("check", run, "--json"))).toEqual(namesOf(ran));
  forgetPrinted();
  await main(["check", ran.history]);
  expect(stdout).toContain(`zabcheck check ${run}\n`);
  // Only the run could see whether its servers recovered.
  const manifest = join(run, "manifest.json");
  const stored = readRunManifest(run);
  writeFileSync(
    manifest,
    JSON.stringify({ ...stored, recovery: { ...stored.recovery, verdict: "unknown" } }),
  );
  expect(await main(["check", run])).toBe(2);
  for (const server of ["s2", "s3"]) {
    const log = join(run, "servers", server, "version-2", "log.100000001");
    truncateSync(log, Math.floor(statSync(log).size / 2));
  }
  expect(await main(["check", run, "--verbose"])).toBe(1);
  expect(stdout).toContain("VIOLATED  acknowledged-on-disk");
});

test("ZooKeeper's guarantees get the same verdicts with and without a report", async () => {
  const sound = await recorded("register");
  const broken = join(results, "broken.jsonl");
  const text = readFileSync(sound.history, "utf8");
  const damaged = text.replace(/("type":"ok","f":"getData".*"version":)\d+/, "$1777");
  expect(damaged).not.toBe(text);
  writeFileSync(broken, damaged);
  for (const [history, code] of [
    [sound.history, 0],
    [broken, 1],
  ] as const) {
    const outputs: unknown[] = [];
    for (const report of [[], ["--report", join(results, "report.html")]]) {
      forgetPrinted();
      expect(await main(["check", history, "--as", "zookeeper", "--json", ...report])).toBe(code);
      const { files, ...output } = JSON.parse(stdout) as { readonly files: readonly object[] };
      outputs.push([output, files.map((file) => ({ ...file, seconds: 0, readSeconds: 0 }))]);
    }
    expect(outputs[1]).toEqual(outputs[0]);
  }
});
