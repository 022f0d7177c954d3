import { outcomeOf } from "../../checkers/index.ts";
import { InputError, shortId } from "../../model/index.ts";
import { type BuildResult, reproduceOnBuild } from "../defects/reproduce-on-build.ts";
import {
  type OwnBuild,
  type ServerReproduction,
  findServerReproduction,
  nameOfBuild,
  reproductionsForBuilds,
} from "../defects/reproductions.ts";
import { type SoughtChange, exitForBisect } from "../io/terminal/bisect.ts";
import { exitWith, print } from "../io/terminal/command-line.ts";
import { withInterruption } from "../io/terminal/interruption.ts";
import { makeProgress } from "../io/terminal/progress.ts";
import { commandLines, fileLine, wrap, paragraph } from "../io/terminal/summary.ts";
import { printVerdictsAsJson } from "../io/terminal/verdicts.ts";

/** The options of `zabcheck reproduce` that apply to a user's build. */
export interface BuildFlags {
  readonly runs?: number;
  readonly bisect?: SoughtChange;
  readonly results: string;
  readonly json?: boolean;
}

/** `zabcheck reproduce ID|all --distribution|--image`. */
export async function buildCommand(name: string, build: OwnBuild, flags: BuildFlags): Promise<void> {
  const chosenReproductions = name === "all" ? reproductionsForBuilds : [findServerReproduction(name)];
  if (flags.bisect === undefined) {
    await reproduceAndReport(chosenReproductions, build, flags);
    return;
  }
  if (name === "all") throw new InputError("--bisect does not apply to all defects", "name one");
  await exitForBisect(flags.bisect, async () => {
    const [result] = await reproduceAndReport(chosenReproductions, build, flags);
    return result?.presence ?? "undecided";
  });
}

async function reproduceAndReport(
  chosenReproductions: readonly ServerReproduction[],
  build: OwnBuild,
  { runs, results, json = false }: BuildFlags,
): Promise<readonly BuildResult[]> {
  const progress = await makeProgress();
  const found: BuildResult[] = [];
  await withInterruption(async (signal) => {
    for (const reproduction of chosenReproductions) {
      if (signal.aborted) return;
      const result = await reproduceOnBuild(reproduction, build, { runs, results, progress, signal });
      found.push(result);
      if (!json) for (const line of resultLines(result)) print(line);
    }
  }, progress.note);

  const checks = found.flatMap(({ verdicts }) => verdicts);
  const wasInterrupted = found.length < chosenReproductions.length;
  const verdict = outcomeOf([...checks, { verdict: wasInterrupted ? "unknown" : "holds" }]);
  if (json) printVerdictsAsJson({ verdict, checks, build, defects: found });
  else for (const line of summaryLines(found, build)) print(line);
  exitWith(verdict);
  return found;
}

/** Whether the build has a defect, the symptom and other violations, and the report's path. */
function resultLines({
  defect,
  presence,
  reason,
  symptom,
  otherViolations,
  directory,
}: BuildResult): readonly string[] {
  const others = otherViolations.map(
    ({ name, detail, causedBy }) =>
      `${name} is violated${causedBy === undefined ? "" : ` by ${causedBy}`}: ${detail}`,
  );
  const evidence = [...symptom, ...others];
  return [
    ...paragraph(`${defect} is ${presence}. ${reason}`),
    ...evidence.flatMap((each) => wrap("  ", each, { linesMax: 3 })),
    fileLine("report", `${directory}/report.html`),
  ];
}

/** A `--fixed` for the absent defects, and then "my-build: 1 present, 2 absent, 0 undecided." */
function summaryLines(found: readonly BuildResult[], build: OwnBuild): readonly string[] {
  const idsOf = (presence: BuildResult["presence"]): readonly string[] =>
    found.filter((each) => each.presence === presence).map(({ defect }) => shortId(defect));
  const absent = idsOf("absent");
  const counts = `${idsOf("present").length} present, ${absent.length} absent, ${idsOf("undecided").length} undecided`;
  const total = `${nameOfBuild(build)}: ${counts}.`;
  if (absent.length === 0) return [total];
  return [...commandLines(`--fixed ${absent.join()}`, "give nightly runs of this build: "), total];
}
