import { InputError } from "../../../model/errors.ts";
import {
  isEventType,
  isStat,
  LongTime,
  MapReader,
  nestingProblem,
  parseExactJson,
} from "../../../model/history/index.ts";
import { type EventType, type Json, isRecord, uniqueString } from "../../../model/index.ts";
import { isTime, type WrittenTime } from "./clock.ts";
import { normalizeEvent } from "../../../model/sequential/znodes/index.ts";
import { EdnError, parseEdn } from "./edn.ts";
import { EventList, type ForeignEvent } from "./event-list.ts";
import { TopForms } from "./forms.ts";
import { textBytesMax, type HistoryReader, type IsOfCall, type ParsedHistory } from "./history-reader.ts";
import { nameOfVector } from "./jepsen-log-lines.ts";
import { StringPool } from "./texts.ts";

type Fields = { readonly [name: string]: Json };

/** The fields under which a map may hold a whole history. */
const historyFields = ["history", "events", "operations", "ops"];
/** All that this file looks at. */
const usedFields: ReadonlySet<string> = new Set([
  ..."index time process type f key value error zxid xid server session stat valid?".split(" "),
  ...historyFields,
]);
const notation = {
  "jepsen-edn": { name: "EDN", map: "{:process ..., :type ..., :f ...}" },
  "jepsen-json": { name: "JSON", map: '{"process": ..., "type": ..., "f": ...}' },
} as const;

/**
 * Reads histories with one map for each event, in EDN (Jepsen's `history.edn`, Knossos's) or JSON. The maps
 * follow each other or are in one list, tagged (`#jepsen.history.Op{...}`) or not. Porcupine's key-value logs
 * are such files, too; their `:key` and `:value` become {key, value}. Other fields join the value if `isOfCall` says so.
 */
export class JepsenMapsReader implements HistoryReader {
  readonly #file: string;
  readonly #format: keyof typeof notation;
  readonly #forms: TopForms;
  readonly #maps: MapReader;
  readonly #list: EventList;
  readonly #texts: StringPool = new StringPool();
  /** "read" for `:read`. */
  readonly #names: Map<string, string> = new Map();

  readonly #isOfCall: IsOfCall;
  /** The fields met so far that may join a value. Most files have none, which keeps them fast. */
  readonly #callFields: Set<string> = new Set();

