import { ascii, closesCollection, isWhitespace, opensCollection } from "./characters.ts";
import { extentOf } from "./edn.ts";

/** A top-level form of a file, as text, with the line on which it begins. */
export interface TopForm {
  readonly text: string;
  readonly line: number;
}

/** In EDN, these begin a form that ends with a later bracket than the first: a discarded form, metadata. */
const prefixed = /^(?:#_|#?\^)/;
/** Characters that cannot end a form or a text, or hide such an end. */
const plain = /[^"\\;()[\]{}]*/y;

/** The offset of the next character that is not `plain`. */
function skipPlain(text: string, from: number): number {
  plain.lastIndex = from;
  plain.test(text);
  return plain.lastIndex;
}

/**
 * Splits text, line by line, into the maps of a history, which follow each other or are in one vector or
 * list. The text is EDN or JSON: the class knows just enough of both to find where a map ends.
 *
 * The scanner is between forms, in a form, or in a string within a form. A form ends when all its brackets
 * are closed. Brackets do not count in strings, in comments (`; ...`) and in character literals (`\}`). Two
 * prefixes of EDN need the parser: `^{:a 1} {:f :read}` is one form, and `#_{:f :read}` is none.
 */
export class TopForms {
  /** The text of the current form so far, which may span lines. */
  #form: string = "";
  /** The number of its brackets that are open. */
  #depth: number = 0;
  #inString: boolean = false;
  #startLine: number = 0;
  /** The bracket that closes the vector or list around all forms; "closed" after it. */
  #outerBracket: string | undefined;
  #formSeen: boolean = false;

  /** The length of the current form so far. */
  get pending(): number {
    return this.#form.length;
  }

  /** Whether one vector or list holds all forms. */
  get isList(): boolean {
    return this.#outerBracket !== undefined;
  }

  /** What is still open at the end of the file, and the line where it began. */
  get unfinished(): { readonly what: string; readonly line: number } | undefined {
    if (this.#form.length > 0 && extentOf(this.#form) !== "nothing")
      return { what: this.#inString ? "a text" : "a map", line: this.#startLine };
    return this.#outerBracket === "]" || this.#outerBracket === ")"
      ? { what: "the list of all events", line: 1 }
      : undefined;
  }

  /** Takes a line and emits the forms that end on it. Returns any error found between them. */
  line(text: string, number: number, take: (form: TopForm) => void): string | undefined {
    let isInForm = this.#form.length > 0;
    // Where the part of the form begins that is not in `#form` yet.
    let from = 0;
    for (let at = 0; at < text.length; at++) {
      if (isInForm) at = skipPlain(text, at);
      const c = text.charCodeAt(at);
      if (this.#inString) {
        if (c === ascii.backslash) at++;
        else if (c === ascii.quote) this.#inString = false;
        continue;
      }
      if (c === ascii.semicolon) {
        // A comment inside a form is left out of its text.
        if (isInForm) this.#append(`${text.slice(from, at)}\n`);
        return undefined;
      }
      if (!isInForm) {
        if (isWhitespace(c)) continue;
        const problem = this.#takeBetweenForms(text[at] as string);
        if (problem !== undefined) return problem;
        const beginsForm = c === ascii.openBrace || c === ascii.hash || c === ascii.caret;
        if (!beginsForm) continue;
        isInForm = true;
        from = at;
        this.#startLine = number;
        this.#formSeen = true;
      }

      if (c === ascii.quote) this.#inString = true;
      else if (c === ascii.backslash) at++;
      else if (opensCollection(c)) this.#depth++;
      else if (closesCollection(c)) {
        this.#depth = Math.max(0, this.#depth - 1);
        if (this.#depth > 0) continue;
        this.#append(text.slice(from, at + 1));
        const hasEnded = this.#emit(take);
        isInForm = !hasEnded;
        from = at + 1;
      }
    }
    if (isInForm) this.#append(`${text.slice(from)}\n`);
    return undefined;
  }

  /** Emits the form that has ended. Returns false if only its first part has ended. */
  #emit(take: (form: TopForm) => void): boolean {
    const text = this.#form;
    const extent = prefixed.test(text) ? extentOf(text) : "whole";
    if (extent === "part") return false;
    this.#form = "";
    if (extent === "whole") take({ text, line: this.#startLine });
    return true;
  }

  #append(text: string): void {
    this.#form += text;
  }

  /** Tracks the brackets of the outer list. Returns an error if the character may not stand between forms. */
  #takeBetweenForms(c: string): string | undefined {
    if (this.#outerBracket === "closed") return `expected nothing after the list of all events, not '${c}'`;
    if (c === "{" || c === "#" || c === "^") return undefined;
    if ((c === "[" || c === "(") && this.#outerBracket === undefined && !this.#formSeen) {
      this.#outerBracket = c === "[" ? "]" : ")";
      return undefined;
    }
    if (c === this.#outerBracket) {
      this.#outerBracket = "closed";
      return undefined;
    }
    return `expected a map, not '${c}'`;
  }
}
