import { nestingMax } from "../../../model/history/index.ts";
import type { Json } from "../../../model/index.ts";
import { ascii, isWhitespace } from "./characters.ts";
import { EdnError, EdnScanner, endOfText } from "./edn-scanner.ts";
import { StringPool } from "./texts.ts";

export { EdnError };

/**
 * Reads one EDN form (github.com/edn-format/edn), as Clojure's reader does, as JSON. Keywords become ":name"
 * as values and "name" as keys of maps; lists, vectors and sets become arrays (sets sorted by their text);
 * numbers that JavaScript cannot hold become text (see `readNumber`). Tags and metadata are left out. Forms
 * that Clojure prints but cannot read back (`#object[...]`, `#"regex"`, `#'var`) are accepted, too. Throws
 * EdnError for anything else and for text after the form.
 */
export function parseEdn(text: string, texts: StringPool = new StringPool()): Json {
  const parser = new Parser(text, texts);
  const value = parser.readForm();
  parser.skipBlanks();
  if (parser.offset < text.length) throw new EdnError("expected nothing more", parser.offset);
  return value;
}

/** The first form of the text, and the offset where it ends. */
export function parseFirstEdn(
  text: string,
  texts: StringPool = new StringPool(),
): { readonly value: Json; readonly end: number } {
  const parser = new Parser(text, texts);
  const value = parser.readForm();
  return { value, end: parser.offset };
}

/**
 * Classifies a text that may be the beginning of a form: "nothing" but comments and discarded forms
 * (`#_{...}`), a "part" of a form whose other part must follow (`^{...}`), or a "whole" form, valid or not.
 */
export function extentOf(text: string): "nothing" | "part" | "whole" {
  const parser = new Parser(text, new StringPool());
  try {
    parser.skipBlanks();
    if (parser.offset >= text.length) return "nothing";
    parser.readForm();
  } catch (error) {
    if (!(error instanceof EdnError)) throw error;
    // An error at the very end means that the text ran out, so more text may complete the form.
    return error.offset >= text.length ? "part" : "whole";
  }
  return "whole";
}

const symbolicValues: { readonly [name: string]: string } = {
  Inf: "Infinity",
  "-Inf": "-Infinity",
  NaN: "NaN",
};

/** A recursive descent parser for the forms that contain others. The scanner reads the rest. */
class Parser {
  readonly #scanner: EdnScanner;
  /** The number of enclosing forms. It is limited, so that hostile input cannot overflow the stack. */
  #depth = 0;
  /** Where the innermost open map, vector, list or set begins. */
  #openedAt: number | undefined;

  constructor(text: string, texts: StringPool) {
    this.#scanner = new EdnScanner(text, texts);
  }

  get offset(): number {
    return this.#scanner.offset;
  }

  /** Skips white space, commas, comments and discarded forms. Returns the code of the next character. */
  skipBlanks(): number {
    const scanner = this.#scanner;
    for (;;) {
      const { code } = scanner;
      if (isWhitespace(code)) scanner.offset++;
      else if (code === ascii.semicolon) scanner.skipLine();
      else if (code === ascii.hash && scanner.accept("#_")) this.#readInnerForm();
      else return code;
    }
  }

  readForm(): Json {
    const scanner = this.#scanner;
    const code = this.skipBlanks();
    switch (code) {
      case endOfText:
        throw this.#error("expected a form, the text ends");
      case ascii.colon:
        return scanner.readKeyword("with colon");
      case ascii.openBrace:
        return this.#readMap();
      case ascii.openBracket:
        return this.#readSequence(ascii.closeBracket);
      case ascii.openParenthesis:
        return this.#readSequence(ascii.closeParenthesis);
      case ascii.quote:
        return scanner.readString();
      case ascii.backslash:
        return scanner.readCharacter();
      case ascii.hash:
        return this.#readHashForm();
      case ascii.caret:
        return this.#readFormWithMetadata();
      default:
        if (scanner.isAtDelimiter) throw this.#strayBracketError(String.fromCharCode(code));
        return scanner.tryReadSmallInteger() ?? scanner.readAtom();
    }
  }

  /**
   * Every recursion into `readForm` goes through here, including that of `skipBlanks` for a discarded form.
   */
  #readInnerForm(): Json {
    if (this.#depth === nestingMax)
      throw this.#error(`expected at most ${nestingMax} forms inside each other`);
    this.#depth++;
    const form = this.readForm();
    this.#depth--;
    return form;
  }

  /** Keys without a namespace get the given one. */
  #readMap(namespace?: string): Json {
    const map: { [key: string]: Json } = {};
    const outer = this.#open();

