import { firstThat } from "../ascending.ts";
import type { Json } from "../json.ts";
import { Blocks, Names, resized, roomAfter } from "./columns.ts";
import { type Event, type EventType, eventTypes } from "./events.ts";

/** The fields that every event has. */
const fieldCount = 6;

type EventColumns = {
  /** Absent while each index equals its position, as in most histories. */
  indexes: Float64Array<ArrayBuffer> | undefined;
  readonly times: Float64Array<ArrayBuffer>;
  /** Its line, or for an event that stays in its file, the byte at which it begins. */
  readonly places: Float64Array<ArrayBuffer>;
  readonly types: Uint8Array<ArrayBuffer>;
  readonly processIds: Int32Array<ArrayBuffer>;
  readonly functionIds: Int32Array<ArrayBuffer>;
};

/** A table without its values, as plain data for another thread or a file. */
export interface EventTableData {
  readonly columns: EventColumns;
  readonly processes: readonly Event["process"][];
  readonly functions: readonly string[];
}

/** Reads the event that begins at a byte of its file, and must have this index. */
export type ReadEvent = (offset: number, index: number) => Event;

/**
 * The events of a history in columns. An event is known by its *position*, from 0, and takes 33 bytes besides
 * its value, which equal events may share. `at` makes an object of it. An event with further fields, such as a
 * zxid, is also kept as an object, unless it stays in its file.
 */
export class EventTable {
  #columns: EventColumns;
  #length = 0;
  #values = new Blocks<Json>();
  /** Most histories have no objects, or only such. */
  #objects: Blocks<Event> | undefined;
  /** The errors of the events that have no other further field, as in Jepsen's histories. */
  #errors: Blocks<string> | undefined;
  #processes: Names<Event["process"]> = new Names();
  #functions: Names<string> = new Names();
  /** In place of values and objects. */
  #given: readonly Event[] | undefined;
  #showsLines = false;
  #read: ReadEvent | undefined;

