import { formats, type Format, type HistoryReader } from "../history-reader.ts";
import { type FileHistory, readerOf } from "../read-file.ts";

export type ReadHistory = Omit<FileHistory, "file">;

const readers = new Map(
  await Promise.all(formats.map(async (format) => [format, await readerOf(format)] as const)),
);

/** Creates a reader for a format synchronously. `file` names the source in messages. */
export function readerFor(format: Format, file: string = "file"): HistoryReader {
  return readers.get(format)!(file);
}

/** Reads a history in pieces of a size in bytes, so that they end anywhere. */
export function readPieces(format: Format, bytes: Uint8Array, size: number, file?: string): ReadHistory {
  const reader = readerFor(format, file);
  for (let at = 0; at < bytes.length; at += size) reader.write(bytes.subarray(at, at + size));
  const { table, ...history } = reader.end();
  return { ...history, events: table.select() };
}
