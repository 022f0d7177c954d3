import { InputError } from "../../../model/errors.ts";
import { eventTypes, isStat, parseExactJson } from "../../../model/history/index.ts";
import { type EventType, type Evidence, type Json, isRecord } from "../../../model/index.ts";
import { omitUndefined } from "../../support/collections.ts";
import { isTime, type WrittenTime } from "./clock.ts";
import { normalizeEvent } from "../../../model/sequential/znodes/index.ts";
import { EdnError, parseEdn } from "./edn.ts";
import { EventList } from "./event-list.ts";
import { TopForms, type TopForm } from "./forms.ts";
import { textBytesMax, type ParsedHistory, type HistoryReader } from "./history-reader.ts";
import { nameOfVector } from "./jepsen-log-lines.ts";
import { Lines } from "./lines.ts";
import { notations, notPlain, PlainLines } from "./plain-lines.ts";
import { StringPool } from "./texts.ts";

type Fields = { readonly [name: string]: Json };

const knownTypes: ReadonlySet<unknown> = new Set(eventTypes);
const notation = {
  "jepsen-edn": { name: "EDN", map: "{:process ..., :type ..., :f ...}" },
  "jepsen-json": { name: "JSON", map: '{"process": ..., "type": ..., "f": ...}' },
} as const;

/**
 * Reads histories with one map for each event, in EDN (Jepsen's `history.edn`, Knossos's) or JSON. The maps
 * follow each other or are in one list, tagged (`#jepsen.history.Op{...}`) or not. Porcupine's key-value logs
 * are such files, too; their `:key` and `:value` become {key, value}.
 */
export class JepsenMapsReader implements HistoryReader {
  readonly #file: string;
  readonly #format: keyof typeof notation;
  readonly #lines: Lines;
  readonly #forms: TopForms = new TopForms();
  readonly #list: EventList;
  readonly #texts: StringPool = new StringPool();
  #plainLines: PlainLines | undefined;

  constructor(file: string, format: keyof typeof notation) {
    this.#file = file;
    this.#format = format;
    this.#lines = new Lines(
      file,
      (line) => this.#readLine(line),
      (bytes, from) => this.#readPlainLine(bytes, from),
    );
    this.#list = new EventList(file);
  }

  write(chunk: Uint8Array): void {
    this.#lines.write(chunk);
  }

  end(): ParsedHistory {
    const lacksLineFeed = this.#lines.end();
    const warnings = this.#checkEndOfFile(lacksLineFeed);
    if (this.#list.length === 0) {
      const firstLine = 1;
      throw this.#inputError(
        firstLine,
        `there is no event; expected a history in ${notation[this.#format].name}`,
      );
    }
    return this.#list.end(this.#format, warnings);
  }

  /** Throws if the file ends within a form, unless that is only a torn last line. Returns the warnings. */
  #checkEndOfFile(lacksLineFeed: boolean): string[] {
    const { unfinishedForm, isList } = this.#forms;
    if (unfinishedForm === undefined) return [];
    const problem = `the file ends within ${unfinishedForm.what} that begins here`;

    // A program that writes one event on each line may have been cut off in the last one.
    const isJsonLines = this.#format === "jepsen-json" && !isList;
    const lacksOnlyLastLine = unfinishedForm.line === this.#lines.line && this.#list.length > 0;
    if (isJsonLines && lacksOnlyLastLine && lacksLineFeed)
      return [`${this.#file}:${unfinishedForm.line}: ${problem}; it was left out`];

    throw this.#inputError(unfinishedForm.line, `${problem}; expected its end`);
  }

  #readPlainLine(bytes: Uint8Array, from: number): number {
    if (this.#plainLines === undefined || !this.#forms.isBetweenForms) return notPlain;
    const end = this.#plainLines.read(bytes, from);
    if (end !== notPlain) this.#list.addPlain(this.#plainLines.event, this.#lines.line + 1);
    return end;
  }

  #readLine(text: string): void {
    const problem = this.#forms.line(text, this.#lines.line, (form) => this.#readForm(form, text));
    if (problem !== undefined) throw this.#inputError(this.#lines.line, `${problem}; ${this.#expected()}`);
    if (this.#forms.pending > textBytesMax) {
      throw this.#inputError(this.#lines.line, `an event is longer than ${textBytesMax} bytes`);
    }
  }

  /** A form is a top-level value of the file: one event, or a map that holds a whole history. */
  #readForm({ text, line }: TopForm, lastLine: string): void {
    const parsed = this.#parse(text, line);
    if (!isRecord(parsed)) throw this.#inputError(line, this.#expected());

    const map = withoutNamespace(parsed as Fields);
    const events = historyIn(map)?.map(withoutNamespace) ?? [map];
    for (const event of events) this.#addEvent(event, line);
    // The nemesis may order its fields differently from the clients.
    if (typeof map["process"] === "number")
      this.#plainLines ??= PlainLines.like(
        lastLine,
        Object.keys(map),
        notations[this.#format === "jepsen-edn" ? "edn" : "json"],
      );
  }

  #parse(text: string, line: number): unknown {
    try {
      return this.#format === "jepsen-edn" ? parseEdn(text, this.#texts) : parseExactJson(text);
    } catch (error) {
      if (error instanceof SyntaxError) throw this.#inputError(line, "this is not valid JSON");
      if (!(error instanceof EdnError)) throw error;
      const linesBefore = text.slice(0, error.offset).match(/\n/g)?.length ?? 0;
      throw this.#inputError(line + linesBefore, `this is not valid EDN: ${error.message}`);
    }
  }

  #addEvent(map: Fields, line: number): void {
    if (map["valid?"] !== undefined) {
      throw new InputError(
        `${this.#file}:${line}: this is a verdict of Jepsen's; expected a history`,
        "give the history.edn beside it",
      );
    }

    // A recorder may have left out the header of a ZooKeeper history.
    if (this.#format === "jepsen-json") normalizeEvent(map);
    const type = this.#readType(map, line);
    const process = this.#readProcess(map, line);
    const f = this.#readFunction(map, line);
    const time = this.#readTime(map, line);

    const { index, key, value = null } = map;
    const event = { process, type, f, value: key === undefined ? value : { key, value }, ...evidenceOf(map) };
    this.#list.add(event, { line, time, index: ifInteger(index) });
  }

  #readType(map: Fields, line: number): EventType {
    const name = this.#nameOf(map["type"]);
    // "OK" is accepted too. The usual spelling is tested first, so that it keeps its interned string.
    const type = knownTypes.has(name) ? name : name?.toLowerCase();
    if (!knownTypes.has(type)) throw this.#fieldError(map, "type", line, "invoke, ok, fail or info");
    return type as EventType;
  }

  #readProcess(map: Fields, line: number): number | string {
    const process = typeof map["process"] === "number" ? map["process"] : this.#nameOf(map["process"]);
    if (process === undefined) throw this.#fieldError(map, "process", line, "a number or a name");
    return process;
  }

  #readFunction(map: Fields, line: number): string {
    const given = map["f"];
    // jepsen.role and nemesis/f-map name a function by a vector: [:zk :start-partition].
    const f = Array.isArray(given) ? nameOfVector(given as readonly Json[]) : this.#nameOf(given);
    // No check reads what a nemesis does, so any value will do.
    if (f === undefined && this.#nameOf(map["process"]) === "nemesis") return quoteValue(given);
    if (f === undefined) throw this.#fieldError(map, "f", line, "the operation's name");
    return f;
  }

  #readTime(map: Fields, line: number): WrittenTime {
    const { time = null } = map;
    if (time === null) return undefined;
    if (!isTime(time)) throw this.#fieldError(map, "time", line, "a number of nanoseconds");

    // Jepsen gives the time -1 to events that have none.
    return Number(time) < 0 ? undefined : time;
  }

  /** "read" for the keyword `:read` or the text "read"; undefined if there is no name. */
  #nameOf(value: Json | undefined): string | undefined {
    if (typeof value !== "string") return undefined;
    const nameStart = value.startsWith(":") ? 1 : 0;
    return nameStart < value.length ? this.#texts.internSlice(value, nameStart, value.length) : undefined;
  }

  #fieldError(map: Fields, field: string, line: number, expected: string): InputError {
    const nameInFile = this.#format === "jepsen-edn" ? `:${field}` : field;
    return this.#inputError(line, `${nameInFile} is ${quoteValue(map[field])}; expected ${expected}`);
  }

  #expected(): string {
    return `expected a map ${notation[this.#format].map}`;
  }

  #inputError(line: number, what: string): InputError {
    const { name } = notation[this.#format];
    return new InputError(
      `${this.#file}:${line}: ${what}`,
      `give a history in ${name}, one map for each event, or name its format with --format`,
    );
  }
}

