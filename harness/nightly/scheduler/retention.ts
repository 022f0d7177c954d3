import { existsSync, lstatSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { InputError } from "../../../model/index.ts";
import { readManifest, runFiles, type Manifest } from "../../../results/index.ts";
import { nightlyFiles, nightlyRunsOfPlan } from "../../../results/nightly/index.ts";
import type { NightlyPlan } from "../plan/plan.ts";

const dayMs = 86_400_000;

interface PassedRun {
  readonly directory: string;
  readonly startedMs: number;
  readonly bytes: number;
}

export interface RemovedResults {
  readonly runs: number;
  readonly bytes: number;
}

/**
 * Deletes passing runs of a plan's nightly runs: first those that are older than the plan allows, then the
 * oldest ones until the rest fits into the size limit. Everything else stays: runs that are violated, unknown
 * or incomplete, that repeat or shrink another run, and the journal, logs and summary of every nightly run.
 * Runs for which `isSpared` is true are neither deleted nor counted towards the size.
 */
export function retain(
  results: string,
  name: string,
  keep: NightlyPlan["keep"],
  nowMs: number,
  isSpared: (directory: string) => boolean = () => false,
): RemovedResults {
  const runs = nightlyRunsOfPlan(results, name)
    .flatMap(passedRuns)
    .filter(({ directory }) => !isSpared(directory))
    .toSorted((a, b) => a.startedMs - b.startedMs);
  let remainingBytes = runs.reduce((sum, run) => sum + run.bytes, 0);
  const removedRuns: PassedRun[] = [];
  for (const run of runs) {
    const tooOld = keep.days !== undefined && nowMs - run.startedMs > keep.days * dayMs;
    const tooLarge = keep.size !== undefined && remainingBytes > keep.size;
    if (!tooOld && !tooLarge) continue;
    rmSync(run.directory, { recursive: true, force: true });
    remainingBytes -= run.bytes;
    removedRuns.push(run);
  }
  return { runs: removedRuns.length, bytes: removedRuns.reduce((sum, run) => sum + run.bytes, 0) };
}

/** The runs of a nightly run that have verdicts and hold. */
function passedRuns(nightlyRun: string): readonly PassedRun[] {
  // runs/JOB/WORKLOAD/RUN
  return subfolders(join(nightlyRun, nightlyFiles.runs))
    .flatMap(subfolders)
    .flatMap(subfolders)
    .flatMap((directory) => {
      const manifest = manifestOf(directory);
      if (manifest === undefined || !isExpendable(manifest)) return [];
      return [{ directory, startedMs: Date.parse(manifest.startedAt), bytes: sizeOf(directory) }];
    });
}

function isExpendable(manifest: Manifest): boolean {
  const isEvidenceOfAnother =
    manifest.kind === "run" && ["replay", "shrink"].includes(manifest.origin?.kind ?? "");
  return manifest.status === "complete" && manifest.outcome === "holds" && !isEvidenceOfAnother;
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
