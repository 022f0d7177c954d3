/* Each kind of command that zabcheck prints is pasted into a shell, and must do what the output says. */
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { readManifest, readRunManifest } from "../../../results/index.ts";
import { headline, nightlyFiles, notCovered, readSummary } from "../../../results/nightly/index.ts";
import { after, shellIn } from "./shell.ts";

const folder = mkdtempSync(join(tmpdir(), "zabcheck printed-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));
const { start, paste, directoryIn } = await shellIn(folder);

const historyIn = (directory: string): string => readFileSync(join(directory, "history.jsonl"), "utf8");
const verdictsIn = (output: string): unknown => output.match(/^(?:holds|VIOLATED|unknown) .*/gm);

test("a run that holds: `again` gives the same history, and `next` the same verdicts", async () => {
  const first = await paste(
    "zabcheck run register --time 2s --rate 50 --servers 5 -o keys=2 --results 'my runs' -v",
    0,
  );
  const second = await paste(after("again", first), 0);
  expect(historyIn(directoryIn(second))).toBe(historyIn(directoryIn(first)));
  expect(verdictsIn(await paste(after("next", first), 0))).toEqual(verdictsIn(first));

  const ofHistory = await paste(`zabcheck check '${directoryIn(first)}/history.jsonl'`, 0);
  expect(await paste(after("next", ofHistory), 0)).toContain("session-order");
  expect(await paste(`${/^zabcheck check .*/m.exec(ofHistory)![0]} -v`, 0)).toContain("run-coverage");
});

test("a run that fails: `next` shrinks it, and the result fails again", async () => {
  const first = await paste("zabcheck run lock --variant watch-all --time 4s --clients 5 --seed 1", 1);
  const shrunk = await paste(after("next", first), 1);
  expect(await paste(after("again", shrunk), 1)).toContain("the same history, byte for byte");
});

test("an exploration: its command, the check of its history, and its page", async () => {
  const first = await paste(
    "zabcheck explore leader-election --variant lead-when-notified --history 'a b.jsonl'",
    1,
  );
  expect(await paste(after("check it", first), 1)).toMatch(/^VIOLATED +OneLeader/m);
  const { command, verdicts } = readManifest(directoryIn(first));
  expect(readManifest(directoryIn(await paste(command!, 1))).verdicts).toEqual(verdicts);

  const server = start(after("next", first).replace("--open", "--port 0"));
  onTestFinished(() => void server.process.kill());
  const address = String((await once(server.process.stdout!, "data"))[0]).trim();
  expect(address).toContain("leader-election");
  expect((await fetch(address)).status).toBe(200);
});

test("a nightly run: its command repeats its jobs, and all its summaries agree", async () => {
  const runs = [{ workloads: ["register", "set", "lock"], runsMax: 1, time: "1s", rate: 100 }];
  writeFileSync(join(folder, "my plan.json"), JSON.stringify({ name: "printed", runs }));
  const output = await paste("zabcheck nightly 'my plan.json' --time=9m --results elsewhere -v", 0);
  const directory = directoryIn(output);
  const summary = readSummary(directory)!;
  expect(summary.command).toContain("--time 9m");
  const repeated = readSummary(directoryIn(await paste(summary.command, 0)))!;
  expect(repeated.jobs.map(({ command }) => command)).toEqual(summary.jobs.map(({ command }) => command));

  const job = summary.jobs[0]!;
  const alone = directoryIn(await paste(job.command, 0));
  expect(historyIn(alone)).toBe(historyIn(join(directory, job.directory!)));
  expect(readRunManifest(alone).operations).toBe(job.operations);

  const markdown = readFileSync(join(directory, nightlyFiles.markdown), "utf8");
  const junit = readFileSync(join(directory, nightlyFiles.junit), "utf8");
  for (const text of [output, markdown, junit]) expect(text).toContain(headline(summary));
  const uncovered = notCovered(summary.coverage).length;
  expect(output.match(/^not covered yet/gm)).toHaveLength(uncovered);
  expect(markdown).toContain(`Not covered yet (${uncovered})`);
});
