import { readStored } from "../formats/index.ts";
import { InputError } from "../errors.ts";
import { isRecord, type Json } from "../json.ts";
import {
  encodeHeader,
  historyFormat,
  historyLineBytesMax,
  type DeclaredType,
  type Partiality,
} from "./encode.ts";
import type { Event } from "./events.ts";
import { LineSplitter } from "./line-splitter.ts";
import { integerOf, LongTime, parseExactJson } from "./long-integers.ts";
import { type EventFields, MapReader } from "./map-reader.ts";
import { nestingProblem } from "./nesting.ts";
import { HistoryRules } from "./operations.ts";
import { anEvent, validateEvent } from "./validate-event.ts";

/** A last line that was cut off before its line feed. The history is read without it; warn the user. */
export interface TornLine {
  /** Counted from 1. */
  readonly line: number;
  readonly bytes: number;
}

export interface DecoderOptions {
  /** For messages. */
  readonly file: string;
  readonly lineBytesMax?: number;
  /** Read invalid UTF-8 as "\ufffd". This suits a viewer; a checker would confuse different values. */
  readonly isLenient?: boolean;
  /** Rewrites each parsed event in place, before it is validated. */
  readonly normalize?: (parsed: unknown) => void;
}

const [lineFeed, carriageReturn, space] = [10, 13, 32];

/**
 * Cuts chunks of bytes into the lines of a history. Chunks may have any size and end anywhere; at most one
 * unfinished line is kept. Empty lines are skipped. Call `end` after the last chunk.
 *
 * Throws InputError, which names file, line and what was expected, for a line that is not an event. A torn
 * last line is not an error: `end` returns it.
 */
export class HistoryLines {
  /** Known after the header; undefined if the history has all writes. */
  partial: Partiality | undefined;
  /** Known after the header; undefined if the header names no type. */
  declared: DeclaredType | undefined;
  readonly #file: string;
  readonly #lineBytesMax: number;
  readonly #take: (event: Event) => void;
  readonly #maps = new MapReader();
  readonly #normalize: DecoderOptions["normalize"];
  readonly #utf8: InstanceType<typeof TextDecoder>;
  readonly #splitter: LineSplitter;
  #hasHeader = false;
  #line = 0;
  /** The file offset of the next bytes to split. */
  #offset = 0;
  #lineAt = 0;
  /** The first time of a clock whose times are beyond 2^53, such as nanoseconds since 1970. */
  #clockOrigin: LongTime | undefined;

