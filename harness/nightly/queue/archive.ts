import { createReadStream, existsSync, mkdirSync, readdirSync, renameSync, rmSync, statSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { createGunzip, createGzip } from "node:zlib";
import { pack, type Pack } from "tar-stream";
import { extractFiles } from "../../../clusters/index.ts";
import { nightlyFiles } from "../../../results/nightly/index.ts";

const pieceBytes = 2 ** 18;

/** The files in a folder as a compressed archive, in pieces of about 256 KiB. Leaves out links. */
export async function* packFolder(folder: string): AsyncGenerator<Buffer, undefined> {
  const archive = pack();
  const compressed = createGzip({ level: 3 });
  // The archive is filled while it is read. An error destroys both streams, and so reaches the loop below.
  fill(archive, folder).catch((error: unknown) => archive.destroy(error as Error));
  pipeline(archive, compressed).catch(() => undefined);
  let parts: Buffer[] = [];
  let length = 0;
  for await (const part of compressed as AsyncIterable<Buffer>) {
    parts.push(part);
    length += part.length;
    if (length < pieceBytes) continue;
    yield Buffer.concat(parts);
    parts = [];
    length = 0;
  }
  if (length > 0) yield Buffer.concat(parts);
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
 * run: it arrived before, but that was not recorded. Throws if the archive is incomplete.
 */
export async function unpackInto(
  nightlyRun: string,
  job: string,
  pieces: AsyncIterable<Buffer>,
): Promise<void> {
  const staging = join(nightlyRun, "incoming", job);
  rmSync(staging, { recursive: true, force: true });
  mkdirSync(staging, { recursive: true });
  try {
    const archive = createGunzip();
    const inflated = pipeline(Readable.from(pieces), archive);
    await Promise.all([inflated, extractFiles(archive, staging)]);
    for (const log of listEntries(join(staging, nightlyFiles.logs))) move(staging, nightlyRun, log);
    // A run lies at runs/JOB/SCENARIO/RUN.
    for (const job of listEntries(join(staging, nightlyFiles.runs)))
      for (const scenario of listEntries(job))
        for (const run of listEntries(scenario)) move(staging, nightlyRun, run);
  } finally {
    rmSync(staging, { recursive: true, force: true });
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
