import assert from "node:assert/strict";
import type { Command } from "commander";
import {
  buildModel,
  decodePath,
  explore,
  findingOf,
  traceOf,
  type Trace,
} from "../../checkers/models/index.ts";
import { worst, type Outcome, type Verdict, outcomeOf } from "../../checkers/index.ts";
import { omitUndefined } from "../../checkers/support/collections.ts";
import { InputError, plural } from "../../model/index.ts";
import { leaderElectionModel } from "../../model/recipes/index.ts";
import { zabModel } from "../../model/zab/index.ts";
import { runKindOf } from "../run/kind-of-run.ts";
import { parseRunSpec } from "../run/parse-spec.ts";
import { prepareRun } from "../run/prepare.ts";
import { runTrace } from "../run/run-trace.ts";
import { performRun } from "../run/run.ts";
import type { RunEnvironment, RunResult } from "../run/run-kind.ts";
import type { RunOptions } from "../run/spec.ts";
import { briefVerdictLines } from "../io/terminal/brief-verdicts.ts";
import { exitWith, print, parseSeed, resultsOption } from "../io/terminal/command-line.ts";
import { withInterruption } from "../io/terminal/interruption.ts";
import { decidingOutcomes, type KnownDefects, knownDefectsOption } from "../io/terminal/known-defects.ts";
import { marked, namesLine } from "../io/terminal/marked-lines.ts";
import { makeProgress, type Progress } from "../io/terminal/progress.ts";
import { addVerbosity, fileLine, type Verbosity, wrap } from "../io/terminal/summary.ts";
import { allVerdictLines, printVerdictsAsJson } from "../io/terminal/verdicts.ts";
import { sameHistory } from "../run/traces/same-history.ts";
import { addRunFlags } from "./run/flags.ts";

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
  const given = addRunFlags(command, ["cluster", "release"]);
  command
    .option("--seed <number>", "seed of every run", parseSeed, 7)
    .addOption(knownDefectsOption())
    .addOption(resultsOption())
    .option("--json", "print one JSON object");
  addVerbosity(command).action((flags: DemoFlags) => {
    const servers = given();
    if (runKindOf(servers).onlyWorkload !== undefined)
      throw new InputError(
        "the demonstration needs a whole ensemble",
        `use zabcheck run --cluster ${servers.cluster}`,
      );
    return demoCommand({ ...flags, servers });
  });
}

/** What all parts of the demonstration share. */
interface Demo {
  readonly flags: DemoFlags;
  readonly progress: Progress;
  readonly interruption: AbortSignal;
}

/** One part of the demonstration, and whether it had the expected result. */
interface Part {
  readonly name: string;
  /** `holds` if the result was as expected, for example if a seeded defect was found. */
  readonly verdict: Outcome;
  /** The verdicts that count for the exit code. An expected violation is not among them. */
  readonly checks: readonly Verdict[];
  /** What it showed, in a line or two. */
  readonly lines: readonly string[];
  /** Every verdict, for `--verbose`. */
  readonly details: readonly Verdict[];
  readonly directory?: string;
}

/**
 * The smallest bounds that exercise every property. One search is all we have time for, so it has no
 * reduction.
 */
const bounds = { servers: 3, transactions: 2, failures: 1, unreduced: true };

/** The duration of each run in virtual time, which costs little. */
const time = { embedded: "30s", docker: "12s" };

/** The seeded bug that the checks have to find in the embedded ensemble. */
const variant = "commit-without-quorum";

/**
 * `zabcheck demo`: explores a model, breaks an ensemble, and checks every history. Throws the errors of its
 * parts.
 */
