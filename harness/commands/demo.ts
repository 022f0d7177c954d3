import assert from "node:assert/strict";
import type { Command } from "commander";
import {
  buildModel,
  decodePath,
  explore,
  findingOf,
  traceOf,
  type Trace,
} from "../../checkers/exploration/index.ts";
import { worst, type Outcome, type Verdict } from "../../checkers/index.ts";
import { plural } from "../../model/index.ts";
import { leaderElectionModel } from "../../model/recipes/index.ts";
import { zabModel } from "../../model/zab/index.ts";
import { parseRunSpec } from "../run/parse-spec.ts";
import { prepareRun } from "../run/prepare.ts";
import { runTrace } from "../run/run-trace.ts";
import { performRun, type RunEnvironment, type RunResult } from "../run/run.ts";
import type { RunOptions } from "../run/spec.ts";
import { briefVerdictLines, marked, namesLine } from "../terminal/brief-verdicts.ts";
import { exitWith, print, printJson, parseSeed, resultsOption } from "../terminal/command-line.ts";
import { withInterruption } from "../terminal/interruption.ts";
import { counted, type KnownDefects, knownDefectsOption } from "../terminal/known-defects.ts";
import { makeProgress, type Progress } from "../terminal/progress.ts";
import { addVerbosity, fileLine, type Verbosity, wrap } from "../terminal/summary.ts";
import { allVerdictLines } from "../terminal/verdicts.ts";
import { sameHistory } from "../traces/same-history.ts";
import { addRunFlags, serverOptions } from "./run/flags.ts";

interface DemoFlags extends Verbosity {
  readonly seed: number;
  readonly knownDefects: KnownDefects;
  readonly results: string;
  readonly json?: boolean;
  /** The options that choose the servers. */
  readonly servers: RunOptions;
}

/** `zabcheck demo`, which `npm start` runs. */
export function defineDemo(command: Command): void {
  const given = addRunFlags(command, serverOptions);
  command
    .option("--seed <number>", "seed of every run", parseSeed, 7)
    .addOption(knownDefectsOption())
    .addOption(resultsOption())
    .option("--json", "print one JSON object");
  addVerbosity(command).action((flags: DemoFlags) => demoCommand({ ...flags, servers: given() }));
}

/** One part of the demonstration, and whether it had the expected result. */
interface Part {
  readonly name: string;
  /** `holds` if the result was as expected, for example if a seeded defect was found. */
  readonly verdict: Outcome;
  readonly checks: readonly Verdict[];
  /** What it showed, in a line or two. */
  readonly lines: readonly string[];
  /** Every verdict, for `--verbose`. */
  readonly details: readonly Verdict[];
  readonly directory?: string;
}

/** The smallest bounds that exercise every property. */
const bounds = { servers: 3, transactions: 2, failures: 1 };

/** The duration of each run in virtual time, which costs little. */
const time = { embedded: "30s", docker: "12s" };

/** The seeded bug that the checks have to find in the embedded ensemble. */
const variant = "commit-without-quorum";

/**
 * `zabcheck demo`: explores a model, breaks an ensemble, and checks every history. Throws the errors of its
 * parts.
 */
