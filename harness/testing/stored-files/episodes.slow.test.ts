import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, expect, test } from "vitest";
import { predict } from "../../../clusters/peers/index.ts";
import { type Episode, setups } from "../../../model/peers/index.ts";
import { readRunManifest } from "../../../results/index.ts";
import { main } from "../../main.ts";
import { readKeptEpisodes } from "../../run/peers/kept.ts";
import { modelSituations } from "../../run/peers/situations.ts";
import { catchPrinted, forgetPrinted, stderr, stdout } from "../printed.ts";
import { resultsFolder } from "../results-folder.ts";

/* What 2577b4f0 stored among peers. Its moves and situations were sentences. */

let project: string;
let run: string;

catchPrinted();
beforeEach(() => {
  project = resultsFolder();
  execFileSync("tar", ["-xzf", join(import.meta.dirname, "2577b4f0-peers.tar.gz"), "-C", project]);
  run = join(project, "zabcheck-results", "latest");
});

async function expectExit(code: number, ...words: readonly string[]): Promise<void> {
  forgetPrinted();
  const found = await main([...words]);
  process.exitCode = 0;
  expect(found, stderr).toBe(code);
}

function bisect(code: number): Promise<void> {
  const results = join(project, "again");
  return expectExit(code, "replay", run, "--yes", "--bisect", "defect", "--runs", "1", "--results", results);
}

/** Reads a file of kept episodes, in which nothing may be unknown. */
function keptIn(path: string) {
  return readKeptEpisodes(path, (note) => expect.unreachable(note));
}

function migrated(entries: readonly (readonly [name: string, episode: unknown])[]) {
  writeFileSync(join(project, "more.json"), JSON.stringify(Object.fromEntries(entries)));
  return keptIn(join(project, "more.json"));
}

async function skippedIn(episode: Episode) {
  return (await predict(episode)).skipped;
}

test("a failed run is checked again, and the model can take each step of its episode", async () => {
  await expectExit(1, "check", run);
  const { episode, failures } = readRunManifest(run).episodes!;
  expect(failures).toMatchObject([{ kind: "vote-differs-from-files", episode }]);
  expect(episode.moves).toHaveLength(15);
  expect(episode.moves.at(-1)).toEqual({ kind: "link-breaks", server: 2 });
  expect(await skippedIn(episode)).toEqual([]);
});

test("its replay finds the bug", { tags: "soak" }, () => bisect(1));

test("its replay is undecided if a step is unknown, and names that step", async () => {
  const path = join(run, "manifest.json");
  writeFileSync(path, readFileSync(path, "utf8").replaceAll("the link of s2 breaks", "s2 hangs up"));
  await bisect(125);
  expect(stdout).toContain("Step 15, 's2 hangs up'");
});

test("episodes.json keeps its failure and its situations", async () => {
  const [failed, ...others] = keptIn(join(project, "zabcheck-results", "episodes.json"));
  expect(failed).toEqual({
    incident: "vote differs from files",
    episode: readRunManifest(run).episodes!.episode,
  });
  const all = await modelSituations();
  expect(others.map(({ situation }) => all.has(situation!))).toEqual([true, true, true, true]);
});

test("the sentence of each situation that the run has missed becomes another one of the model", async () => {
  const { episode, situations } = readRunManifest(run).episodes!;
  const found = new Set(
    migrated(situations!.unmet.map((name) => [name, episode])).map((each) => each.situation),
  );
  expect(found.size).toBe(1376);
  expect(found.difference(await modelSituations()).size).toBe(0);
});

test("the model can take each step of the episodes in that release's package", async () => {
  type Packed = { readonly moves: readonly string[]; readonly episodes: readonly string[] };
  const { moves, episodes } = JSON.parse(readFileSync(join(project, "situations.json"), "utf8")) as Packed;
  const kept = migrated(
    episodes.map((numbers) => {
      const [setup, ...rest] = numbers.split(" ").map(Number);
      return [numbers, { setup: setups[setup!], moves: rest.map((number) => moves[number]) }];
    }),
  );
  expect(kept).toHaveLength(episodes.length);
  for (const { episode } of kept) expect(await skippedIn(episode)).toEqual([]);
});
