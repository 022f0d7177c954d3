import { EventError, InputError, OperationError } from "../../../../model/errors.ts";
import {
  type Event,
  HistoryDecoder,
  HistoryLines,
  type Partiality,
  type TornLine,
  parseExactJson,
} from "../../../../model/history/index.ts";
import { normalizeEvent } from "../../../../model/sequential/znodes/index.ts";
import { tornWarnings } from "../../readers/history-reader.ts";
import { chunksOf } from "../../readers/file-chunks.ts";
import { CallReader } from "./read-events.ts";
import type { ZookeeperHistory } from "./zookeeper-history.ts";
import { closeSync, openSync, readSync } from "node:fs";
import { firstThat } from "../../../support/ascending.ts";
import type { RecordedEvents } from "../../../verdicts/recorded-events.ts";

/** A history whose events stay in the file. */
export interface FiledHistory {
  readonly history: ZookeeperHistory;
  /** The number of invocations. */
  readonly operations: number;
  readonly warnings: readonly string[];
  /** Present if the history may lack writes. */
  readonly partial: Partiality | undefined;
}

/**
 * Reads a history in this project's own format from a regular file, for `analyzeZookeeper`. It does not keep
 * the events. Throws InputError if the file cannot be read or is not such a history.
 */
export function readZookeeperFile(file: string): FiledHistory {
  const events = new FiledEvents(file);
  const reader = new CallReader(events, () => lines.location);
  const lines = new HistoryLines(
    { file, normalize: normalizeEvent },
    {
      needsOffsets: true,
      take: (event) => {
        reader.addEvent(event);
        events.add(event.index, event.time, lines.lineAt);
      },
    },
  );
  let torn: TornLine | undefined;
  try {
    for (const chunk of chunksOf(file)) lines.write(chunk);
    torn = lines.end();
  } catch (error) {
    if (!(error instanceof EventError)) throw error;
    // The checks of an operation's form know only its event.
    throw new InputError(`${lines.location}: ${error.problem}`, error.hint, error);
  }
  return {
    history: reader.end(),
    operations: reader.operations,
    warnings: tornWarnings(file, torn),
    partial: lines.partial,
  };
}

/** The longest line that is read in one piece, in bytes. Longer lines take several reads. */
const readBytes = 4096;
const lineFeed = 10;

/**
 * Events that stay in their file. Only the position of each event's line is kept. Throws OperationError if
 * the file has changed when an event is read.
 */
export class FiledEvents implements RecordedEvents {
  readonly #file: string;
  readonly #indexes = new Column();
  readonly #times = new Column();
  readonly #lineOffsets = new Column();

  constructor(file: string) {
    this.#file = file;
  }

  /** Adds the next event, with the byte of the file at which its line begins. */
  add(index: number, time: number, lineAt: number): void {
    this.#indexes.push(index);
    this.#times.push(time);
    this.#lineOffsets.push(lineAt);
  }

  at(index: number): Event {
    const lineOffset = this.#lineOffsets.at(this.#rowOf(index));
    let event: Event | undefined;
    try {
      event = parseExactJson(this.#readLine(lineOffset)) as Event;
      normalizeEvent(event);
    } catch (error) {
      throw this.#fileChangedError(index, error);
    }
    if (event.index !== index) throw this.#fileChangedError(index);
    // The time that was given to `add` counts, and not the one in the line.
    return { ...event, time: this.timeAt(index) };
  }

  timeAt(index: number): number {
    return this.#times.at(this.#rowOf(index));
  }

  all(): readonly Event[] {
    const decoder = new HistoryDecoder({ file: this.#file, normalize: normalizeEvent });
    const events: Event[] = [];
    for (const chunk of chunksOf(this.#file)) for (const event of decoder.write(chunk)) events.push(event);
    events.push(...decoder.end().events);
    // A run may have appended more since the file was read.
    const { length } = this.#indexes;
    if (events.length < length) throw this.#fileChangedError(this.#indexes.at(events.length));
    events.length = length;
    return events;
  }

  /** The event's row in the three columns. Rows ascend by index, but a history's indexes can have gaps. */
  #rowOf(index: number): number {
    // Without gaps, the row is the index itself.
    if (this.#indexes.at(index) === index) return index;
    return firstThat(this.#indexes.length, (at) => this.#indexes.at(at) >= index);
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

const pageRows = 1 << 16;

/** A growing list of numbers. It grows by pages of a fixed size, so it never copies what it has. */
class Column {
  readonly #pages: Float64Array[] = [];
  length = 0;

  push(value: number): void {
    const row = this.length++ % pageRows;
    if (row === 0) this.#pages.push(new Float64Array(pageRows));
    (this.#pages.at(-1) as Float64Array)[row] = value;
  }

  /** NaN for a row beyond the end. */
  at(row: number): number {
    const page = this.#pages[Math.floor(row / pageRows)];
    return row < this.length ? (page as Float64Array)[row % pageRows]! : NaN;
  }
}