/**
 * The fields of an event by their bare names: Clojure may print `#:jepsen{:type :ok}`, and others `":type"`
 * in JSON.
 */
function withoutNamespace(map: Fields): Fields {
  if (map["type"] !== undefined) return map;
  return Object.fromEntries(
    Object.entries(map).map(([name, value]) => [name.replace(/^(?:.*\/|:)/, ""), value]),
  );
}

/** The events of a map that holds a whole history; undefined if it holds none. */
function historyIn(map: Fields): readonly Fields[] | undefined {
  const isEvent = map["type"] !== undefined;
  if (isEvent) return undefined;

  const list = [map["history"], map["events"], map["operations"], map["ops"]].find(Array.isArray);
  const isHistory = list?.every((item) => isRecord(item));
  return isHistory === true ? (list as readonly Fields[]) : undefined;
}

/** The extra fields of this project's own events, if a history without its header has them. */
function evidenceOf({ error, zxid, xid, server, session, stat }: Fields): Evidence | undefined {
  // Most foreign events have none of these fields, so this shortcut saves building an object for each.
  const anyEvidence = error ?? zxid ?? xid ?? server ?? session ?? stat;
  if (anyEvidence === undefined) return undefined;

  return omitUndefined({
    zxid: ifInteger(zxid),
    server: ifText(server),
    session: ifText(session),
    xid: ifInteger(xid),
    stat: isStat(stat) ? stat : undefined,
    error: errorText(error),
  });
}

function ifInteger(value: Json | undefined): number | undefined {
  return Number.isSafeInteger(value) ? (value as number) : undefined;
}

function ifText(value: Json | undefined): string | undefined {
  return typeof value === "string" ? value : undefined;
}

/** An error may be any value, such as `[:timeout 5]`. */
function errorText(error: Json | undefined): string | undefined {
  if (error === undefined || error === null) return undefined;
  return ifText(error) ?? quoteValue(error);
}

function quoteValue(value: Json | undefined): string {
  const text = value === undefined ? "missing" : JSON.stringify(value);
  return text.length <= 60 ? text : `${text.slice(0, 60)}...`;
}
