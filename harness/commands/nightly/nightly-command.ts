import { existsSync } from "node:fs";
import { InputError, redactData } from "../../../model/index.ts";
import { type RunOptions, clusterKindOf } from "../../run/spec.ts";
import { print } from "../../io/terminal/command-line.ts";
import type { GivenOptions } from "../../io/terminal/given-options.ts";
import { parsePlan } from "../../nightly/plan/parse-plan.ts";
import { formatPlan } from "../../nightly/plan/plan-file.ts";
import type { NightlyPlan } from "../../nightly/plan/plan.ts";
import { readTriage } from "../../nightly/summary/triage.ts";
import { checkExplorations } from "./check-explorations.ts";
import { appliesTo } from "../../run/parse-spec.ts";
import { choosePlan } from "./choose-plan.ts";
import type { NightlyFlags } from "./flags.ts";

/**
 * Runs `zabcheck nightly PLAN`. The exit code is 1 after a violation that is not accepted, 3 after a known
 * defect with `--known-defects fail`, 2 if something that it planned is undecided, 64 for an invalid plan, and 70 if
 * nothing could start or the disk is full.
 */
export async function nightlyCommand(
  planName: string,
  flags: NightlyFlags,
  build: RunOptions,
  given: GivenOptions,
): Promise<void> {
  if (flags.print === true) given.refuse(optionsOfExecution, "--print");
  if (flags.coverage === false) given.refuse(["--sources"], "a nightly run with --no-coverage");
  refuseLimitsWithQueue(flags);
  if (planName === "mutants" && !existsSync(planName)) {
    given.allowOnly(optionsOfMutants, "the plan 'mutants'");
    const { mutantsCommand } = await import("./mutants-command.ts");
    return mutantsCommand(flags);
  }
  if (flags.mutants !== undefined)
    throw new InputError("--mutants needs the plan 'mutants'", "use: zabcheck nightly mutants");

  const triage = readTriage(flags.triage);
  const { name, written } = await choosePlan(planName, flags, build, triage.patches);
  const parsed = await parsePlan(written, name);
  await checkExplorations(parsed, planName);
  refuseIgnored(given, parsed, name);
  if (flags.print === true) {
    print(formatPlan(redactData(written)));
    return;
  }

  // Only now, so that --print and wrong usage need not wait for it.
  const { runPlan } = await import("./run-plan.ts");
  await runPlan({ planName, name, written, parsed, triage }, flags, build, given);
}

/** The options that matter only when jobs run. */
const optionsOfExecution = [
  "--seed",
  "--fresh",
  "--queue",
  "--known-defects",
  "--memory",
  "--mutants",
  "--sources",
];

const optionsOfMutants = [
  "--mutants",
  "--time",
  "--seed",
  "--processors",
  "--fresh",
  "--print",
  "--results",
  "--json",
  "--verbose",
  "--quiet",
];

/**
 * Throws InputError for an option that no job of the plan would use. It also refuses the user's settings for
 * a plan with reproductions, because those would run without them.
 */
function refuseIgnored(
  given: GivenOptions,
  { runs, reproductions, reproduceOn }: NightlyPlan,
  name: string,
): void {
  // If reproductions use the user's build, its flags are of use even without runs in Docker.
  const buildFlags = reproduceOn === undefined ? ["--distribution", "--image", "--fixed"] : [];
  const settingFlags = ["--config", "--set", "--jvm"];
  if (reproductions.length > 0)
    given.refuse(
      settingFlags,
      `the reproductions of the plan '${name}', which have their own settings`,
      "use a plan without them",
    );
  const kinds = runs.flatMap(({ combinations }) => combinations.map(({ options }) => clusterKindOf(options)));
  const refuse = (flags: readonly string[]): void =>
    given.refuse(
      flags,
      `the plan '${name}', which has no runs on ZooKeeper in Docker`,
      "use the plan docker",
    );
  if (!kinds.some((kind) => appliesTo("release", kind)))
    refuse([...buildFlags, ...settingFlags, "--baseline", "--no-patches"]);
  if (!kinds.includes("docker")) refuse(["--log-patterns", "--no-coverage", "--sources"]);
}

function refuseLimitsWithQueue({ queue, memory, processors }: NightlyFlags): void {
  if (queue === undefined || (memory === undefined && processors === undefined)) return;
  throw new InputError(
    "--memory and --processors limit this machine, which runs no jobs with --queue",
    "use them with zabcheck worker",
  );
}
