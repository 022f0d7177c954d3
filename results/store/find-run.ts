import { existsSync, lstatSync, readdirSync, readlinkSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { InputError } from "../../model/index.ts";
import { runFiles } from "./run-directory.ts";

/** A run's name is that of its directory: the time and the seed, as in "20260101T120000Z-7". */
const runName = /^\d{8}T\d{6}Z-[\w.-]+$/;

/**
 * Finds a run's directory by "latest", by its name, or by its path, which may begin in the results folder
 * `root`. Throws InputError if there is none, or if several runs have that name.
 */
export function findRun(name: string, root: string): string {
  const [found, other] = matchingRuns(name, root);
  if (found === undefined && name === "latest")
    throw new InputError(
      `${root} has no latest run`,
      "make one, such as with zabcheck run register, or name a run's directory",
    );
  if (found === undefined)
    throw new InputError(
      `${name}: this is not the directory of a run`,
      "give a run's directory, or 'latest'",
    );
  if (other !== undefined)
    throw new InputError(`${name}: several runs have this name`, `give a directory, such as ${found}`);

  // The next run moves the link "latest", so the caller gets its present target.
  // `resolve` drops a trailing slash, with which `lstat` would follow the link.
  const path = resolve(found);
  return lstatSync(path).isSymbolicLink() ? resolve(dirname(path), readlinkSync(path)) : path;
}

/** True if the name stands for a run. "latest" always does, so that `findRun` can say that there is none. */
export function isRun(name: string, root: string): boolean {
  return name === "latest" || matchingRuns(name, root).length > 0;
}

/** The directories of the runs with this name in a results folder, including those of nightly runs. */
export function runsNamed(name: string, root: string): readonly string[] {
  if (!runName.test(name)) return [];
  // A run is at ROOT/SCENARIO/NAME, or at ROOT/nightly-PLAN/NIGHTLY-RUN/runs/JOB/SCENARIO/NAME.
  const scenarios = foldersIn(root);
  const jobs = scenarios.flatMap(foldersIn).flatMap((nightlyRun) => foldersIn(join(nightlyRun, "runs")));
  return [...scenarios, ...jobs.flatMap(foldersIn)].map((scenario) => join(scenario, name)).filter(holdsRun);
}

function matchingRuns(name: string, root: string): readonly string[] {
  const paths = name === "latest" ? [join(root, name)] : [name, join(root, name)];
  const byPath = paths.find(holdsRun);
  return byPath === undefined ? runsNamed(name, root) : [byPath];
}

function holdsRun(directory: string): boolean {
  return existsSync(join(directory, runFiles.manifest));
}

/** Leaves out links such as "latest", through which a run would be found twice. */
function foldersIn(folder: string): readonly string[] {
  try {
    const entries = readdirSync(folder, { withFileTypes: true });
    return entries.filter((entry) => entry.isDirectory()).map(({ name }) => join(folder, name));
  } catch {
    // A folder that is absent or unreadable has no run to offer.
    return [];
  }
}
