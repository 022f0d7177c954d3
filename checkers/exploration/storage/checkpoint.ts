import {
  closeSync,
  copyFileSync,
  existsSync,
  fsyncSync,
  linkSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  readSync,
  renameSync,
  rmSync,
  statSync,
  writeSync,
} from "node:fs";
import { join } from "node:path";
import { InputError, OperationError, messageOf } from "../../../model/errors.ts";
import { isRecord } from "../../../model/json.ts";
import { growTo } from "../states/growable-memory.ts";
import { logBytes } from "../states/value-log.ts";
import { checkIdentity, type ExplorationIdentity } from "./exploration-identity.ts";
import { chunkField, type Frontier, diskEntry } from "./frontier.ts";
import { word, type SharedMemory } from "./shared-memory.ts";
import { chunkFile, runFile } from "./spill.ts";

/*
 * A checkpoint is a copy of the workers' shared memory between two levels of the search:
 *
 *     checkpoint.json    the `Header`, which names the valid folder
 *     level-12-m5x0k2/   a file for each of `parts`, and the runs: visited states that were spilled to disk
 */

const levelFolderPattern = /^level-\d+-\w+$/;
const format = "zabcheck-checkpoint";
const formatVersion = 2;

interface Header {
  readonly format: typeof format;
  readonly formatVersion: number;
  readonly identity: ExplorationIdentity;
  readonly folder: string;
  /** The number of ints in a chunk. */
  readonly chunkInts: number;
  /** The counters that workers share. `word` names their positions. */
  readonly control: readonly number[];
  readonly seconds: number;
  /** The size of each file in bytes. */
  readonly files: { readonly [name: string]: number };
}

/** A file for each buffer of `SharedMemory` that outlives a level. */
const parts = [
  "values", // the values that states refer to by id
  "visited", // the table of fingerprints
  "parents", // for each state, the state and the step that led to it
  "rows", // the packed states of the current level, in blocks called chunks
  "chunks", // the size and the first state of each chunk
  "coverage", // how often each action was taken
  "knowledge", // what properties have read, and which were exercised
] as const;
const writeBytesMax = 2 ** 26;
/** The time in a control word starts over after this, so that it fits into an Int32. */
const clockPeriodMs = 2 ** 30;
/** The next checkpoint waits this many times as long as the last one took. */
const pauseFactor = 10;

/**
 * Writes a checkpoint to a folder while no worker runs. A rename makes it valid all at once. Throws
 * OperationError if it cannot be written; the previous checkpoint then stays valid.
 */
function writeCheckpoint(
  directory: string,
  identity: ExplorationIdentity,
  memory: SharedMemory,
  frontier: Frontier,
  spill: string | null,
  seconds: number,
): void {
  const control = new Int32Array(memory.control);
  // Each checkpoint has its own folder, so that the previous one stays intact until this one is valid.
  const folder = `level-${control[word.level]}-${Date.now().toString(36)}`;
  const target = join(directory, folder);
  try {
    mkdirSync(directory, { recursive: true });
    mkdirSync(target);
    const files: Record<string, number> = {};
    for (const part of parts) {
      files[part] = writeWhole(join(target, part), contents(part, memory, frontier));
    }
    for (let run = 0; run < control[word.runs]!; run++) {
      const path = runFile(spill ?? "", run);
      linkOrCopy(path, runFile(target, run));
      files[`run-${run}`] = statSync(path).size;
    }

    const header: Header = {
      format,
      formatVersion,
      identity,
      folder,
      chunkInts: frontier.chunkInts,
      control: [...control],
      seconds,
      files,
    };
    const draft = join(directory, "checkpoint.json.tmp");
    writeWhole(draft, [Buffer.from(JSON.stringify(header))]);
    renameSync(draft, join(directory, "checkpoint.json"));
  } catch (error) {
    rmSync(target, { recursive: true, force: true });
    const reason = messageOf(error);
    throw new OperationError(
      "unwritable",
      `${directory}: the checkpoint of level ${control[word.level]} could not be written: ${reason}`,
      "the previous checkpoint is intact: free disk space, then continue with --resume",
      error,
    );
  }
  removeOtherCheckpoints(directory, folder);
}

function removeOtherCheckpoints(directory: string, folder: string): void {
  for (const name of readdirSync(directory)) {
    if (levelFolderPattern.test(name) && name !== folder)
      rmSync(join(directory, name), { recursive: true, force: true });
  }
}

