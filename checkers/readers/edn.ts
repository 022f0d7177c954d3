import type { Json } from "../../model/index.ts";
import { ascii, isWhitespace } from "./characters.ts";
import { readNumber } from "./edn-numbers.ts";
import { StringPool } from "./texts.ts";

/** Text that is not valid EDN: the message says what was expected, and `at` is the offset in the text. */
export class EdnError extends Error {
  readonly at: number;
  constructor(message: string, at: number) {
    super(message);
    this.name = "EdnError";
    this.at = at;
  }
}

const depthMax = 200;
/** Stands for the code of the character after the last one. */
const endOfText = -1;

/**
 * Reads one EDN form (github.com/edn-format/edn), as Clojure's reader does, as JSON. Keywords become ":name"
 * as values and "name" as keys of maps; lists, vectors and sets become arrays (sets sorted by their text);
 * numbers that JavaScript cannot hold become text (see `readNumber`). Tags and metadata are left out. Forms
 * that Clojure prints but cannot read back (`#object[...]`, `#"regex"`, `#'var`) are accepted, too. Throws
 * EdnError for anything else and for text after the form.
 */
export function parseEdn(text: string, texts: StringPool = new StringPool()): Json {
  const parser = new Parser(text, texts);
  const value = parser.form(0);
  parser.skip();
  if (parser.at < text.length) throw new EdnError("expected nothing more", parser.at);
  return value;
}

/** The first form of the text, and the offset where it ends. */
export function parseFirstEdn(
  text: string,
  texts: StringPool = new StringPool(),
): { readonly value: Json; readonly end: number } {
  const parser = new Parser(text, texts);
  const value = parser.form(0);
  return { value, end: parser.at };
}

/**
 * Classifies a text that may be the beginning of a form: "nothing" but comments and discarded forms
 * (`#_{...}`), a "part" of a form whose other part must follow (`^{...}`), or a "whole" form, valid or not.
 */
export function extentOf(text: string): "nothing" | "part" | "whole" {
  const parser = new Parser(text, new StringPool());
  try {
    parser.skip();
    if (parser.at >= text.length) return "nothing";
    parser.form(0);
  } catch (error) {
    if (!(error instanceof EdnError)) throw error;
    return error.at >= text.length ? "part" : "whole";
  }
  return "whole";
}

