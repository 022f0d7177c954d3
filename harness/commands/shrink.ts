import type { Command } from "commander";
import { type Incident, incidentsOf, outcomeOf } from "../../checkers/index.ts";
import { InputError, plural } from "../../model/index.ts";
import { type RunManifest, findRun, readRunManifest } from "../../results/index.ts";
import { methodsOf } from "../run/methods-of-run.ts";
import type { RegressionTest, Shrunk, StoredRun } from "../run/run-kind.ts";
import { flagsOfRun } from "../run/spec-flags.ts";
import type { RunOptions, RunSpec } from "../run/spec.ts";
import { buildOptions, specOfRun, secretOptions } from "../run/stored-spec.ts";
import {
  exitWith,
  integerBetween,
  optionWithDefault,
  parseDurationMs,
  resultsOption,
  print,
} from "../io/terminal/command-line.ts";
import { consentHelp, variantFileOption, variantFileWords } from "../io/terminal/consent.ts";
import { withInterruption } from "../io/terminal/interruption.ts";
import { hintOfNames } from "../io/terminal/names.ts";
import { exitOutcome } from "../io/terminal/known-defects.ts";
import { makeProgress } from "../io/terminal/progress.ts";
import { commandLines, commandOf, fileLine, shortPath, wrap } from "../io/terminal/summary.ts";
import { briefVerdictLines } from "../io/terminal/brief-verdicts.ts";
import { printVerdictsAsJson } from "../io/terminal/verdicts.ts";
import { episodeLines } from "./run/episode-text.ts";
import { addRunFlags } from "./run/flags.ts";

/** The options of `zabcheck shrink`. */
interface ShrinkFlags {
  readonly incident?: string;
  readonly repeat?: number;
  readonly time: number;
  readonly results: string;
  readonly variant?: string;
  readonly yes?: boolean;
  readonly json?: boolean;
}

/** `zabcheck shrink RUN`: looks for a smaller run that still fails. */
export function defineShrink(command: Command): void {
  const supplied = addRunFlags(command, secretOptions);
  command
    .argument("<run>", "latest, or the directory of a run that failed")
    .option("--incident <title>", "the incident or known defect that must return (default: the first one)")
    .addOption(optionWithDefault("--time <duration>", "time limit of the search", parseDurationMs, "10m"))
    .option(
      "--repeat <number>",
      "how often a candidate must pass to count as passing (default: 1 embedded, 3 docker)",
      integerBetween(1, 100),
    )
    .addOption(resultsOption())
    .addOption(variantFileOption())
    .option("--yes", consentHelp)
    .option("--json", "print one JSON object")
    .addHelpText(
      "after",
      `
The smallest failing run is kept like any other run. Ctrl-C keeps the smallest one so far.
Among peers, its episode is also written to a small file, which zabcheck replay plays on any build (docs/peers.md).`,
    )
    .action((name: string, flags: ShrinkFlags) => shrinkCommand(name, flags, supplied()));
}

/** Node fires a timer with a longer delay at once. */
const timerMaxMs = 2 ** 31 - 1;

/** Why a search ended. */
type Ending = "nothing smaller fails" | "the time is up" | "ended early" | "it did not fail again";

/**
 * `zabcheck shrink RUN`: looks for a smaller run with the same incident, and keeps the smallest. The exit
 * code is 1 or 3 if the incident returned, and 2 if it did not even return in the original schedule.
 * Throws InputError for a run that does not exist, did not fail, or cannot be repeated.
 */
