import { closeSync, openSync, readSync, statSync } from "node:fs";
import { OperationError } from "../../../../model/errors.ts";
import { type Event, EventTable, HistoryDecoder, parseExactJson } from "../../../../model/history/index.ts";
import { normalizeEvent } from "../../../../model/sequential/znodes/index.ts";
import type { RecordedEvents } from "../../../verdicts/recorded-events.ts";
import { chunksOf } from "../../readers/index.ts";

/** The longest line that is read in one piece, in bytes. Longer lines take several reads. */
const readBytes = 4096;
const lineFeed = 10;
const usualLineBytesMin = 150;

/** Events that stay in their file. Throws OperationError if the file has changed when an event is read. */
export class FiledEvents implements RecordedEvents {
  readonly table: EventTable;
  readonly #file: string;

  constructor(file: string) {
    this.#file = file;
    const rows = Math.ceil((statSync(file, { throwIfNoEntry: false })?.size ?? 0) / usualLineBytesMin);
    this.table = EventTable.inFile((offset, index) => this.#read(offset, index), rows);
  }

  at(index: number): Event {
    return this.table.at(this.table.positionOf(index));
  }

  timeAt(index: number): number {
    const position = this.table.positionOf(index);
    return position < this.table.length ? this.table.timeAt(position) : Number.NaN;
  }

  all(): readonly Event[] {
    const decoder = new HistoryDecoder({ file: this.#file, normalize: normalizeEvent });
    const events: Event[] = [];
    for (const chunk of chunksOf(this.#file)) for (const event of decoder.write(chunk)) events.push(event);
    events.push(...decoder.end().events);
    // A run may have appended more since the file was read.
    const { length } = this.table;
    if (events.length < length) throw this.#fileChangedError(this.table.indexAt(events.length));
    events.length = length;
    return events;
  }

  #read(offset: number, index: number): Event {
    let event: Event | undefined;
    try {
      event = parseExactJson(this.#readLine(offset)) as Event;
      normalizeEvent(event);
    } catch (error) {
      throw this.#fileChangedError(index, error);
    }
    if (event.index !== index) throw this.#fileChangedError(index);
    return event;
  }

  #readLine(from: number): string {
    const descriptor = openSync(this.#file, "r");
    try {
      const parts: Buffer[] = [];
      for (let at = from; ;) {
        const part = Buffer.allocUnsafe(readBytes);
        const read = readSync(descriptor, part, 0, readBytes, at);
        const feed = part.subarray(0, read).indexOf(lineFeed);
        parts.push(part.subarray(0, feed === -1 ? read : feed));
        if (feed !== -1 || read === 0) return Buffer.concat(parts).toString("utf8");
        at += read;
      }
    } finally {
      closeSync(descriptor);
    }
  }

  #fileChangedError(index: number, cause?: unknown): OperationError {
    return new OperationError(
      "changed",
      `${this.#file} was changed while it was checked: event ${index} is no longer where it was read`,
      "Check a history that nobody writes to any more, or a copy of it.",
      cause,
    );
  }
}
