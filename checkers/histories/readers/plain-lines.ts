import { eventTypes, parseExactJson } from "../../../model/history/index.ts";
import type { Event, EventType, Json } from "../../../model/index.ts";
import { ascii } from "./characters.ts";
import { EdnError, parseEdn } from "./edn.ts";
import { StringPool } from "./texts.ts";

/*
 * A shortcut for the *plain* lines of a history, which are nearly all. Such a line has one event with only the
 * usual fields, and a short value without maps. One program writes them all alike, so the first that the
 * parser has read becomes a template for the others:
 *
 *     {:index 17, :type :ok, :process 3, :f :read, :value [5 nil]}
 *     --------  --------   -----------  ----     --------       -     the literals
 *
 * The bytes between the literals are natural numbers or *tokens*. Each token goes to the parser once, and
 * events share its value. Any line that does not fit is left to the parser.
 */

/** How EDN or JSON writes a map, as parts of regular expressions. */
export interface Notation {
  readonly opening: string;
  readonly separator: string;
  readonly key: (field: string) => string;
  /** A type or a function. Its group is the name. */
  readonly name: RegExp;
  /** Throws SyntaxError or EdnError. */
  readonly parse: (text: string, strings: StringPool) => Json;
}

export const notations: { readonly edn: Notation; readonly json: Notation } = {
  edn: {
    opening: String.raw`(?:#[a-z][\w.]*)?\{`,
    separator: ",? ",
    key: (field) => `:${field} `,
    name: /^:([a-z][\w-]*)$/i,
    parse: parseEdn,
  },
  json: {
    opening: String.raw`\{`,
    separator: ", ?",
    key: (field) => `"${field}": ?`,
    name: /^"([a-z][\w-]*)"$/i,
    parse: (text) => parseExactJson(text) as Json,
  },
};

const fields = ["index", "time", "process", "type", "f", "value"] as const;
type Field = (typeof fields)[number];

interface Token {
  readonly text: string;
  /** Undefined if the parser refuses it. */
  readonly value: Json | undefined;
  readonly name: string | undefined;
  readonly type: EventType | undefined;
}

/** What the functions that read return instead of an end, if the bytes do not fit. */
export const notPlain = -1;

const lineFeed = 10;
/** Every integer of this many digits is exact as a number. */
const digitsMax = 15;
/** Such a token cannot reach the parsers' limit of nesting. */
const tokenBytesMax = 100;
const templateLengthMax = 300;
const slotBits = 13;

