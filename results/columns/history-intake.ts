import { messageOf } from "../../model/errors.ts";
import { type Event, type EventType, HistoryLines, HistoryRules, Names } from "../../model/history/index.ts";
import type { Json } from "../../model/json.ts";
import { nameDataOf } from "./names.ts";
import { kinds, type Kind, type ReadHistory, notCompleted, unknownZxid } from "./operation-table.ts";

/** As in `model/sequential/znodes/history-form.ts`. Not imported, to avoid loading its models. */
const watchesProcess = "watches";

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

const firstRows = 1 << 14;
/** A first event later than this means that the clock did not start with the run. */
const clockOfRunMaxNs = 60e9;

/** Turns a history's bytes into the columns that the page draws. */
export class HistoryIntake {
  readonly #names = {
    processes: new Names<Event["process"]>(),
    functions: new Names<string>(),
    keys: new Names<string>(),
    servers: new Names<string>(),
    sessions: new Names<string>(),
  };
  /** The colours of answered operations, by the numbers of their functions. */
  readonly #kindsOfOk: number[] = [];
  readonly #lines: HistoryLines;
  /** Checks the events. For a completion, it returns the row of the invocation. */
  readonly #rules: HistoryRules<number>;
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

  constructor(file: string) {
    this.#rules = new HistoryRules(
      () => this.#lines.location,
      (invocation) => this.#addInvocation(invocation),
    );
    this.#lines = new HistoryLines({ file, isLenient: true }, (event) => this.#add(event));
    // It gets the number `noName`.
    for (const names of [this.#names.keys, this.#names.servers, this.#names.sessions]) names.idOf("");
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
    const { processes, functions, keys, servers, sessions } = this.#names;
    const names = {
      processes: nameDataOf(processes.all),
      functions: nameDataOf(functions.all),
      keys: nameDataOf(keys.all),
      servers: nameDataOf(servers.all),
      sessions: nameDataOf(sessions.all),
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

  /** An invocation begins a row, and a completion fills it in. */
  #add(event: Event): void {
    this.#originNs ??= event.time >= 0 && event.time < clockOfRunMaxNs ? 0 : event.time;
    this.#events++;
    const completedRow = this.#rules.accept(event);
    this.#lastNs = event.time;
    if (completedRow !== undefined) this.#addCompletion(completedRow, event);
    else if (event.type !== "invoke" && event.process !== watchesProcess) this.#otherEvents.push(event);
  }

  #addInvocation({ index, time, process, f, value, server = "", session = "" }: Event): number {
    if (this.#count === this.#columns.start.length) this.#grow();
    const row = this.#count++;
    const [columns, names] = [this.#columns, this.#names];
    columns.start[row] = time - this.#originNs!;
    columns.process[row] = names.processes.idOf(process);
    columns.f[row] = names.functions.idOf(f);
    columns.key[row] = names.keys.idOf(keyOf(f, value));
    columns.server[row] = names.servers.idOf(server);
    columns.session[row] = names.sessions.idOf(session);
    columns.index[row] = index;
    columns.invokedAt[row] = this.#lines.lineAt;
    return row;
  }

  #addCompletion(row: number, { time, type, f, server, session, zxid = unknownZxid }: Event): void {
    const columns = this.#columns;
    columns.end[row] = time - this.#originNs!;
    columns.kind[row] =
      type === "ok"
        ? (this.#kindsOfOk[columns.f[row]!] ??= kinds.indexOf(kindOf(f, type)))
        : kinds.indexOf(kindOf(f, type));
    // If the completion names no server or session, those of the invocation stay.
    if (server) columns.server[row] = this.#names.servers.idOf(server);
    if (session) columns.session[row] = this.#names.sessions.idOf(session);
    columns.zxid[row] = zxid;
    columns.completedAt[row] = this.#lines.lineAt;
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