async function demoCommand(flags: DemoFlags): Promise<void> {
  // Wrong options must not wait for the exploration.
  parseRunSpec("register", flags.servers);
  const start = performance.now();
  const progress = await makeProgress(flags);
  const parts: Part[] = [];
  const endedEarly = await withInterruption(async (interruption) => {
    for (const part of partsOf(flags, progress, interruption)) {
      if (interruption.aborted) break;
      const done = await part();
      progress.done();
      parts.push(done);
      if (flags.json === true || flags.quiet === true) continue;
      const title = `${parts.length}. ${done.name[0]!.toUpperCase()}${done.name.slice(1)}`;
      for (const line of [title, ...(flags.verbose === true ? allVerdictLines(done.details) : done.lines)])
        print(line);
    }
    return interruption.aborted;
  }, progress.note);

  // The remaining parts are unknown.
  const missing: readonly Outcome[] = endedEarly ? ["unknown"] : [];
  const verdict = worst([...missing, ...parts.map((part) => part.verdict)]);
  const seconds = (performance.now() - start) / 1000;
  if (flags.json === true) {
    const partSummaries = parts.map(({ name, verdict: each, directory }) => ({
      name,
      verdict: each,
      ...(directory === undefined ? {} : { directory }),
    }));
    printJson({ verdict, checks: parts.flatMap(({ checks }) => checks), parts: partSummaries, seconds });
  } else {
    const expected = parts.filter((part) => part.verdict === "holds").length;
    const ending = endedEarly ? "; ended early" : "";
    if (flags.quiet !== true) print("");
    print(
      `${verdict}: ${expected} of ${plural(parts.length, "part")} ended as expected, in ${seconds.toFixed(0)} s${ending}`,
    );
    // What went wrong matters more than the bug that was seeded.
    const kept = parts.filter(({ directory }) => directory !== undefined);
    const shown = kept.find((part) => part.verdict !== "holds") ?? kept[0];
    if (shown !== undefined && flags.quiet !== true)
      print(fileLine("open", `${shown.directory}/report.html`));
  }

  const counting = [
    ...missing,
    ...parts.flatMap((part) => [part.verdict, ...part.checks.map((check) => check.verdict)]),
  ];
  exitWith(worst(counted(counting, flags.knownDefects)));
}

function partsOf(
  flags: DemoFlags,
  progress: Progress,
  interruption: AbortSignal,
): readonly (() => Promise<Part>)[] {
  const ensemble = flags.servers.cluster === "docker" ? "real servers" : "an embedded ensemble";
  let found: Awaited<ReturnType<typeof exploreElection>>;
  return [
    async () => (found = await exploreElection(progress)),
    () => replayCounterexample(`the same steps on ${ensemble}`, found.trace, flags, progress, interruption),
    () =>
      runUnderFaults(
        `the correct election on ${ensemble} under faults`,
        "leader-election",
        flags,
        progress,
        interruption,
      ),
    () => exploreZab(progress),
    () => runUnderFaults(`registers on ${ensemble} under faults`, "register", flags, progress, interruption),
    () => runWithSeededBug(flags, progress, interruption),
  ];
}

/** The counterexample to a common mistake in the election recipe. */
async function exploreElection(progress: Progress): Promise<Part & { readonly trace: Trace }> {
  progress.stage("exploring the model of an election");
  const model = buildModel(leaderElectionModel, { variant: "lead-when-notified" });
  const { counterexample, verdicts } = await explore(model, { symmetry: true });
  assert(counterexample !== null, "the variant has no counterexample");
  const { states, taken } = decodePath(counterexample);
  const steps = taken.flatMap((step, at) =>
    wrap(
      `${String(at + 1).padStart(8)}. `,
      model.presentation!.explanation!(states[at]!, states[at + 1]!, step)!,
    ),
  );
  return {
    name: "a model of an election with a mistake: a candidate leads as soon as the one before it leaves",
    verdict: "holds",
    checks: [],
    lines: [
      ...steps,
      ...marked("found", `${counterexample.property}: ${findingOf(model, counterexample)?.sentence}`),
    ],
    details: verdicts,
    trace: traceOf(model, null, counterexample),
  };
}

/**
 * The ensemble must give the model's history, and the checker must find the model's violation in it, and no
 * other.
 */
async function replayCounterexample(
  name: string,
  trace: Trace,
  flags: DemoFlags,
  progress: Progress,
  interruption: AbortSignal,
): Promise<Part> {
  progress.stage("replaying the counterexample");
  const options = { ...flags.servers, seed: flags.seed };
  const { manifest, directory } = await runTrace(trace, options, environment(flags, progress, interruption));
  const { verdicts } = manifest;
  const found = verdicts.find(
    (each) => each.name === trace.counterexample.property && each.verdict === "violated",
  );
  const checks = verdicts.filter((each) => each !== found);
  const verdict = worst([found === undefined ? "unknown" : "holds", ...checks.map((each) => each.verdict)]);
  const same = checks.find((each) => each.name === sameHistory);
  const lines =
    verdict === "holds"
      ? [...marked("holds", same!.detail), ...marked("found", `${found!.name}: ${found!.detail}`)]
      : briefVerdictLines(verdicts);
  return { name, verdict, checks, lines, details: verdicts, directory };
}

