import { type HistorySource, historyInFile, historyInMemory } from "../../../checkers/evidence/index.ts";
import {
  type FileTable,
  type Format,
  headerOfWholeHistory,
  readTable,
} from "../../../checkers/histories/readers/index.ts";
import { EventError, InputError } from "../../../model/errors.ts";
import type { CheckFlags } from "./flags.ts";
import { isZookeeperType } from "./resolve-type.ts";
import { workloadOfHistory } from "./run-beside.ts";

/** A history that has been read, into memory or not. */
export interface HistoryFile extends Pick<FileTable, "file" | "format" | "warnings" | "partial"> {
  readonly history: HistorySource;
  /** Absent if the events have stayed in the file. */
  readonly loaded?: FileTable;
  /** The type that its header, its format or the run beside it names. */
  readonly ownType: string | undefined;
  readonly operations: number;
  /** Adds file and line to the error of a check, which knows only an event's index. */
  explain(error: unknown): unknown;
}

/**
 * Reads a history. The events of one of ZooKeeper stay in the file, unless an option needs them all. Throws
 * InputError if the file is not a history.
 */
export async function openHistory(file: string, flags: CheckFlags): Promise<HistoryFile> {
  const format = flags.format as Format | "auto";
  const needsEvents = [flags.report, flags.initial, flags.logs].some((flag) => flag !== undefined);
  const header = needsEvents ? undefined : headerOfWholeHistory(file, format);
  const ownType = header && typeOf({ file, format: "zabcheck", ...header });
  if (header === undefined || !isZookeeperType(flags.as ?? ownType)) {
    const { fieldsOfCallsBy } = await import("../../../checkers/histories/linearizability/index.ts");
    return inMemory(await readTable(file, format, fieldsOfCallsBy(flags.reading)));
  }

  const { readZookeeperFile } = await import("../../../checkers/histories/zookeeper/index.ts");
  const { history, table, ...read } = readZookeeperFile(file);
  return {
    file,
    format: "zabcheck",
    ...read,
    history: historyInFile(history, table),
    ownType,
    explain: (error) => error,
  };
}

function inMemory(loaded: FileTable): HistoryFile {
  const { file, format, warnings, partial, lineOf } = loaded;
  // Verdicts name an event by its line, if it has one.
  const table = lineOf === undefined ? loaded.table : loaded.table.withLines();
  return {
    file,
    format,
    warnings,
    partial,
    history: historyInMemory(table),
    loaded,
    ownType: typeOf(loaded),
    operations: table.count((position) => table.typeAt(position) === "invoke"),
    explain: (error) =>
      error instanceof EventError
        ? new InputError(`${loaded.locate(error)}: ${error.problem}`, error.hint, error)
        : error,
  };
}

function typeOf({
  file,
  format,
  declared,
}: Pick<FileTable, "file" | "format" | "declared">): string | undefined {
  if (format === "etcd-report") return declared?.as ?? "etcd";
  // A run's own history gets the checks of its manifest, whatever its header says.
  return workloadOfHistory(file) ?? declared?.as;
}