/** The bytes of one part. For rows, these are the chunks of the current level. */
function* contents(
  part: (typeof parts)[number],
  memory: SharedMemory,
  frontier: Frontier,
): Generator<Uint8Array> {
  const control = new Int32Array(memory.control);
  switch (part) {
    case "values":
      yield logBytes(memory.values);
      break;
    case "parents": {
      // Each of the `word.numbers` states so far has two ints: its parent, and the step from there.
      const usedBytes = 2 * Int32Array.BYTES_PER_ELEMENT * control[word.numbers]!;
      yield new Uint8Array(memory.parents, 0, Math.min(memory.parents.byteLength, usedBytes));
      break;
    }
    case "rows":
      for (const { bytes } of frontier.currentChunks()) yield bytes;
      break;
    case "chunks":
      for (const { fields } of frontier.currentChunks()) yield new Uint8Array(fields.buffer);
      break;
    default:
      yield new Uint8Array(memory[part]);
  }
}

/** Links a file, or copies it if the file system has no links. Runs never change, so a link is enough. */
function linkOrCopy(from: string, to: string): void {
  try {
    linkSync(from, to);
  } catch {
    copyFileSync(from, to);
  }
}

/** Writes a file and flushes it to disk. Returns its size in bytes. */
function writeWhole(path: string, pieces: Iterable<Uint8Array>): number {
  const file = openSync(path, "w");
  let bytes = 0;
  try {
    for (const piece of pieces) {
      for (let at = 0; at < piece.length;) {
        const written = writeSync(file, piece, at, Math.min(writeBytesMax, piece.length - at));
        at += written;
        bytes += written;
      }
    }
    fsyncSync(file);
  } finally {
    closeSync(file);
  }
  return bytes;
}

/** Where to put what does not fit into memory; null if everything must fit. */
export interface Overflow {
  readonly folder: string | null;
  readonly frontierBytesMax: number;
}

/**
 * Fills the shared memory from a checkpoint before any worker runs. Returns the seconds spent before the
 * checkpoint. Throws InputError if there is no checkpoint, if it belongs to another model or version, or if
 * it is damaged.
 */
export function readCheckpoint(
  directory: string,
  identity: ExplorationIdentity,
  memory: SharedMemory,
  chunkInts: number,
  overflow: Overflow,
): number {
  const { header, folder } = openCheckpoint(directory, identity);
  if (header.chunkInts !== chunkInts) {
    throw new InputError(`${directory}: the checkpoint has another layout`, "start over");
  }
  const control = new Int32Array(memory.control);
  control.set(header.control);
  for (const name of ["visited", "parents", "coverage", "knowledge"] as const) {
    readWhole(join(folder, name), memory[name], header.files[name]!);
  }
  readRuns(directory, folder, control[word.runs]!, overflow);
  readFrontier(folder, header, memory, control, overflow);
  for (const field of transient) control[word[field]] = 0;
  // The last words have the heap sizes of the workers, which are new.
  control.fill(0, word.heaps, word.count);
  return header.seconds;
}

/** Control words that have no meaning between levels. */
const transient = [
  "chunksFree",
  "lock",
  "arrived",
  "pause",
  "stop",
  "done",
  "settled",
  "frontierRows",
] as const;

/** Reads the header, and checks that it fits this exploration and the files. */
function openCheckpoint(
  directory: string,
  identity: ExplorationIdentity,
): { header: Header; folder: string } {
  const header = readHeader(directory);
  checkIdentity(directory, header.identity, identity);
  const folder = join(directory, header.folder);
  checkFiles(folder, header);
  return { header, folder };
}

function checkFiles(folder: string, { files }: Header): void {
  for (const [name, expected] of Object.entries(files)) {
    const path = join(folder, name);
    const bytes = existsSync(path) ? statSync(path).size : -1;
    if (bytes === expected) continue;
    const found = bytes < 0 ? "is missing" : `has ${bytes} bytes`;
    throw new InputError(`${path}: ${found}`, `expected ${expected} bytes: the checkpoint is damaged`);
  }
}

function readRuns(directory: string, folder: string, runs: number, overflow: Overflow): void {
  if (runs > 0 && overflow.folder === null) {
    throw new InputError(`${directory}: contains states that did not fit into memory`, "add --spill FOLDER");
  }
  for (let run = 0; run < runs; run++)
    linkOrCopy(runFile(folder, run), runFile(overflow.folder as string, run));
}

/** Reads the current level into memory, or copies it to disk if it is too large. */
function readFrontier(
  folder: string,
  { files }: Header,
  memory: SharedMemory,
  control: Int32Array,
  overflow: Overflow,
): void {
  const count = files["chunks"]! / (Int32Array.BYTES_PER_ELEMENT * chunkField.count);
  const list = control[word.current] as 0 | 1;
  const onDisk = overflow.folder !== null && files["rows"]! > overflow.frontierBytesMax;
  if (onDisk) copyFileSync(join(folder, "rows"), chunkFile(overflow.folder as string, list));
  else readWhole(join(folder, "rows"), memory.rows, files["rows"]!);
  readWhole(join(folder, "chunks"), onDisk ? memory.diskChunks[list] : memory.chunks, files["chunks"]!);

  growTo(memory.lists[list], Int32Array.BYTES_PER_ELEMENT * count);
  const entries = Array.from({ length: count }, (_, chunk) => (onDisk ? diskEntry(chunk) : chunk));
  new Int32Array(memory.lists[list], 0, count).set(entries);

  // These counters exist once for each of the two lists of chunks. That of the next level starts empty.
  control[word.listed] = control[word.listed + 1] = 0;
  control[word.listed + list] = count;
  control[word.onDisk] = control[word.onDisk + 1] = 0;
  control[word.onDisk + list] = onDisk ? count : 0;
  control[word.chunksMade] = onDisk ? 0 : count;
}