async function exploreZab(progress: Progress): Promise<Part> {
  progress.stage("exploring the model of ZAB");
  const result = await explore(zabModel, { parameters: bounds, symmetry: true });
  const verdict = worst(result.verdicts.map((each) => each.verdict));
  return {
    name: "the model of ZAB (DSN 2011), explored in full",
    verdict,
    checks: result.verdicts,
    lines: linesOf(
      result.verdicts,
      `in all ${plural(result.distinct, "state")} of ${bounds.servers} servers, ${bounds.transactions} transactions and ${bounds.failures} failure`,
    ),
    details: result.verdicts,
  };
}

async function runUnderFaults(
  name: string,
  workload: string,
  flags: DemoFlags,
  progress: Progress,
  interruption: AbortSignal,
): Promise<Part> {
  const { servers, seed } = flags;
  // Faults that every ensemble supports without preparation.
  const options = {
    ...servers,
    seed,
    faults: "partition,kill,pause",
    time: time[servers.cluster ?? "embedded"],
    clients: 5,
    rate: 1000,
  };
  const { manifest, directory } = await perform(workload, options, flags, progress, interruption);
  const verdict = manifest.outcome ?? "unknown";
  const faults = manifest.evidence?.faults.filter(({ outcome }) => outcome === "applied").length ?? 0;
  return {
    name,
    verdict,
    checks: manifest.verdicts,
    lines: linesOf(
      manifest.verdicts,
      `in ${plural(manifest.operations, "operation")} on ${manifest.cluster.servers.length} servers, under ${plural(faults, "fault")}`,
    ),
    details: manifest.verdicts,
    directory,
  };
}

/** A run of an ensemble with a defect. A checker that cannot fail would be exposed here. */
async function runWithSeededBug(
  flags: DemoFlags,
  progress: Progress,
  interruption: AbortSignal,
): Promise<Part> {
  const { seed } = flags;
  // A fault and a rate with which the bug shows for any seed.
  const options = {
    servers: flags.servers.servers,
    seed,
    variant,
    faults: "partition",
    time: time.embedded,
    clients: 4,
    rate: 100,
  };
  const { manifest, directory } = await perform("register", options, flags, progress, interruption);
  const found = manifest.verdicts.filter(({ verdict }) => verdict === "violated");
  const [first] = found;
  return {
    name: `an embedded ensemble with a seeded bug: ${variant}`,
    verdict: first !== undefined ? "holds" : interruption.aborted ? "unknown" : "violated",
    checks: [],
    lines:
      first === undefined
        ? marked("unknown", `the bug was not found in ${plural(manifest.operations, "operation")}`)
        : marked("found", `as it should be: ${first.detail}`),
    details: manifest.verdicts,
    directory,
  };
}

/** One line if everything holds, and one for what was not tested. */
function linesOf(verdicts: readonly Verdict[], where: string): readonly string[] {
  if (verdicts.some(({ verdict }) => verdict !== "holds")) return briefVerdictLines(verdicts);
  const untested = verdicts.filter(({ vacuous }) => vacuous === true);
  return [
    ...marked("holds", `${plural(verdicts.length - untested.length, "property", "properties")}, ${where}`),
    ...namesLine("skipped", "not exercised: ", untested),
  ];
}

async function perform(
  workload: string,
  options: RunOptions,
  flags: DemoFlags,
  whole: Progress,
  signal: AbortSignal,
): Promise<RunResult> {
  whole.stage(`running ${workload}`);
  const shared = environment(flags, whole, signal);
  return performRun(await prepareRun(parseRunSpec(workload, options), shared.progress), shared);
}

/** The stages of a run share one line of progress, so that the whole demonstration fits on a screen. */
function environment({ results, seed }: DemoFlags, whole: Progress, signal: AbortSignal): RunEnvironment {
  const progress: Progress = {
    ...whole,
    stage: (text) => whole.update(null, text),
    note: (text) => (text === `seed ${seed}` ? undefined : whole.note(text)),
  };
  return { results, progress, signal };
}
