import { firstThat } from "../ascending.ts";
import type { Json } from "../json.ts";
import { type Event, type EventType, eventTypes } from "./events.ts";

/** The fields that every event has. */
const fieldCount = 6;
/** The columns are cut into blocks, so that a table grows without being copied. */
const blockBits = 12;
const blockLength = 1 << blockBits;
const rowMask = blockLength - 1;
const noOffsets = new Float64Array();

/** Numbers names from 0, in the order of their first use. */
export class Names<Name> {
  readonly all: Name[] = [];
  readonly #ids: Map<Name, number> = new Map();

  idOf(name: Name): number {
    let id = this.#ids.get(name);
    if (id === undefined) {
      id = this.all.push(name) - 1;
      this.#ids.set(name, id);
    }
    return id;
  }
}

class Block {
  /** Absent while each index equals its position, as in most histories. */
  indexes: Float64Array | undefined;
  readonly times: Float64Array;
  readonly lines: Uint32Array;
  readonly types: Uint8Array;
  readonly processIds: Int32Array;
  readonly functionIds: Int32Array;
  readonly values: Json[];
  /** In place of lines and values, for events that stay in their file: the byte at which each begins. */
  readonly offsets: Float64Array;
  /** The events that were kept as objects. Most histories have none of them, or only such. */
  objects: (Event | undefined)[] | undefined;
  /** The errors of the events that have no other further field, as in Jepsen's histories. */
  errors: (string | undefined)[] | undefined;

  constructor(length: number, isInFile: boolean = false) {
    this.times = new Float64Array(length);
    this.lines = new Uint32Array(isInFile ? 0 : length);
    this.types = new Uint8Array(length);
    this.processIds = new Int32Array(length);
    this.functionIds = new Int32Array(length);
    this.values = Array<Json>(isInFile ? 0 : length).fill(null);
    this.offsets = isInFile ? new Float64Array(length) : noOffsets;
  }
}

/** Reads the event that begins at a byte of its file, and must have this index. */
export type ReadEvent = (offset: number, index: number) => Event;

/**
 * The events of a history in columns. An event is known by its *position*, from 0, and takes 29 bytes besides
 * its value, which equal events may share. `at` makes an object of it. An event with further fields, such as a
 * zxid, is also kept as an object, unless the table can read it again from its file.
 */
export class EventTable {
  #blocks: Block[] = [];
  #length = 0;
  #processes: Names<Event["process"]> = new Names();
  #functions: Names<string> = new Names();
  #showsLines = false;
  #read: ReadEvent | undefined;

  /** `at` returns these very objects. The table must not grow. */
  static of(events: readonly Event[]): EventTable {
    const table = new EventTable();
    // The histories of a model are many, and tiny.
    table.#blocks.push(new Block(Math.min(events.length, blockLength)));
    for (const event of events) table.#append(event, 0, true);
    return table;
  }

  /** A table that is filled by `addInFile`. Values and further fields stay in the file. */
  static inFile(read: ReadEvent): EventTable {
    const table = new EventTable();
    table.#read = read;
    return table;
  }

  /** The same events, each with the field `line`. Neither table may grow. */
  withLines(): EventTable {
    const view = new EventTable();
    [view.#blocks, view.#length] = [this.#blocks, this.#length];
    [view.#processes, view.#functions] = [this.#processes, this.#functions];
    view.#showsLines = true;
    return view;
  }

  /** Copies an event, so the caller may reuse the object, unless it has further fields. */
  add(event: Event, line: number): void {
    let count = 0;
    for (const _ in event) count++;
    const hasOnlyError = count === fieldCount + 1 && event.error !== undefined;
    this.#append(event, line, count > fieldCount && !hasOnlyError);
  }

  addInFile(event: Event, offset: number): void {
    const position = this.#appendHead(event);
    this.#blockAt(position).offsets[position & rowMask] = offset;
  }

  #append(event: Event, line: number, isKept: boolean): void {
    const position = this.#appendHead(event);
    const block = this.#blockAt(position);
    const row = position & rowMask;
    block.lines[row] = line;
    block.values[row] = event.value;
    if (isKept) (block.objects ??= Array<Event | undefined>(block.values.length))[row] = event;
    else if (event.error !== undefined)
      (block.errors ??= Array<string | undefined>(blockLength))[row] = event.error;
  }

  /** Returns the new position. */
  #appendHead(event: Event): number {
    const position = this.#length++;
    if (position >> blockBits === this.#blocks.length)
      this.#blocks.push(new Block(blockLength, this.#read !== undefined));
    const block = this.#blockAt(position);
    const row = position & rowMask;
    this.setIndex(position, event.index);
    block.times[row] = event.time;
    block.types[row] = eventTypes.indexOf(event.type);
    block.processIds[row] = this.#processes.idOf(event.process);
    block.functionIds[row] = this.#functions.idOf(event.f);
    return position;
  }

  #blockAt(position: number): Block {
    return this.#blocks[position >> blockBits]!;
  }

  setIndex(position: number, index: number): void {
    const block = this.#blockAt(position);
    if (block.indexes === undefined && index === position) return;
    block.indexes ??= positionsOf(position & ~rowMask, block.times.length);
    block.indexes[position & rowMask] = index;
  }

  setTime(position: number, time: number): void {
    this.#blockAt(position).times[position & rowMask] = time;
  }

  get length(): number {
    return this.#length;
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
    return this.#blockAt(position).indexes?.[position & rowMask] ?? position;
  }

  /** The first position whose index is at least this one; `length` if there is none. Indexes must ascend. */
  positionOf(index: number): number {
    if (index >= 0 && index < this.length && this.indexAt(index) === index) return index;
    return firstThat(this.length, (position) => this.indexAt(position) >= index);
  }

  timeAt(position: number): number {
    return this.#blockAt(position).times[position & rowMask]!;
  }

  /** The line in its file; 0 if it has none. */
  lineAt(position: number): number {
    return this.#blockAt(position).lines[position & rowMask] ?? 0;
  }

  typeAt(position: number): EventType {
    return eventTypes[this.#blockAt(position).types[position & rowMask]!]!;
  }

  processIdAt(position: number): number {
    return this.#blockAt(position).processIds[position & rowMask]!;
  }

  processAt(position: number): Event["process"] {
    return this.processes[this.processIdAt(position)]!;
  }

  functionAt(position: number): string {
    return this.functions[this.#blockAt(position).functionIds[position & rowMask]!]!;
  }

  valueAt(position: number): Json {
    if (this.#read !== undefined) return this.at(position).value;
    return this.#blockAt(position).values[position & rowMask] as Json;
  }

  #keptAt(position: number): Event | undefined {
    const block = this.#blockAt(position);
    const row = position & rowMask;
    return this.#read?.(block.offsets[row]!, this.indexAt(position)) ?? block.objects?.[row];
  }

  /** False if the event is known to have no further fields. */
  mayHaveEvidenceAt(position: number): boolean {
    return this.#read !== undefined || (this.#keptAt(position) ?? this.#errorAt(position)) !== undefined;
  }

  #errorAt(position: number): string | undefined {
    return this.#blockAt(position).errors?.[position & rowMask];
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

function positionsOf(first: number, count: number): Float64Array {
  const positions = new Float64Array(count);
  for (let row = 0; row < count; row++) positions[row] = first + row;
  return positions;
}
