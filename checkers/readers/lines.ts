import { isUtf8 } from "node:buffer";
import { InputError } from "../../model/errors.ts";
import { textBytesMax } from "./history-reader.ts";

const lineFeed = 10;

/**
 * Splits chunks of bytes into lines of text. Throws InputError for bytes that are not valid UTF-8, for NUL
 * bytes and for endless lines.
 */
export class Lines {
  readonly #file: string;
  readonly #decoder = new TextDecoder("utf-8", { fatal: true });
  /** The pieces of the line that has not ended yet. */
  #rest: string[] = [];
  #restLength: number = 0;
  #line: number = 0;

  constructor(file: string) {
    this.#file = file;
  }

  /** The number of the last line emitted, from 1. */
  get line(): number {
    return this.#line;
  }

  /** Calls `take` for each whole line, without its line feed. */
  write(chunk: Uint8Array, take: (line: string) => void): void {
    this.#split(this.#decode(chunk, true), take);
  }

  /** Emits a last line that has no line feed. */
  end(take: (line: string) => void): void {
    this.#split(this.#decode(new Uint8Array(0), false), take);
    if (this.#restLength > 0) this.#emit(this.#takeRest(""), take);
  }

  #split(text: string, take: (line: string) => void): void {
    let from = 0;
    for (let feed = text.indexOf("\n"); feed !== -1; feed = text.indexOf("\n", from)) {
      this.#emit(this.#takeRest(text.slice(from, feed)), take);
      from = feed + 1;
    }
    if (from === text.length) return;
    this.#rest.push(text.slice(from));
    this.#restLength += text.length - from;
    this.#refuseEndless(this.#restLength);
  }

  #emit(line: string, take: (line: string) => void): void {
    this.#refuseEndless(line.length);
    this.#line++;
    take(line.endsWith("\r") ? line.slice(0, -1) : line);
  }

  #takeRest(last: string): string {
    if (this.#restLength === 0) return last;
    const whole = this.#rest.join("") + last;
    this.#rest = [];
    this.#restLength = 0;
    return whole;
  }

  #refuseEndless(length: number): void {
    if (length <= textBytesMax) return;
    throw new InputError(
      `${this.#file}:${this.#line + 1}: the line is longer than ${textBytesMax} bytes; expected one event on each line`,
      "give a recorded history",
    );
  }

  #decode(chunk: Uint8Array, stream: boolean): string {
    if (chunk.includes(0)) throw this.#notText(chunk, "a NUL byte");
    try {
      return this.#decoder.decode(chunk, { stream });
    } catch {
      throw this.#notText(chunk, "bytes that are not UTF-8");
    }
  }

  /** The error for a chunk that is not text. It names the first line with a bad byte. */
  #notText(chunk: Uint8Array, what: string): InputError {
    let line = this.#line + 1;
    for (let from = 0; from <= chunk.length; line++) {
      const feed = chunk.indexOf(lineFeed, from);
      const end = feed === -1 ? chunk.length : feed;
      const bytes = chunk.subarray(from, end);
      if (feed === -1 || bytes.includes(0) || !isUtf8(bytes)) break;
      from = end + 1;
    }
    return new InputError(
      `${this.#file}:${line}: the line holds ${what}; expected a history as text in UTF-8`,
      "is the file damaged, or text of another encoding? copy it again, or convert it with iconv",
    );
  }
}
