import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { join, resolve } from "node:path";
import { z } from "zod";
import { livenessOf, ownerSchema, thisOwner } from "../../../clusters/index.ts";
import { unwritable } from "../../../results/index.ts";

/** The folders in which a worker runs its jobs. Each is deleted once the plan has its files. */

const prefix = "job-";
const ownerFile = "owner.json";
/** A run whose worker was killed shuts down gracefully, and needs its files for that. */
const shutdownMs = 600_000;

/** Throws OperationError if the folder cannot be created. */
export function makeJobFolder(root: string): string {
  try {
    mkdirSync(root, { recursive: true });
    const directory = resolve(mkdtempSync(join(root, prefix)));
    writeFileSync(join(directory, ownerFile), JSON.stringify(thisOwner()));
    return directory;
  } catch (error) {
    throw unwritable(root, error);
  }
}

export function removeJobFolder(directory: string): void {
  rmSync(directory, { recursive: true, force: true });
}

/** Renames the folder of a job that has ended, so that no sweep deletes it. Returns its new path. */
export function keepJobFolder(directory: string, job: string): string {
  const path = mkdtempSync(join(directory, "..", `kept-${job}-`));
  renameSync(directory, path);
  return path;
}

/** Deletes the folders of killed workers. */
export function sweepJobFolders(root: string): void {
  if (!existsSync(root)) return;
  for (const name of readdirSync(root)) {
    const directory = join(root, name);
    if (name.startsWith(prefix) && isAbandoned(directory)) removeJobFolder(directory);
  }
}

function isAbandoned(directory: string): boolean {
  const isOld = Date.now() - statSync(directory).mtimeMs > shutdownMs;
  if (!isOld) return false;
  try {
    const owner: unknown = JSON.parse(readFileSync(join(directory, ownerFile), "utf8"));
    return livenessOf(ownerSchema.parse(owner)) === "dead";
  } catch (error) {
    // The file was only partly written.
    return error instanceof SyntaxError || error instanceof z.ZodError;
  }
}
