import { messageOf } from "../../model/errors.ts";
import {
  type Event,
  type EventType,
  HistoryLines,
  HistoryRules,
  type EventHead,
} from "../../model/history/index.ts";
import type { Json } from "../../model/json.ts";
import {
  EventScanner,
  notRecognised,
  newSharedTexts,
  watchesProcess,
  type SharedTexts,
} from "./event-scanner.ts";
import { Names } from "./names.ts";
import { kinds, type Kind, type ReadHistory, noName, notCompleted, unknownZxid } from "./operation-table.ts";

const reads = /^(sync\+)?(get\w*|exists|read|list|members|check|multiRead)$/;
const others =
  /^(sync|ping|setWatches|addWatch|removeWatches|checkWatches|whoAmI|addAuth|closeSession|lead)$/;

/** The colour of an operation with this name that ended like this. */
export function kindOf(f: string, type: EventType | undefined): Kind {
  if (type === "fail") return "fail";
  if (type !== "ok") return "info";
  if (reads.test(f)) return "read";
  return others.test(f) ? "other" : "write";
}

/** The columns of an OperationTable while they grow. */
function newColumns(rows: number) {
  return {
    start: new Float64Array(rows),
    end: new Float64Array(rows).fill(notCompleted),
    process: new Int32Array(rows),
    f: new Int32Array(rows),
    key: new Int32Array(rows),
    server: new Int32Array(rows),
    session: new Int32Array(rows),
    kind: new Uint8Array(rows).fill(kinds.indexOf("info")),
    zxid: new Float64Array(rows).fill(unknownZxid),
    index: new Float64Array(rows),
    invokedAt: new Float64Array(rows),
    completedAt: new Float64Array(rows).fill(notCompleted),
  };
}

/**
 * What a row needs of an event besides its `EventHead`, which has the index, time, process, type and
 * function. Texts are numbers in the `SharedTexts`.
 */
type NumberedFields = Pick<EventScanner, "f" | "key" | "server" | "session" | "zxid">;

const firstRows = 1 << 14;
/** A first event later than this means that the clock did not start with the run. */
const clockOfRunMaxNs = 60e9;

/**
 * Turns a history's bytes into columns. Frequent lines are recognised by their bytes (EventScanner), and
 * JSON.parse reads the others. `recognises: false` leaves all to JSON.parse, which is the slow twin for
 * tests.
 */
