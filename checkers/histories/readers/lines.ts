import { isUtf8 } from "node:buffer";
import { InputError } from "../../../model/errors.ts";
import { LineSplitter } from "../../../model/history/index.ts";
import { textBytesMax } from "./history-reader.ts";

/** A lone CR ends a line too. Otherwise a line of a log would swallow all that follows. */
const lineBreak = /\r\n?|\n/;
const byteOrderMark = "\uFEFF";

/**
 * Splits chunks of bytes into lines of text, and passes each to `take`. Throws InputError for bytes that are
 * not valid UTF-8, for NUL bytes and for endless lines.
 */
export class Lines {
  readonly #file: string;
  readonly #take: (line: string) => void;
  readonly #splitter = new LineSplitter(textBytesMax, {
    lines: (bytes) => this.#read(bytes),
    tooLong: () => this.#refuseEndless(),
  });
  #line: number = 0;

  constructor(file: string, take: (line: string) => void) {
    this.#file = file;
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
    requireText(bytes, this.#file, this.#line + 1);
    const decoded = bytes.toString();
    const text = this.#line === 0 && decoded.startsWith(byteOrderMark) ? decoded.slice(1) : decoded;
    for (const line of text.replace(/\r$/, "").split(lineBreak)) {
      if (line.length > textBytesMax) this.#refuseEndless();
      this.#line++;
      this.#take(line);
    }
  }

  #refuseEndless(): never {
    throw new InputError(
      `${this.#file}:${this.#line + 1}: the line is longer than ${textBytesMax} bytes; expected one event on each line`,
      "give a recorded history",
    );
  }
}

/** Throws InputError for NUL bytes and invalid UTF-8. It names the first line with a bad byte. */
export function requireText(bytes: Buffer, file: string, firstLine: number): void {
  if (isText(bytes)) return;
  const lines = bytes.toString("latin1").split(lineBreak);
  const bad = lines.findIndex((each) => !isText(Buffer.from(each, "latin1")));
  const line = firstLine + bad;
  const what = lines[bad]!.includes("\0") ? "a NUL byte" : "bytes that are not UTF-8";
  throw new InputError(
    `${file}:${line}: the line holds ${what}; expected a history as text in UTF-8`,
    "is the file damaged, or text of another encoding? copy it again, or convert it with iconv",
  );
}

function isText(bytes: Buffer): boolean {
  return !bytes.includes(0) && isUtf8(bytes);
}