  /** Room for `rows` takes no memory until it is used, and saves copying the columns. */
  constructor(rows: number = 0) {
    this.#columns = {
      indexes: undefined,
      times: new Float64Array(rows),
      places: new Float64Array(rows),
      types: new Uint8Array(rows),
      processIds: new Int32Array(rows),
      functionIds: new Int32Array(rows),
    };
  }

  /** `at` returns these very objects. The table must not grow. */
  static of(events: readonly Event[]): EventTable {
    const table = new EventTable(events.length);
    events.forEach((event) => table.addWithoutValue(event, 0));
    table.#given = events;
    return table;
  }

  /** A table that is filled by `addWithoutValue`, with offsets. Values and further fields stay in the file. */
  static inFile(read: ReadEvent, rows?: number): EventTable {
    const table = new EventTable(rows);
    table.#read = read;
    return table;
  }

  /** The table must not grow. */
  static from({ columns, processes, functions }: EventTableData): EventTable {
    const table = new EventTable();
    [table.#columns, table.#length] = [columns, columns.times.length];
    for (const process of processes) table.#processes.idOf(process);
    for (const f of functions) table.#functions.idOf(f);
    return table;
  }

  /** A copy, so the table may grow further. */
  get data(): EventTableData {
    const columns = resized(this.#columns, this.length);
    return { columns, processes: [...this.processes], functions: [...this.functions] };
  }

  /** The same events, each with the field `line`. Neither table may grow. */
  withLines(): EventTable {
    const view = EventTable.from({
      columns: this.#columns,
      processes: this.processes,
      functions: this.functions,
    });
    [view.#length, view.#values] = [this.#length, this.#values];
    [view.#objects, view.#errors, view.#given] = [this.#objects, this.#errors, this.#given];
    view.#showsLines = true;
    return view;
  }

  /** Copies an event, so the caller may reuse the object, unless it has further fields. */
  add(event: Event, line: number): void {
    const position = this.addWithoutValue(event, line);
    this.#values.set(position, event.value);
    let count = 0;
    for (const _ in event) count++;
    if (count === fieldCount + 1 && event.error !== undefined)
      (this.#errors ??= new Blocks()).set(position, event.error);
    else if (count > fieldCount) (this.#objects ??= new Blocks()).set(position, event);
  }

  /** Returns the new position. */
  addWithoutValue(event: Event, place: number): number {
    const position = this.#length++;
    if (position === this.room) this.#columns = resized(this.#columns, roomAfter(position));
    const columns = this.#columns;
    this.setIndex(position, event.index);
    columns.times[position] = event.time;
    columns.places[position] = place;
    columns.types[position] = eventTypes.indexOf(event.type);
    columns.processIds[position] = this.#processes.idOf(event.process);
    columns.functionIds[position] = this.#functions.idOf(event.f);
    return position;
  }

  setIndex(position: number, index: number): void {
    const columns = this.#columns;
    if (columns.indexes === undefined && index === position) return;
    columns.indexes ??= columns.times.map((_, each) => each);
    columns.indexes[position] = index;
  }

  setTime(position: number, time: number): void {
    this.#columns.times[position] = time;
  }

  get length(): number {
    return this.#length;
  }

  /** The number of events for which it has room. */
  get room(): number {
    return this.#columns.times.length;
  }

  /** Each process once. Its place in this list is its id. */
  get processes(): readonly Event["process"][] {
    return this.#processes.all;
  }

  /** Each `f` once. */
  get functions(): readonly string[] {
    return this.#functions.all;
  }

  indexAt(position: number): number {
    return this.#columns.indexes?.[position] ?? position;
  }

  /** The first position whose index is at least this one; `length` if there is none. Indexes must ascend. */
  positionOf(index: number): number {
    if (index >= 0 && index < this.length && this.indexAt(index) === index) return index;
    return firstThat(this.length, (position) => this.indexAt(position) >= index);
  }

  timeAt(position: number): number {
    return this.#columns.times[position]!;
  }

  /** The line in its file; 0 if it has none. */
  lineAt(position: number): number {
    return this.#read === undefined ? this.offsetAt(position) : 0;
  }

  /** For an event that stays in its file. */
  offsetAt(position: number): number {
    return this.#columns.places[position]!;
  }

  typeAt(position: number): EventType {
    return eventTypes[this.#columns.types[position]!]!;
  }

  processIdAt(position: number): number {
    return this.#columns.processIds[position]!;
  }

  processAt(position: number): Event["process"] {
    return this.processes[this.processIdAt(position)]!;
  }

  functionIdAt(position: number): number {
    return this.#columns.functionIds[position]!;
  }

  functionAt(position: number): string {
    return this.functions[this.functionIdAt(position)]!;
  }

  valueAt(position: number): Json {
    if ((this.#read ?? this.#given) !== undefined) return this.#keptAt(position)!.value;
    return this.#values.at(position) as Json;
  }

  #keptAt(position: number): Event | undefined {
    return (
      this.#read?.(this.offsetAt(position), this.indexAt(position)) ??
      this.#given?.[position] ??
      this.#objects?.at(position)
    );
  }

  /** False if the event is known to have no further fields. */
  mayHaveEvidenceAt(position: number): boolean {
    return this.#read !== undefined || (this.#keptAt(position) ?? this.#errorAt(position)) !== undefined;
  }

  #errorAt(position: number): string | undefined {
    return this.#errors?.at(position);
  }

  at(position: number): Event {
    const event = this.#withoutLineAt(position);
    return this.#showsLines ? ({ ...event, line: this.lineAt(position) } as Event) : event;
  }

  #withoutLineAt(position: number): Event {
    const index = this.indexAt(position);
    const time = this.timeAt(position);
    const kept = this.#keptAt(position);
    if (kept !== undefined)
      return kept.index === index && kept.time === time ? kept : { ...kept, index, time };
    const process = this.processAt(position);
    const type = this.typeAt(position);
    const f = this.functionAt(position);
    const value = this.valueAt(position);
    const error = this.#errorAt(position);
    return error === undefined
      ? { index, time, process, type, f, value }
      : { index, time, process, type, f, value, error };
  }

  /** As objects: the events whose positions pass the test, or else all. */
  select(passes: (position: number) => boolean = () => true): Event[] {
    const events: Event[] = [];
    for (let position = 0; position < this.length; position++)
      if (passes(position)) events.push(this.at(position));
    return events;
  }

  count(passes: (position: number) => boolean): number {
    let count = 0;
    for (let position = 0; position < this.length; position++) if (passes(position)) count++;
    return count;
  }

  some(passes: (position: number) => boolean): boolean {
    for (let position = 0; position < this.length; position++) if (passes(position)) return true;
    return false;
  }

  /** The last position below `end` that passes the test. */
  findLast(passes: (position: number) => boolean, end: number): number | undefined {
    for (let position = end - 1; position >= 0; position--) if (passes(position)) return position;
    return undefined;
  }
}
