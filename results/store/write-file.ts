import {
  closeSync,
  fchmodSync,
  fsyncSync,
  openSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { type OutputKind, refuseOverwrite } from "../../checkers/support/outputs.ts";
import { whileWriting } from "./folders.ts";

const resultsHint = "free disk space, or choose another folder with --results DIR";
const outputHint = "free disk space, or choose another file";

/**
 * Writes a file atomically: a reader sees the old content or the new, whatever happens. Throws OperationError.
 */
export function writeAtomically(path: string, content: string | Uint8Array): void {
  using file = new AtomicFile(path, resultsHint, () => ({ target: path }));
  file.write(content);
  file.commit();
}

/** The same for a file that the user has named. Also throws InputError if it would destroy something. */
export function writeOutput(path: string, kind: OutputKind, content: string): void {
  using file = openOutput(path, kind);
  file.write(content);
  file.commit();
}

/**
 * Like `writeOutput`, for content that comes in parts. It follows a link and keeps the permissions. A device
 * or a pipe, such as /dev/stdout, cannot be replaced, and is written directly.
 */
export function openOutput(path: string, kind: OutputKind): AtomicFile {
  refuseOverwrite(path, kind);
  return new AtomicFile(path, outputHint, () => {
    const found = statSync(path, { throwIfNoEntry: false });
    if (found === undefined) return { target: path };
    return found.isFile() ? { target: realpathSync(path), mode: found.mode } : undefined;
  });
}

/** The file that a draft replaces, and the permissions to keep. */
interface Replacement {
  readonly target: string;
  readonly mode?: number;
}

/** A draft that gets its name in `commit`, and is deleted if it is disposed before. Throws OperationError. */
export class AtomicFile implements Disposable {
  readonly path: string;
  readonly descriptor: number;
  readonly hint: string;
  #pending: (Replacement & { readonly draft: string }) | undefined;

  /** If `locate` returns nothing, the path is written directly. */
  constructor(path: string, hint: string, locate: () => Replacement | undefined) {
    this.path = path;
    this.hint = hint;
    this.descriptor = whileWriting(path, hint, () => {
      const replacement = locate();
      if (replacement === undefined) return openSync(path, "w");
      const draft = `${replacement.target}.${process.pid}.tmp`;
      // A folder from somebody else may have a link with this name, and the write would follow it.
      rmSync(draft, { force: true });
      this.#pending = { ...replacement, draft };
      return openSync(draft, "ax", replacement.mode);
    });
  }

  write(content: string | Uint8Array): void {
    whileWriting(this.path, this.hint, () => writeFileSync(this.descriptor, content));
  }

  /** The file stays open, so more can be appended. */
  commit(): void {
    if (this.#pending === undefined) return;
    const { draft, target, mode } = this.#pending;
    whileWriting(this.path, this.hint, () => {
      if (mode !== undefined) fchmodSync(this.descriptor, mode);
      // The content must be on the disk before the rename. Otherwise a power cut could leave an empty file.
      fsyncSync(this.descriptor);
      renameSync(draft, target);
    });
    this.#pending = undefined;
  }

  [Symbol.dispose](): void {
    closeSync(this.descriptor);
    if (this.#pending !== undefined) rmSync(this.#pending.draft, { force: true });
  }
}
