import { existsSync, mkdirSync, readdirSync, realpathSync, renameSync, rmSync, statSync } from "node:fs";
import { basename, join } from "node:path";
import { InputError, OperationError, messageOf } from "../../../../model/errors.ts";
import { formatVersions } from "../../../../model/formats/index.ts";
import { refuseOverwrite } from "../../../support/outputs.ts";
import { logBytes } from "../states/value-log.ts";
import {
  checkpointParts,
  format,
  headerName,
  levelFolderPattern,
  type CheckpointHeader,
  type CheckpointPart,
} from "./checkpoint-header.ts";
import { encodeChunkHeader } from "./chunk-pool.ts";
import { ControlBlock } from "./control.ts";
import type { ExplorationIdentity } from "./exploration-identity.ts";
import { flushToDisk, linkOrCopy, writeDurably } from "./files.ts";
import type { Frontier } from "./frontier.ts";
import { linkBytes } from "./parent-links.ts";
import type { SharedMemory } from "./shared-memory.ts";
import { runFile } from "./spill.ts";

/** Workers share the time of the last checkpoint in an Int32, so it is stored modulo this. */
const clockPeriodMs = 2 ** 30;
/** The next checkpoint waits this many times as long as the last one took. */
const pauseFactor = 10;

interface CheckpointOptions {
  readonly directory: string;
  readonly identity: ExplorationIdentity;
  /** The folder of the runs; or null. */
  readonly spill: string | null;
  /** The time that the search had taken before it was resumed. */
  readonly secondsBefore: number;
}

/**
 * Copies the workers' shared memory to disk between two levels, but spends at most a tenth of the time on it.
 *
 * Each checkpoint gets a new folder. It becomes valid all at once, when a rename replaces the header that
 * names the folder. Only then is the previous folder removed.
 */
export class Checkpoints {
  readonly #memory: SharedMemory;
  readonly #control: ControlBlock;
  readonly #options: CheckpointOptions;

  constructor(memory: SharedMemory, options: CheckpointOptions) {
    this.#memory = memory;
    this.#control = new ControlBlock(memory.control);
    this.#options = options;
  }

  /** Writes a checkpoint if it is time. Call it while all workers wait. Throws OperationError. */
  consider(frontier: Frontier, secondsSinceStart: number): void {
    const { checkpointTimeMs, checkpointDurationMs } = this.#control;
    const elapsedMs = (Date.now() - checkpointTimeMs.value + clockPeriodMs) % clockPeriodMs;
    // The duration starts at 0, so the first checkpoint does not wait.
    if (elapsedMs < pauseFactor * checkpointDurationMs.value) return;

    const startMs = performance.now();
    this.#write(frontier, this.#options.secondsBefore + secondsSinceStart);
    checkpointDurationMs.value = Math.ceil(performance.now() - startMs);
    checkpointTimeMs.value = Date.now() % clockPeriodMs;
  }

  #write(frontier: Frontier, seconds: number): void {
    const { directory, identity } = this.#options;
    const level = this.#control.level.value;
    const folder = `level-${level}-${Date.now().toString(36)}`;
    const folderPath = join(directory, folder);

    try {
      mkdirSync(directory, { recursive: true });
      mkdirSync(folderPath);
      const files = this.#writeFiles(folderPath, frontier);
      flushToDisk(folderPath);
      flushToDisk(directory);

      const { chunkInts } = frontier.pool;
      const control = this.#control.snapshot();
      replaceHeader(directory, {
        format,
        formatVersion: formatVersions.checkpoint,
        identity,
        folder,
        chunkInts,
        control,
        seconds,
        files,
      });
    } catch (error) {
      rmSync(folderPath, { recursive: true, force: true });
      throw new OperationError(
        "unwritable",
        `${directory}: the checkpoint of level ${level} could not be written: ${messageOf(error)}`,
        "the previous checkpoint is intact: free disk space, then continue with --resume",
        error,
      );
    }

    // Until the rename is on disk, a power failure can bring back the old header, which needs its folder.
    flushToDisk(directory);
    removeOtherCheckpoints(directory, folder);
  }

  /** Returns the size of each file. */
  #writeFiles(folderPath: string, frontier: Frontier): CheckpointHeader["files"] {
    const sizes: Record<string, number> = {};
    for (const part of checkpointParts) {
      sizes[part] = writeDurably(join(folderPath, part), this.#contentsOf(part, frontier));
    }

    const { spill } = this.#options;
    if (spill === null) return sizes;
    for (let run = 0; run < this.#control.runsOnDisk.value; run++) {
      const path = runFile(folderPath, run);
      linkOrCopy(runFile(spill, run), path);
      flushToDisk(path);
      sizes[basename(path)] = statSync(path).size;
    }
    return sizes;
  }

  *#contentsOf(part: CheckpointPart, frontier: Frontier): Generator<Uint8Array> {
    const buffer = this.#memory[part];
    switch (part) {
      case "values":
        yield logBytes(buffer);
        break;
      case "parents": {
        const usedBytes = linkBytes * this.#control.reservedStateNumbers.value;
        yield new Uint8Array(buffer, 0, Math.min(buffer.byteLength, usedBytes));
        break;
      }
      case "rows":
        for (const { bytes } of frontier.currentChunks()) yield bytes;
        break;
      case "chunks":
        for (const { header } of frontier.currentChunks())
          yield new Uint8Array(encodeChunkHeader(header).buffer);
        break;
      default:
        yield new Uint8Array(buffer);
    }
  }
}

/** A checkpoint may be days of work. So this throws InputError if the folder has one, unless the search resumes it. */
export function refuseReplacing(directory: string, resumed: string | undefined): void {
  refuseOverwrite(directory, "checkpoint");
  if (!existsSync(join(directory, headerName)) || isSameFolder(directory, resumed)) return;
  throw new InputError(
    `${directory}: already has a checkpoint`,
    "continue it with --resume and this folder, or delete it, or choose another folder",
  );
}

/** Frees the folder of a checkpoint that cannot be resumed, if the search that starts over writes there. */
export function discardOutdated(resumed: string, directory: string | undefined): void {
  if (isSameFolder(resumed, directory)) rmSync(join(resumed, headerName));
}

function isSameFolder(existing: string, other: string | undefined): boolean {
  return other !== undefined && existsSync(other) && realpathSync(other) === realpathSync(existing);
}

function replaceHeader(directory: string, header: CheckpointHeader): void {
  const draft = join(directory, `${headerName}.tmp`);
  writeDurably(draft, [Buffer.from(JSON.stringify(header))]);
  renameSync(draft, join(directory, headerName));
}

function removeOtherCheckpoints(directory: string, validFolder: string): void {
  for (const name of readdirSync(directory)) {
    const isObsolete =
      levelFolderPattern.test(name) && name !== validFolder && isCheckpoint(join(directory, name));
    if (isObsolete) rmSync(join(directory, name), { recursive: true, force: true });
  }
}

/** The user's own folder may have a name like ours. */
function isCheckpoint(folder: string): boolean {
  return statSync(folder).isDirectory() && checkpointParts.some((part) => existsSync(join(folder, part)));
}
