import { ascii, closesCollection, isWhitespace, opensCollection } from "./characters.ts";
import { extentOf } from "./edn.ts";

/** A top-level form of a file, as text, with the line on which it begins. */
export interface TopForm {
  readonly text: string;
  readonly line: number;
}

/** In EDN, these begin a form that ends with a later bracket than the first: a discarded form, metadata. */
const prefixPattern = /^(?:#_|#?\^)/;
/** Characters that cannot end a form or a text, or hide such an end. */
const plainTextPattern = /[^"\\;()[\]{}]*/y;

/** The offset of the next character that is not `plainTextPattern`. */
function skipPlain(text: string, from: number): number {
  plainTextPattern.lastIndex = from;
  plainTextPattern.test(text);
  return plainTextPattern.lastIndex;
}

/** A form that has begun. It may span lines. */
interface OpenForm {
  readonly line: number;
  text: string;
  openBrackets: number;
  isInString: boolean;
}

/** How the file arranges its forms, as far as it has been read. */
type Arrangement =
  | { readonly kind: "unknown" | "sequence" | "closed list" }
  | { readonly kind: "open list"; readonly closingBracket: string };

/**
 * Splits text, line by line, into the maps of a history, which follow each other or are in one vector or
 * list. The text is EDN or JSON: the class knows just enough of both to find where a map ends.
 *
 * The scanner is between forms, in a form, or in a string within a form. A form ends when all its brackets
 * are closed. Brackets do not count in strings, in comments (`; ...`) and in character literals (`\}`). Two
 * prefixes of EDN need the parser: `^{:a 1} {:f :read}` is one form, and `#_{:f :read}` is none.
 */
export class TopForms {
  /** Undefined between forms. */
  #form: OpenForm | undefined;
  #arrangement: Arrangement = { kind: "unknown" };

  /** The length of the current form so far. */
  get pending(): number {
    return this.#form?.text.length ?? 0;
  }

  /** True if a map may come next. */
  get isBetweenForms(): boolean {
    return this.#form === undefined && this.#arrangement.kind !== "closed list";
  }

  /** Whether one vector or list holds all forms. */
  get isList(): boolean {
    return this.#arrangement.kind === "open list" || this.#arrangement.kind === "closed list";
  }

  /** What is still open at the end of the file, and the line where it began. */
  get unfinishedForm(): { readonly what: string; readonly line: number } | undefined {
    const form = this.#form;
    if (form !== undefined && extentOf(form.text) !== "nothing") {
      return { what: form.isInString ? "a string" : "a map", line: form.line };
    }
    return this.#arrangement.kind === "open list" ? { what: "the list of all events", line: 1 } : undefined;
  }

  /** Takes a line and emits the forms that end on it. Returns any error found between them. */
  line(text: string, number: number, take: (form: TopForm) => void): string | undefined {
    let offset = 0;
    // Each round either continues the open form, or looks for what comes after the last one.
    for (;;) {
      if (this.#form !== undefined) {
        const end = extendForm(this.#form, text, offset);
        if (end === "end of line") return undefined;
        this.#emitIfWhole(this.#form, take);
        offset = end;
        continue;
      }

      while (offset < text.length && isWhitespace(text.charCodeAt(offset))) offset++;
      if (offset === text.length || text[offset] === ";") return undefined;

      const character = text.charAt(offset);
      const problem = this.#updateArrangement(character);
      if (problem !== undefined) return problem;

      // A form's first character is left for `extendForm`. Any other one is a bracket of the surrounding
      // list.
      if (beginsForm(character)) this.#form = { line: number, text: "", openBrackets: 0, isInString: false };
      else offset++;
    }
  }

  /** All brackets of the form are closed. It stays open if they were only those of a prefix. */
  #emitIfWhole({ text, line }: OpenForm, take: (form: TopForm) => void): void {
    const extent = prefixPattern.test(text) ? extentOf(text) : "whole";
    if (extent === "part") return;

    this.#form = undefined;
    if (extent === "whole") take({ text, line });
  }

  /** Takes a character outside of all forms. Returns an error if it may not stand there. */
  #updateArrangement(character: string): string | undefined {
    const arrangement = this.#arrangement;
    if (arrangement.kind === "closed list")
      return `expected nothing after the list of all events, not '${character}'`;

    if (beginsForm(character)) {
      if (arrangement.kind === "unknown") this.#arrangement = { kind: "sequence" };
    } else if (arrangement.kind === "unknown" && "[(".includes(character)) {
      this.#arrangement = { kind: "open list", closingBracket: character === "[" ? "]" : ")" };
    } else if (arrangement.kind === "open list" && character === arrangement.closingBracket) {
      this.#arrangement = { kind: "closed list" };
    } else {
      return `expected a map, not '${character}'`;
    }
    return undefined;
  }
}

function beginsForm(character: string): boolean {
  return character === "{" || character === "#" || character === "^";
}

/**
 * Appends a line, from `start` on, to a form until all its brackets are closed. Returns the offset after the
 * last bracket. A comment is left out.
 */
function extendForm(form: OpenForm, line: string, start: number): number | "end of line" {
  let offset = start;
  while (offset < line.length) {
    offset = skipPlain(line, offset);
    const code = line.charCodeAt(offset);
    if (code === ascii.semicolon && !form.isInString) break;

    // A backslash hides the next character, both in a string and in a character literal.
    offset += code === ascii.backslash ? 2 : 1;
    if (code === ascii.quote) form.isInString = !form.isInString;
    if (form.isInString) continue;

    if (opensCollection(code)) form.openBrackets++;
    if (!closesCollection(code)) continue;

    // A stray closing bracket, as in `#tag]`, ends the form too. The parser then reports it.
    form.openBrackets = Math.max(0, form.openBrackets - 1);
    if (form.openBrackets === 0) {
      form.text += line.slice(start, offset);
      return offset;
    }
  }

  form.text += `${line.slice(start, offset)}\n`;
  return "end of line";
}
