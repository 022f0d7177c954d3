import { createReadStream, existsSync, mkdirSync, readdirSync, renameSync, rmSync, statSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { createGunzip, createGzip } from "node:zlib";
import type { Redis } from "ioredis";
import { pack, type Pack } from "tar-stream";
import { extractFiles } from "../../../clusters/index.ts";
import { nightlyFiles } from "../../../results/nightly/index.ts";
import { keptSeconds, type Archive } from "./orders.ts";

const chunkBytes = 2 ** 20;
/** The maximum compressed size. Redis keeps the files in memory until the plan takes them. */
const archiveBytesMax: number = 2 ** 29;

/** Thrown if files are too large to send. */
export class ArchiveTooLarge extends Error {}

/** Puts the files in a folder into Redis, as a compressed archive in pieces. Leaves out links. */
export async function sendFolder(
  redis: Redis,
  key: string,
  folder: string,
  bytesMax: number = archiveBytesMax,
): Promise<Archive> {
  const archive = pack();
  let chunks = 0;
  let bytes = 0;
  let isTooLarge = false;
  const push = async (piece: Buffer): Promise<void> => {
    bytes += piece.length;
    isTooLarge = bytes > bytesMax;
    if (isTooLarge) throw new ArchiveTooLarge();
    await redis.rpush(key, piece);
    // Repeated with every piece, so that the data of a killed sender expires.
    await redis.expire(key, keptSeconds);
    chunks++;
  };
  // The archive is filled while the pipeline drains it. A read error destroys it, which fails the pipeline.
  const filled = fill(archive, folder).catch((error: unknown) => archive.destroy(error as Error));
  try {
    await pipeline(archive, createGzip({ level: 3 }), async (source: AsyncIterable<Buffer>) => {
      for await (const chunk of inChunks(source)) await push(chunk);
    });
    await filled;
    return { key, chunks };
  } catch (error) {
    await redis.del(key);
    // The two streams end each other, and either can report its error first.
    throw isTooLarge ? new ArchiveTooLarge() : error;
  }
}

/** Joins small pieces to chunks of at least `chunkBytes`. The last one may be smaller. */
async function* inChunks(source: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  let pieces: Buffer[] = [];
  let length = 0;
  for await (const piece of source) {
    pieces.push(piece);
    length += piece.length;
    if (length < chunkBytes) continue;
    yield Buffer.concat(pieces);
    pieces = [];
    length = 0;
  }
  if (length > 0) yield Buffer.concat(pieces);
}

async function fill(archive: Pack, folder: string): Promise<void> {
  for (const path of filesBelow(folder)) {
    const { size } = statSync(path);
    const header = { name: relative(folder, path), size };
    // The header promises `size` bytes, so we read no more, even if a process is still writing to the file.
    // `end` is inclusive, and cannot express an empty file.
    if (size === 0) archive.entry(header, "");
    else await pipeline(createReadStream(path, { end: size - 1 }), archive.entry(header));
  }
  archive.finalize();
}

function filesBelow(folder: string): readonly string[] {
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const path = join(folder, entry.name);
    if (entry.isDirectory()) return filesBelow(path);
    return entry.isFile() ? [path] : [];
  });
}

/**
 * Moves the files of an archive into a nightly run. They are unpacked elsewhere first, and each run is then
 * moved as a whole, so that a run in the nightly run is always complete. A run with the same name is the same
 * run: it arrived before, but that was not recorded. Returns false if the archive does not exist any more.
 */
export async function takeArchive(
  redis: Redis,
  { key, chunks }: Archive,
  nightlyRun: string,
): Promise<boolean> {
  if ((await redis.llen(key)) !== chunks) return false;
  const staging = join(nightlyRun, "incoming", key.replaceAll(/[^\w.+-]+/g, "-"));
  rmSync(staging, { recursive: true, force: true });
  mkdirSync(staging, { recursive: true });
  try {
    const archive = createGunzip();
    const inflated = pipeline(Readable.from(readChunks(redis, key, chunks)), archive);
    await Promise.all([inflated, extractFiles(archive, staging)]);
    for (const log of listEntries(join(staging, nightlyFiles.logs))) move(staging, nightlyRun, log);
    // A run lies at runs/JOB/SCENARIO/RUN.
    for (const job of listEntries(join(staging, nightlyFiles.runs)))
      for (const scenario of listEntries(job))
        for (const run of listEntries(scenario)) move(staging, nightlyRun, run);
    return true;
  } finally {
    rmSync(staging, { recursive: true, force: true });
  }
}

async function* readChunks(redis: Redis, key: string, chunks: number): AsyncGenerator<Buffer> {
  for (let i = 0; i < chunks; i++) {
    const piece = await redis.lindexBuffer(key, i);
    if (piece === null) throw new Error(`${key} is incomplete`);
    yield piece;
  }
}

function listEntries(folder: string): readonly string[] {
  return existsSync(folder) ? readdirSync(folder).map((name) => join(folder, name)) : [];
}

/** Moves `path` to the same relative place below `toRoot`, and replaces what is there. */
function move(fromRoot: string, toRoot: string, path: string): void {
  const target = join(toRoot, relative(fromRoot, path));
  mkdirSync(dirname(target), { recursive: true });
  rmSync(target, { recursive: true, force: true });
  renameSync(path, target);
}
