import { createReadStream, createWriteStream, mkdirSync, statfsSync } from "node:fs";
import { dirname, join, posix } from "node:path";
import { pipeline as chain } from "node:stream";
import { pipeline } from "node:stream/promises";
import { createGunzip } from "node:zlib";
import { extract, pack } from "tar-stream";

/** The user and group of the official image. */
const owner = { uid: 1000, gid: 1000 };

/**
 * A tar archive of small files, by path without a leading slash. A path that ends in a slash is a folder.
 * Paths with the same Buffer become hard links.
 */
export async function archiveOf(files: Readonly<Record<string, string | Buffer>>): Promise<Buffer> {
  const archive = pack();
  const stored = new Map<unknown, string>();
  for (const [name, content] of Object.entries(files)) {
    const linkname = stored.get(content);
    if (linkname === undefined && typeof content !== "string") stored.set(content, name);
    if (name.endsWith("/")) archive.entry({ name, type: "directory", mode: 0o755, ...owner });
    else if (linkname !== undefined) archive.entry({ name, type: "link", linkname, mode: 0o644, ...owner });
    else archive.entry({ name, mode: 0o644, ...owner }, content);
  }
  archive.finalize();
  const chunks: Buffer[] = [];
  for await (const chunk of archive) chunks.push(chunk as Buffer);
  return Buffer.concat(chunks);
}

/** What archives may still unpack. Several of them can share one. */
export interface UnpackingBudget {
  bytes: number;
  entries: number;
  /** Receives the names of links, pipes and devices. */
  readonly skipped: string[];
}

const unpackedBytesMax = 8 * 2 ** 30;
const entriesMax = 50_000;

/**
 * Creates the folder, and allows half of the free space there. The usual defence against a zip bomb limits
 * the compression ratio, but that would refuse transaction logs, which are mostly zeros.
 */
export function unpackingBudget(folder: string): UnpackingBudget {
  mkdirSync(folder, { recursive: true });
  const { bavail, bsize } = statfsSync(folder);
  const freeBytes = bavail * bsize;
  return { bytes: Math.min(unpackedBytesMax, freeBytes / 2), entries: entriesMax, skipped: [] };
}

/** An empty file or folder takes space too. */
const blockBytes = 4096;

/** Subtracts an entry, and a block for each folder above it. Throws RangeError if that is too much. */
function charge(budget: UnpackingBudget, path: string, size: number): void {
  budget.entries -= 1;
  budget.bytes -= Math.max(0, size) + blockBytes * path.split("/").length;
  if (budget.entries < 0) throw new RangeError("it has too many entries");
  // A damaged header can make the size NaN, which would pass every later comparison.
  if (budget.bytes < 0 || Number.isNaN(budget.bytes)) {
    throw new RangeError("it needs more than half of the free space, or 8 GiB");
  }
}

/**
 * Writes the regular files of an archive below `folder`, whatever their names are, and returns their number.
 * Throws RangeError before a file that exceeds the budget.
 */
export async function extractFiles(
  archive: NodeJS.ReadableStream,
  folder: string,
  budget: UnpackingBudget = unpackingBudget(folder),
): Promise<number> {
  const reader = extract();
  let files = 0;
  const write = async (): Promise<void> => {
    for await (const entry of reader) {
      const { name, type, size } = entry.header;
      // Resolving from the root drops every ".." that would lead outside.
      const inside = posix.resolve("/", name.replaceAll("\\", "/"));
      charge(budget, inside, size);
      if (type === "file" && inside !== "/") {
        files += 1;
        mkdirSync(dirname(join(folder, inside)), { recursive: true });
        await pipeline(entry, createWriteStream(join(folder, inside)));
      } else {
        if (type !== "directory") budget.skipped.push(name);
        // The reader only continues with the next entry after this one has been drained.
        entry.resume();
      }
    }
  };
  // If `write` throws, the pipeline fails as well, with a vaguer error. So the error of `write` comes first.
  const [writing, reading] = await Promise.allSettled([write(), pipeline(archive, reader)]);
  if (writing.status === "rejected") throw writing.reason;
  if (reading.status === "rejected") throw reading.reason;
  return files;
}

/** Like `extractFiles`, for a .tar, .tar.gz or .tgz file. */
export function extractTarball(path: string, folder: string, budget?: UnpackingBudget): Promise<number> {
  const file = createReadStream(path);
  // An error of either stream reaches `extractFiles` through the last one, so the callback has nothing to do.
  const tar = path.endsWith("gz") ? chain(file, createGunzip(), () => {}) : file;
  return extractFiles(tar, folder, budget);
}

/** The size limit for a file that is kept in memory. */
const fileBytesMax = 256 * 1024 * 1024;

/**
 * Reads the wanted regular files of an archive into memory, by path without a leading slash. Throws
 * RangeError for a file that is too large.
 *
 * `archivedPath` is the path for which the Engine has made the archive. In an archive of /a/b, the Engine
 * names the file /a/b/c only "b/c". This function returns it as "a/b/c".
 */
export async function filesOf(
  archive: NodeJS.ReadableStream,
  wanted: (name: string) => boolean,
  archivedPath: string,
): Promise<Record<string, Buffer>> {
  const above = posix.dirname(archivedPath).replace(/^\//, "");
  const reader = extract();
  const files: Record<string, Buffer> = {};
  reader.on("entry", (header, stream, next) => {
    const inside = safePath(header.name);
    const name = inside === undefined ? undefined : posix.join(above, inside);
    const chunks: Buffer[] = [];
    const keep = header.type === "file" && name !== undefined && wanted(name);
    if (keep && (header.size ?? 0) > fileBytesMax) {
      next(new RangeError(`${name} has ${header.size} bytes, more than ${fileBytesMax}`));
      return;
    }
    // An unwanted entry must be read too, or the archive would stall there.
    stream.on("data", (chunk: unknown) => {
      if (keep) chunks.push(chunk as Buffer);
    });
    stream.on("error", next);
    stream.on("end", () => {
      if (keep) files[name] = Buffer.concat(chunks);
      next();
    });
  });
  await pipeline(archive, reader);
  return files;
}

/** Makes the path relative to a folder; undefined if it leads outside. */
export function safePath(name: string): string | undefined {
  const path = posix.normalize(name.replaceAll("\\", "/"));
  if (path.startsWith("/") || path === ".." || path.startsWith("../") || path === "." || name.includes("\0"))
    return undefined;
  return path;
}
