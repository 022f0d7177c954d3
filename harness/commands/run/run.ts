import type { Command } from "commander";
import { defaultRelease, previousRelease, InputError } from "../../../model/index.ts";
import { clientsOf, findRun, writeOutput } from "../../../results/index.ts";
import { formatSchedule } from "../../schedules/schedule.ts";
import { runOutputOf } from "../../run/library.ts";
import { flagOfOption, parseRunSpec } from "../../run/parse-spec.ts";
import { possibleClientFaults } from "../../run/prepare-nodes.ts";
import { runKindOf } from "../../run/kind-of-run.ts";
import { methodsOf } from "../../run/methods-of-run.ts";
import { type RunOptions, type RunSpec, kindsOfRun, runsUntilStopped } from "../../run/spec.ts";
import { pathPrefix } from "../../run/spec-flags.ts";
import { exitWith, printJson, resultsOption, print } from "../../io/terminal/command-line.ts";
import { GivenOptions } from "../../io/terminal/given-options.ts";
import { withInterruption } from "../../io/terminal/interruption.ts";
import { type KnownDefects, knownDefectsOption, exitOutcome } from "../../io/terminal/known-defects.ts";
import { withLargerHeap } from "../../io/terminal/larger-heap.ts";
import { OutputOption } from "../../io/terminal/output-option.ts";
import { makeProgress } from "../../io/terminal/progress.ts";
import { addShortHelp } from "../../io/terminal/short-help.ts";
import { addVerbosity, printSummary, type Verbosity, wrapList } from "../../io/terminal/summary.ts";
import { allWorkloads } from "../../workloads/index.ts";
import type { Workload } from "../../workloads/workload.ts";
import { addRunFlags } from "./flags.ts";
import { junitOfRun } from "./junit.ts";
import { runTerminalSummary } from "./text.ts";

interface RunFlags extends Verbosity {
  readonly printSchedule?: boolean;
  readonly knownDefects: KnownDefects;
  readonly results: string;
  readonly junit?: string;
  readonly json?: boolean;
}

/** `zabcheck run`: runs a workload against an ensemble under faults. */
export async function defineRun(command: Command, isHelp: boolean): Promise<void> {
  const readRunOptions = addRunFlags(command);
  command
    .argument("[workload]", "a name, ./my-workload.ts, or a schedule (FILE.json)")
    .optionsGroup("Output:")
    .option("--print-schedule", "print the schedule and do not run it")
    .addOption(knownDefectsOption())
    .addOption(resultsOption())
    .addOption(new OutputOption("--junit", "junit", "also write the verdicts as JUnit XML, for a CI system"))
    .option("--json", "print one JSON object");
  addVerbosity(command).helpOption("-h, --help", "show the common options");
  // Only the help lists all workloads, so a run need not load them.
  const workloads = isHelp ? await allWorkloads() : [];
  addShortHelp(command, {
    common: commonFlags,
    short: () => shortHelp(workloads),
    full: () => fullHelp(workloads),
  });
  command.action((workload: string | undefined, flags: RunFlags) => {
    const { vary, cluster } = readRunOptions();
    const isApp = clientsOf(readRunOptions()).has("relay");
    if ((workload ?? runKindOf({ cluster }).onlyWorkload) === undefined && !isApp && vary !== true)
      throw new InputError(
        "missing required argument 'workload'",
        "name one, such as register, or give --compose, --node or --app; see zabcheck run --help",
      );
    const givenOptions = new GivenOptions(command);
    if (flags.printSchedule === true) givenOptions.refuse(["--known-defects", "--junit"], "--print-schedule");
    // `zabcheck run FILE.json` is short for `zabcheck run register --schedule FILE.json`.
    const isSchedule = workload?.endsWith(".json") === true;
    if (isSchedule) givenOptions.refuse(["--schedule"], `${workload}, which is a schedule itself`);
    const toleratesShared = flags.knownDefects === "report" || !givenOptions.has("--known-defects");
    return isSchedule
      ? runCommand(
          isApp ? "app" : "register",
          { ...readRunOptions(), schedule: workload },
          flags,
          toleratesShared,
        )
      : runCommand(workload ?? (isApp ? "app" : undefined), readRunOptions(), flags, toleratesShared);
  });
}

const commonFlags = [
  "--faults",
  "--time",
  "--seed",
  "--clients",
  "--program",
  "--compose",
  "--node",
  "--cluster",
  "--servers",
  "--release",
];

function shortHelp(workloads: readonly Workload[]): string {
  return `
${wrapList("Workloads: ", workloads.map(({ name }) => name).join(", ")).join("\n")}

Example: zabcheck run register --cluster docker --faults partition,kill`;
}

