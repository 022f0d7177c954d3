import { existsSync, statSync } from "node:fs";
import type { Command } from "commander";
import { InputError } from "../../../model/index.ts";
import { explorationTrace, findRun, isRun } from "../../../results/index.ts";
import { flagOfOption } from "../../run/parse-spec.ts";
import type { RunOptions } from "../../run/spec.ts";
import { buildOptions, secretOptions } from "../../run/stored-spec.ts";
import { readTextFile } from "../../io/files/json-file.ts";
import { bisectOption } from "../../io/terminal/bisect.ts";
import { integerBetween, resultsOption } from "../../io/terminal/command-line.ts";
import { consentHelp, variantFileOption } from "../../io/terminal/consent.ts";
import { GivenOptions } from "../../io/terminal/given-options.ts";
import { knownDefectsOption } from "../../io/terminal/known-defects.ts";
import { OutputOption } from "../../io/terminal/output-option.ts";
import { addVerbosity } from "../../io/terminal/summary.ts";
import { addRunFlags, serverOptions } from "../run/flags.ts";
import type { ReplayFlags } from "./replay-run.ts";

const ensembleOptions = [...serverOptions, "distribution", "mutant"] as const;

const flagsOfEpisodes = [
  ...[...buildOptions, "mutant", "patches", "config", "set", "jvm"].map(flagOfOption),
  ...["--runs", "--junit", "--json", "--verbose", "--quiet"],
];

/**
 * `zabcheck replay RUN|TRACE|EPISODE...`: repeats a run with its seed and schedule, a counterexample step by step,
 * or shrunk episodes.
 */
export function defineReplay(command: Command): void {
  const givenServerOptions = addRunFlags(command, ensembleOptions);
  command.options.find(({ long }) => long === "--cluster")!.description =
    "perform a trace on an ensemble: embedded or docker";
  const givenSecrets = addRunFlags(command, [...secretOptions, "patches"]);
  command
    .argument(
      "<run|file...>",
      "latest, the name or directory of a run, a file of zabcheck explore --trace FILE, or files and folders of shrunk episodes",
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
    .addOption(new OutputOption("--junit", "junit", "for episodes: also write the verdicts as JUnit XML"))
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
logs are compared, too (docs/traces.md).

Episodes are the files that zabcheck shrink writes for a run among peers. They are played on the newest release, or on
--distribution, --image, --release or --mutant. The exit code is 0 if all pass, 1 if the server deviates in one, and 2 if
one could not take a step (docs/peers.md).`,
    )
    .action((names: readonly string[], flags: ReplayFlags) =>
      replayTarget(findTarget(names, flags.results), flags, {
        given: new GivenOptions(command),
        servers: givenServerOptions(),
        secrets: givenSecrets(),
      }),
    );
}

type ReplayTarget =
  | { readonly kind: "run"; readonly directory: string }
  | { readonly kind: "trace"; readonly path: string }
  | { readonly kind: "episodes"; readonly paths: readonly string[] };

/** The directory of an exploration stands for the trace in it. Throws InputError. */
function findTarget(names: readonly string[], results: string): ReplayTarget {
  const run = names.find((name) => isRun(name, results));
  if (names.length > 1 && run !== undefined)
    throw new InputError(`${run}: is a run, and only episodes can be replayed together`, "give it alone");
  if (run === undefined)
    return names.length === 1 && isTrace(names[0]!)
      ? { kind: "trace", path: names[0]! }
      : { kind: "episodes", paths: names };
  const directory = findRun(run, results);
  const path = explorationTrace(directory);
  return path === undefined ? { kind: "run", directory } : { kind: "trace", path };
}

/** It looks only for the name of the format, so that the right reader explains a damaged file. Throws InputError. */
function isTrace(path: string): boolean {
  const hint = "expected a file of zabcheck shrink or zabcheck explore --trace, or the directory of a run";
  const found = existsSync(path) ? statSync(path) : undefined;
  // A pipe can be read only once.
  if (found?.isFile() === false) return !found.isDirectory();
  const format = /zabcheck-(trace|episode)/.exec(readTextFile(path, hint))?.[1];
  if (format === undefined) throw new InputError(`${path}: is not a trace, and not an episode`, hint);
  return format === "trace";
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
  if (target.kind === "episodes") {
    given.allowOnly(flagsOfEpisodes, "files of episodes");
    const { replayEpisodes } = await import("./replay-episodes.ts");
    return replayEpisodes(target.paths, { ...servers, ...secrets }, flags);
  }

  if (target.kind === "run") {
    const fixedByRun = ensembleOptions.filter((name) => !buildOptions.includes(name));
    given.refuse(["--changes", "--junit", ...fixedByRun.map(flagOfOption)], "a run");
    const { replayRun } = await import("./replay-run.ts");
    return replayRun(target.directory, flags, { ...servers, ...secrets }, given);
  }

  given.refuse(
    [...secretOptions.map(flagOfOption), "--patches", "--runs", "--bisect", "--junit"],
    "a counterexample",
  );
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
