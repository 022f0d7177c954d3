import type { Command } from "commander";
import { type Incident, incidentsOf, outcomeOf } from "../../checkers/index.ts";
import { nsPerMs } from "../../checkers/support/time-units.ts";
import { InputError, plural } from "../../model/index.ts";
import type { RunSpec } from "../run/spec.ts";
import { type RunManifest, clientsOf, findRun, readRunManifest, renderRun } from "../../results/index.ts";
import { dimensionsIn } from "../run/dimensions/choose.ts";
import { scheduleOfRun } from "../schedules/schedule.ts";
import type { RunOptions } from "../run/spec.ts";
import { specOfRun, secretOptions } from "../run/stored-spec.ts";
import { shrinkByDeltaDebugging } from "../run/shrink/by-delta-debugging.ts";
import { type Candidate, effective, heldMs, sizeOf } from "../run/shrink/candidate.ts";
import { type SmallestFailure, Trials } from "../run/shrink/trials.ts";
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
import { makeProgress } from "../io/terminal/progress.ts";
import { commandOf, fileLine, shortPath } from "../io/terminal/summary.ts";
import { briefVerdictLines } from "../io/terminal/brief-verdicts.ts";
import { printVerdictsAsJson } from "../io/terminal/verdicts.ts";
import { shrinkEpisode } from "./shrink-episode.ts";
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
      "\nThe smallest failing run is kept like any other run. Ctrl-C keeps the smallest one so far.",
    )
    .action((name: string, flags: ShrinkFlags) => shrinkCommand(name, flags, supplied()));
}

/** How often a candidate runs on real servers before it counts as passing. */
const dockerRepeats = 3;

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
  const { title: incident, startNs } = chosenIncident(manifest, directory, flags.incident);
  if (spec.cluster === "peers") return shrinkEpisode({ spec, manifest, directory, incident }, flags);
  const original = effective({
    // The faults of nodes may have needed more time.
    durationMs: Math.max(spec.time, manifest.durationMs),
    clients: spec.clients,
    dimensions: dimensionsIn(spec.dimensions).map((dimension) => dimension.name),
    ...scheduleOfRun(manifest, directory),
  });
  const progress = await makeProgress();
  // An embedded run is deterministic. On real servers, a failing candidate may pass by luck.
  const repeats = flags.repeat ?? (spec.cluster === "docker" ? dockerRepeats : 1);
  const log = (line: string): void => progress.note(line);
  const setup = { originalSpec: spec, original: directory, incident, repeats, results: flags.results, log };

  const deadline = new AbortController();
  const timer = setTimeout(() => deadline.abort(), Math.min(flags.time, timerMaxMs));
  const shrink = async (interruption: AbortSignal): Promise<ShrinkResult> => {
    const over = AbortSignal.any([interruption, deadline.signal]);
    const trials = new Trials({ ...setup, over });
    try {
      progress.phase(`shrinking ${sizeOf(original)}`);
      // If the original does not fail again, the passes of smaller candidates would mean nothing.
      const failsAgain = await trials.fails(original);
      if (failsAgain) await search(trials, original, startNs, over, spec);
      const ending = endingOf(failsAgain, interruption, deadline.signal);
      return { found: trials.smallestFailure, runs: trials.runs, ending };
    } finally {
      trials.close();
    }
  };

  let result: ShrinkResult;
  try {
    result = await withInterruption(shrink, progress.note);
  } finally {
    progress.done();
    clearTimeout(timer);
  }
  await report(result, { directory, incident, before: original, json: flags.json === true });
}

function endingOf(failsAgain: boolean, interruption: AbortSignal, deadline: AbortSignal): Ending {
  if (interruption.aborted) return "ended early";
  if (deadline.aborted) return "the time is up";
  return failsAgain ? "nothing smaller fails" : "it did not fail again";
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

/**
 * Leaves the smallest failing run in `trials.smallestFailure`. It first tries to drop all that follows the
 * start of the incident, because that makes every later trial shorter.
 */
async function search(
  trials: Trials,
  original: Candidate,
  startNs: number | undefined,
  over: AbortSignal,
  spec: RunSpec,
): Promise<void> {
  const clients = clientsOf(spec);
  // Without a program, the clients are the nodes themselves.
  const keepsClients = clients.has("relay") && !clients.has("contract");
  const cut = startNs === undefined ? undefined : cutAfter(original, startNs);
  const failing = cut !== undefined && (await trials.fails(cut)) ? cut : original;
  await shrinkByDeltaDebugging(failing, trials.fails, () => over.aborted, { keepsClients });
}

/** The first guess ends this long after the start of the incident. */
const marginMs = 1000;

/** The same run, cut off shortly after this moment; undefined if that is its end. */
function cutAfter(original: Candidate, timeNs: number): Candidate | undefined {
  const durationMs = Math.ceil(timeNs / nsPerMs + marginMs);
  return durationMs < original.durationMs ? effective({ ...original, durationMs }) : undefined;
}

interface ShrinkResult {
  /** The smallest run that failed; undefined if not even the original failed again. */
  readonly found: SmallestFailure | undefined;
  readonly runs: number;
  readonly ending: Ending;
}

/** What was to be shrunk. */
interface ShrinkTask {
  readonly directory: string;
  readonly incident: string;
  readonly before: Candidate;
  readonly json: boolean;
}

async function report(result: ShrinkResult, task: ShrinkTask): Promise<void> {
  const { found, runs, ending } = result;
  const { incident, before, json } = task;
  const verdicts = found?.directory.manifest.verdicts ?? [];
  const outcome = found === undefined ? "unknown" : outcomeOf(verdicts);
  const page = found === undefined ? undefined : await renderRun(found.directory.path);

  if (json) {
    printVerdictsAsJson({ verdict: outcome, checks: verdicts, shrink: resultAsJson(result, task) });
  } else if (found === undefined) {
    const why = ending === "it did not fail again" ? "" : `; ${ending}`;
    print(`unknown: the incident '${incident}' did not return in ${plural(runs, "run")}${why}`);
  } else {
    for (const line of briefVerdictLines(verdicts)) print(line);
    print("");
    print(`shrunk from ${sizeOf(before)}`);
    print(`         to ${sizeOf(found.candidate)}`);
    print(`${runs} runs; ${ending}`);
    print(`${outcome}: it still has the incident '${incident}'`);
    if (page !== undefined) print(fileLine("report", page));
    const { path, manifest } = found.directory;
    print(`again:  ${commandOf("replay", shortPath(path), ...variantFileWords(manifest.spec["variant"]))}`);
  }
  exitWith(outcome);
}

function resultAsJson(
  { found, runs, ending }: ShrinkResult,
  { directory, incident, before }: ShrinkTask,
): object {
  const common = { of: directory, incident, runs, ending, before: figuresOf(before) };
  if (found === undefined) return { ...common, after: null, directory: null, history: null };
  return {
    ...common,
    after: figuresOf(found.candidate),
    directory: found.directory.path,
    history: found.directory.file("history"),
  };
}

function figuresOf(candidate: Candidate): object {
  const { durationMs, clients, faults, steps } = candidate;
  return { faults: faults.length + steps.length, heldMs: heldMs(candidate), durationMs, clients };
}