export class HistoryIntake {
  readonly #sharedTexts: SharedTexts = newSharedTexts();
  readonly #scanner = new EventScanner(this.#sharedTexts);
  readonly #processes = new Names();
  readonly #numbersOfProcesses = new Map<number | string, number>();
  /** The colours of answered operations, by the numbers of their functions. */
  readonly #kindsOfOk: number[] = [];
  /** The names of functions, by their numbers, so that each is decoded only once. */
  readonly #functions: string[] = [];
  readonly #lines: HistoryLines;
  /** Checks the events. For a completion, it returns the row of the invocation. */
  readonly #rules: HistoryRules<number, EventHead>;
  readonly #otherEvents: Event[] = [];
  #columns = newColumns(firstRows);
  #count = 0;
  #events = 0;
  #bytes = 0;
  /** Undefined before the first event. */
  #originNs: number | undefined;
  #lastNs = 0;
  /** Why a line was not valid. Once it is set, nothing more is read. */
  #problem: string | undefined;
  /** The sentence about an incomplete last line, which `finish` has found. */
  #torn: string | undefined;
  /** `#addScannedLine` fills this one object for every line, to avoid allocation. */
  readonly #scannedHead: { -readonly [field in keyof EventHead]: EventHead[field] } = {
    index: 0,
    time: 0,
    process: 0,
    type: "info",
    f: "",
  };

  constructor(file: string, { recognises = true }: { readonly recognises?: boolean } = {}) {
    this.#rules = new HistoryRules<number, EventHead>(
      () => this.#lines.location,
      // The row that `#addInvocation` fills next.
      () => this.#count,
    );
    this.#lines = new HistoryLines(
      { file, isLenient: true },
      {
        recognise: (bytes, from) => (recognises ? this.#addScannedLine(bytes, from) : notRecognised),
        take: (event) => this.#addParsedEvent(event),
      },
    );
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** Takes the next bytes. After a line that is not valid, it ignores the rest. */
  write(chunk: Uint8Array): void {
    this.#bytes += chunk.length;
    if (this.#problem === undefined) this.#recordingProblem(() => this.#lines.write(chunk));
  }

  /** Call it when nothing more will be written to the file. */
  finish(): void {
    if (this.#problem !== undefined) return;
    this.#recordingProblem(() => {
      const torn = this.#lines.end();
      if (torn !== undefined) {
        this.#torn = `Line ${torn.line} is torn after ${torn.bytes} bytes and was left out: its writer was cut off.`;
      }
    });
  }

  /** What was read so far. */
  get history(): ReadHistory {
    const rows = this.#count;
    const originNs = this.#originNs ?? 0;
    const spanNs = Math.max(1, this.#lastNs - originNs);
    // The columns are copied, because the worker hands their memory to the page while this intake continues.
    const cut = Object.fromEntries(
      Object.entries(this.#columns).map(([name, column]) => [name, column.slice(0, rows)]),
    ) as unknown as ReturnType<typeof newColumns>;
    // An open operation is drawn up to the last event. Only the copy says so, as its completion may still
    // come.
    for (let row = 0; row < rows; row++) if (cut.end[row] === notCompleted) cut.end[row] = spanNs;
    const { functions, keys, servers, sessions } = this.#sharedTexts;
    const names = {
      processes: this.#processes.data,
      functions: functions.data,
      keys: keys.data,
      servers: servers.data,
      sessions: sessions.data,
    };
    return {
      operations: { count: rows, ...cut, names },
      others: this.#otherEvents.slice(),
      originNs,
      spanNs,
      events: this.#events,
      bytes: this.#bytes,
      ...(this.#torn === undefined ? {} : { torn: this.#torn }),
      ...(this.#problem === undefined ? {} : { problem: this.#problem }),
    };
  }

  #recordingProblem(step: () => void): void {
    try {
      step();
    } catch (error) {
      this.#problem = messageOf(error);
    }
  }

  /** The fast path. Returns the end of the line, or `notRecognised` if JSON.parse has to read it. */
  #addScannedLine(bytes: Uint8Array, from: number): number {
    const scanned = this.#scanner;
    const end = scanned.read(bytes, from);
    if (end === notRecognised) return notRecognised;
    const head = this.#scannedHead;
    head.index = scanned.index;
    head.time = scanned.time;
    head.process = scanned.process;
    head.type = scanned.type;
    // The scanner reads no `f` from a watch event, and keeps that of an earlier line. That does no harm,
    // because a watch event gets no row.
    head.f = this.#functionOf(scanned.f);
    this.#add(head, scanned);
    return end;
  }

  #functionOf(number: number): string {
    return (this.#functions[number] ??= this.#sharedTexts.functions.text(number));
  }

  /** The slow path, for an event that JSON.parse has read. */
  #addParsedEvent(event: Event): void {
    const { index, time, process, type, f, value, server = "", session = "", zxid = unknownZxid } = event;
    const head = { index, time, process, type, f };
    const { functions, keys, servers, sessions } = this.#sharedTexts;
    const isOperation = this.#add(head, {
      key: type === "invoke" ? keys.intern(keyOf(f, value)) : noName,
      f: functions.intern(f),
      server: servers.intern(server),
      session: sessions.intern(session),
      zxid,
    });
    if (!isOperation && process !== watchesProcess) this.#otherEvents.push(event);
  }

  /** An invocation begins a row, and a completion fills it in. Returns false for any other event. */
  #add(head: EventHead, fields: NumberedFields): boolean {
    this.#originNs ??= head.time >= 0 && head.time < clockOfRunMaxNs ? 0 : head.time;
    this.#events++;
    const completedRow = this.#rules.accept(head);
    this.#lastNs = head.time;
    const sinceOriginNs = head.time - this.#originNs;
    if (head.type === "invoke") this.#addInvocation(head, fields, sinceOriginNs);
    else if (completedRow !== undefined) this.#addCompletion(completedRow, head, fields, sinceOriginNs);
    else return false;
    return true;
  }

  #addInvocation(head: EventHead, { f, key, server, session }: NumberedFields, startNs: number): void {
    if (this.#count === this.#columns.start.length) this.#grow();
    const row = this.#count++;
    const columns = this.#columns;
    columns.start[row] = startNs;
    columns.process[row] = this.#processOf(head.process);
    columns.f[row] = f;
    columns.key[row] = key;
    columns.server[row] = server;
    columns.session[row] = session;
    columns.index[row] = head.index;
    columns.invokedAt[row] = this.#lines.lineAt;
  }

  #addCompletion(row: number, head: EventHead, fields: NumberedFields, endNs: number): void {
    const { f, server, session, zxid } = fields;
    const columns = this.#columns;
    columns.end[row] = endNs;
    columns.kind[row] =
      head.type === "ok"
        ? (this.#kindsOfOk[f] ??= kinds.indexOf(kindOf(head.f, "ok")))
        : kinds.indexOf(kindOf(head.f, head.type));
    // If the completion names no server or session, those of the invocation stay.
    if (server !== noName) columns.server[row] = server;
    if (session !== noName) columns.session[row] = session;
    columns.zxid[row] = zxid;
    columns.completedAt[row] = this.#lines.lineAt;
  }

  #processOf(process: number | string): number {
    let number = this.#numbersOfProcesses.get(process);
    if (number === undefined) {
      number = this.#processes.intern(String(process));
      this.#numbersOfProcesses.set(process, number);
    }
    return number;
  }

  #grow(): void {
    const larger = newColumns(this.#columns.start.length * 2);
    for (const name of Object.keys(larger) as (keyof typeof larger)[]) {
      larger[name].set(this.#columns[name]);
    }
    this.#columns = larger;
  }
}

/**
 * What an operation is about: its znode or, in other kinds of history, the key or the first item of a pair.
 */
function keyOf(f: string, value: Json): string {
  // A cas is [old, new] without a key, and [key, [old, new]] with one.
  if (f === "cas" && Array.isArray(value) && !Array.isArray(value[1])) return "";
  if (Array.isArray(value)) return value.length === 2 && typeof value[0] !== "object" ? String(value[0]) : "";
  if (typeof value !== "object" || value === null) return "";
  const { path, key } = value as { readonly path?: Json; readonly key?: Json };
  if (typeof path === "string") return path;
  return typeof key === "string" || typeof key === "number" ? String(key) : "";
}
