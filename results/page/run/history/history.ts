import type { Event } from "../../../../model/history/index.ts";
import { firstAtLeast, firstThat } from "../../../../model/ascending.ts";
import type { ElectionOptions } from "../../../../checkers/histories/applications/index.ts";
import type { Finding } from "../../../../model/index.ts";
import type { Storyboard } from "../../../election/index.ts";
import type { TreeHistory } from "./changes.ts";
import type { CitedValues } from "./cited-values.ts";
import { Scale } from "./scale.ts";
import type { ReadHistory } from "../../../columns/read-history.ts";
import { type Operations, noRow, operationsOf } from "./operations.ts";

/** Names by their numbers. */
export type NameList = Pick<readonly string[], "length" | "indexOf"> & { at(number: number): string };

/** Reads what the columns of a history leave out. */
export interface HistoryDetails {
  /** The events whose lines begin at these bytes. A line that is not valid JSON is given as text. */
  events(positions: readonly number[]): Promise<readonly (Event | string)[]>;

  /** The bytes at which the lines with a text or with these values begin. */
  find(sought: string | CitedValues): Promise<readonly number[]>;
  /** What clients saw of the znodes. */
  tree(): Promise<Pick<TreeHistory, "changes" | "watches">>;
  /** The steps that lead to a finding about an election or a lock. */
  storyboard(finding: Finding, application?: ElectionOptions): Promise<Storyboard>;
  /** The waits and claims that the traffic of an application implies. */
  claims(application: ElectionOptions): Promise<readonly Event[]>;
}

/**
 * The part of a history that has been read so far. Each operation is a *row* of `operations`. A text is a
 * position in a list of names, so row 7 is about the znode `keys.at(operations.key(7))`. `file` reads the values on
 * demand.
 */
export class History {
  readonly file: HistoryDetails;
  readonly read: ReadHistory;
  readonly scale: Scale;
  readonly operations: Operations;
  readonly processes: NameList;
  readonly functions: NameList;
  readonly keys: NameList;
  readonly servers: NameList;
  readonly sessions: NameList;

  constructor(read: ReadHistory, file: HistoryDetails, scale: Scale = new Scale()) {
    this.scale = scale;
    this.file = file;
    this.read = read;
    this.operations = operationsOf(read);
    this.processes = read.table.processes.map(String) as NameList;
    this.functions = read.table.functions as NameList;
    this.keys = read.names.keys as NameList;
    this.servers = read.names.servers as NameList;
    this.sessions = read.names.sessions as NameList;
  }

  /** The operation that this event begins or ends; `noRow` if there is none. */
  rowOf({ index }: Pick<Event, "index">): number {
    const invoked = this.rowInvokedAt(index);
    const position = this.#positionOf(index);
    return invoked !== noRow || position === undefined
      ? invoked
      : this.operations.completion.indexOf(position);
  }

  /** The events with these indexes. One that the file lacks is left out. */
  async eventsWith(indexes: readonly number[]): Promise<readonly Event[]> {
    const positions = indexes.flatMap((index) => this.#positionOf(index) ?? []);
    return (await this.eventsAt(positions)).filter((event) => typeof event !== "string");
  }

  /** The first event whose `f` is this name. */
  async first(f: string): Promise<Event | undefined> {
    const { table } = this.operations;
    for (let position = 0; position < table.length; position++)
      if (table.functionAt(position) === f) return (await this.eventsWith([table.indexAt(position)]))[0];
    return undefined;
  }

  /** The events at these positions of the table. A line that is not valid JSON is given as text. */
  eventsAt(positions: readonly number[]): Promise<readonly (Event | string)[]> {
    return this.file.events(positions.map((position) => this.operations.table.offsetAt(position)));
  }

  /** The operations whose request or answer contains a text or these values, as rows in ascending order. */
  async find(sought: string | CitedValues): Promise<readonly number[]> {
    const { table, invocation, completion } = this.operations;
    const isFound = new Uint8Array(table.length);
    for (const byte of await this.file.find(sought)) {
      const position = firstThat(table.length, (each) => table.offsetAt(each) >= byte);
      isFound[position] = Number(table.offsetAt(position) === byte);
    }
    return [...invocation.keys().filter((row) => isFound[invocation[row]!] || isFound[completion[row]!])];
  }

  /** The operation whose invocation has this index in the history; `noRow` if there is none. */
  rowInvokedAt(eventIndex: number): number {
    const { invocation } = this.operations;
    const position = this.#positionOf(eventIndex) ?? Infinity;
    const row = firstAtLeast(invocation, position);
    return invocation[row] === position ? row : noRow;
  }

  #positionOf(index: number): number | undefined {
    const { table } = this.operations;
    const position = table.positionOf(index);
    return position < table.length && table.indexAt(position) === index ? position : undefined;
  }
}
