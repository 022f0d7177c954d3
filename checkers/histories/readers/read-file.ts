import { existsSync, statSync } from "node:fs";
import { join } from "node:path";
import { InputError } from "../../../model/errors.ts";
import type { Event } from "../../../model/history/index.ts";
import type { Json } from "../../../model/json.ts";
import { inUtf8 } from "../../../model/text.ts";
import { etcdClientsIn, historiesIn } from "./directory.ts";
import type { Format, ParsedHistory, IsOfCall, HistoryReader } from "./history-reader.ts";
import { unpackedChunksOf } from "./file-chunks.ts";
import { bytesAt, unreadable } from "./open-file.ts";
import { unpackedBytesOf } from "./unpack.ts";
import { HistoryLines } from "../../../model/history/index.ts";

// The readers and parsers are imported dynamically. A command then loads only those that its input needs,
// which keeps its start fast.

/** The number of bytes at the beginning of a file from which its format is detected. */
const detectionBytes = 64 * 1024;

/** A history in columns, with the file that it was read from. */
export interface FileTable extends ParsedHistory {
  readonly file: string;
}

/** A history with the file that it was read from. */
export interface FileHistory extends Omit<FileTable, "table"> {
  /** The indexes are the file's own if it has any; otherwise they count from 0. */
  readonly events: readonly Event[];
}

/**
 * Loads the code for a format and returns a function that creates a reader. `file` names the source in
 * messages.
 */
export async function readerOf(
  format: Format,
  isOfCall?: IsOfCall,
): Promise<(file: string) => HistoryReader> {
  switch (format) {
    case "zabcheck": {
      const { ZabcheckReader } = await import("./zabcheck-jsonl.ts");
      return (file) => new ZabcheckReader(file);
    }
    case "etcd-report": {
      const { EtcdReportReader } = await import("./etcd-report.ts");
      return (file) => new EtcdReportReader(file);
    }
    case "jepsen-log": {
      const { JepsenLogReader } = await import("./jepsen-log.ts");
      return (file) => new JepsenLogReader(file);
    }
    case "jepsen-edn":
    case "jepsen-json": {
      const { JepsenMapsReader } = await import("./jepsen-maps.ts");
      return (file) => new JepsenMapsReader(file, format, isOfCall);
    }
  }
}

/** Loads the EDN parser and parses one value. Throws EdnError. */
export async function readEdnValue(text: string): Promise<Json> {
  return (await import("./edn.ts")).parseEdn(text);
}

/** The header, and then a line with the index 0. */
const wholeBeginning =
  /^\s*\{[^\n]*"format"\s*:\s*"zabcheck-history"[^\n]*\n(?=\s*\{[^\n]*"index"\s*:\s*0\b)/;

/**
 * What the header says, if this is a file of this project's own JSON lines that begins with the first event.
 * Such a history can be checked while its events stay in the file. Undefined for compressed files and
 * excerpts, which have to be read whole.
 */
export function headerOfWholeHistory(
  path: string,
  format: Format | "auto",
): Pick<FileHistory, "declared"> | undefined {
  if (format !== "auto" && format !== "zabcheck") return undefined;
  if (statSync(path, { throwIfNoEntry: false })?.isFile() !== true) return undefined;
  const beginning = bytesAt(path, 0, detectionBytes);
  const header = wholeBeginning.exec(beginning.toString())?.[0];
  if (header === undefined) return undefined;
  const lines = new HistoryLines({ file: path }, () => {});
  lines.write(Buffer.from(header));
  return lines.declared === undefined ? {} : { declared: lines.declared };
}

/** The size in bytes of the text that `readHistory` would read; 0 if it can't be read. */
export function textBytesOf(path: string): number {
  try {
    const [file] = statSync(path).isDirectory() ? historiesIn(path) : [path];
    return file === undefined ? 0 : unpackedBytesOf(file);
  } catch {
    return 0;
  }
}

/**
 * Reads a history, piece by piece, from a file that may be compressed by gzip, or from a directory: a run of
 * zabcheck, a test in Jepsen's store, or etcd's report. Throws InputError if the input can't be read or is
 * not a history.
 *
 * @example
 * import { readHistory } from "zabcheck/checkers";
 *
 * const { events } = await readHistory("store/etcd/latest");
 */
export async function readHistory(path: string, format: Format | "auto" = "auto"): Promise<FileHistory> {
  const { table, ...history } = await readTable(path, format);
  return { ...history, events: table.select() };
}

/** Like `readHistory`, but the events stay in columns. */
export async function readTable(
  path: string,
  format: Format | "auto",
  isOfCall?: IsOfCall,
): Promise<FileTable> {
  if (!isDirectory(path)) return readFile(path, format, isOfCall);
  const files = historiesIn(path);
  const clients = files.length === 0 ? etcdClientsIn(path) : [];
  if (clients.length > 0 && (format === "auto" || format === "etcd-report")) return readReport(path, clients);
  return readFirst(path, files, format, isOfCall);
}

/** Reads the first readable one of several files with the same history. */
async function readFirst(
  directory: string,
  files: readonly string[],
  format: Format | "auto",
  isOfCall: IsOfCall | undefined,
): Promise<FileTable> {
  const errors: InputError[] = [];
  for (const file of files) {
    try {
      const history = await readFile(file, format, isOfCall);
      const warnings = errors.map((error) => `${error.message}; ${file} was read instead`);
      return { ...history, warnings: [...warnings, ...history.warnings] };
    } catch (error) {
      if (!(error instanceof InputError)) throw error;
      errors.push(error);
    }
  }
  // No file could be read. The first is the preferred one, so its error is reported.
  if (errors.length > 0) throw errors[0];
  const hasOnlyBinaryFile = existsSync(join(directory, "test.jepsen"));
  throw new InputError(
    hasOnlyBinaryFile
      ? `${directory}: Jepsen has left only test.jepsen, which is binary; expected history.edn, history.txt or jepsen.log`
      : `${directory}: no history in this directory; expected history.jsonl, history.edn, history.txt, jepsen.log, or etcd's client-N/operations.json`,
    "give a history, or the directory of one run",
  );
}

async function readFile(
  path: string,
  format: Format | "auto",
  isOfCall: IsOfCall | undefined,
): Promise<FileTable> {
  const { detectFormat } = await import("./detect.ts");
  let reader: HistoryReader | undefined;
  for await (const chunk of inUtf8(unpackedChunksOf(path))) {
    // The format is detected from unpacked text, so the reader can be chosen only with the first chunk.
    if (reader === undefined) {
      const beginning = chunk.subarray(0, detectionBytes);
      const make = await readerOf(format === "auto" ? detectFormat(beginning, path) : format, isOfCall);
      reader = make(path);
    }
    reader.write(chunk);
  }
  if (reader === undefined)
    throw new InputError(`${path}:1: the file is empty; expected a history`, "give a recorded history");
  return { ...reader.end(), file: path };
}

async function readReport(directory: string, clients: readonly string[]): Promise<FileTable> {
  const { EtcdReportReader } = await import("./etcd-report.ts");
  const reader = new EtcdReportReader(clients[0] as string);
  for (const [index, file] of clients.entries()) {
    if (index > 0) reader.nextFile(file);
    for await (const chunk of inUtf8(unpackedChunksOf(file))) reader.write(chunk);
  }
  return { ...reader.end(), file: directory };
}

function isDirectory(path: string): boolean {
  try {
    return statSync(path).isDirectory();
  } catch (error) {
    throw unreadable(path, error);
  }
}
