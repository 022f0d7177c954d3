import { stripVTControlCharacters } from "node:util";
import { InputError } from "../../../model/errors.ts";
import { eventTypes, parseExactJson } from "../../../model/history/index.ts";
import type { Json } from "../../../model/index.ts";
import { EdnError, parseFirstEdn } from "./edn.ts";
import { EventList } from "./event-list.ts";
import type { ParsedHistory, HistoryReader } from "./history-reader.ts";
import { bracketedLine, damagedOperation, operation, jsonLine, nameOfVector } from "./jepsen-log-lines.ts";
import { Lines } from "./lines.ts";
import { StringPool } from "./texts.ts";

/**
 * Reads what Jepsen prints for people: `history.txt`, and the log, which also contains other lines. There is
 * no clock: the order of the lines is that of the events. A last line without a line feed counts as whole,
 * with a warning, because nothing in the format shows whether it is.
 */
export class JepsenLogReader implements HistoryReader {
  readonly #file: string;
  readonly #lines: Lines;
  readonly #list: EventList;
  readonly #texts: StringPool = new StringPool();

  constructor(file: string) {
    this.#file = file;
    this.#lines = new Lines(file, (line) => this.#readLine(line));
    this.#list = new EventList(file);
  }

  write(chunk: Uint8Array): void {
    this.#lines.write(chunk);
  }

  end(): ParsedHistory {
    const unterminatedLine = this.#lines.end() ? this.#lines.line : undefined;
    if (this.#list.length === 0) {
      throw new InputError(
        `${this.#file}:1: no line shows an operation; expected Jepsen's log or history.txt, such as "0  :invoke  :read  nil"`,
        "give a history, or name its format with --format",
      );
    }
    const warnings: string[] = [];
    if (unterminatedLine !== undefined) {
      const what = "the last line has no line feed: if it is cut off, its value and the verdict may be wrong";
      warnings.push(`${this.#file}:${unterminatedLine}: ${what}`);
    }
    return this.#list.end("jepsen-log", warnings);
  }

  #readLine(coloured: string): void {
    const text = coloured.includes("\u001B") ? stripVTControlCharacters(coloured) : coloured;
    // A JSON log has the operation in a field, and Knossos's older files put it in brackets.
    const message = jsonLine.test(text) ? messageOf(text) : (bracketedLine.exec(text)?.[1] ?? text);
    const match = operation.exec(message);
    if (match === null && damagedOperation.test(message))
      throw new InputError(
        `${this.#file}:${this.#lines.line}: expected the type :invoke, :ok, :fail or :info, and a function`,
        "is the log damaged or edited? correct this line",
      );
    if (match === null) return;
    const [, name = "", type = "", f = "", rest = ""] = match;
    const process = /^\d+$/.test(name) ? Number(name) : this.#texts.intern(name.replace(/^:/, ""));
    // Only the arguments and results of clients are checked.
    const mustBeEdn = (type === "invoke" || type === "ok") && typeof process === "number";
    const { value, error } = this.#parseValue(rest, mustBeEdn);
    const functionName = f.startsWith("[") ? (nameOfVector([f]) ?? f) : f;
    const event = {
      index: Number.NaN,
      time: undefined,
      process,
      type: eventTypes.find((each) => each === type)!,
      f: this.#texts.intern(functionName),
      value,
    };
    this.#list.add(error === "" ? event : { ...event, error }, this.#lines.line);
  }

  /** The first form is the value, and the rest is the error. Invalid EDN stays text, unless `mustBeEdn`. */
  #parseValue(text: string, mustBeEdn: boolean): { readonly value: Json; readonly error: string } {
    if (text.trim() === "") return { value: null, error: "" };
    try {
      const { value, end } = parseFirstEdn(text, this.#texts);
      return { value, error: end === text.length ? "" : this.#texts.intern(text.slice(end).trim()) };
    } catch (error) {
      if (!(error instanceof EdnError)) throw error;
      if (!mustBeEdn) return { value: this.#texts.intern(text), error: "" };
      throw new InputError(
        `${this.#file}:${this.#lines.line}: the value ${text.slice(0, 60)} is not valid EDN: ${error.message}`,
        "is the log cut off or edited? leave this line out, or correct it",
      );
    }
  }
}

function messageOf(line: string): string {
  try {
    const { message } = parseExactJson(line) as { readonly message?: unknown };
    return typeof message === "string" ? message : "";
  } catch {
    return "";
  }
}
