import type { Command } from "commander";
import { defaultRelease, knownRelease, releases } from "../../../model/index.ts";
import { addRunFlags } from "../run/flags.ts";
import {
  integerBetween,
  parseDurationMs,
  parseSeed,
  parseSizeBytes,
  resultsOption,
  oneOf,
} from "../../io/terminal/command-line.ts";
import { GivenOptions } from "../../io/terminal/given-options.ts";
import { knownDefectsOption } from "../../io/terminal/known-defects.ts";
import { addShortHelp } from "../../io/terminal/short-help.ts";
import { addVerbosity } from "../../io/terminal/summary.ts";
import { parseQueueAddress } from "../../nightly/queue/address.ts";
import type { NightlyFlags } from "./flags.ts";

/** `zabcheck nightly PLAN`: runs a test plan. */
export function defineNightly(command: Command): void {
  const given = addRunFlags(command, ["distribution", "image", "java", "fixed", "config", "set", "jvm"]);
  command.argument(
    "<plan>",
    "a file, or a built-in plan: embedded (no Docker, a minute), docker, defects (known ones), mutants (seeded ones)",
  );
  addPlanOptions(command);
  addExecutionOptions(command);
  addVerbosity(command);
  addShortHelp(command, { common: commonFlags, short: () => shortHelp, full: () => fullHelp });
  command.action(async (plan: string, flags: NightlyFlags) => {
    const { nightlyCommand } = await import("./nightly-command.ts");
    await nightlyCommand(plan, flags, given(), new GivenOptions(command));
  });
}

function addPlanOptions(command: Command): void {
  command
    .option("--print", "print the plan without running it")
    .option(
      "--time <duration>",
      "time limit for the whole plan; determines the size of the plan 'docker'",
      parseDurationMs,
    )
    .option("--release <list>", `releases for the plan docker (default: ${defaultRelease})`)
    .option(
      "--memory <size>",
      "for all jobs together (default: the plan's, or what is available, up to three quarters of the machine's)",
      parseSizeBytes,
    )
    .option(
      "--processors <number>",
      "for all jobs together (default: the plan's, or those of the machine and its Engine)",
      integerBetween(1, 1024),
    )
    .option(
      "--seed <number>",
      "seed from which the runs' seeds are derived (default: a random one, printed)",
      parseSeed,
    )
    .option(
      "--baseline <release>",
      "a stock release: changes are listed against it, upgrades start on it, and it repeats each failing job",
      (given) => (knownRelease(given) === undefined ? oneOf("release", releases)(given) : given),
    )
    .option(
      "--mutants <list>",
      "for the plan mutants: names such as m07, the set real, or files of Byteman rules (default: m01 to m40)",
    );
}

function addExecutionOptions(command: Command): void {
  command
    .option("--no-patches", "do not patch known defects in the servers (docs/triage.md)")
    .option("--no-coverage", "do not measure which code the servers execute (docs/coverage.md)")
    .option("--sources <folder>", "the sources of your build, for JaCoCo's HTML report")
    .option("--triage <file>", "accepted failures, and your own patches (default: zabcheck-triage.json)")
    .option("--fresh", "start a new nightly run even if the last one was not finished")
    .option(
      "--queue <url>",
      "run the jobs on workers (zabcheck worker) that take them from this Redis server: redis://HOST:PORT",
      parseQueueAddress,
    )
    .option(
      "--log-patterns <file>",
      "additional patterns for the servers' logs (see zabcheck diagnose --help)",
    )
    .addOption(knownDefectsOption().default("report"))
    .addOption(resultsOption("folder with the results"))
    .option("--json", "print one JSON object");
}

const commonFlags = ["--time", "--release", "--distribution", "--seed", "--print", "--fresh", "--results"];

const shortHelp = `
Run the same command again to resume an interrupted plan. Finished jobs are not repeated.

Examples:
  zabcheck nightly embedded
  zabcheck nightly docker --time 8h`;

const fullHelp = `${shortHelp}
  zabcheck nightly docker --time 30m --release 3.9.3
  zabcheck nightly docker --time 8h --distribution apache-zookeeper-3.11.0-SNAPSHOT-bin.tar.gz --config zoo.cfg
  zabcheck nightly mutants --mutants m04,m14
  zabcheck nightly docker --print > plan.json      # a starting point
  zabcheck nightly plan.json
  zabcheck nightly plan.json --queue redis://10.0.0.7    # on every host with: zabcheck worker --queue ...`;