/**
 * The first step of resuming. Preparing the model needs the values, and `readCheckpoint` needs that model.
 */
export function readCheckpointValues(
  directory: string,
  identity: ExplorationIdentity,
  values: SharedArrayBuffer,
): void {
  const { header, folder } = openCheckpoint(directory, identity);
  readWhole(join(folder, "values"), values, header.files["values"]!);
  // The log begins with its lock, which must be free, and its length in ints.
  new Int32Array(values, 0, 2).set([0, header.files["values"]! / Int32Array.BYTES_PER_ELEMENT]);
}

function readHeader(directory: string): Header {
  const path = join(directory, "checkpoint.json");
  let header: unknown;
  try {
    header = JSON.parse(readFileSync(path, "utf8"));
  } catch (error) {
    const reason = messageOf(error);
    throw new InputError(
      `${path}: is not a checkpoint: ${reason}`,
      "expected a folder from --checkpoint",
      error,
    );
  }
  const parsed = header as Partial<Header> | null;
  if (parsed?.format !== format || !isRecord(parsed.identity)) {
    throw new InputError(`${path}: is not a checkpoint`, "expected a folder from --checkpoint");
  }
  if (parsed.formatVersion !== formatVersion) {
    throw new InputError(
      `${path}: has checkpoint format ${String(parsed.formatVersion)}`,
      `this zabcheck reads format ${formatVersion}`,
    );
  }
  if (!levelFolderPattern.test(parsed.folder ?? ""))
    throw new InputError(`${path}: is damaged`, "expected the name of a level's folder");
  if (!isRecord(parsed.files) || !Array.isArray(parsed.control))
    throw new InputError(`${path}: is damaged`, "expected the sizes of its files, and its counters");
  return parsed as Header;
}

function readWhole(path: string, buffer: SharedArrayBuffer, bytes: number): void {
  if (buffer.byteLength < bytes && !growTo(buffer, 2 ** 16 * Math.ceil(bytes / 2 ** 16))) {
    throw new OperationError(
      "memory",
      `${path}: there is no memory for ${bytes} bytes`,
      "free memory, or use a larger machine",
    );
  }
  const target = new Uint8Array(buffer, 0, bytes);
  const file = openSync(path, "r");
  try {
    for (let at = 0; at < bytes;) {
      const read = readSync(file, target, at, Math.min(writeBytesMax, bytes - at), at);
      if (read === 0) throw new InputError(`${path}: is incomplete`, "the checkpoint is damaged");
      at += read;
    }
  } finally {
    closeSync(file);
  }
}

/**
 * Writes checkpoints, but spends at most a tenth of the time on them. Each worker has one of these; they
 * share the time of the last checkpoint.
 */
export class Checkpoints {
  readonly #directory: string;
  readonly #identity: ExplorationIdentity;
  readonly #memory: SharedMemory;
  readonly #secondsBefore: number;
  readonly #spill: string | null;

  constructor(
    directory: string,
    identity: ExplorationIdentity,
    memory: SharedMemory,
    spill: string | null,
    secondsBefore: number,
  ) {
    this.#directory = directory;
    this.#identity = identity;
    this.#memory = memory;
    this.#secondsBefore = secondsBefore;
    this.#spill = spill;
  }

  /** Writes a checkpoint if it is time. Call it between levels, while all workers wait. */
  consider(frontier: Frontier, secondsSinceStart: number): void {
    const control = new Int32Array(this.#memory.control);
    const now = Date.now() % clockPeriodMs;
    const since = (now - control[word.checkpointAt]! + clockPeriodMs) % clockPeriodMs;
    if (control[word.checkpointAt] !== 0 && since < pauseFactor * control[word.checkpointMs]!) return;
    const before = performance.now();
    writeCheckpoint(
      this.#directory,
      this.#identity,
      this.#memory,
      frontier,
      this.#spill,
      this.#secondsBefore + secondsSinceStart,
    );
    control[word.checkpointMs] = Math.ceil(performance.now() - before);
    control[word.checkpointAt] = Math.max(1, Date.now() % clockPeriodMs);
  }
}
