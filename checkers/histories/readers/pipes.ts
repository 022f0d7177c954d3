import { on } from "node:events";
import { createReadStream, statSync } from "node:fs";
import type { Readable } from "node:stream";
import { moduleFile } from "../../../model/module-file.ts";
import { openFile, unreadable } from "./open-file.ts";

type Chunks = AsyncGenerator<Uint8Array, void, undefined>;

/** Each ends a pipe that is being read. */
const enders = new Set<() => void>();

/** A busy ensemble sends less than this while a full window is checked. */
const waitingBytesMax = 256 * 2 ** 20;

/** True for input that can be read only once, and may never end. */
export function isPipe(path: string): boolean {
  const found = statSync(path, { throwIfNoEntry: false });
  return found !== undefined && !found.isFile() && !found.isDirectory();
}

/** Delivers a pipe's bytes as they come. Timers and signals work while it waits. Throws InputError. */
export function pipeChunks(path: string): Chunks {
  const isStandardInput = path === "/dev/stdin";
  const found = statSync(path);
  if (found.isFIFO() || (isStandardInput && found.isSocket()))
    return chunksFromThread(path, isStandardInput ? 0 : openFile(path));
  return chunksOfDevice(path, isStandardInput ? process.stdin : createReadStream(path));
}

/** Ends all pipes that are being read, as if their writers had closed them. */
export function endPipes(): void {
  for (const end of enders) end();
  enders.clear();
}

async function* chunksFromThread(path: string, descriptor: number): Chunks {
  const { Worker } = await import("node:worker_threads");
  const workerData = { descriptor, waitingBytesMax };
  const thread = new Worker(moduleFile("./pipe-worker", import.meta.url), { workerData });
  const end = (): void => thread.postMessage(null);
  enders.add(end);
  // A reader that fails may leave this generator suspended, and that must not keep the process alive.
  const wait = async <Result>(next: Promise<Result>): Promise<Result> => {
    thread.ref();
    return next.finally(() => thread.unref());
  };
  const messages = on(thread, "message");
  try {
    for (;;) {
      const [chunk] = (await wait(messages.next())).value as [Uint8Array | null];
      if (chunk === null) return;
      yield Buffer.from(chunk.buffer, chunk.byteOffset, chunk.length);
      thread.postMessage(chunk.length);
    }
  } catch (error) {
    throw unreadable(path, error);
  } finally {
    enders.delete(end);
    await thread.terminate();
  }
}

async function* chunksOfDevice(path: string, stream: Readable): Chunks {
  const end = (): void => void stream.destroy();
  enders.add(end);
  try {
    yield* stream;
  } catch (error) {
    // A stream that `endPipes` has destroyed fails, but for the reader that is a normal end.
    if (enders.has(end)) throw unreadable(path, error);
  } finally {
    enders.delete(end);
  }
}
