import { chmodSync, realpathSync, renameSync, rmSync, statSync, writeFileSync } from "node:fs";
import { whileWriting } from "./folders.ts";

const diskHint = "free disk space, or choose another folder with --results DIR";

/**
 * Writes a file atomically: a reader sees the old content or the new, whatever happens. Throws OperationError.
 */
export function writeAtomically(path: string, content: string | Uint8Array): void {
  whileWriting(path, diskHint, () => replace(path, content));
}

/**
 * The same for a file that an option names. It follows a link and keeps the permissions. A device or a pipe,
 * such as /dev/stdout, cannot be replaced, and is written directly.
 */
export function writeNamedFile(path: string, content: string): void {
  whileWriting(path, "free disk space, or choose another file", () => {
    const found = statSync(path, { throwIfNoEntry: false });
    if (found === undefined) replace(path, content);
    else if (found.isFile()) replace(realpathSync(path), content, found.mode);
    else writeFileSync(path, content);
  });
}

function replace(path: string, content: string | Uint8Array, mode?: number): void {
  const draft = `${path}.${process.pid}.tmp`;
  try {
    // A folder from somebody else may have a link with this name, and the write would follow it.
    rmSync(draft, { force: true });
    // The content must be on the disk before the rename. Otherwise a power cut could leave an empty file.
    writeFileSync(draft, content, { flush: true });
    if (mode !== undefined) chmodSync(draft, mode);
    renameSync(draft, path);
  } catch (error) {
    rmSync(draft, { force: true });
    throw error;
  }
}
