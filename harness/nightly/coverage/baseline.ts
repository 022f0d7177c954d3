import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import {
  type CodeChanges,
  type Engine,
  type ProgressListener,
  changesBetween,
  classesOfJars,
  digestOfJars,
  imageOfRelease,
  jarsOfImage,
  releaseOfJars,
} from "../../../clusters/index.ts";
import { messageOf, releaseLine } from "../../../model/index.ts";
import { type BuildComparison, coverageFiles, isGreen } from "../../../results/nightly/index.ts";
import { chooseBaseline } from "../../run/experiment/index.ts";
import type { EarlierNightlyRun } from "../summary/earlier-runs.ts";

/** A build under test. */
export interface Build {
  readonly where: string;
  /** The folder of its jars. */
  readonly jars: string;
}

/** The build that another one is compared with: a stock release, or the jars that a nightly run has kept. */
export type Baseline = { readonly name: string } & ({ readonly release: string } | { readonly jars: string });

/** Code can also be compared with a build that cannot run again. So without `--baseline`, the last green one comes first. */
export function buildToCompare(
  build: Build,
  given: string | undefined,
  earlier: readonly EarlierNightlyRun[],
): Baseline | undefined {
  const release = chooseBaseline(given, releaseOf(build.jars));
  const stock = release === undefined ? undefined : { name: `release ${release}`, release };
  return given === undefined ? (lastGreenBuild(build, earlier) ?? stock) : stock;
}

function releaseOf(jars: string): string {
  return releaseOfJars(readdirSync(jars)) ?? "";
}

/** A build of another release line does not count, because the same folder may serve several branches. */
function lastGreenBuild(build: Build, earlier: readonly EarlierNightlyRun[]): Baseline | undefined {
  const line = releaseLine(releaseOf(build.jars));
  for (const { directory, summary } of earlier.filter((each) => isGreen(each.summary)).toReversed()) {
    const builds = (summary.code ?? [])
      .map(({ where, folder }) => ({ where, jars: join(directory, folder, coverageFiles.jars) }))
      .filter(({ jars }) => existsSync(jars) && releaseLine(releaseOf(jars)) === line);
    // The name of a build may change each night.
    const found = builds.findLast(({ where }) => where === build.where) ?? builds.at(-1);
    if (found !== undefined)
      return {
        name: `the green night of ${summary.startedAt.slice(0, "YYYY-MM-DD".length)}`,
        jars: found.jars,
      };
  }
  return undefined;
}

/** 3.8.7 and 3.9.6 differ in a tenth of their methods, and 3.4.14 and 3.9.6 in two thirds. */
const changedShareMax = 0.25;

export type Differences =
  | ({ readonly kind: "compared"; readonly with: string } & Pick<CodeChanges, "changed" | "removed">)
  | Exclude<BuildComparison, { kind: "compared" }>;

/** How a build differs from its baseline. Any failure becomes the reason why that is unknown. */
export async function differencesFrom(
  baseline: Baseline | undefined,
  { jars }: Build,
  engine: Engine,
  progress: ProgressListener,
): Promise<Differences> {
  if (baseline === undefined) return { kind: "failed", reason: "its jars name no release; use --baseline" };
  try {
    const older =
      "jars" in baseline
        ? baseline.jars
        : await jarsOfImage(engine, await imageOfRelease(engine, baseline.release, progress));
    if (digestOfJars(older) === digestOfJars(jars))
      return { kind: "compared", with: baseline.name, changed: [], removed: [] };
    return listedOrNot(
      changesBetween(await classesOfJars(engine, older), await classesOfJars(engine, jars)),
      baseline.name,
    );
  } catch (error) {
    return { kind: "failed", reason: messageOf(error) };
  }
}

/** Exported for tests. */
export function listedOrNot({ changed, removed, methods }: CodeChanges, baseline: string): Differences {
  return changed.length > changedShareMax * methods
    ? { kind: "too different", with: baseline, changed: changed.length, methods }
    : { kind: "compared", with: baseline, changed, removed };
}
