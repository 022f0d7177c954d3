import { existsSync, lstatSync, readdirSync, rmSync } from "node:fs";
import { join, sep } from "node:path";
import { InputError, fieldsOf } from "../../../model/index.ts";
import { readManifest, runFiles, type Manifest } from "../../../results/index.ts";
import { isGreen, nightlyFiles, nightlyRunsOfPlan } from "../../../results/nightly/index.ts";
import { exitOutcome } from "../../io/terminal/known-defects.ts";
import type { NightlyPlan } from "../plan/plan.ts";
import { earlierNightlyRuns } from "../summary/earlier-runs.ts";
import { readNightlyRun } from "./nightly-file.ts";

const dayMs = 86_400_000;

/** What a run is worth keeping for, from the least to the most. */
const worth = { passed: 0, undecided: 1, violated: 2 };

interface StoredRun {
  readonly worth: number;
  readonly directory: string;
  readonly startedMs: number;
  readonly bytes: number;
}

export interface RemovedResults {
  readonly runs: number;
  readonly bytes: number;
}

/**
 * Deletes the runs of a plan that are too old, and then more until the rest fits into its size: the least
 * valuable first, and among those the oldest. A violation without a known cause never gets too old, and those
 * of the newest nightly run, or of one whose plan had no size, always stay. So do the journal, logs and summary of every nightly run.
 * Runs for which `isSpared` is true are neither deleted nor counted towards the size.
 */
export function retain(
  results: string,
  name: string,
  keep: NightlyPlan["keep"],
  nowMs: number,
  isSpared: (directory: string) => boolean = () => false,
): RemovedResults {
  const nightlyRuns = nightlyRunsOfPlan(results, name);
  const runs = nightlyRuns
    .flatMap(storedRuns)
    .filter(({ directory }) => !isSpared(directory))
    .toSorted((a, b) => a.worth - b.worth || a.startedMs - b.startedMs);
  let remainingBytes = runs.reduce((sum, run) => sum + run.bytes, 0);
  // Another plan may have the same name, and must not delete the violations of one that keeps them all.
  const keepingViolations = nightlyRuns.filter((each) => each === nightlyRuns.at(-1) || hasNoSizeLimit(each));
  const removedRuns: StoredRun[] = [];
  for (const run of runs) {
    const isViolated = run.worth === worth.violated;
    if (isViolated && keepingViolations.some((each) => run.directory.startsWith(each + sep))) continue;
    const tooOld = !isViolated && keep.days !== undefined && nowMs - run.startedMs > keep.days * dayMs;
    const tooLarge = keep.size !== undefined && remainingBytes > keep.size;
    if (!tooOld && !tooLarge) continue;
    rmSync(run.directory, { recursive: true, force: true });
    remainingBytes -= run.bytes;
    removedRuns.push(run);
  }
  return { runs: removedRuns.length, bytes: removedRuns.reduce((sum, run) => sum + run.bytes, 0) };
}

function hasNoSizeLimit(nightlyRun: string): boolean {
  const written = readNightlyRun(nightlyRun)?.written;
  return written !== undefined && fieldsOf(written["keep"])["size"] === undefined;
}

/**
 * Deletes the code coverage of nightly runs that are too old. That of the last green one stays, because the
 * next build is compared with its jars.
 */
export function retainCoverage(
  results: string,
  current: { readonly name: string; readonly directory: string; readonly startedAt: string },
  { days = Infinity }: NightlyPlan["keep"],
): void {
  const earlier = earlierNightlyRuns(results, current, () => undefined);
  const lastGreen = earlier.findLast(({ summary }) => summary.code !== undefined && isGreen(summary));
  for (const { directory, summary } of earlier.filter((each) => each !== lastGreen))
    if (Date.parse(current.startedAt) - Date.parse(summary.startedAt) > days * dayMs)
      rmSync(join(directory, nightlyFiles.coverage), { recursive: true, force: true });
}

/** The runs of a nightly run that have ended. */
function storedRuns(nightlyRun: string): readonly StoredRun[] {
  // runs/JOB/WORKLOAD/RUN
  return subfolders(join(nightlyRun, nightlyFiles.runs))
    .flatMap(subfolders)
    .flatMap(subfolders)
    .flatMap((directory) => {
      const manifest = manifestOf(directory);
      if (manifest === undefined || manifest.status === "running" || manifest.status === "checking")
        return [];
      return [
        {
          directory,
          worth: worthOf(manifest),
          startedMs: Date.parse(manifest.startedAt),
          bytes: sizeOf(directory),
        },
      ];
    });
}

function worthOf(manifest: Manifest): number {
  const outcome = exitOutcome(manifest);
  const isEvidenceOfAnother =
    manifest.kind === "run" && ["replay", "shrink"].includes(manifest.origin?.kind ?? "");
  if (outcome === "violated" || isEvidenceOfAnother) return worth.violated;
  return outcome === "holds" && manifest.status === "complete" ? worth.passed : worth.undecided;
}

/** Undefined if the manifest is missing or damaged. Such a run may have failed, so it is kept. */
function manifestOf(directory: string): Manifest | undefined {
  if (!existsSync(join(directory, runFiles.manifest))) return undefined;
  try {
    return readManifest(directory);
  } catch (error) {
    if (error instanceof InputError) return undefined;
    throw error;
  }
}

/** The sub-folders of a folder. Does not follow links. */
function subfolders(folder: string): readonly string[] {
  if (!existsSync(folder)) return [];
  return readdirSync(folder, { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => join(folder, name));
}

function sizeOf(path: string): number {
  const stat = lstatSync(path, { throwIfNoEntry: false });
  if (stat === undefined) return 0;
  if (!stat.isDirectory()) return stat.size;
  return readdirSync(path).reduce((sum, name) => sum + sizeOf(join(path, name)), 0);
}
