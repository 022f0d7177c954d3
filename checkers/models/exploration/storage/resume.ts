import { closeSync, copyFileSync, openSync } from "node:fs";
import { join } from "node:path";
import { InputError, OperationError } from "../../../../model/errors.ts";
import { growTo } from "../states/growable-memory.ts";
import { reopenValueLog } from "../states/value-log.ts";
import { readCheckpointHeader, type CheckpointHeader, type CheckpointPart } from "./checkpoint-header.ts";
import { ChunkList, chunkHeaderBytes } from "./chunk-pool.ts";
import { ControlBlock } from "./control.ts";
import type { ExplorationIdentity } from "./exploration-identity.ts";
import { linkOrCopy, readFully } from "./files.ts";
import type { SharedMemory } from "./shared-memory.ts";
import { chunkFile, runFile } from "./spill.ts";

const pageBytes = 2 ** 16;

interface ResumeOptions {
  /** The number of ints in a chunk. */
  readonly chunkInts: number;
  /** Where to put what does not fit into memory; null if everything must fit. */
  readonly spillFolder: string | null;
  readonly frontierBytesMax: number;
}

/**
 * Restores a search from a checkpoint before any worker runs. That takes two calls: `restoreSearch` needs the
 * prepared model, and preparing the model needs `restoreValues`.
 */
export class CheckpointReader {
  readonly #directory: string;
  readonly #header: CheckpointHeader;

  /** Throws InputError if the checkpoint is missing or damaged, or belongs to another model or version. */
  constructor(directory: string, identity: ExplorationIdentity) {
    this.#directory = directory;
    this.#header = readCheckpointHeader(directory, identity);
  }

  /** The time that the search had taken up to the checkpoint. */
  get seconds(): number {
    return this.#header.seconds;
  }

  #levelFolder(): string {
    return join(this.#directory, this.#header.folder);
  }

  restoreValues(log: SharedArrayBuffer): void {
    this.#readPart("values", log);
    reopenValueLog(log, this.#sizeOf("values"));
  }

  restoreSearch(memory: SharedMemory, options: ResumeOptions): void {
    if (this.#header.chunkInts !== options.chunkInts) {
      throw new InputError(`${this.#directory}: the checkpoint has another layout`, "start over");
    }

    const control = new ControlBlock(memory.control);
    control.restore(this.#header.control);
    for (const part of ["visited", "parents", "coverage", "knowledge"] as const) {
      this.#readPart(part, memory[part]);
    }
    this.#restoreRuns(control.runsOnDisk.value, options);
    this.#restoreFrontier(memory, control, options);
  }

  #restoreRuns(runCount: number, { spillFolder }: ResumeOptions): void {
    if (runCount === 0) return;
    if (spillFolder === null) {
      const problem = "contains states that did not fit into memory";
      throw new InputError(`${this.#directory}: ${problem}`, "add --spill FOLDER");
    }
    for (let run = 0; run < runCount; run++) {
      linkOrCopy(runFile(this.#levelFolder(), run), runFile(spillFolder, run));
    }
  }

  /** Reads the current level into memory, or copies it to disk if it is too large. */
  #restoreFrontier(memory: SharedMemory, control: ControlBlock, options: ResumeOptions): void {
    const { spillFolder, frontierBytesMax } = options;
    const list = new ChunkList(memory, control.currentList.value as 0 | 1);
    const chunkCount = this.#sizeOf("chunks") / chunkHeaderBytes;

    if (spillFolder !== null && this.#sizeOf("rows") > frontierBytesMax) {
      copyFileSync(join(this.#levelFolder(), "rows"), chunkFile(spillFolder, list.index));
      this.#readPart("chunks", memory.diskChunks[list.index]);
      for (let slot = 0; slot < chunkCount; slot++) list.append({ kind: "disk", slot });
    } else {
      this.#readPart("rows", memory.rows);
      this.#readPart("chunks", memory.chunks);
      for (let chunk = 0; chunk < chunkCount; chunk++) list.append({ kind: "memory", chunk });
      control.allocatedChunks.value = chunkCount;
    }
  }

  #sizeOf(part: CheckpointPart): number {
    return this.#header.files[part]!;
  }

  #readPart(part: CheckpointPart, buffer: SharedArrayBuffer): void {
    const path = join(this.#levelFolder(), part);
    const bytes = this.#sizeOf(part);
    if (buffer.byteLength < bytes && !growTo(buffer, pageBytes * Math.ceil(bytes / pageBytes))) {
      const hint = "free memory, or use a larger machine";
      throw new OperationError("memory", `${path}: there is no memory for ${bytes} bytes`, hint);
    }

    const file = openSync(path, "r");
    try {
      const isComplete = readFully(file, new Uint8Array(buffer, 0, bytes));
      if (!isComplete) throw new InputError(`${path}: is incomplete`, "the checkpoint is damaged");
    } finally {
      closeSync(file);
    }
  }
}