/** The bytes that a token may have outside of its strings. None can hide the end of the map. */
const isTokenByte = Uint8Array.from({ length: 256 }, (_, code) =>
  Number(/[-+.:\w ,"[\]]/.test(String.fromCharCode(code))),
);

/** Reads lines that are like one that the parser has read. */
export class PlainLines {
  /** The event of the last plain line. The next one overwrites it. A missing index or time is NaN. */
  readonly event: { -readonly [field in Field]: Event[field] } = {
    index: Number.NaN,
    time: Number.NaN,
    process: 0,
    type: "invoke",
    f: "",
    value: null,
  };
  readonly #notation: Notation;
  readonly #fields: readonly Field[];
  /** The text before each field, and that after the last. */
  readonly #literals: readonly Literal[];
  /** A hash table with linear probing. It is emptied when it is half full. */
  readonly #tokens: (Token | undefined)[] = Array<Token | undefined>(1 << slotBits).fill(undefined);
  #tokenCount = 0;
  readonly #strings: StringPool = new StringPool();
  #bytes: Uint8Array = new Uint8Array();
  #view: DataView = new DataView(this.#bytes.buffer);

  /** For lines like that of a valid event with these fields, in their order. Undefined if it is not plain. */
  static like(line: string, names: readonly string[], notation: Notation): PlainLines | undefined {
    if (line.length > templateLengthMax) return undefined;
    const order = names.flatMap((name) => fields.filter((field) => field === name));
    if (order.length < names.length || !order.includes("value")) return undefined;

    const { opening, separator, key } = notation;
    const starts = order.map((field, at) => `(${at === 0 ? ` *${opening}` : separator}${key(field)})`);
    const gap = `.{1,${tokenBytesMax}}?`;
    const literals = new RegExp(String.raw`^${starts.join(gap)}${gap}(\},?)\r?$`).exec(line)?.slice(1);
    return literals && new PlainLines(notation, order, literals);
  }

  private constructor(notation: Notation, order: readonly Field[], literals: readonly string[]) {
    this.#notation = notation;
    this.#fields = order;
    this.#literals = literals.map((text) => new Literal(text));
  }

  /** Reads the line that begins at `from` into `event`. Returns the offset of its line feed, or `notPlain`. */
  read(bytes: Uint8Array, from: number): number {
    if (bytes !== this.#bytes) {
      this.#bytes = bytes;
      this.#view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    }
    const order = this.#fields;
    let at = from;
    for (let place = 0; ; place++) {
      const literal = this.#literals[place]!;
      if (at + literal.length > bytes.length || !literal.isAt(this.#view, at)) return notPlain;
      at += literal.length;
      if (place === order.length) break;

      const field = order[place]!;
      const isNatural = field === "index" || field === "time" || field === "process";
      at = isNatural ? this.#readNatural(bytes, at, field) : this.#readToken(bytes, at, field);
      if (at === notPlain) return notPlain;
    }
    if (at < bytes.length && bytes[at] === ascii.carriageReturn) at++;
    return at === bytes.length || bytes[at] === lineFeed ? at : notPlain;
  }

  #readNatural(bytes: Uint8Array, from: number, field: "index" | "time" | "process"): number {
    let number = 0;
    let at = from;
    for (; at < bytes.length; at++) {
      const digit = bytes[at]! - ascii.zero;
      if (digit < 0 || digit > 9) break;
      number = 10 * number + digit;
    }
    // After a leading zero, further digits are octal in EDN, and an error in JSON.
    if (at === from || at - from > (bytes[from] === ascii.zero ? 1 : digitsMax)) return notPlain;

    if (field === "index") this.event.index = number;
    else if (field === "time") this.event.time = number;
    else this.event.process = number;
    return at;
  }

  /** A token ends with a space, a comma or a brace that is outside of all its vectors and strings. */
  #readToken(bytes: Uint8Array, from: number, field: "type" | "f" | "value"): number {
    const limit = Math.min(bytes.length, from + tokenBytesMax);
    let hash = 0;
    let depth = 0;
    let isInString = false;
    let at = from;
    for (; at < limit; at++) {
      const byte = bytes[at]!;
      if (byte === ascii.quote) isInString = !isInString;
      else if (isInString) {
        if (byte < ascii.space || byte > ascii.tilde || byte === ascii.backslash) return notPlain;
      } else if (isTokenByte[byte] === 0) break;
      else if (byte === ascii.openBracket) depth++;
      else if (byte === ascii.closeBracket) depth--;
      else if (depth === 0 && (byte === ascii.space || byte === ascii.comma)) break;
      hash = (Math.imul(hash, 31) + byte) | 0;
    }

    const { value, name, type } = this.#tokenOf(bytes, from, at, hash);
    if (field === "value" && value !== undefined) this.event.value = value;
    else if (field === "type" && type !== undefined) this.event.type = type;
    else if (field === "f" && name !== undefined) this.event.f = name;
    else return notPlain;
    return at;
  }

  #tokenOf(bytes: Uint8Array, from: number, to: number, hash: number): Token {
    const tokens = this.#tokens;
    let slot = Math.imul(hash, 0x9e3779b1) >>> (32 - slotBits);
    for (let known = tokens[slot]; known !== undefined; known = tokens[slot]) {
      if (isText(known.text, bytes, from, to)) return known;
      slot = (slot + 1) % tokens.length;
    }
    return this.#addToken(slot, String.fromCharCode(...bytes.subarray(from, to)));
  }

  #addToken(slot: number, text: string): Token {
    const name = this.#notation.name.exec(text)?.[1];
    const token = { text, value: this.#parse(text), name, type: eventTypes.find((type) => type === name) };
    this.#tokens[slot] = token;
    if (++this.#tokenCount === this.#tokens.length / 2) {
      this.#tokens.fill(undefined);
      this.#tokenCount = 0;
    }
    return token;
  }

  #parse(text: string): Json | undefined {
    try {
      return this.#notation.parse(text, this.#strings);
    } catch (error) {
      if (error instanceof EdnError || error instanceof SyntaxError) return undefined;
      throw error;
    }
  }
}

function isText(text: string, bytes: Uint8Array, from: number, to: number): boolean {
  if (text.length !== to - from) return false;
  for (let at = 0; at < text.length; at++) if (text.charCodeAt(at) !== bytes[from + at]) return false;
  return true;
}

/** A text in ASCII. More than half of a file's bytes are literals, so they are compared four at a time. */
class Literal {
  readonly length: number;
  readonly #bytes: Uint8Array;
  readonly #words: Int32Array;

  constructor(text: string) {
    const bytes = Buffer.from(text);
    this.length = bytes.length;
    this.#bytes = Uint8Array.from(bytes);
    this.#words = Int32Array.from({ length: bytes.length >> 2 }, (_, word) => bytes.readInt32LE(4 * word));
  }

  /** The view must have `length` bytes from there on. */
  isAt(view: DataView, from: number): boolean {
    const words = this.#words;
    for (let word = 0; word < words.length; word++)
      if (view.getInt32(from + 4 * word, true) !== words[word]) return false;
    for (let at = 4 * words.length; at < this.length; at++)
      if (view.getUint8(from + at) !== this.#bytes[at]) return false;
    return true;
  }
}
