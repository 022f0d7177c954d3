import { existsSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { InputError, messageOf } from "../../../../model/errors.ts";
import { readStored } from "../../../../model/formats/index.ts";
import { isRecord } from "../../../../model/json.ts";
import { checkIdentity, type ExplorationIdentity } from "./exploration-identity.ts";

/*
 * A checkpoint is a copy of the workers' shared memory between two levels of the search:
 *
 *     checkpoint.json    the header, which names the valid folder
 *     level-12-m5x0k2/   a file for each part, and the *runs*: visited states that were spilled to disk
 */

export const headerName = "checkpoint.json";
export const levelFolderPattern: RegExp = /^level-\d+-\w+$/;
export const format = "zabcheck-checkpoint";

export interface CheckpointHeader {
  readonly format: typeof format;
  readonly formatVersion: number;
  readonly identity: ExplorationIdentity;
  readonly folder: string;
  /** The number of ints in a chunk. */
  readonly chunkInts: number;
  /** A snapshot of the `ControlBlock`. */
  readonly control: readonly number[];
  readonly seconds: number;
  /** The size of each file in bytes. */
  readonly files: { readonly [name: string]: number };
}

/** A file for each buffer of `SharedMemory` that outlives a level. */
export const checkpointParts = [
  "values", // the values that states refer to by id
  "visited", // the table of fingerprints
  "parents", // for each state, the state and the step that led to it
  "rows", // the packed states of the current level, in blocks called chunks
  "chunks", // the size and the first state of each chunk
  "coverage", // how often each action was taken
  "knowledge", // what properties have read, and which were exercised
] as const;

export type CheckpointPart = (typeof checkpointParts)[number];

/** Throws InputError unless the header is valid, and fits both this exploration and the files beside it. */
export function readCheckpointHeader(directory: string, identity: ExplorationIdentity): CheckpointHeader {
  const header = parseHeader(join(directory, headerName));
  checkIdentity(directory, header.identity, identity);
  for (const [name, bytes] of Object.entries(header.files)) {
    checkFileSize(join(directory, header.folder, name), bytes);
  }
  return header;
}

function parseHeader(path: string): CheckpointHeader {
  const hint = "expected a folder from --checkpoint";
  let content: Partial<CheckpointHeader> | null;
  try {
    content = JSON.parse(readFileSync(path, "utf8")) as Partial<CheckpointHeader> | null;
  } catch (error) {
    throw new InputError(`${path}: is not a checkpoint: ${messageOf(error)}`, hint, error);
  }

  if (content?.format !== format) throw new InputError(`${path}: is not a checkpoint`, hint);
  const header = readStored<Partial<CheckpointHeader>>("checkpoint", content, { where: path, hint });
  if (!isRecord(header.identity)) throw new InputError(`${path}: is not a checkpoint`, hint);
  if (!levelFolderPattern.test(header.folder ?? "")) {
    throw new InputError(`${path}: is damaged`, "expected the name of a level's folder");
  }
  if (!isRecord(header.files) || !Array.isArray(header.control)) {
    throw new InputError(`${path}: is damaged`, "expected the sizes of its files, and its counters");
  }
  return header as CheckpointHeader;
}

function checkFileSize(path: string, expectedBytes: number): void {
  const hint = `expected ${expectedBytes} bytes: the checkpoint is damaged`;
  if (!existsSync(path)) throw new InputError(`${path}: is missing`, hint);

  const { size } = statSync(path);
  if (size !== expectedBytes) throw new InputError(`${path}: has ${size} bytes`, hint);
}