async function demoCommand(flags: DemoFlags): Promise<void> {
  // This call only validates the options, so that a mistake is reported before the first exploration.
  parseRunSpec("register", flags.servers);
  const start = performance.now();
  const progress = await makeProgress(flags);
  const parts: Part[] = [];
  const endedEarly = await withInterruption(async (interruption) => {
    for await (const part of performParts({ flags, progress, interruption })) {
      progress.done();
      parts.push(part);
      if (flags.json !== true && flags.quiet !== true) printPart(parts.length, part, flags);
      if (interruption.aborted) break;
    }
    return interruption.aborted;
  }, progress.note).finally(() => progress.done());

  // The parts that did not run count as unknown.
  const outcomes = parts.map((part) => part.verdict);
  if (endedEarly) outcomes.push("unknown");
  const result = { parts, verdict: worst(outcomes), seconds: (performance.now() - start) / 1000, endedEarly };
  if (flags.json === true) printResultAsJson(result);
  else printResult(result, flags);

  // A part's verdict is only the worst of its checks. If that is a known defect that the user accepts, it
  // must not hide another check's result, so the single checks count too.
  const checkOutcomes = parts.flatMap(({ checks }) => checks).map(({ verdict }) => verdict);
  exitWith(worst(decidingOutcomes([...outcomes, ...checkOutcomes], flags.knownDefects)));
}

interface DemoResult {
  readonly parts: readonly Part[];
  readonly verdict: Outcome;
  readonly seconds: number;
  readonly endedEarly: boolean;
}

function printResultAsJson({ parts, verdict, seconds }: DemoResult): void {
  printVerdictsAsJson({
    verdict,
    checks: parts.flatMap(({ checks }) => checks),
    parts: parts.map((part) =>
      omitUndefined({ name: part.name, verdict: part.verdict, directory: part.directory }),
    ),
    seconds,
  });
}

function printResult({ parts, verdict, seconds, endedEarly }: DemoResult, { quiet }: DemoFlags): void {
  const expected = parts.filter((part) => part.verdict === "holds").length;
  const ending = endedEarly ? "; ended early" : "";
  const share = `${expected} of ${plural(parts.length, "part")}`;
  const verdictLine = `${verdict}: ${share} ended as expected, in ${seconds.toFixed(0)} s${ending}`;
  if (quiet === true) return print(verdictLine);

  print("");
  print(verdictLine);
  // Only one report is offered, so a run with an unexpected result takes precedence.
  const runs = parts.filter(({ directory }) => directory !== undefined);
  const offeredRun = runs.find((part) => part.verdict !== "holds") ?? runs[0];
  if (offeredRun !== undefined) print(fileLine("open", `${offeredRun.directory}/report.html`));
}

function printPart(number: number, { name, lines, details }: Part, { verbose }: DemoFlags): void {
  print(`${number}. ${name[0]!.toUpperCase()}${name.slice(1)}`);
  for (const line of verbose === true ? allVerdictLines(details) : lines) print(line);
}

async function* performParts(demo: Demo): AsyncGenerator<Part> {
  const ensemble = demo.flags.servers.cluster === "docker" ? "real servers" : "an embedded ensemble";
  const election = await exploreElection(demo.progress);
  yield election;
  yield await replayCounterexample(`the same steps on ${ensemble}`, election.trace, demo);
  yield await runUnderFaults(`the correct election on ${ensemble} under faults`, "leader-election", demo);
  yield await exploreZab(demo.progress);
  yield await runUnderFaults(`registers on ${ensemble} under faults`, "register", demo);
  yield await runWithSeededBug(demo);
}

