import { describeBounds, explore } from "../../../checkers/exploration/index.ts";
import { worst, type Outcome, type Verdict } from "../../../checkers/index.ts";
import { zabModel } from "../../../model/zab/index.ts";
import { exitWith, print, printJson } from "../../terminal/command-line.ts";
import type { DemoFlags } from "./flags.ts";
import type { RunFlags } from "../run/flags.ts";
import { withInterruption } from "../../terminal/interruption.ts";
import { counted } from "../../terminal/known-defects.ts";
import { makeProgress, type Progress } from "../../terminal/progress.ts";
import { run } from "../../run/run.ts";
import { prepareRun } from "../run/run-command.ts";
import { allVerdictLines, verdictLines } from "../../terminal/verdicts.ts";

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
const embeddedMs = 30_000;
const dockerMs = 12_000;

/** The defect that the checks have to find in the embedded ensemble. */
const defect = "commit-without-quorum";

/** `zabcheck demo`: explores a model, breaks an ensemble, and checks every history. Throws the errors of its parts. */
export async function demoCommand(flags: DemoFlags): Promise<void> {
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
  const ensemble = flags.cluster === "docker" ? "real servers" : "an embedded ensemble";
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
  const request = await prepareRun(workload, runFlags(flags), progress);
  const { manifest, directory } = await run(request, progress, interruption);
  const verdict = manifest.outcome ?? "unknown";
  const faults = manifest.schedule.length;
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
  const request = await prepareRun(
    "register",
    {
      ...runFlags({ ...flags, cluster: "embedded" }),
      defect,
      // A fault and a rate with which the defect shows for any seed.
      faults: "partition",
      clients: 4,
      rate: 100,
    },
    progress,
  );
  const { manifest, directory } = await run(request, progress, interruption);
  const found = manifest.verdicts.filter(({ verdict }) => verdict === "violated");
  const [first] = found;
  return {
    name: `an embedded ensemble with a seeded defect: ${defect}`,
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

function runFlags({ cluster, servers, image, release, publish, seed, results }: DemoFlags): RunFlags {
  return {
    cluster,
    servers,
    // Faults that every ensemble supports without preparation.
    faults: "partition,kill,pause",
    time: cluster === "docker" ? dockerMs : embeddedMs,
    seed,
    clients: 5,
    rate: 1000,
    sessionTimeout: 2000,
    option: {},
    results,
    ...(cluster !== "docker" || image === undefined ? {} : { image }),
    ...(cluster !== "docker" || release === undefined ? {} : { release }),
    ...(cluster !== "docker" || publish === undefined ? {} : { publish }),
  };
}