  constructor(file: string, format: keyof typeof notation, isOfCall: IsOfCall = () => false) {
    this.#isOfCall = isOfCall;
    this.#file = file;
    this.#format = format;
    this.#list = new EventList(file);
    this.#maps = new MapReader({
      parseEdn: format === "jepsen-edn" ? (text) => parseEdn(text, this.#texts) : undefined,
      isUsed: (name) => this.#noteField(bareName(name)) || usedFields.has(bareName(name)),
    });
    this.#forms = new TopForms(file, {
      load: (bytes) => this.#maps.load(bytes),
      tryRead: (from, line) => {
        const map = this.#maps.read(from);
        if (map !== undefined) this.#addMap(map as Fields, line);
        return map && this.#maps;
      },
      take: (text, line) => this.#addMap(this.#withNotedFields(this.#parse(text, line)), line),
      refuse: (line, problem) =>
        this.#inputError(
          line,
          problem === "too long"
            ? `an event is longer than ${textBytesMax} bytes`
            : `${problem.unexpected}; ${this.#expected()}`,
        ),
    });
  }

  write(chunk: Uint8Array): void {
    this.#forms.write(chunk);
  }

  end(): ParsedHistory {
    const warnings = this.#checkEndOfFile();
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
  #checkEndOfFile(): string[] {
    const unfinishedForm = this.#forms.end();
    if (unfinishedForm === undefined) return [];
    const problem = `the file ends within ${unfinishedForm.what} that begins here`;

    // A program that writes one event on each line may have been cut off in the last one.
    const isJsonLines = this.#format === "jepsen-json" && !this.#forms.isList;
    const lacksOnlyLastLine = unfinishedForm.line === this.#forms.line && this.#list.length > 0;
    if (isJsonLines && lacksOnlyLastLine)
      return [`${this.#file}:${unfinishedForm.line}: ${problem}; it was left out`];

    throw this.#inputError(unfinishedForm.line, `${problem}; expected its end`);
  }

  /** A map is one event, or holds a whole history. */
  #addMap(parsed: Fields, line: number): void {
    const map = withoutNamespace(parsed);
    const events = historyIn(map);
    if (events === undefined) this.#addEvent(map, line);
    else for (const event of events) this.#addEvent(withoutNamespace(this.#withNotedFields(event)), line);
  }

  /** The general parser, for the maps that `MapReader` declines. */
  #parse(text: string, line: number): Fields {
    let parsed: Json;
    try {
      parsed = this.#format === "jepsen-edn" ? parseEdn(text, this.#texts) : (parseExactJson(text) as Json);
    } catch (error) {
      if (error instanceof SyntaxError) throw this.#inputError(line, "this is not valid JSON");
      if (!(error instanceof EdnError)) throw error;
      const linesBefore = text.slice(0, error.offset).match(/\n/g)?.length ?? 0;
      throw this.#inputError(line + linesBefore, `this is not valid EDN: ${error.message}`);
    }
    if (!isRecord(parsed)) throw this.#inputError(line, this.#expected());
    for (const field of Object.values(parsed)) {
      const problem = nestingProblem(field);
      if (problem !== undefined)
        throw new InputError(`${this.#file}:${line}: ${problem}`, "use values with less nesting");
    }
    return parsed;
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

    const { index, key, value: given = null } = map;
    const keyed = key === undefined ? given : { key, value: given };
    const value = (this.#callFields.size > 0 ? this.#valueWithFields(map, f) : undefined) ?? keyed;
    const event = {
      index: Number.isSafeInteger(index) ? (index as number) : Number.NaN,
      time,
      process,
      type,
      f,
      value,
    };
    addEvidence(event, map);
    this.#list.add(event, line);
  }

  /** Undefined if the event has no such field. */
  #valueWithFields(map: Fields, f: string): Json | undefined {
    const names = [...this.#callFields].filter((name) => map[name] !== undefined && this.#isOfCall(name, f));
    if (names.length === 0) return undefined;
    const fields = ["key", ...names]
      .filter((name) => map[name] !== undefined)
      .map((name) => [name, map[name]!] as const);
    return { ...Object.fromEntries(fields), value: map["value"] ?? null };
  }

  /** True if it may join a value. */
  #noteField(name: string): boolean {
    const mayJoin = name !== "key" && name !== "value" && this.#isOfCall(name);
    if (mayJoin) this.#callFields.add(name);
    return mayJoin;
  }

  #withNotedFields(map: Fields): Fields {
    for (const name in map) if (!usedFields.has(name)) this.#noteField(bareName(name));
    return map;
  }

  #readType(map: Fields, line: number): EventType {
    const name = this.#nameOf(map["type"]);
    // "OK" is accepted too.
    const type = isEventType(name) ? name : name?.toLowerCase();
    if (!isEventType(type)) throw this.#fieldError(map, "type", line, "invoke, ok, fail or info");
    return type;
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

  #readTime(map: Fields, line: number): WrittenTime | undefined {
    const { time = null } = map;
    if (time === null) return undefined;
    if (time instanceof LongTime) return time;
    if (!isTime(time)) throw this.#fieldError(map, "time", line, "a number of nanoseconds");

    // Jepsen gives the time -1 to events that have none.
    return Number(time) < 0 ? undefined : time;
  }

  /** "read" for the keyword `:read` or the text "read"; undefined if there is no name. */
  #nameOf(value: Json | undefined): string | undefined {
    if (typeof value !== "string") return undefined;
    return (this.#names.get(value) ?? this.#addName(value)) || undefined;
  }

  #addName(written: string): string {
    const name = uniqueString(written.replace(/^:/, ""));
    this.#names.set(written, name);
    return name;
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
  return Object.fromEntries(Object.entries(map).map(([name, value]) => [bareName(name), value]));
}

function bareName(name: string): string {
  return name.replace(/^(?:.*\/|:)/, "");
}

/** The events of a map that holds a whole history; undefined if it holds none. */
function historyIn(map: Fields): readonly Fields[] | undefined {
  const isEvent = map["type"] !== undefined;
  if (isEvent) return undefined;

  const list = historyFields.map((name) => map[name]).find(Array.isArray);
  const isHistory = list?.every((item) => isRecord(item));
  return isHistory === true ? (list as readonly Fields[]) : undefined;
}

/** Adds an error, and the other fields of this project's own events, if a history without its header has them. */
function addEvidence(event: ForeignEvent, { error = null, zxid, xid, server, session, stat }: Fields): void {
  if (Number.isSafeInteger(zxid)) event.zxid = zxid as number;
  if (typeof server === "string") event.server = server;
  if (typeof session === "string" || typeof session === "number") event.session = String(session);
  if (Number.isSafeInteger(xid)) event.xid = xid as number;
  if (isStat(stat)) event.stat = stat;
  // An error may be any value, such as `[:timeout 5]`.
  if (error !== null) event.error = typeof error === "string" ? error : quoteValue(error);
}

function quoteValue(value: Json | undefined): string {
  const text = value === undefined ? "missing" : JSON.stringify(value);
  return text.length <= 60 ? text : `${text.slice(0, 60)}...`;
}
