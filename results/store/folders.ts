import { lstatSync, mkdirSync, readlinkSync, renameSync, rmSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { OperationError, messageOf } from "../../model/index.ts";

/** Converts a moment in ISO 8601 to "20260101T120000Z". */
export function stampOf(iso: string): string {
  return iso.replace(/\.\d+Z$/, "Z").replaceAll(/[-:]/g, "");
}

/** Creates a folder with this name, or with a number appended if it already exists. */
export function makeNew(folder: string, name: string): string {
  for (let attempt = 1; attempt <= 1000; attempt++) {
    const path = join(folder, attempt === 1 ? name : `${name}-${attempt}`);
    try {
      mkdirSync(path);
      return path;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "EEXIST") throw error;
    }
  }
  throw new Error(`a thousand runs named ${name}`);
}

/** Replaces a link by renaming, so two runs that begin at the same time leave one valid link. */
export function pointTo(link: string, target: string): void {
  const draft = `${link}.${process.pid}.tmp`;
  try {
    // A file or a folder with this name is the user's.
    if (lstatSync(link, { throwIfNoEntry: false })?.isSymbolicLink() === false) return;
    symlinkSync(target, draft);
    renameSync(draft, link);
  } catch {
    rmSync(draft, { force: true });
    // No link is better than one to an earlier run.
    removeLinkTo(link);
  }
}

/** Removes a link if it has this target, or any if none is given. */
export function removeLinkTo(link: string, target?: string): void {
  try {
    const found = readlinkSync(link);
    if (found === (target ?? found)) rmSync(link);
  } catch {
    // There is no such link.
  }
}

/** The error for a results folder that cannot be written. */
export function unwritable(folder: string, error: unknown): OperationError {
  return new OperationError(
    "unwritable",
    `${folder}: cannot be written: ${reasonOf(error)}`,
    "choose another folder with --results DIR",
    error,
  );
}

/**
 * Runs a step that opens or writes a file. If it fails, throws OperationError with the reason and this hint.
 */
export function whileWriting<T>(path: string, hint: string, step: () => T): T {
  try {
    return step();
  } catch (error) {
    throw new OperationError("unwritable", `${path}: cannot be written: ${reasonOf(error)}`, hint, error);
  }
}

/** Node ends its message with the call and the path: ", mkdir '/results'". */
function reasonOf(error: unknown): string {
  return messageOf(error).replace(/, \w+(?: '.*)?$/, "");
}
