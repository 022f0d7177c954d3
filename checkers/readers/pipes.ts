import { createReadStream, statSync } from "node:fs";
import type { Readable } from "node:stream";
import { openFile, unreadable } from "./open-file.ts";

const open = new Set<Readable>();

/** True for input that can be read only once, and may never end. */
export function isPipe(path: string): boolean {
  const found = statSync(path, { throwIfNoEntry: false });
  return found !== undefined && !found.isFile() && !found.isDirectory();
}

/** Delivers a pipe's bytes as they come. Timers and signals work while it waits. Throws InputError. */
export async function* pipeChunks(path: string): AsyncGenerator<Uint8Array, void, undefined> {
  const stream = await streamOf(path);
  open.add(stream);
  try {
    yield* stream;
  } catch (error) {
    if (open.has(stream)) throw unreadable(path, error);
  } finally {
    open.delete(stream);
  }
}

async function streamOf(path: string): Promise<Readable> {
  if (path === "/dev/stdin") return process.stdin;
  if (!statSync(path).isFIFO()) return createReadStream(path);
  // The read of a file stream cannot be cancelled.
  const { Socket } = await import("node:net");
  return new Socket({ fd: openFile(path), writable: false });
}

/** Ends all pipes that are being read, as if their writers had closed them. */
export function endPipes(): void {
  for (const stream of open) stream.destroy();
  open.clear();
}
