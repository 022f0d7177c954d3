import type { Command } from "commander";
import { explorationTrace, findRun, isRun } from "../../../results/index.ts";
import { flagOfOption } from "../../run/parse-spec.ts";
import type { RunOptions } from "../../run/spec.ts";
import { buildOptions, secretOptions } from "../../run/stored-spec.ts";
import { bisectOption } from "../../io/terminal/bisect.ts";
import { integerBetween, resultsOption } from "../../io/terminal/command-line.ts";
import { consentHelp, variantFileOption } from "../../io/terminal/consent.ts";
import { GivenOptions } from "../../io/terminal/given-options.ts";
import { knownDefectsOption } from "../../io/terminal/known-defects.ts";
import { addVerbosity } from "../../io/terminal/summary.ts";
import { addRunFlags, serverOptions } from "../run/flags.ts";
import type { ReplayFlags } from "./replay-run.ts";

const ensembleOptions = [...serverOptions, "distribution", "mutant"] as const;

/**
 * `zabcheck replay RUN|TRACE`: repeats a run with its seed and schedule, or a counterexample step by step.
 */
export function defineReplay(command: Command): void {
  const givenServerOptions = addRunFlags(command, ensembleOptions);
  command.options.find(({ long }) => long === "--cluster")!.description =
    "perform a trace on an ensemble: embedded or docker";
  const givenSecrets = addRunFlags(command, [...secretOptions, "patches"]);
  command
    .argument(
      "<run|trace>",
      "latest, the name or directory of a run, or a file of zabcheck explore --trace FILE",
    )
    .addOption(resultsOption())
    .addOption(variantFileOption())
    .option(
      "--changes",
      "show what each step of a counterexample changes, even if the model describes its steps",
    )
    .option(
      "--runs <number>",
      "on real servers: the runs that must pass before an incident counts as gone (default: 3)",
      integerBetween(1, 100),
    )
    .addOption(bisectOption())
    .addOption(knownDefectsOption())
    .option("--yes", consentHelp)
    .option("--json", "print one JSON object");
  addVerbosity(command)
    .addHelpText(
      "after",
      `
A run on the embedded ensemble must give the same history again, byte for byte; otherwise the exit code is 2.
Real servers never have the same timing. For them, the schedule is repeated and the verdicts are compared.
The options of a run, such as --set, supply the secrets that its manifest lacks.

With --distribution, --image or --release, another build repeats a run in Docker. With --bisect, the exit code
is 0 before the change, 1 after it, and 125 if that is undecided (docs/coverage.md).

A trace is replayed in its model. With --cluster, an ensemble performs the trace of a recipe, such as
leader-election or lock, and its history is compared with the model's. For the model zookeeper, the servers'
logs are compared, too (docs/traces.md).`,
    )
    .action((runOrTrace: string, flags: ReplayFlags) =>
      replayTarget(findTarget(runOrTrace, flags.results), flags, {
        given: new GivenOptions(command),
        servers: givenServerOptions(),
        secrets: givenSecrets(),
      }),
    );
}

type ReplayTarget =
  | { readonly kind: "run"; readonly directory: string }
  | { readonly kind: "trace"; readonly path: string };

/** The directory of an exploration stands for the trace in it. */
function findTarget(runOrTrace: string, results: string): ReplayTarget {
  if (!isRun(runOrTrace, results)) return { kind: "trace", path: runOrTrace };
  const directory = findRun(runOrTrace, results);
  const path = explorationTrace(directory);
  return path === undefined ? { kind: "run", directory } : { kind: "trace", path };
}

/** The options that the user has typed. */
interface TypedOptions {
  readonly given: GivenOptions;
  readonly servers: RunOptions;
  readonly secrets: RunOptions;
}

/** Each kind of replay is imported only when it is needed, which keeps the command's start fast. */
async function replayTarget(
  target: ReplayTarget,
  flags: ReplayFlags,
  { given, servers, secrets }: TypedOptions,
): Promise<void> {
  if (target.kind === "run") {
    const fixedByRun = ensembleOptions.filter((name) => !buildOptions.includes(name));
    given.refuse(["--changes", ...fixedByRun.map(flagOfOption)], "a run");
    const { replayRun } = await import("./replay-run.ts");
    return replayRun(target.directory, flags, { ...servers, ...secrets }, given);
  }

  given.refuse([...secretOptions.map(flagOfOption), "--patches", "--runs", "--bisect"], "a counterexample");
  // Options for the servers, such as --cluster, ask for an ensemble.
  const wantsEnsemble = Object.keys(servers).length > 0;
  if (wantsEnsemble) {
    given.refuse(["--changes"], "a counterexample on an ensemble");
    const { replayOnCluster } = await import("./replay-on-cluster.ts");
    return replayOnCluster(target.path, servers, flags);
  }

  given.refuse(["--known-defects", "--quiet"], "a counterexample");
  const { replayInModel } = await import("./replay-trace.ts");
  return replayInModel(target.path, flags);
}
