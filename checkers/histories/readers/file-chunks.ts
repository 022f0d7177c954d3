import { closeSync, fstatSync, readSync, statSync } from "node:fs";
import { InputError } from "../../../model/errors.ts";
import { isCapture } from "../../../model/history/index.ts";
import { bytesAt, openFile, unreadable } from "./open-file.ts";
import { pipeChunks } from "./pipes.ts";
import { isPacked, unpackChunks, isGzip } from "./unpack.ts";

/** A chunk and the reader's copy of it fit into a processor's cache. */
const chunkBytes = 1 << 17;
/** A packet capture begins with a magic number of this length. */
const captureMagicBytes = 4;

/**
 * Delivers a file's bytes, piece by piece; each piece overwrites the one before. Throws InputError if the
 * file can't be read.
 */
export function* chunksOf(path: string): Generator<Uint8Array, void, undefined> {
  const descriptor = openFile(path);
  try {
    // A pipe reports the size 0.
    const { size } = fstatSync(descriptor);
    const buffer = new Uint8Array(size === 0 ? chunkBytes : Math.min(chunkBytes, size));
    const readNext = (): number => {
      try {
        return readSync(descriptor, buffer);
      } catch (error) {
        throw unreadable(path, error);
      }
    };
    for (let read = readNext(); read > 0; read = readNext()) yield buffer.subarray(0, read);
  } finally {
    closeSync(descriptor);
  }
}

/** Like `chunksOf`, for a file that may be compressed by gzip, or a pipe that `isCaptureFile` has opened. */
export function unpackedChunksOf(path: string): AsyncIterable<Uint8Array> | Iterable<Uint8Array> {
  const pipe = peekedPipes.get(path);
  peekedPipes.delete(path);
  return pipe ?? (isPacked(path) ? unpackChunks(path) : chunksOf(path));
}

/**
 * A pipe can be read only once, but `isCaptureFile` must see its beginning before a reader is chosen. So it
 * leaves the whole stream here, by path, and the next `unpackedChunksOf` takes it instead of opening the
 * pipe.
 */
const peekedPipes = new Map<string, AsyncIterable<Uint8Array>>();

/**
 * True for a file or a pipe with a packet capture, which may be compressed. This consumes the beginning of a
 * pipe. So call it only once for a pipe, and then read that with `unpackedChunksOf`.
 */
export async function isCaptureFile(path: string): Promise<boolean> {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats === undefined || stats.isDirectory()) return false;
  const isPipe = !stats.isFile();
  if (isPipe) return isCapture((await peek(path)) ?? new Uint8Array());

  try {
    if (!isPacked(path)) return isCapture(bytesAt(path, 0, captureMagicBytes));
    for await (const chunk of unpackChunks(path)) return isCapture(chunk);
  } catch (error) {
    // The caller will read the file as a history, which reports the same error.
    if (!(error instanceof InputError)) throw error;
  }
  return false;
}

/** The first unpacked chunk of a pipe. `unpackedChunksOf` delivers it again. */
async function peek(path: string): Promise<Uint8Array | undefined> {
  const raw = await withFirst(pipeChunks(path));
  const { first, all } = isGzip(raw.first) ? await withFirst(unpackChunks(path, raw.all)) : raw;
  peekedPipes.set(path, all);
  return first;
}

/** Reads the first chunk. `all` delivers it again, and then the others. */
async function withFirst(
  chunks: AsyncIterableIterator<Uint8Array>,
): Promise<{ readonly first: Uint8Array | undefined; readonly all: AsyncIterable<Uint8Array> }> {
  const first = (await chunks.next()).value as Uint8Array | undefined;
  async function* all(): AsyncGenerator<Uint8Array> {
    if (first !== undefined) yield first;
    yield* chunks;
  }
  return { first, all: all() };
}