const characters: { readonly [name: string]: string } = {
  newline: "\n",
  return: "\r",
  space: " ",
  tab: "\t",
  formfeed: "\f",
  backspace: "\b",
};
const escapes: { readonly [letter: string]: string } = {
  n: "\n",
  t: "\t",
  r: "\r",
  "\\": "\\",
  '"': '"',
  b: "\b",
  f: "\f",
};
const delimiter = /[\s,()[\]{}";\\^]/;
/** The same for ASCII, by code. */
const isDelimiter: Uint8Array = Uint8Array.from({ length: 128 }, (_, code) =>
  delimiter.test(String.fromCharCode(code)) ? 1 : 0,
);
/** Every integer of this many digits is exact as a number. */
const exactDigits = 15;

/**
 * A recursive descent parser. Each method begins at the first character of its form, and leaves `at` behind
 * the form. `depth` counts the enclosing forms, so that hostile input cannot overflow the stack.
 */
class Parser {
  readonly #text: string;
  readonly #texts: StringPool;
  /** The offset of the next character to read. */
  at: number = 0;

  constructor(text: string, texts: StringPool) {
    this.#text = text;
    this.#texts = texts;
  }

  /** Skips white space, commas, comments and discarded forms. Returns the code of the next character. */
  skip(depth: number = 0): number {
    const text = this.#text;
    while (this.at < text.length) {
      const c = text.charCodeAt(this.at);
      if (isWhitespace(c)) this.at++;
      else if (c === ascii.semicolon) this.#skipLine();
      else if (c === ascii.hash && text.charCodeAt(this.at + 1) === ascii.underscore) {
        this.at += 2;
        this.form(depth + 1);
      } else return c;
    }
    return endOfText;
  }

  form(depth: number): Json {
    if (depth > depthMax) throw new EdnError(`expected at most ${depthMax} forms inside each other`, this.at);
    const code = this.skip(depth);
    if (code === endOfText) throw new EdnError("expected a form, the text ends", this.at);
    if (code === ascii.colon) return this.#keyword(this.at);
    const integer = this.#smallInteger();
    if (integer !== undefined) return integer;
    const c = String.fromCharCode(code);
    if (c === "{") return this.#map(depth);
    if (c === "[") return this.#sequence("]", depth);
    if (c === "(") return this.#sequence(")", depth);
    if (c === '"') return this.#string();
    if (c === "\\") return this.#character();
    if (c === "#") return this.#dispatch(depth);
    if (c === "^") return this.#withoutMetadata(depth);
    if (this.#isDelimiterAt(this.at)) throw new EdnError(`expected a form, not '${c}'`, this.at);
    return this.#atom();
  }

  #skipLine(): void {
    const feed = this.#text.indexOf("\n", this.at);
    this.at = feed === -1 ? this.#text.length : feed + 1;
  }

  #sequence(close: string, depth: number): Json[] {
    this.at++;
    const items: Json[] = [];
    while (this.skip(depth) !== close.charCodeAt(0)) items.push(this.form(depth + 1));
    this.at++;
    // An array that grew has room for 16 more items, and a history has millions of short ones.
    return items.slice();
  }

  #withoutMetadata(depth: number): Json {
    this.at++;
    this.form(depth + 1);
    return this.form(depth + 1);
  }

  /** Keys without a namespace get the given one. */
  #map(depth: number, namespace?: string): Json {
    const map: { [key: string]: Json } = {};
    this.at++;
    for (let next = this.skip(depth); next !== ascii.closeBrace; next = this.skip(depth)) {
      const from = this.at;
      const key = next === ascii.colon ? qualified(this.#keyword(from + 1), namespace) : this.form(depth + 1);
      if (this.skip(depth) === ascii.closeBrace)
        throw new EdnError("expected a value for the last key of the map", this.at);
      const name = typeof key === "string" ? key : JSON.stringify(key);
      const value = this.form(depth + 1);
      if (Object.hasOwn(map, name))
        throw new EdnError(`expected each key of the map once, not ${name} twice`, from);
      // An assignment to "__proto__" would change the map's prototype.
      if (name !== "__proto__") map[name] = value;
      else Object.defineProperty(map, name, { value, enumerable: true, writable: true, configurable: true });
    }
    this.at++;
    return map;
  }

  /** What follows a #. */
  #dispatch(depth: number): Json {
    const next = this.#text[++this.at];
    if (next === "{") return this.#set(depth);
    if (next === "#") return this.#symbolicValue();
    if (next === ":") return this.#namespacedMap(depth);
    if (next === '"') return this.#pattern();
    if (next === "<") return this.#unreadable();
    if (next === "^") return this.#withoutMetadata(depth);
    const tag = this.#token();
    if (tag === "") throw new EdnError("expected a tag after #", this.at);
    // #'name is a variable. Any other tag is dropped from the form that follows it.
    return tag.startsWith("'") ? tag.slice(1) : this.form(depth + 1);
  }

  #set(depth: number): Json[] {
    const items = this.#sequence("}", depth);
    const byText = items.map((item) => ({ item, text: JSON.stringify(item) }));
    const sorted = byText.sort((a, b) => (a.text < b.text ? -1 : 1)).map(({ item }) => item);
    sets.add(sorted);
    return sorted;
  }

  /** ##Inf, ##-Inf or ##NaN, as text. */
  #symbolicValue(): string {
    this.at++;
    const name = this.#token();
    const value = { Inf: "Infinity", "-Inf": "-Infinity", NaN: "NaN" }[name];
    if (value === undefined) throw new EdnError(`expected ##Inf, ##-Inf or ##NaN, not ##${name}`, this.at);
    return value;
  }

  /** #:name{...} */
  #namespacedMap(depth: number): Json {
    const namespace = this.#token().slice(1);
    this.skip(depth);
    if (this.#text[this.at] !== "{") throw new EdnError(`expected a map after #:${namespace}`, this.at);
    return this.#map(depth, namespace);
  }

  /** #"a\d", with its backslashes. */
  #pattern(): string {
    const from = ++this.at;
    while (this.at < this.#text.length && this.#text[this.at] !== '"')
      this.at += this.#text[this.at] === "\\" ? 2 : 1;
    if (this.at >= this.#text.length)
      throw new EdnError("expected the end of the pattern that begins here", this.#text.length);
    return this.#texts.intern(this.#text.slice(from, this.at++));
  }

  /** #<Thing thing@1f>, as Clojure printed objects before release 1.7. */
  #unreadable(): string {
    const end = this.#text.indexOf(">", this.at);
    if (end === -1) throw new EdnError("expected > after #<", this.at);
    const text = this.#text.slice(this.at, end + 1);
    this.at = end + 1;
    return this.#texts.intern(text);
  }

  #string(): string {
    const from = ++this.at;
    let text = "";
    let plain = from;
    for (;;) {
      const c = this.#text[this.at];
      if (c === undefined) throw new EdnError("expected the end of the text that begins here", from - 1);
      if (c === '"') break;
      if (c !== "\\") {
        this.at++;
        continue;
      }
      text += this.#text.slice(plain, this.at) + this.#escape();
      plain = this.at;
    }
    text += this.#text.slice(plain, this.at++);
    return this.#texts.intern(text);
  }

  #escape(): string {
    const letter = this.#text[this.at + 1] ?? "";
    if (letter === "u") {
      const hex = this.#text.slice(this.at + 2, this.at + 6);
      if (!/^[0-9a-fA-F]{4}$/.test(hex))
        throw new EdnError("expected four hexadecimal digits after \\u", this.at);
      this.at += 6;
      return String.fromCharCode(Number.parseInt(hex, 16));
    }
    // From \0 to \377.
    const octal = /^[0-3]?[0-7]{1,2}/.exec(this.#text.slice(this.at + 1, this.at + 4))?.[0];
    if (octal !== undefined) {
      this.at += 1 + octal.length;
      return String.fromCharCode(Number.parseInt(octal, 8));
    }
    const escaped = escapes[letter];
    if (escaped === undefined)
      throw new EdnError(`expected an escape such as \\n or \\", not \\${letter}`, this.at);
    this.at += 2;
    return escaped;
  }

  /** \a, \u0061, \o141 or \newline. The first character may be a delimiter, as in \(. */
  #character(): string {
    const from = this.at++;
    const first = this.#text[this.at++] ?? "";
    const name = first + (delimiter.test(first) ? "" : this.#token());
    if (name.length === 1) return name;
    if (/^u[0-9a-fA-F]{4}$/.test(name)) return String.fromCharCode(Number.parseInt(name.slice(1), 16));
    if (/^o[0-3]?[0-7]{1,2}$/.test(name)) return String.fromCharCode(Number.parseInt(name.slice(1), 8));
    const character = characters[name];
    if (character === undefined) throw new EdnError(`expected a character, not \\${name}`, from);
    return character;
  }

  #token(): string {
    const from = this.at;
    this.#skipToken();
    return this.#text.slice(from, this.at);
  }

  /** Returns where the token ends. */
  #skipToken(): number {
    let at = this.at;
    while (at < this.#text.length && !this.#isDelimiterAt(at)) at++;
    return (this.at = at);
  }

  /** Reads a keyword, and returns its text from that offset: with or without its colon. */
  #keyword(from: number): string {
    const colonAt = this.at++;
    if (this.#skipToken() === colonAt + 1) throw new EdnError("expected a name after :", colonAt);
    return this.#texts.internSlice(this.#text, from, this.at);
  }

  #isDelimiterAt(at: number): boolean {
    const code = this.#text.charCodeAt(at);
    return code < 128 ? isDelimiter[code] === 1 : delimiter.test(this.#text[at] as string);
  }

  /** Reads a short integer, the most frequent form; undefined if something else comes next. */
  #smallInteger(): number | undefined {
    const text = this.#text;
    let at = this.at;
    const isNegative = text.charCodeAt(at) === ascii.minus;
    if (isNegative) at++;
    const from = at;
    let value = 0;
    for (; at < text.length; at++) {
      const digit = text.charCodeAt(at) - ascii.zero;
      if (digit < 0 || digit > 9) break;
      value = 10 * value + digit;
    }
    if (at === from || at - from > exactDigits) return undefined;
    // A leading zero introduces octal digits.
    if (text.charCodeAt(from) === ascii.zero && at - from > 1) return undefined;
    if (at < text.length && !this.#isDelimiterAt(at)) return undefined;
    this.at = at;
    return isNegative ? -value : value;
  }

  #atom(): Json {
    const from = this.at;
    const token = this.#token();
    // Programs in other languages print null.
    if (token === "nil" || token === "null") return null;
    if (token === "true") return true;
    if (token === "false") return false;
    if (!/^[+-]?\d/.test(token)) return this.#texts.intern(token);
    const value = readNumber(token);
    if (value === undefined) throw new EdnError(`expected a number, not ${token.slice(0, 40)}`, from);
    return value;
  }
}

/** A key with the namespace of its map; `_/name` says that it has none. */
function qualified(name: string, namespace: string | undefined): string {
  if (namespace === undefined) return name;
  if (name.startsWith("_/")) return name.slice(2);
  return name.includes("/") ? name : `${namespace}/${name}`;
}

const sets = new WeakSet<object>();

/** True for an array that the text wrote as a set. */
export function wasSet(value: Json): boolean {
  return Array.isArray(value) && sets.has(value);
}
