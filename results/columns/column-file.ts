import { formatVersions, readStored } from "../../model/formats/index.ts";
import { isRecord } from "../../model/json.ts";
import type { ReadHistory } from "./read-history.ts";

/*
 * A history's columns as a file, so that the page need not read a large history line by line. The first line
 * is JSON: the history, with a `ColumnLocation` for each array. The bytes of the arrays follow, each at a
 * multiple of eight.
 */

/** The name of the file, which is next to the history. */
export const columnFile = "history.columns";

const newline = 0x0a;
const arrayTypes = { Uint8Array, Int32Array, Float64Array } as const;

interface ColumnLocation {
  readonly type: keyof typeof arrayTypes;
  /** In bytes after the first line. */
  readonly at: number;
  readonly length: number;
}

/** The content of the file. When the columns change, increase their number in `formatVersions`. */
export function encodeColumns(history: ReadHistory): Uint8Array<ArrayBuffer> {
  const parts: { readonly at: number; readonly bytes: Uint8Array }[] = [];
  let end = 0;
  const text = JSON.stringify({ version: formatVersions.columns, history }, (_, value: unknown) => {
    if (!ArrayBuffer.isView(value)) return value;
    const at = end;
    parts.push({ at, bytes: new Uint8Array(value.buffer, value.byteOffset, value.byteLength) });
    end += aligned(value.byteLength);
    return { type: value.constructor.name, at, length: (value as Uint8Array).length };
  });
  const line = new TextEncoder().encode(`${text}\n`);
  const start = aligned(line.length);
  const file = new Uint8Array(start + end);
  file.set(line);
  for (const { at, bytes } of parts) file.set(bytes, start + at);
  return file;
}

/**
 * Reads the file without copying its arrays. Returns undefined if it is cut off, has another version, or was
 * made from a history of another size.
 */
export function decodeColumns(file: ArrayBuffer, historyBytes: number): ReadHistory | undefined {
  const lineBytes = new Uint8Array(file).indexOf(newline) + 1;
  // Replaces each `ColumnLocation`, which is recognized by its `type`, with a view of the file.
  const withArrays = (part: unknown): unknown => {
    if (!isRecord(part)) return part;
    if (!("type" in part))
      return Object.fromEntries(Object.entries(part).map(([name, each]) => [name, withArrays(each)]));
    const { type, at, length } = part as unknown as ColumnLocation;
    return new arrayTypes[type](file, aligned(lineBytes) + at, length);
  };
  try {
    const line = new TextDecoder().decode(new Uint8Array(file, 0, lineBytes));
    const head = readStored<{ readonly history: ReadHistory }>("columns", JSON.parse(line), {
      where: columnFile,
    });
    if (head.history.bytes !== historyBytes) return undefined;
    const { table, operations } = head.history;
    return { ...head.history, ...(withArrays({ table, operations }) as Partial<ReadHistory>) };
  } catch {
    return undefined;
  }
}

/** A Float64Array can only view a buffer from a multiple of eight bytes. */
function aligned(bytes: number): number {
  return 8 * Math.ceil(bytes / 8);
}
