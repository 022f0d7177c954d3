import type { Event } from "../../../../model/history/index.ts";
import { firstAtLeast } from "../../../../model/ascending.ts";
import type { ElectionOptions } from "../../../../checkers/histories/applications/index.ts";
import type { Finding } from "../../../../model/index.ts";
import type { Storyboard } from "../../../election/index.ts";
import type { TreeHistory } from "./changes.ts";
import type { CitedValues } from "./cited-values.ts";
import { Scale } from "./scale.ts";
import { NameList } from "../../../columns/names.ts";
import { type OperationTable, type ReadHistory, noRow } from "../../../columns/operation-table.ts";

/** Reads what the columns of a history leave out. */
export interface HistoryDetails {
  /** The events whose lines begin at these bytes. A line that is not valid JSON is given as text. */
  events(positions: readonly number[]): Promise<readonly (Event | string)[]>;
  /** The event with this index, whose line begins at the byte `from` or later. Undefined if there is none. */
  seek(index: number, from: number): Promise<Event | undefined>;
  /** The first event whose `f` is this name. */
  first(f: string): Promise<Event | undefined>;
  /** The operations whose request or answer contains a text or these values, as rows in ascending order. */
  find(sought: string | CitedValues, operations: OperationTable): Promise<Int32Array>;
  /** What clients saw of the znodes. */
  tree(): Promise<Pick<TreeHistory, "changes" | "watches">>;
  /** The steps that lead to a finding about an election or a lock. */
  storyboard(finding: Finding, application?: ElectionOptions): Promise<Storyboard>;
  /** The waits and claims that the traffic of an application implies. */
  claims(application: ElectionOptions): Promise<readonly Event[]>;
}

/**
 * The part of a history that has been read so far. Each operation is a *row* in the *columns* of
 * `operations`, which are arrays of numbers. A text is a position in a list of names, so row 7 is about the
 * znode `keys.at(operations.key[7])`. The columns lack the operations' values; `file` reads those on demand.
 */
export class History {
  readonly file: HistoryDetails;
  readonly read: ReadHistory;
  readonly scale: Scale;
  readonly operations: OperationTable;
  readonly processes: NameList;
  readonly functions: NameList;
  readonly keys: NameList;
  readonly servers: NameList;
  readonly sessions: NameList;

  constructor(read: ReadHistory, file: HistoryDetails, scale: Scale = new Scale()) {
    this.scale = scale;
    this.file = file;
    this.read = read;
    this.operations = read.operations;
    const { processes, functions, keys, servers, sessions } = read.operations.names;
    this.processes = new NameList(processes);
    this.functions = new NameList(functions);
    this.keys = new NameList(keys);
    this.servers = new NameList(servers);
    this.sessions = new NameList(sessions);
  }

  /** The operation that this event begins or ends; `noRow` if there is none. */
  rowOf({ index, process, time }: Pick<Event, "index" | "process" | "time">): number {
    const { count, index: indexes, end, process: processes } = this.operations;
    const invoked = this.rowInvokedAt(index);
    if (invoked !== noRow) return invoked;
    // The columns lack the indexes of completions, so find one by its time and its process.
    const at = time - this.read.originNs;
    const name = String(process);
    for (let row = 0; row < count; row++) {
      if (end[row] === at && indexes[row]! < index && this.processes.at(processes[row]!) === name) return row;
    }
    return noRow;
  }

  /** The events with these indexes. One that the file lacks is left out. */
  async eventsWith(indexes: readonly number[]): Promise<readonly Event[]> {
    const { index: invocations, invokedAt } = this.operations;
    // The columns know only where invocations are, so each search begins at the last one before its event.
    const seek = (index: number): Promise<Event | undefined> =>
      this.file.seek(index, invokedAt[firstAtLeast(invocations, index + 1) - 1] ?? 0);
    return (await Promise.all(indexes.map(seek))).filter((event) => event !== undefined);
  }

  /** The operation whose invocation has this index in the history; `noRow` if there is none. */
  rowInvokedAt(eventIndex: number): number {
    const { index, count } = this.operations;
    const row = firstAtLeast(index, eventIndex);
    return row < count && index[row] === eventIndex ? row : noRow;
  }
}
