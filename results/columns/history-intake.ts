import { messageOf } from "../../model/errors.ts";
import {
  type Event,
  EventTable,
  HistoryLines,
  HistoryRules,
  OperationIndex,
  resized,
} from "../../model/history/index.ts";
import type { Json } from "../../model/json.ts";
import type { ReadHistory } from "./read-history.ts";

/** As in `model/sequential/znodes/history-form.ts`. Not imported, to avoid loading its models. */
const watchesProcess = "watches";

/** A first event later than this means that the clock did not start with the run. */
const clockOfRunMaxNs = 60e9;

/** Turns a history's bytes into the columns that the page draws. */
export class HistoryIntake {
  readonly #table = new EventTable();
  readonly #operations = new OperationIndex();
  readonly #lines: HistoryLines;
  /** Checks the events. For a completion, it returns the row of the invocation. */
  readonly #rules: HistoryRules<number>;
  readonly #otherEvents: Event[] = [];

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
      (event) => this.#operations.add(event, this.#table.length, keyOf(event.f, event.value)),
    );
    this.#lines = new HistoryLines({ file, isLenient: true }, (event) => this.#add(event));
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
    const originNs = this.#originNs ?? 0;
    const { columns, count, keys, servers, sessions } = this.#operations;
    // These are copies, because the worker hands their memory to the page while this intake continues.
    return {
      table: this.#table.data,
      operations: resized(columns, count),
      names: { keys: [...keys.all], servers: [...servers.all], sessions: [...sessions.all] },
      others: this.#otherEvents.slice(),
      originNs,
      spanNs: Math.max(1, this.#lastNs - originNs),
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

    const completedRow = this.#rules.accept(event);
    this.#lastNs = event.time;
    const position = this.#table.addWithoutValue(event, this.#lines.lineAt);
    if (completedRow !== undefined) this.#operations.complete(completedRow, event, position);
    else if (event.type !== "invoke" && event.process !== watchesProcess) this.#otherEvents.push(event);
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