async function shrinkCommand(name: string, flags: ShrinkFlags, supplied: RunOptions): Promise<void> {
  const directory = findRun(name, flags.results);
  const manifest = readRunManifest(directory);
  if (manifest.origin?.kind === "trace")
    throw new InputError(
      `${directory}: a run that follows a trace cannot be shrunk`,
      "explore finds a shortest trace",
    );
  const spec = await specOfRun(manifest, directory, { ...supplied, variant: flags.variant, yes: flags.yes });
  const incident = chosenIncident(manifest, directory, flags.incident);
  const { shrink } = await methodsOf(spec);
  const progress = await makeProgress();
  const task = { incident, repeats: flags.repeat, results: flags.results, progress };

  const deadline = new AbortController();
  const timer = setTimeout(() => deadline.abort(), Math.min(flags.time, timerMaxMs));
  const search = async (interruption: AbortSignal): Promise<ShrinkResult> => {
    const over = AbortSignal.any([interruption, deadline.signal]);
    const shrunk = await shrink({ directory, manifest, spec }, { ...task, over });
    return { ...shrunk, ending: endingOf(shrunk, interruption, deadline.signal) };
  };
  const result = await withInterruption(search, progress.note).finally(() => {
    progress.done();
    clearTimeout(timer);
  });
  report(result, { directory, spec }, incident.title, flags.json === true);
}

function endingOf({ found }: Shrunk, interruption: AbortSignal, deadline: AbortSignal): Ending {
  if (interruption.aborted) return "ended early";
  if (deadline.aborted) return "the time is up";
  return found === undefined ? "it did not fail again" : "nothing smaller fails";
}

/** The incident that must return: the requested one, or the first. */
function chosenIncident({ verdicts }: RunManifest, directory: string, wanted: string | undefined): Incident {
  const incidents = incidentsOf(verdicts);
  const chosen = incidents.find(({ title }) => title === (wanted ?? title));
  if (chosen !== undefined) return chosen;
  if (wanted === undefined || incidents.length === 0)
    throw new InputError(
      `${directory}: the run has no violation and no known defect`,
      "choose a run that failed",
    );
  const titles = incidents.map(({ title }) => title);
  throw new InputError(`${directory}: the run has no incident '${wanted}'`, hintOfNames(wanted, titles));
}

type ShrinkResult = Shrunk & { readonly ending: Ending };

function report(
  { before, found, runs, ending, test }: ShrinkResult,
  { directory: of, spec }: Pick<StoredRun, "directory" | "spec">,
  incident: string,
  json: boolean,
): void {
  const verdicts = found?.manifest.verdicts ?? [];
  const outcome = found === undefined ? "unknown" : outcomeOf(verdicts);
  if (json) {
    const after = {
      after: found?.size.figures ?? null,
      directory: found?.directory ?? null,
      history: found?.history ?? null,
      episodeFile: test !== undefined && "path" in test ? test.path : null,
    };
    const shrink = { of, incident, runs, ending, before: before.figures, ...after };
    printVerdictsAsJson({ verdict: outcome, checks: verdicts, shrink });
  } else if (found === undefined) {
    const why = ending === "it did not fail again" ? "" : `; ${ending}`;
    print(`unknown: the incident '${incident}' did not return in ${plural(runs, "run")}${why}`);
  } else {
    const { directory, manifest, size } = found;
    for (const line of [...briefVerdictLines(verdicts), ...episodeLines(found, false), ""]) print(line);
    print(`shrunk from ${before.words}`);
    print(`         to ${size.words}`);
    print(`${runs} runs; ${ending}`);
    print(`${outcome}: it still has the incident '${incident}'`);
    print(fileLine("report", `${directory}/report.html`));
    print(
      `again:  ${commandOf("replay", shortPath(directory), ...variantFileWords(manifest.spec["variant"]))}`,
    );
    if (test !== undefined) for (const line of testLines(test, spec)) print(line);
  }
  exitWith(found === undefined ? "unknown" : exitOutcome(found.manifest));
}

function testLines(test: RegressionTest, spec: RunSpec): readonly string[] {
  if ("reason" in test) return wrap("test:   ", `no file was written, because ${test.reason}`);
  const command = commandOf("replay", shortPath(test.path), ...flagsOfRun(spec, [...buildOptions, "mutant"]));
  return [fileLine("test", test.path), ...commandLines(command, "play:   ")];
}
