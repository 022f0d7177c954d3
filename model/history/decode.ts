import { InputError } from "../errors.ts";
import { isRecord, type Json } from "../json.ts";
import {
  encodeHeader,
  historyFormat,
  historyLineBytesMax,
  historyVersion,
  type DeclaredType,
  type Partiality,
} from "./encode.ts";
import { isStat, type Event, type EventType } from "./events.ts";
import { integerOf, parseExactJson } from "./long-integers.ts";
import { HistoryRules } from "./operations.ts";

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
}

/**
 * Receives the lines of a history, in order. Both functions throw InputError for an event that breaks a rule.
 */
export interface LineSink {
  take(event: Event): void;
  /** True if the sink reads `HistoryLines.lineAt`. Lines are then decoded one by one, which is slower. */
  readonly needsOffsets?: boolean;
  /**
   * Reads the event whose line begins at `from` from its bytes. Returns the end of the line, or -1 to have it
   * decoded.
   */
  recognise?(bytes: Uint8Array, from: number): number;
}

const nothing = new Uint8Array(0);
const lineFeed = 10;

/**
 * Cuts chunks of bytes into the lines of a history. Chunks may have any size and end anywhere; at most one
 * unfinished line is kept. Call `end` after the last chunk.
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
  readonly #sink: LineSink;
  readonly #utf8: InstanceType<typeof TextDecoder>;
  /** The pieces of the unfinished line, and their total length. */
  #restParts: Uint8Array[] = [];
  #restBytes = 0;
  #line = 0;
  /** The file offset of the next bytes to split. */
  #offset = 0;
  #lineAt = 0;
  /** The first time of a clock whose times are beyond 2^53, such as nanoseconds since 1970. */
  #clockOrigin: bigint | undefined;

  constructor(options: DecoderOptions, sink: LineSink) {
    this.#file = options.file;
    this.#lineBytesMax = options.lineBytesMax ?? historyLineBytesMax;
    this.#sink = sink;
    this.#utf8 = new TextDecoder("utf-8", { fatal: options.isLenient !== true });
  }

  /** The number of the last line that was read. The header is line 1. */
  get line(): number {
    return this.#line;
  }

  /** The file offset of that line; known only with a sink that needs offsets. */
  get lineAt(): number {
    return this.#lineAt;
  }

  /** The "file:line" of that line. */
  get location(): string {
    return `${this.#file}:${this.#line}`;
  }

  /** A chunk has up to three parts: the end of the unfinished line, whole lines, and the start of another. */
  write(chunk: Uint8Array): void {
    const lastFeed = chunk.lastIndexOf(lineFeed);
    if (lastFeed === -1) {
      this.#appendToRest(chunk);
      return;
    }
    const firstFeed = chunk.indexOf(lineFeed);
    if (this.#restBytes + firstFeed > this.#lineBytesMax) throw this.#tooLong(this.#line + 1);
    // Only a line that began in an earlier chunk is copied.
    const isContinued = this.#restBytes > 0;
    if (isContinued) this.#readLines(this.#completeRest(chunk.subarray(0, firstFeed)));
    const wholeLinesAt = isContinued ? firstFeed + 1 : 0;
    if (wholeLinesAt <= lastFeed) this.#readLines(chunk.subarray(wholeLinesAt, lastFeed));
    this.#appendToRest(chunk.subarray(lastFeed + 1));
  }

  end(): TornLine | undefined {
    const rest = this.#completeRest(nothing);
    if (rest.length === 0) {
      if (this.#line === 0) throw this.#errorAt(1, "the file is empty; expected a history");
      return undefined;
    }
    const text = this.#textOf(rest);
    // A whole event that only lacks its line feed is kept; no proper prefix of a line is valid JSON.
    if (text !== undefined && parseOrUndefined(text) !== undefined) {
      this.#lineAt = this.#offset;
      this.#readLine(text);
      return undefined;
    }
    const isTornHeader = text !== undefined && encodeHeader().startsWith(text);
    if (this.#line === 0 && !isTornHeader) throw this.#noHeader();
    return { line: this.#line + 1, bytes: rest.length };
  }

  #appendToRest(chunk: Uint8Array): void {
    if (chunk.length === 0) return;
    this.#restBytes += chunk.length;
    if (this.#restBytes > this.#lineBytesMax) throw this.#tooLong(this.#line + 1);
    this.#restParts.push(chunk.slice());
  }

  /** Returns the unfinished line with `last` as its end, and forgets it. */
  #completeRest(last: Uint8Array): Uint8Array {
    if (this.#restParts.length === 0) return last;
    const whole = new Uint8Array(this.#restBytes + last.length);
    let at = 0;
    for (const part of this.#restParts) {
      whole.set(part, at);
      at += part.length;
    }
    whole.set(last, at);
    this.#restParts = [];
    this.#restBytes = 0;
    return whole;
  }

  /** Reads bytes that hold whole lines only, without the last line feed. */
  #readLines(bytes: Uint8Array): void {
    const isByLine = this.#sink.recognise !== undefined || this.#sink.needsOffsets === true;
    // Invalid UTF-8 is read line by line too, so that the error names its line.
    const text = isByLine ? undefined : this.#textOf(bytes);
    if (text === undefined) this.#readLineByLine(bytes);
    else for (const line of text.split("\n")) this.#readLine(line);
    this.#offset += bytes.length + 1;
  }

  #readLineByLine(bytes: Uint8Array): void {
    for (let from = 0; from <= bytes.length;) {
      this.#lineAt = this.#offset + from;
      const end = this.#offerToSink(bytes, from) ?? this.#decodeLine(bytes, from);
      from = end + 1;
    }
  }

  /** The end of a line that the sink recognised; undefined if it did not. The header is never offered. */
  #offerToSink(bytes: Uint8Array, from: number): number | undefined {
    if (this.#line === 0 || this.#sink.recognise === undefined) return undefined;
    // The line is counted first, because an error of the sink names the current line.
    this.#line++;
    const end = this.#sink.recognise(bytes, from);
    if (end !== -1) return end;
    this.#line--;
    return undefined;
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
    if (this.#line === 1) {
      this.#checkHeader(parsed);
      return;
    }
    if (parsed === undefined) throw this.#errorAt(this.#line, `this is not valid JSON; expected ${anEvent}`);
    const event = this.#withTimeOfRun(parsed);
    const problem = validateEvent(event);
    if (problem !== undefined) throw this.#errorAt(this.#line, problem);
    this.#sink.take(event as Event);
  }

  /** Makes times beyond 2^53 relative to the first such time. */
  #withTimeOfRun(event: unknown): unknown {
    const time = isRecord(event) ? event["time"] : undefined;
    if (Number.isSafeInteger(time) || (typeof time !== "number" && typeof time !== "string")) return event;
    const exact = integerOf(time);
    if (exact === undefined) return event;
    this.#clockOrigin ??= exact;
    return { ...(event as object), time: Number(exact - this.#clockOrigin) };
  }

  #checkHeader(header: unknown): void {
    if (!isRecord(header) || header["format"] !== historyFormat) throw this.#noHeader();
    const version = header["version"];
    if (version !== historyVersion) {
      const shown = JSON.stringify(version) ?? "none";
      throw this.#errorAt(1, `version ${shown} of the format; expected version ${historyVersion}`);
    }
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
    return new InputError(`${this.#file}:${line}: ${what}`, "repair the history, or record it again");
  }
}

/**
 * Reads a history from chunks of bytes (HistoryLines). Both methods return the events that have become
 * complete. Throws InputError as HistoryLines does, and for events that break a rule of histories
 * (HistoryRules).
 */
export class HistoryDecoder {
  readonly #lines: HistoryLines;
  #events: Event[] = [];

  constructor(options: DecoderOptions) {
    const rules = new HistoryRules(() => this.#lines.location);
    this.#lines = new HistoryLines(options, {
      take: (event) => {
        rules.check(event);
        this.#events.push(event);
      },
    });
  }

  /** Lines read so far, the header included. */
  get lines(): number {
    return this.#lines.line;
  }

  write(chunk: Uint8Array): Event[] {
    this.#lines.write(chunk);
    return this.#drainEvents();
  }

  end(): { readonly events: readonly Event[]; readonly torn: TornLine | undefined } {
    const torn = this.#lines.end();
    return { events: this.#drainEvents(), torn };
  }

  #drainEvents(): Event[] {
    const events = this.#events;
    this.#events = [];
    return events;
  }
}

const anEvent = "an event in JSON: {index, time, process, type, f, value}";
const types: ReadonlySet<unknown> = new Set<EventType>(["invoke", "ok", "fail", "info"]);

function parseOrUndefined(text: string): unknown {
  try {
    return parseExactJson(text);
  } catch {
    return undefined;
  }
}

/** Says why a value is not an event, and what was expected; undefined if it is one. */
function validateEvent(value: unknown): string | undefined {
  if (!isRecord(value)) return `this is not an object; expected ${anEvent}`;
  const { index, time, process, type, f } = value;
  if (!isCount(index)) return `index is ${show(index)}; expected a non-negative integer`;
  if (!Number.isSafeInteger(time)) return `time is ${show(time)}; expected an integer, nanoseconds`;
  if (!(isCount(process) || (typeof process === "string" && process !== ""))) {
    return `process is ${show(process)}; expected a non-negative integer or a name`;
  }
  if (!types.has(type)) return `type is ${show(type)}; expected invoke, ok, fail or info`;
  if (typeof f !== "string" || f === "") return `f is ${show(f)}; expected the operation's name`;
  if (value["value"] === undefined) return "value is missing; expected one, or null";
  return validateEvidence(value);
}

function validateEvidence(event: Readonly<Record<string, unknown>>): string | undefined {
  for (const name of ["zxid", "xid"] as const) {
    const number = event[name];
    if (number !== undefined && !Number.isSafeInteger(number))
      return `${name} is ${show(number)}; expected an integer`;
  }
  for (const name of ["server", "session", "error"] as const) {
    const text = event[name];
    if (text !== undefined && typeof text !== "string") return `${name} is ${show(text)}; expected text`;
  }
  const stat = event["stat"];
  if (stat === undefined || isStat(stat)) return undefined;
  return "stat is incomplete; expected ephemeralOwner in hex and ten integers";
}

function isCount(value: unknown): boolean {
  return Number.isSafeInteger(value) && (value as number) >= 0;
}

function show(value: unknown): string {
  const text = JSON.stringify(value) ?? "missing";
  return text.length <= 40 ? text : `${text.slice(0, 40)}...`;
}