    while (this.skipBlanks() !== ascii.closeBrace) {
      const keyOffset = this.offset;
      const key = this.#readKey(namespace);
      if (this.skipBlanks() === ascii.closeBrace)
        throw this.#error("expected a value for the last key of the map");

      const value = this.#readInnerForm();
      if (Object.hasOwn(map, key))
        throw new EdnError(
          `expected each key of the map once, not ${key} twice`,
          key.startsWith("{") ? this.#openedAt! : keyOffset,
        );
      setField(map, key, value);
    }

    this.#close(outer);
    return map;
  }

  #readKey(namespace: string | undefined): string {
    const scanner = this.#scanner;
    if (scanner.code === ascii.colon) return qualifyKey(scanner.readKeyword("without colon"), namespace);

    const form = this.#readInnerForm();
    return typeof form === "string" ? form : JSON.stringify(form);
  }

  #readSequence(closingCode: number): Json[] {
    const items: Json[] = [];
    const outer = this.#open();
    while (this.skipBlanks() !== closingCode) items.push(this.#readInnerForm());
    this.#close(outer);

    // An array that grew has room for 16 more items. A history has millions of short ones, so they are
    // copied.
    return items.slice();
  }

  /** ^metadata form. The metadata is dropped. */
  #readFormWithMetadata(): Json {
    this.#skipCharacter();
    this.#readInnerForm();
    return this.#readInnerForm();
  }

  #readHashForm(): Json {
    const scanner = this.#scanner;
    this.#skipCharacter();

    const next = String.fromCharCode(scanner.code);
    if (next === "{") return this.#readSet();
    if (next === "#") return this.#readSymbolicValue();
    if (next === ":") return this.#readNamespacedMap();
    if (next === '"') return scanner.readPattern();
    if (next === "<") return scanner.readUnreadable();
    if (next === "^") return this.#readFormWithMetadata();

    const tag = scanner.readToken();
    if (tag === "") throw this.#error("expected a tag after #");
    // #'name is a variable. Any other tag is dropped from the form that follows it.
    return tag.startsWith("'") ? tag.slice(1) : this.#readInnerForm();
  }

  #readSet(): Json[] {
    const items = this.#readSequence(ascii.closeBrace);
    // Equal sets may be written in different orders. Sorting makes them equal arrays.
    const byText = items.map((item) => ({ item, text: JSON.stringify(item) }));
    const sorted = byText.sort((a, b) => (a.text < b.text ? -1 : 1)).map(({ item }) => item);
    sets.add(sorted);
    return sorted;
  }

  /** ##Inf, ##-Inf or ##NaN, as text. */
  #readSymbolicValue(): string {
    this.#skipCharacter();
    const name = this.#scanner.readToken();
    const value = Object.hasOwn(symbolicValues, name) ? symbolicValues[name] : undefined;
    if (value === undefined) throw this.#error(`expected ##Inf, ##-Inf or ##NaN, not ##${name}`);
    return value;
  }

  /** #:name{...} */
  #readNamespacedMap(): Json {
    this.#skipCharacter();
    const namespace = this.#scanner.readToken();
    if (this.skipBlanks() !== ascii.openBrace) throw this.#error(`expected a map after #:${namespace}`);
    return this.#readMap(namespace);
  }

  /** Returns where the collection around this one begins. */
  #open(): number | undefined {
    const outer = this.#openedAt;
    this.#openedAt = this.offset;
    this.#skipCharacter();
    return outer;
  }

  #close(outer: number | undefined): void {
    this.#openedAt = outer;
    this.#skipCharacter();
  }

  /** A collection that lacks its end swallows what follows, so the wrong bracket can be far from the mistake. */
  #strayBracketError(bracket: string): EdnError {
    if (this.#openedAt === undefined) return this.#error(`expected a form, not '${bracket}'`);
    return new EdnError(
      `expected the end of the collection that begins here, not '${bracket}'`,
      this.#openedAt,
    );
  }

  /** Moves past a bracket or a prefix that the caller has already seen. */
  #skipCharacter(): void {
    this.#scanner.offset++;
  }

  #error(expected: string): EdnError {
    return new EdnError(expected, this.offset);
  }
}

function setField(map: { [key: string]: Json }, key: string, value: Json): void {
  // An assignment to "__proto__" would change the map's prototype.
  if (key !== "__proto__") map[key] = value;
  else Object.defineProperty(map, key, { value, enumerable: true, writable: true, configurable: true });
}

/** A key with the namespace of its map; `_/name` says that it has none. */
function qualifyKey(name: string, namespace: string | undefined): string {
  if (namespace === undefined) return name;
  if (name.startsWith("_/")) return name.slice(2);
  return name.includes("/") ? name : `${namespace}/${name}`;
}

/** JSON has no sets, so the arrays that came from sets are remembered here, by their identity. */
const sets = new WeakSet<object>();

/** True for an array that the text wrote as a set. */
export function wasSet(value: Json): boolean {
  return Array.isArray(value) && sets.has(value);
}