/** The counterexample to a common mistake in the election recipe. */
async function exploreElection(progress: Progress): Promise<Part & { readonly trace: Trace }> {
  progress.phase("exploring the model of an election");
  const model = buildModel(leaderElectionModel, { variant: "lead-when-notified" });
  const { counterexample, verdicts } = await explore(model, { symmetry: true });
  assert(counterexample !== null, "the variant has no counterexample");
  const { states, taken } = decodePath(counterexample);
  const steps = taken.flatMap((step, index) => {
    const sentence = model.presentation!.explanation!(states[index]!, states[index + 1]!, step)!;
    return wrap(`${String(index + 1).padStart(8)}. `, sentence);
  });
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
async function replayCounterexample(name: string, trace: Trace, demo: Demo): Promise<Part> {
  const { flags, progress } = demo;
  progress.phase("replaying the counterexample");
  const options = { ...flags.servers, seed: flags.seed };
  const { manifest, directory } = await runTrace(
    { trace, definition: leaderElectionModel },
    options,
    environment(demo),
  );
  const { verdicts } = manifest;
  const found = verdicts.find(
    (verdict) => verdict.name === trace.counterexample.property && verdict.verdict === "violated",
  );
  // The expected violation is this part's success, so it must not count as a failed check.
  const checks = verdicts.filter((check) => check !== found);
  const reproduced: Outcome = found === undefined ? "unknown" : "holds";
  const verdict = outcomeOf([{ verdict: reproduced }, ...checks]);
  const sameVerdict = checks.find((verdict) => verdict.name === sameHistory);
  const lines =
    verdict === "holds"
      ? [...marked("holds", sameVerdict!.detail), ...marked("found", `${found!.name}: ${found!.detail}`)]
      : briefVerdictLines(verdicts);
  return { name, verdict, checks, lines, details: verdicts, directory };
}

async function exploreZab(progress: Progress): Promise<Part> {
  progress.phase("exploring the model of ZAB");
  const result = await explore(zabModel, { parameters: bounds, symmetry: true, liveness: false });
  const verdict = outcomeOf(result.verdicts);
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

async function runUnderFaults(name: string, workload: string, demo: Demo): Promise<Part> {
  const { servers, seed } = demo.flags;
  // Faults that every ensemble supports without preparation.
  const options = {
    ...servers,
    seed,
    faults: "partition,kill,pause",
    time: servers.cluster === "docker" ? time.docker : time.embedded,
    clients: 5,
    rate: 1000,
  };
  const { manifest, directory } = await perform(workload, options, demo);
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
async function runWithSeededBug(demo: Demo): Promise<Part> {
  const { flags, interruption } = demo;
  // A fault and a rate with which the bug shows for any seed.
  const options = {
    servers: flags.servers.servers,
    seed: flags.seed,
    variant,
    faults: "partition",
    time: time.embedded,
    clients: 4,
    rate: 100,
  };
  const { manifest, directory } = await perform("register", options, demo);
  const violatedVerdict = manifest.verdicts.find(({ verdict }) => verdict === "violated");
  const part = {
    name: `an embedded ensemble with a seeded bug: ${variant}`,
    checks: [],
    details: manifest.verdicts,
    directory,
  };
  if (violatedVerdict !== undefined)
    return {
      ...part,
      verdict: "holds",
      lines: marked("found", `as it should be: ${violatedVerdict.detail}`),
    };

  // Missing the bug is a failure of our checkers, unless the user has cut the run short.
  const lines = marked("unknown", `the bug was not found in ${plural(manifest.operations, "operation")}`);
  return { ...part, verdict: interruption.aborted ? "unknown" : "violated", lines };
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

async function perform(workload: string, options: RunOptions, demo: Demo): Promise<RunResult> {
  demo.progress.phase(`running ${workload}`);
  const sharedEnvironment = environment(demo);
  return performRun(
    await prepareRun(parseRunSpec(workload, options), sharedEnvironment.progress),
    sharedEnvironment,
  );
}

/** The phases of a run share one line of progress, so that the whole demonstration fits on a screen. */
function environment({ flags, progress: whole, interruption: signal }: Demo): RunEnvironment {
  const { results, seed } = flags;
  const progress: Progress = {
    ...whole,
    phase: (text) => whole.update(null, text),
    // Every run would announce the same seed.
    note: (text) => (text === `seed ${seed}` ? undefined : whole.note(text)),
  };
  return { results, progress, signal };
}
