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

/**
 * Splits text, line by line, into the maps of a history, which follow each other or are in one vector or list. The text is
 * EDN or JSON: the class knows just enough of both to find where a map ends.
 */
export class TopForms {
  #form: string = "";
  #depth: number = 0;
  #inString: boolean = false;
  #startLine: number = 0;
  /** The bracket that closes the vector or list around all forms; "closed" after it. */
  #around: string | undefined;
  #formSeen: boolean = false;

  /** The characters of the current form. */
  get pending(): number {
    return this.#form.length;
  }

  /** Whether one vector or list holds all forms. */
  get isList(): boolean {
    return this.#around !== undefined;
  }

  /** What is still open at the end of the file, and the line where it began. */
  get unfinished(): { readonly what: string; readonly line: number } | undefined {
    if (this.#form.length > 0 && extentOf(this.#form) !== "nothing")
      return { what: this.#inString ? "a text" : "a map", line: this.#startLine };
    return this.#around === "]" || this.#around === ")"
      ? { what: "the list of all events", line: 1 }
      : undefined;
  }

  /** Takes a line and emits the forms that end on it. Returns any error found between them. */
  line(text: string, number: number, take: (form: TopForm) => void): string | undefined {
    let from = this.#form.length > 0 ? 0 : -1;
    for (let at = 0; at < text.length; at++) {
      if (from !== -1) {
        plain.lastIndex = at;
        plain.test(text);
        at = plain.lastIndex;
      }
      const c = text.charCodeAt(at);
      if (this.#inString) {
        if (c === 92) at++;
        else if (c === 34) this.#inString = false;
        continue;
      }
      if (c === 59) {
        // A comment inside a form is left out of its text.
        if (from !== -1) this.#keep(text.slice(from, at));
        if (from !== -1) this.#keep("\n");
        return undefined;
      }
      if (from === -1) {
        if (c === 32 || (c >= 9 && c <= 13) || c === 44) continue;
        const problem = this.#outside(text[at] as string);
        if (problem !== undefined) return problem;
        if (c !== 123 && c !== 35 && c !== 94) continue;
        from = at;
        this.#startLine = number;
        this.#formSeen = true;
      }
      if (c === 34) this.#inString = true;
      else if (c === 92) at++;
      else if (c === 123 || c === 91 || c === 40) this.#depth++;
      else if (c === 125 || c === 93 || c === 41) {
        if (--this.#depth > 0) continue;
        this.#depth = 0;
        this.#keep(text.slice(from, at + 1));
        from = this.#give(take) ? -1 : at + 1;
      }
    }
    if (from !== -1) this.#keep(`${text.slice(from)}\n`);
    return undefined;
  }

  /** Emits the form that has ended. Returns false if only its first part has ended. */
  #give(take: (form: TopForm) => void): boolean {
    const text = this.#form;
    const extent = prefixed.test(text) ? extentOf(text) : "whole";
    if (extent === "part") return false;
    this.#form = "";
    if (extent === "whole") take({ text, line: this.#startLine });
    return true;
  }

  #keep(text: string): void {
    this.#form += text;
  }

  #outside(c: string): string | undefined {
    if (this.#around === "closed") return `expected nothing after the list of all events, not '${c}'`;
    if (c === "{" || c === "#" || c === "^") return undefined;
    if ((c === "[" || c === "(") && this.#around === undefined && !this.#formSeen) {
      this.#around = c === "[" ? "]" : ")";
      return undefined;
    }
    if (c === this.#around) {
      this.#around = "closed";
      return undefined;
    }
    return `expected a map, not '${c}'`;
  }
}