  /** `take` gets the events in order. It throws InputError for one that breaks a rule. */
  constructor(options: DecoderOptions, take: (event: Event) => void) {
    this.#file = options.file;
    this.#lineBytesMax = options.lineBytesMax ?? historyLineBytesMax;
    this.#take = take;
    this.#normalize = options.normalize;
    this.#utf8 = new TextDecoder("utf-8", { fatal: options.isLenient !== true });
    this.#splitter = new LineSplitter(this.#lineBytesMax, {
      lines: (bytes) => this.#readLines(bytes),
      tooLong: () => {
        throw this.#tooLong(this.#line + 1);
      },
    });
  }

  /** The number of the last line that was read. */
  get line(): number {
    return this.#line;
  }

  /** The file offset of that line. */
  get lineAt(): number {
    return this.#lineAt;
  }

  /** The "file:line" of that line. */
  get location(): string {
    return `${this.#file}:${this.#line}`;
  }

  write(chunk: Uint8Array): void {
    this.#splitter.write(chunk);
  }

  end(): TornLine | undefined {
    const rest = this.#splitter.takeRest();
    const text = this.#textOf(rest);
    if (text?.trim() === "") {
      if (!this.#hasHeader) throw this.#errorAt(1, "the file is empty; expected a history");
      return undefined;
    }

    // A whole event that only lacks its line feed is kept; no proper prefix of a line is valid JSON.
    if (text !== undefined && parseOrUndefined(text) !== undefined) {
      this.#lineAt = this.#offset;
      this.#readLine(text);
      return undefined;
    }

    const isTornHeader = text !== undefined && encodeHeader().startsWith(text);
    if (!this.#hasHeader && !isTornHeader) throw this.#noHeader();
    return { line: this.#line + 1, bytes: rest.length };
  }

  /** Reads bytes that hold whole lines only, without the last line feed. */
  #readLines(bytes: Uint8Array): void {
    this.#maps.load(bytes);
    // At `from === bytes.length` there is one more line, an empty one, which counts too.
    for (let from = 0; from <= bytes.length; from++) {
      this.#lineAt = this.#offset + from;
      from = this.#readMap(bytes, from) ?? this.#decodeLine(bytes, from);
    }
    // The extra byte is the last line feed, which `bytes` lacks.
    this.#offset += bytes.length + 1;
  }

  /** Reads an event from its bytes, and returns the end of its line; undefined if it has to be decoded. */
  #readMap(bytes: Uint8Array, from: number): number | undefined {
    const fields = this.#hasHeader ? this.#maps.read(from) : undefined;
    if (fields === undefined || this.#maps.lineFeeds > 0) return undefined;
    let { end } = this.#maps;
    while (end < bytes.length && (bytes[end] === space || bytes[end] === carriageReturn)) end++;
    if ((end < bytes.length && bytes[end] !== lineFeed) || end - from > this.#lineBytesMax) return undefined;
    this.#line++;
    this.#readEvent(fields);
    return end;
  }

  /** Decodes a line, and returns its end. */
  #decodeLine(bytes: Uint8Array, from: number): number {
    const feed = bytes.indexOf(lineFeed, from);
    const end = feed === -1 ? bytes.length : feed;
    const line = this.#textOf(bytes.subarray(from, end));
    if (line === undefined) {
      throw this.#errorAt(this.#line + 1, "these bytes are not text in UTF-8; expected an event in JSON");
    }
    this.#readLine(line);
    return end;
  }

  #textOf(bytes: Uint8Array): string | undefined {
    try {
      return this.#utf8.decode(bytes);
    } catch {
      return undefined;
    }
  }

  #readLine(text: string): void {
    this.#line++;
    if (text.length > this.#lineBytesMax) throw this.#tooLong(this.#line);
    const parsed = parseOrUndefined(text);
    if (parsed === undefined && text.trim() === "") return;
    if (!this.#hasHeader) {
      this.#hasHeader = true;
      this.#readHeader(parsed);
      return;
    }

    if (parsed === undefined) throw this.#errorAt(this.#line, `this is not valid JSON; expected ${anEvent}`);
    const problem = isRecord(parsed) ? nestingProblem(parsed["value"] as Json) : undefined;
    if (problem !== undefined) throw this.#errorAt(this.#line, problem);
    this.#readEvent(parsed);
  }

  #readEvent(parsed: unknown): void {
    this.#normalize?.(parsed);
    if (isRecord(parsed) && !Number.isSafeInteger(parsed["time"])) this.#makeTimeRelative(parsed);
    const problem = validateEvent(parsed);
    if (problem !== undefined) throw this.#errorAt(this.#line, problem);
    this.#take(parsed as Event);
  }

  /** Counts times beyond 2^53 from the first such time. Others stay, so that `validateEvent` reports them. */
  #makeTimeRelative(event: EventFields): void {
    const { time } = event;
    const isInteger = (typeof time === "number" || typeof time === "string") && integerOf(time) !== undefined;
    if (!isInteger && !(time instanceof LongTime)) return;
    const exact = LongTime.of(time);
    event.time = exact.since((this.#clockOrigin ??= exact));
  }

  #readHeader(line: unknown): void {
    if (!isRecord(line) || line["format"] !== historyFormat) throw this.#noHeader();
    const header = readStored<typeof line>("history", line, { where: `${this.#file}:1` });
    // A partial history may lack writes. Its header has the field "clocks" only if it has several clocks.
    if (header["partial"] === true) this.partial = { hasOneClock: header["clocks"] === undefined };
    const { as, initial } = header;
    if (typeof as === "string") this.declared = { as, initial: initial as Json | undefined };
  }

  #noHeader(): InputError {
    return new InputError(
      `${this.#file}:1: this is not a history of zabcheck; expected ${encodeHeader().trim()}`,
      "give a history.jsonl, or say what it is with --format",
    );
  }

  #tooLong(line: number): InputError {
    return this.#errorAt(line, `the line is longer than ${this.#lineBytesMax} bytes; expected ${anEvent}`);
  }

  #errorAt(line: number, what: string): InputError {
    return new InputError(`${this.#file}:${line}: ${what}`, "correct the history, or record it again");
  }
}

/**
 * Reads a history from chunks of bytes (HistoryLines). Both methods return the events that have become
 * complete. Throws InputError as HistoryLines does, and for events that break a rule of histories
 * (HistoryRules).
 */
export class HistoryDecoder {
  readonly #lines: HistoryLines;
  readonly #events: Event[] = [];

  constructor(options: DecoderOptions) {
    const rules = new HistoryRules(() => this.#lines.location);
    this.#lines = new HistoryLines(options, (event) => {
      rules.accept(event);
      this.#events.push(event);
    });
  }

  /** Lines read so far, the header included. */
  get lines(): number {
    return this.#lines.line;
  }

  write(chunk: Uint8Array): Event[] {
    this.#lines.write(chunk);
    return this.#events.splice(0);
  }

  end(): { readonly events: readonly Event[]; readonly torn: TornLine | undefined } {
    const torn = this.#lines.end();
    return { events: this.#events.splice(0), torn };
  }
}

function parseOrUndefined(text: string): unknown {
  try {
    return parseExactJson(text);
  } catch {
    return undefined;
  }
}
