import type { Command } from "commander";
import { describeBounds, explore } from "../../checkers/exploration/index.ts";
import { worst, type Outcome, type Verdict } from "../../checkers/index.ts";
import { zabModel } from "../../model/zab/index.ts";
import { parseRunSpec } from "../run/parse-spec.ts";
import { prepareRun } from "../run/prepare.ts";
import { performRun } from "../run/run.ts";
import type { RunOptions } from "../run/spec.ts";
import { exitWith, print, printJson, parseSeed, resultsOption } from "../terminal/command-line.ts";
import { withInterruption } from "../terminal/interruption.ts";
import { counted, type KnownDefects, knownDefectsOption } from "../terminal/known-defects.ts";
import { makeProgress, type Progress } from "../terminal/progress.ts";
import { allVerdictLines, verdictLines } from "../terminal/verdicts.ts";
import { addRunFlags, serverOptions } from "./run/flags.ts";
import { scheduledFaults } from "./run/text.ts";

interface DemoFlags {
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
    .option("--json", "print one JSON object")
    .action((flags: DemoFlags) => demoCommand({ ...flags, servers: given() }));
}

/** One part of the demonstration, and whether it had the expected result. */
interface Part {
  readonly name: string;
  /** `holds` if the result was as expected, for example if a seeded defect was found. */
  readonly verdict: Outcome;
  readonly checks: readonly Verdict[];
  readonly lines: readonly string[];
  readonly directory?: string;
}

/** Bounds with which the exploration takes a second or two on an idle machine. */
const bounds = { servers: 3, transactions: 1, timeouts: 1, restarts: 0 };

/** The duration of each run in virtual time, which costs little. */
const time = { embedded: "30s", docker: "12s" };

/** The seeded bug that the checks have to find in the embedded ensemble. */
const variant = "commit-without-quorum";

/** `zabcheck demo`: explores a model, breaks an ensemble, and checks every history. Throws the errors of its parts. */
async function demoCommand(flags: DemoFlags): Promise<void> {
  // Wrong options must not wait for the exploration.
  parseRunSpec("register", flags.servers);
  const start = performance.now();
  const progress = await makeProgress();
  const parts: Part[] = [];
  const endedEarly = await withInterruption(async (interruption) => {
    for (const part of partsOf(flags, progress, interruption)) {
      if (interruption.aborted) break;
      const done = await part();
      progress.done();
      parts.push(done);
      if (flags.json !== true) for (const line of [`— ${done.name}`, ...done.lines, ""]) print(line);
    }
    return interruption.aborted;
  }, progress.note);
  // The remaining parts are unknown.
  const missing: readonly Outcome[] = endedEarly ? ["unknown"] : [];
  const verdict = worst([...missing, ...parts.map((part) => part.verdict)]);
  const seconds = (performance.now() - start) / 1000;
  if (flags.json === true) {
    const told = parts.map(({ name, verdict: each, directory }) => ({
      name,
      verdict: each,
      ...(directory === undefined ? {} : { directory }),
    }));
    printJson({ verdict, checks: parts.flatMap(({ checks }) => checks), parts: told, seconds });
  } else {
    print(
      `${verdict} in ${seconds.toFixed(0)} s: ${parts.length} parts, each ${verdict === "holds" ? "as expected" : "above"}`,
    );
    for (const { name, directory } of parts)
      if (directory !== undefined) print(`report of "${name}": ${directory}/report.html`);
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
  return [
    () => exploration(progress),
    () => aRun(`registers on ${ensemble} under faults`, "register", flags, progress, interruption),
    () =>
      aRun(`a leader election on ${ensemble} under faults`, "leader-election", flags, progress, interruption),
    () => aDefect(flags, progress, interruption),
  ];
}

async function exploration(progress: Progress): Promise<Part> {
  progress.stage("exploring the model of ZAB");
  const result = await explore(zabModel, { parameters: bounds });
  const verdict = worst(result.verdicts.map((each) => each.verdict));
  const failed = result.verdicts.filter((each) => each.verdict !== "holds");
  return {
    name: "the model of ZAB (DSN 2011), explored in full",
    verdict,
    checks: result.verdicts,
    lines: [
      `${verdict}: ${result.verdicts.length} properties within ${describeBounds(result)}`,
      `          ${result.generated.toLocaleString("en")} states generated, ${result.distinct.toLocaleString("en")} distinct, depth ${result.depth}, ${result.seconds.toFixed(1)} s`,
      ...failed.flatMap((each) => verdictLines(each)),
    ],
  };
}

async function aRun(
  name: string,
  workload: string,
  flags: DemoFlags,
  progress: Progress,
  interruption: AbortSignal,
): Promise<Part> {
  const { servers, seed, results } = flags;
  // Faults that every ensemble supports without preparation.
  const options = {
    ...servers,
    seed,
    faults: "partition,kill,pause",
    time: time[servers.cluster ?? "embedded"],
    clients: 5,
    rate: 1000,
  };
  const prepared = await prepareRun(parseRunSpec(workload, options), progress);
  const { manifest, directory } = await performRun(prepared, { results, progress, signal: interruption });
  const verdict = manifest.outcome ?? "unknown";
  const faults = scheduledFaults(manifest);
  return {
    name,
    verdict,
    checks: manifest.verdicts,
    lines: [
      `${verdict}: ${manifest.operations} operations on ${manifest.cluster.version}, ${manifest.cluster.servers.length} servers, ${faults} faults, seed ${manifest.seed}`,
      ...allVerdictLines(manifest.verdicts).map((line) => `  ${line}`),
    ],
    directory,
  };
}

/** A run of an ensemble with a defect. A checker that cannot fail would be exposed here. */
async function aDefect(flags: DemoFlags, progress: Progress, interruption: AbortSignal): Promise<Part> {
  const { seed, results } = flags;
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
  const prepared = await prepareRun(parseRunSpec("register", options), progress);
  const { manifest, directory } = await performRun(prepared, { results, progress, signal: interruption });
  const found = manifest.verdicts.filter(({ verdict }) => verdict === "violated");
  const [first] = found;
  return {
    name: `an embedded ensemble with a seeded bug: ${variant}`,
    verdict: first !== undefined ? "holds" : interruption.aborted ? "unknown" : "violated",
    checks: [],
    lines:
      first === undefined
        ? [`the defect was not found in ${manifest.operations} operations`]
        : [
            `found, as it should be, by ${found.map(({ name }) => name).join(", ")}:`,
            ...verdictLines(first).map((line) => `  ${line}`),
          ],
    directory,
  };
}
