import { existsSync, statSync } from "node:fs";
import { join, relative, sep } from "node:path";
import { type Verdict, outcomeOf, storedVerdict, undecided } from "../../../checkers/index.ts";
import { filesBelow } from "../../../clusters/index.ts";
import {
  type PeersBuild,
  type Played,
  overriddenAmongPeers,
  storyOf,
} from "../../../clusters/peers/index.ts";
import { InputError, inWords, plural, redact } from "../../../model/index.ts";
import { type JunitCase, formatJunit, writeOutput } from "../../../results/index.ts";
import { exitWith } from "../../io/terminal/command-line.ts";
import { withInterruption } from "../../io/terminal/interruption.ts";
import { type Progress, makeProgress } from "../../io/terminal/progress.ts";
import { printSummary } from "../../io/terminal/summary.ts";
import { printVerdictsAsJson, verdictMarks } from "../../io/terminal/verdicts.ts";
import { cleanRunsMin } from "../../run/experiment/index.ts";
import { parseRunSpec } from "../../run/parse-spec.ts";
import { type EpisodeFile, readEpisodeFile } from "../../run/peers/episode-file.ts";
import { FilePlayer } from "../../run/peers/file-player.ts";
import type { RunOptions, RunSpec } from "../../run/spec.ts";
import type { ReplayFlags } from "./replay-run.ts";

interface Test {
  readonly path: string;
  readonly file: EpisodeFile;
}

interface TestResult extends Test {
  readonly verdict: Verdict;
  readonly seconds: number;
  /** Absent if it was not played. */
  readonly played?: Played;
}

/**
 * `zabcheck replay FILE...` or `FOLDER`: plays shrunk episodes as regression tests of a build. It stores no run.
 * Throws InputError before anything is played if one file is not an episode.
 */
export async function replayEpisodes(
  paths: readonly string[],
  options: RunOptions,
  flags: ReplayFlags,
): Promise<void> {
  const tests = [...new Set(paths.flatMap(filesAt))].map((path) => ({ path, file: readEpisodeFile(path) }));
  const spec = parseRunSpec(undefined, { ...options, cluster: "peers" });
  const startedAt = new Date().toISOString();
  const progress = await makeProgress(flags);
  await using player = await FilePlayer.prepare(spec, progress.note);
  for (const line of notesOn(player)) progress.note(line);
  const results = await withInterruption(
    (signal) => playAll(player, tests, flags.runs ?? cleanRunsMin, progress, signal),
    progress.note,
    "finishing this episode",
  ).finally(() => progress.done());

  const checks = results.map(({ verdict }) => storedVerdict(verdict));
  const outcome = outcomeOf(checks);
  const passed = checks.filter(({ verdict }) => verdict === "holds").length;
  const about = `${passed} of ${plural(checks.length, "episode")} passed on ${describeBuild(spec, player.build)}`;
  if (flags.junit !== undefined) {
    const suites = new Map([["episodes", results.map(junitCaseOf)]]);
    writeOutput(
      flags.junit,
      "junit",
      formatJunit({ name: "replay", startedAt, suites, output: redact(about) }),
    );
  }
  if (flags.json === true) printVerdictsAsJson({ verdict: outcome, checks, files: results.map(jsonOf) });
  else {
    const brief = (): readonly string[] => results.map(lineOf);
    const full = (): readonly string[] => results.flatMap((each) => [lineOf(each), ...stepLinesOf(each)]);
    printSummary({ brief, full, outcome, about, next: [] }, flags);
  }
  exitWith(outcome);
}

/** The file itself, or each JSON file below a folder, except for hidden ones. Throws InputError. */
function filesAt(path: string): readonly string[] {
  if (!existsSync(path) || !statSync(path).isDirectory()) return [path];
  const isHidden = (name: string): boolean => name.split(sep).some((part) => part.startsWith("."));
  const names = filesBelow(path)
    .map((file) => relative(path, file))
    .filter((name) => /\.json$/i.test(name) && !isHidden(name));
  if (names.length > 0) return names.map((name) => join(path, name));
  throw new InputError(
    `${path}: has no episodes`,
    "expected a folder with files that zabcheck shrink has written, or the directory of a run",
  );
}

function notesOn({ build, settings }: FilePlayer): readonly string[] {
  const [ignored, dropped] = [overriddenAmongPeers(settings), build.unfit.map(({ name }) => name)];
  return [
    ...(ignored.length === 0 ? [] : [`among peers, these settings do not apply: ${inWords(ignored)}`]),
    ...(dropped.length === 0 ? [] : [`the patches for ${inWords(dropped)} do not fit this build`]),
  ];
}

/** The results are in the order of the tests, although those with the same settings are played together. */
async function playAll(
  player: FilePlayer,
  tests: readonly Test[],
  cleanMin: number,
  progress: Progress,
  signal: AbortSignal,
): Promise<readonly TestResult[]> {
  const { misfit } = player.build;
  const results = new Map<Test, TestResult>();
  progress.phase(`playing ${plural(tests.length, "episode")}`);
  for (const test of [...Map.groupBy(tests, ({ file }) => player.keyOf(file)).values()].flat()) {
    if (signal.aborted || misfit !== undefined) break;
    progress.update(results.size / tests.length, test.path);
    const startMs = performance.now();
    const result = await player.check(test.file, cleanMin);
    // Ctrl-C also ends the JVM, which is no fault of the build.
    if (!signal.aborted)
      results.set(test, { ...test, ...result, seconds: (performance.now() - startMs) / 1000 });
  }
  const why =
    misfit === undefined ? "The replay was ended early" : `The peers cannot follow this build: ${misfit}`;
  const verdict = { name: "answers-peers", ...undecided(why) };
  return tests.map((test) => results.get(test) ?? { ...test, verdict, seconds: 0 });
}

function describeBuild({ distribution, image, mutant }: RunSpec, { version }: PeersBuild): string {
  const name = distribution ?? image;
  return `zookeeper ${version}${name === undefined ? "" : ` (${name})`}${mutant === undefined ? "" : ` with ${mutant}`}`;
}

function lineOf({ path, verdict: { verdict, detail } }: TestResult): string {
  return `${verdictMarks[verdict]}  ${path}  ${detail}`;
}

function stepLinesOf({ played }: TestResult): readonly string[] {
  const story = played === undefined ? [] : storyOf(played).trimEnd().split("\n");
  return story.map((line) => `          ${line}`);
}

function jsonOf({ path, file, verdict: { verdict, detail }, seconds, played }: TestResult): object {
  return { file: path, incident: file.incident, verdict, detail, seconds, skipped: played?.skipped ?? [] };
}

function junitCaseOf({ path, verdict: { verdict, detail }, seconds, played }: TestResult): JunitCase {
  if (verdict === "holds") return { name: path, seconds, result: "passed", text: detail };
  const text = redact(played === undefined ? detail : `${detail}\n${storyOf(played)}`);
  const result = verdict === "unknown" ? "error" : "failure";
  return { name: path, seconds, result, type: verdict, message: redact(detail), text };
}
