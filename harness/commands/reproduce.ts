import { type Command } from "commander";
import { InputError, isServerDefect } from "../../model/index.ts";
import { defectFile } from "../../results/index.ts";
import { reproduce } from "../defects/reproduce.ts";
import { variantOf } from "../defects/variant.ts";
import {
  type NamedReproduction,
  type OwnBuild,
  findReproduction,
  nameOfBuild,
  reproductions,
} from "../defects/reproductions.ts";
import { talliesOf } from "../defects/track-record.ts";
import { bisectOption } from "../io/terminal/bisect.ts";
import { exitWith, integerBetween, printJson, resultsOption, print } from "../io/terminal/command-line.ts";
import { GivenOptions } from "../io/terminal/given-options.ts";
import { withInterruption } from "../io/terminal/interruption.ts";
import { makeProgress } from "../io/terminal/progress.ts";
import { fileLine, wrap, wrapList, paragraph } from "../io/terminal/summary.ts";
import { printVerdictsAsJson } from "../io/terminal/verdicts.ts";
import { type BuildFlags, buildCommand } from "./reproduce-on-build.ts";
import { addRunFlags } from "./run/flags.ts";

interface ReproduceFlags extends BuildFlags {
  readonly release?: string;
}

/**
 * `zabcheck reproduce`: shows a known defect on unmodified software, beside a version or setting without it.
 */
export function defineReproduce(command: Command): void {
  const build = addRunFlags(command, ["distribution", "image", "fixed"]);
  command
    .argument(
      "[defect]",
      "such as 4925: runs on an affected release, then on a fixed one or without the decisive step; all: every defect, on your build; without it, lists what can be shown",
    )
    .option(
      "--runs <number>",
      "runs on each release (default: up to 3, stopping at the first conclusive one); on your build, the runs that must pass (default: 3)",
      integerBetween(1, 100),
    )
    .option("--release <list>", "run on each of these releases, or with each of these settings, instead")
    .addOption(bisectOption())
    .addOption(resultsOption())
    .option("--json", "print one JSON object")
    .addHelpText(
      "after",
      `
The exit code is 0 if at least 9 of 10 runs on an affected release show the defect's own symptom,
and no other run shows anything but another known, mild defect. Otherwise it is 1.

With --distribution or --image, it is 0 if the defect is absent, 1 if it is present or anything
else is violated, and 2 if that is undecided. With --bisect, it is 0 before the change, 1 after
it, and 125 if that is undecided.`,
    )
    .action((name: string | undefined, flags: ReproduceFlags) =>
      reproduceCommand(name, flags, build() as OwnBuild, new GivenOptions(command)),
    );
}

/** Lists the reproductions, or tests the user's own build, or compares stock releases. */
async function reproduceCommand(
  name: string | undefined,
  flags: ReproduceFlags,
  build: OwnBuild,
  given: GivenOptions,
): Promise<void> {
  const isJson = flags.json === true;
  if (name === undefined) {
    given.allowOnly(["--json", "--results"], "the list of defects", "name a defect");
    if (isJson) printJson({ reproductions: reproductions.map(reproductionAsJson) });
    else for (const line of listLines()) print(line);
    return;
  }
  if (nameOfBuild(build) !== undefined) {
    given.refuse(["--release"], "your own build");
    return buildCommand(name, build, flags);
  }
  const hint = "name your build with --distribution or --image";
  given.refuse(["--bisect", "--fixed"], "stock releases", hint);
  if (name === "all")
    throw new InputError("reproduce all needs a build", `${hint}; or use: zabcheck nightly defects`);
  return reproduceOnReleases(findReproduction(name), flags);
}

async function reproduceOnReleases(
  chosenReproduction: NamedReproduction,
  flags: ReproduceFlags,
): Promise<void> {
  const isJson = flags.json === true;
  const progress = await makeProgress();
  const { directory, manifest, results } = await withInterruption(
    (signal) =>
      reproduce(chosenReproduction, {
        results: flags.results,
        progress,
        signal,
        runs: flags.runs,
        only: flags.release?.split(","),
        onResult(sentence, symptom) {
          if (isJson) return;
          const symptomLines = symptom.flatMap((each) => wrap("  ", each, { linesMax: 3 }));
          for (const line of [...paragraph(sentence), ...symptomLines]) print(line);
        },
      }),
    progress.note,
  );
  if (isJson)
    printVerdictsAsJson({
      verdict: manifest.outcome,
      checks: manifest.verdicts,
      ...reproductionAsJson(chosenReproduction),
      headline: manifest.report?.headline,
      results,
      directory,
    });
  else {
    print(fileLine("report", `${directory}/report.html`));
    print(fileLine("issue", `${directory}/${defectFile}`));
    print(manifest.report?.headline ?? "");
  }
  exitWith(manifest.outcome ?? "unknown");
}

function reproductionAsJson(chosenReproduction: NamedReproduction): object {
  const { name, defect, reproduction } = chosenReproduction;
  const { affected, unaffected } = reproduction;
  return {
    name,
    defect: defect.id,
    summary: defect.summary,
    affected,
    unaffected,
    ...variantOf(reproduction),
    trackRecord: talliesOf(chosenReproduction),
  };
}

/** The names of all reproductions, by product. */
function listLines(): readonly string[] {
  const productOf = ({ defect }: NamedReproduction): string =>
    isServerDefect(defect) ? "ZooKeeper" : defect.product;
  const lines = [...new Set(reproductions.map(productOf))].flatMap((product) => {
    const names = reproductions
      .filter((reproduction) => productOf(reproduction) === product)
      .map(({ name }) => name);
    return wrapList(`${product}: `, names.join(", "));
  });
  return [
    ...lines,
    "",
    "to run one:          zabcheck reproduce NAME",
    "what each one does:  zabcheck defects [RELEASE]",
  ];
}