function fullHelp(workloads: readonly Workload[]): string {
  const width = Math.max(...workloads.map(({ name }) => name.length));
  return `
Workloads:
${workloads.map(({ name, summary }) => `  ${name.padEnd(width)}  ${summary}`).join("\n")}

Groups for --faults (zabcheck faults lists the single ones):
  all              every fault that works on this machine
  disks            disk-full, disk-error and corrupt-log
  all-but-disk     all except those three
  targeted         faults at chosen moments of the protocol
  silent-minority  a minority falls silent, each time until the others serve
  failpoints       faults at calls in the servers' code
  systematic       a fault at each request of a --program; the default for leader-election, lock,
                   membership and configuration, while other programs get lose-reply
Nodes get freeze-client, cut-client and kill-client by default; in containers also partition-nodes and
isolate-node; and command-node with --fault-command (docs/nodes.md).

Examples:
  zabcheck run register --faults partition,kill,pause --time 60s --seed 7
  zabcheck run register --servers 5 --observers 2 --faults all
  zabcheck run leader-election --cluster docker --release ${previousRelease}+${defaultRelease} --faults disk-full,power-cut
  zabcheck run --cluster docker --vary
  zabcheck run --cluster peers --distribution apache-zookeeper-3.11.0-SNAPSHOT-bin.tar.gz
  zabcheck run register --variant commit-without-quorum --faults partition
  zabcheck run leader-election --program 'python my_election.py'
  zabcheck run set --compose compose.yaml --program 'python3 client.py'
  zabcheck run --node n1,n2,n3=./start-node.sh --probe ./is-primary.sh
  zabcheck run --app './start-my-cluster.sh' --cluster docker --faults kill,partition
  zabcheck run --connect zk1:2281,zk2:2281 --credentials keys.json --listen 12181,12182
  zabcheck run ./my-workload.ts --faults all`;
}

/** `--schedule` also names the latest run, or a built-in path of the model. */
function scheduleIn({ schedule }: RunOptions, results: string): RunOptions {
  if (schedule === "latest") return { schedule: findRun(schedule, results) };
  const isPath = typeof schedule === "string" && schedule.startsWith(pathPrefix);
  return isPath ? { schedule: undefined, path: schedule.slice(pathPrefix.length) } : {};
}

const spell = (name: string): string =>
  name === "path" ? `--schedule ${pathPrefix}NAME` : flagOfOption(name);

async function runCommand(
  workload: string | undefined,
  options: RunOptions,
  flags: RunFlags,
  toleratesShared: boolean,
): Promise<void> {
  const { results } = flags;
  const progress = await makeProgress(flags);
  const spec = parseRunSpec(workload, { ...options, ...scheduleIn(options, results) }, spell);
  refuseIgnored(spec, options);
  if (flags.printSchedule === true && spec.faults === "systematic")
    throw new InputError(
      "--print-schedule does not apply to systematic faults, which depend on the program's requests",
      "give other --faults",
    );
  const kind = runKindOf(spec);
  // A long run needs a larger heap for its check. A child process then does all, and this one only waits.
  const childExitCode = await withLargerHeap(kind.heapBytes(spec), "use a shorter --time, or a lower --rate");
  if (childExitCode !== undefined) {
    process.exitCode = childExitCode;
    return;
  }
  const { drawSchedule, prepare } = await methodsOf(spec);
  if (flags.printSchedule === true)
    return print(JSON.stringify(formatSchedule(await drawSchedule(spec, progress)), null, 2));

  const perform = await prepare(spec, progress);
  const result = await withInterruption(
    (signal) => perform({ results, progress, signal, toleratesShared }),
    progress.note,
    runsUntilStopped(spec) ? "checking what was recorded" : undefined,
  );
  if (flags.junit !== undefined) writeOutput(flags.junit, "junit", junitOfRun(result, flags.knownDefects));
  if (flags.json === true) printJson(runOutputOf(result));
  else printSummary(runTerminalSummary(result), flags);
  exitWith(exitOutcome(result.manifest, flags.knownDefects));
}

/**
 * Throws InputError for an option that the faults leave unused. `parseRunSpec` cannot do this, because it
 * must also accept stored runs, which may have such an option.
 */
function refuseIgnored(spec: RunSpec, { upgradeTo, upgradeFrom, faultCommand }: RunOptions): void {
  const kinds = kindsOfRun(spec);
  // With --vary, the release is for the seeds that draw an upgrade.
  if ((upgradeTo ?? upgradeFrom) !== undefined && !kinds.includes("upgrade") && !spec.vary)
    throw new InputError(
      `--upgrade-${upgradeTo === undefined ? "from" : "to"} does not apply to a run without the fault upgrade`,
      "add it to --faults",
    );
  const isCalled = kinds.includes("command") || possibleClientFaults(spec, spec.schedule).has("command-node");
  if (faultCommand !== undefined && !isCalled)
    throw new InputError(
      `--fault-command does not apply to a run without the fault ${spec.connect === undefined ? "command-node" : "command"}`,
      "add it to --faults",
    );
}
