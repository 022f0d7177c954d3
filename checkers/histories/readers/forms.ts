import { InputError } from "../../../model/errors.ts";
import { ascii, closesCollection, isWhitespace, opensCollection } from "./characters.ts";
import { extentOf } from "./edn.ts";
import { textBytesMax } from "./history-reader.ts";
import { requireText } from "./lines.ts";

/** Receives the maps of a file. */
export interface FormReceiver {
  /** Gets the bytes in which `tryRead` will look. */
  load?(bytes: Uint8Array): void;
  /** May read the form that begins at `from` by itself. It then says where that ends. */
  tryRead?(from: number, line: number): { readonly end: number; readonly lineFeeds: number } | undefined;
  /** Gets any other form as text, with the line on which it begins. */
  take(text: string, line: number): void;
  /** The error for something else than a form, or for an endless one. */
  refuse(line: number, problem: { readonly unexpected: string } | "too long"): InputError;
}

/** In EDN, these begin a form that ends with a later bracket than the first: a discarded form, metadata. */
const prefixPattern = /^(?:#_|#?\^)/;
const byteOrderMark = 0xefbbbf;

/** A form that has begun. It may span lines and chunks. */
interface OpenForm {
  readonly line: number;
  text: string;
  openBrackets: number;
  isInString: boolean;
  isEscaped: boolean;
}

/**
 * Splits chunks of bytes into the maps of a history, which follow each other or are in one vector or list.
 * Lines are only counted. The text is EDN or JSON: the class knows just enough of both to find where a map ends.
 *
 * A form ends when all its brackets are closed. Brackets do not count in strings, in comments (`; ...`) and in
 * character literals (`\}`). Two prefixes of EDN need the parser: `^{:a 1} {:f :read}` is one form, and
 * `#_{:f :read}` is none.
 */
export class TopForms {
  /** The number of the line that has begun last, from 1. */
  line = 1;
  readonly #file: string;
  readonly #receiver: FormReceiver;
  /** Undefined between forms. */
  #form: OpenForm | undefined;
  #isInComment = false;
  /** How the file arranges its forms, as far as it has been read. An open list is its closing bracket. */
  #arrangement: "unknown" | "sequence" | "]" | ")" | "closed list" = "unknown";
  /** The end of the last chunk, if the next one may continue its character or its line break. */
  #rest: Uint8Array = new Uint8Array();

  constructor(file: string, receiver: FormReceiver) {
    this.#file = file;
    this.#receiver = receiver;
  }

  /** Whether one vector or list holds all forms. */
  get isList(): boolean {
    return this.#arrangement !== "unknown" && this.#arrangement !== "sequence";
  }

  write(chunk: Uint8Array): void {
    const bytes = this.#rest.length === 0 ? chunk : Buffer.concat([this.#rest, chunk]);
    // A character of several bytes begins with one from 0xc0 on, and has up to three more.
    let end = bytes.length - 1;
    while (end > bytes.length - 4 && bytes[end]! >> 6 === 2) end--;
    if (!(bytes[end]! >= 0xc0 || bytes[end] === ascii.carriageReturn)) end = bytes.length;
    this.#rest = new Uint8Array(bytes.subarray(end));
    this.#read(Buffer.from(bytes.buffer, bytes.byteOffset, end));
  }

  /** Returns what is still open at the end of the file, and the line where it began. */
  end(): { readonly what: string; readonly line: number } | undefined {
    this.#read(Buffer.from(this.#rest));
    const form = this.#form;
    if (form !== undefined && extentOf(form.text) !== "nothing")
      return { what: form.isInString ? "a string" : "a map", line: form.line };
    const isOpenList = this.isList && this.#arrangement !== "closed list";
    return isOpenList ? { what: "the list of all events", line: 1 } : undefined;
  }

  #read(bytes: Buffer): void {
    requireText(bytes, this.#file, this.line);
    this.#receiver.load?.(bytes);
    const hasMark =
      this.#arrangement === "unknown" && bytes.length >= 3 && bytes.readUIntBE(0, 3) === byteOrderMark;
    for (let at = hasMark ? 3 : 0; at < bytes.length;) {
      const byte = bytes[at]!;
      if (this.#form !== undefined) at = this.#extend(this.#form, bytes, at);
      else if (this.#endsLine(bytes, at) || this.#isInComment || isWhitespace(byte)) at++;
      else if (byte === ascii.semicolon) this.#isInComment = true;
      else at = this.#begin(bytes, at);
    }
  }

  /** Counts the line, and ends its comment. A lone CR counts too, or a comment would swallow all that follows. */
  #endsLine(bytes: Buffer, at: number): boolean {
    const byte = bytes[at];
    if (byte !== ascii.lineFeed && (byte !== ascii.carriageReturn || bytes[at + 1] === ascii.lineFeed))
      return false;
    this.line++;
    this.#isInComment = false;
    return true;
  }

  /** Takes a byte outside of all forms: the first of one, or a bracket of the list. Returns where to continue. */
  #begin(bytes: Buffer, at: number): number {
    const byte = bytes[at];
    const arrangement = this.#arrangement;
    if (
      arrangement !== "closed list" &&
      (byte === ascii.openBrace || byte === ascii.hash || byte === ascii.caret)
    ) {
      if (arrangement === "unknown") this.#arrangement = "sequence";
      const read = this.#receiver.tryRead?.(at, this.line);
      if (read !== undefined) this.line += read.lineFeeds;
      else this.#form = { line: this.line, text: "", openBrackets: 0, isInString: false, isEscaped: false };
      return read?.end ?? at;
    }

    const character = bytes.toString("utf8", at, at + 4).charAt(0);
    if (arrangement === "unknown" && "[(".includes(character))
      this.#arrangement = character === "[" ? "]" : ")";
    else if (arrangement === character) this.#arrangement = "closed list";
    else {
      const expected = arrangement === "closed list" ? "nothing after the list of all events" : "a map";
      throw this.#receiver.refuse(this.line, { unexpected: `expected ${expected}, not '${character}'` });
    }
    return at + 1;
  }

  /** Appends bytes to the form until all its brackets are closed. Returns the offset after them. */
  #extend(form: OpenForm, bytes: Buffer, from: number): number {
    let at = from;
    let isClosed = false;
    for (; at < bytes.length && !isClosed; at++) {
      const byte = bytes[at]!;
      // A backslash hides the next character, both in a string and in a character literal.
      if (this.#endsLine(bytes, at) || this.#isInComment || form.isEscaped) form.isEscaped = false;
      else if (byte === ascii.backslash) form.isEscaped = true;
      else if (byte === ascii.quote) form.isInString = !form.isInString;
      else if (form.isInString) continue;
      else if (byte === ascii.semicolon) this.#isInComment = true;
      else if (opensCollection(byte)) form.openBrackets++;
      // A stray closing bracket, as in `#tag]`, ends the form too. The parser then reports it.
      else if (closesCollection(byte))
        isClosed = (form.openBrackets = Math.max(0, form.openBrackets - 1)) === 0;
    }
    form.text += bytes.toString("utf8", from, at).replaceAll(/\r\n?/g, "\n");
    if (form.text.length > textBytesMax) throw this.#receiver.refuse(this.line, "too long");
    if (isClosed) this.#emitIfWhole(form);
    return at;
  }

  /** All brackets of the form are closed. It stays open if they were only those of a prefix. */
  #emitIfWhole({ text, line }: OpenForm): void {
    const extent = prefixPattern.test(text) ? extentOf(text) : "whole";
    if (extent === "part") return;

    this.#form = undefined;
    if (extent === "whole") this.#receiver.take(text, line);
  }
}
