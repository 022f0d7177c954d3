import { isUtf8 } from "node:buffer";
import { InputError } from "../../../model/errors.ts";
import { LineSplitter } from "../../../model/history/index.ts";
import { textBytesMax } from "./history-reader.ts";

const lineFeed = 10;
const byteOrderMark = "\uFEFF";

type Recognise = (bytes: Uint8Array, from: number) => number;

/**
 * Splits chunks of bytes into lines of text, and passes each to `take`. Throws InputError for bytes that are
 * not valid UTF-8, for NUL bytes and for endless lines.
 *
 * `recognise` may read a line from its bytes instead. It returns the line's end, or -1 to leave it to `take`.
 */
export class Lines {
  readonly #file: string;
  readonly #take: (line: string) => void;
  readonly #recognise: Recognise | undefined;
  readonly #splitter = new LineSplitter(textBytesMax, {
    lines: (bytes) => this.#read(bytes),
    tooLong: () => this.#refuseEndless(),
  });
  #line: number = 0;

  constructor(file: string, take: (line: string) => void, recognise?: Recognise) {
    this.#file = file;
    this.#recognise = recognise;
    this.#take = take;
  }

  /** The number of the last line emitted, from 1. */
  get line(): number {
    return this.#line;
  }

  write(chunk: Uint8Array): void {
    this.#splitter.write(chunk);
  }

  /** Emits a last line that has no line feed. Returns false if there is none. */
  end(): boolean {
    const rest = this.#splitter.takeRest();
    if (rest.length > 0) this.#read(rest);
    return rest.length > 0;
  }

  #read(chunk: Uint8Array): void {
    const bytes = Buffer.from(chunk.buffer, chunk.byteOffset, chunk.length);
    if (!isText(bytes)) throw this.#notText(bytes);
    // At `from === bytes.length` there is one more line, an empty one.
    for (let from = 0; from <= bytes.length;) {
      const end = this.#recognise?.(bytes, from) ?? -1;
      if (end !== -1) this.#line++;
      from = (end === -1 ? this.#decodeLine(bytes, from) : end) + 1;
    }
  }

  /** Returns the line's end. */
  #decodeLine(bytes: Buffer, from: number): number {
    const feed = bytes.indexOf(lineFeed, from);
    const end = feed === -1 ? bytes.length : feed;
    const decoded = bytes.toString("utf8", from, end);
    const text = this.#line === 0 && decoded.startsWith(byteOrderMark) ? decoded.slice(1) : decoded;
    // A lone CR ends a line too. Otherwise a comment, or a line of a log, would swallow all that follows.
    for (const line of text.includes("\r") ? text.replace(/\r$/, "").split("\r") : [text]) {
      if (line.length > textBytesMax) this.#refuseEndless();
      this.#line++;
      this.#take(line);
    }
    return end;
  }

  #refuseEndless(): never {
    throw new InputError(
      `${this.#file}:${this.#line + 1}: the line is longer than ${textBytesMax} bytes; expected one event on each line`,
      "give a recorded history",
    );
  }

  /** The error for lines that are not text. It names the first with a bad byte. */
  #notText(bytes: Uint8Array): InputError {
    let line = this.#line + 1;
    let rest = bytes;
    for (
      let end = rest.indexOf(lineFeed);
      end !== -1 && isText(rest.subarray(0, end));
      end = rest.indexOf(lineFeed)
    ) {
      line++;
      rest = rest.subarray(end + 1);
    }
    const what = rest.includes(0) ? "a NUL byte" : "bytes that are not UTF-8";
    return new InputError(
      `${this.#file}:${line}: the line holds ${what}; expected a history as text in UTF-8`,
      "is the file damaged, or text of another encoding? copy it again, or convert it with iconv",
    );
  }
}

function isText(bytes: Uint8Array): boolean {
  return !bytes.includes(0) && isUtf8(bytes);
}
