import { type Json, uniqueString } from "../json.ts";
import { LongTime, parseExactJson } from "./long-integers.ts";
import { literalBytesMax, MapKey, MapKeys } from "./map-keys.ts";
import { TokenCache } from "./token-cache.ts";

/** The fields of an event as its file has them. A missing one may be there as undefined. */
export type EventFields = { time?: Json | LongTime | undefined; [name: string]: unknown };

export interface MapReaderOptions {
  /** The general parser of EDN. Without it, the text is JSON. It may throw anything. */
  readonly parseEdn?: ((text: string) => Json) | undefined;
  /** Whether anybody looks at this field of an event. By default, all are read. */
  readonly isUsed?: (name: string) => boolean;
}

const [tab, lineFeed, carriageReturn, space, quote, hash] = [9, 10, 13, 32, 34, 35];
const [openParenthesis, closeParenthesis, comma, minus, dot, zero] = [40, 41, 44, 45, 46, 48];
const [openBracket, backslash, closeBracket, openBrace, closeBrace] = [91, 92, 93, 123, 125];

/** The bytes of a number, a keyword, a symbol or a tag. */
const isAtomByte = Uint8Array.from({ length: 256 }, (_, code) =>
  Number(/[\w:?!*+/.<>=$%&-]/.test(String.fromCharCode(code))),
);
/** Far below the general parsers' limit, which so need not be checked. */
const depthMax = 32;
/** Such short strings in an event's own fields are names, which are compared very often. */
const nameBytesMax = 24;
/** The beginning by which an inner map is looked up. That of a Stat has its first two zxids. */
const mapPrefixBytes = 40;
const noSlot = -1;
const longTimeDigitsMax = 21;
const powersOfTen = Float64Array.of(1, 10, 100, 1000, 10_000);

/**
 * Reads the map of an event from its bytes, in EDN or JSON, with any fields in any order and spacing. It
 * follows the structure, reads integers, and skips unused fields. Other atoms go to the general parser, each
 * different one once.
 *
 * It reports no errors. It *declines* what is wrong, cut off or rare, such as a comment or metadata, and the
 * caller gives that text to the general parser, its slow twin. The private methods return undefined for that.
 */
export class MapReader {
  /** The offset after the last map that was read. */
  end = 0;
  /** The number of line feeds within that map. */
  lineFeeds = 0;
  readonly #isEdn: boolean;
  readonly #parse: (text: string) => unknown;
  readonly #keys: MapKeys;
  readonly #tokens = new TokenCache(16);
  /** For the maps within a value, such as the Stat that each read of a znode repeats. */
  #innerMaps: TokenCache | undefined;
  readonly #utf8 = new TextDecoder("utf-8", { fatal: true });
  /** The items of the open lists. */
  readonly #items: Json[] = [];
  #itemCount = 0;
  #mapCount = 0;
  #bytes = new Uint8Array();
  #view = new DataView(this.#bytes.buffer);

  constructor({ parseEdn, isUsed = () => true }: MapReaderOptions = {}) {
    this.#isEdn = parseEdn !== undefined;
    this.#parse = parseEdn ?? parseExactJson;
    this.#keys = new MapKeys(this.#isEdn ? "edn" : "json", isUsed);
  }

  /** Takes the bytes that `read` refers to. Its copy ends with zeros, at which every loop stops. */
  load(bytes: Uint8Array): void {
    const length = bytes.length + 3 * literalBytesMax;
    if (length > this.#bytes.length) {
      this.#bytes = new Uint8Array(length);
      this.#view = new DataView(this.#bytes.buffer);
    }
    this.#bytes.set(bytes);
    this.#bytes.fill(0, bytes.length, length);
  }

  /** The fields of the map that begins at `from`; undefined if it declines. */
  read(from: number): EventFields | undefined {
    this.end = from;
    this.lineFeeds = this.#itemCount = 0;
    if (this.#bytes[from] === hash) this.#skipTag();
    if (this.#bytes[this.end] !== openBrace) return undefined;
    const none = undefined;
    const event = { index: none, time: none, process: none, type: none, f: none, value: none };
    return this.#readFields(event, this.#keys.start, 0) ? event : undefined;
  }

  /** Without a map, the fields are skipped. Returns false if it declines. */
  #readFields(map: EventFields | undefined, start: MapKey, depth: number): boolean {
    const mapNumber = this.#mapCount++;
    for (let key = start; this.#bytes[this.end] !== closeBrace;) {
      let literal = this.#keys.after(key, this.#view, this.end);
      if (literal === undefined) {
        if (this.#skipToBrace(key === start ? this.end + 1 : this.end)) break;
        literal = this.#keys.learn(key, this.#view, this.end);
      }
      if (literal === undefined || literal.key.lastMap === mapNumber) return false;
      key = literal.key;
      key.lastMap = mapNumber;
      this.end += literal.length;
      this.lineFeeds += literal.lineFeeds;

      const isUsed = map !== undefined && key.isUsed;
      const isInnerMap = depth === 1 && isUsed && this.#bytes[this.end] === openBrace;
      const value = isInnerMap ? this.#readInnerMap(key) : this.#readValue(key, isUsed, depth);
      if (value === undefined) return false;
      if (!isUsed) continue;
      if (depth === 0) setEventField(map, key.name, value);
      else map[key.name] = value;
    }
    this.end++;
    return true;
  }

  /** `normalizeEvent` changes an event's value and the maps in its lists, but not these. So they are shared. */
  #readInnerMap(key: MapKey): Json | undefined {
    const { end: from, lineFeeds } = this;
    const cache = (this.#innerMaps ??= new TokenCache(64));
    const slot = cache.slotOf(this.#view, from, from + mapPrefixBytes);
    this.end += cache.match(slot, this.#view, from);
    if (this.end > from) return cache.valueAt(slot);
    const map = this.#readValue(key, true, 1) as Json | undefined;
    if (map !== undefined && this.lineFeeds === lineFeeds) cache.set(slot, this.#view, from, this.end, map);
    return map;
  }

  /** Moves to the closing brace if only blanks come before it. */
  #skipToBrace(from: number): boolean {
    const { end, lineFeeds } = this;
    this.end = from;
    if (this.#skipBlanks() === closeBrace) return true;
    this.end = end;
    this.lineFeeds = lineFeeds;
    return false;
  }

  /** Returns the next byte. In EDN, a comma is blank too. */
  #skipBlanks(): number {
    const bytes = this.#bytes;
    for (; ; this.end++) {
      const byte = bytes[this.end]!;
      if (byte > comma) return byte;
      if (byte === space || byte === tab || (byte === comma && this.#isEdn)) continue;
      if (byte === lineFeed) this.lineFeeds++;
      else if (byte !== carriageReturn || bytes[this.end + 1] !== lineFeed) return byte;
    }
  }

  /** A tag, such as `#inst`, says nothing that a check needs. */
  #skipTag(): void {
    const letter = this.#bytes[this.end + 1]! | 32;
    if (!this.#isEdn || letter < 97 || letter > 122) return;
    const end = this.#atomEnd(this.end + 1);
    const next = this.#bytes[end];
    if (next === space || next === openBrace || next === openBracket) this.end = end;
    this.#skipBlanks();
  }

  /** `key` is that of the nearest map around the value. One that is not used may be returned as null. */
  #readValue(key: MapKey, isUsed: boolean, depth: number): Json | LongTime | undefined {
    const byte = this.#bytes[this.end]!;
    if (isDigit(byte) || byte === minus) return this.#readNumber(isUsed, depth === 0 && key.name === "time");
    // Values may all differ, and making a string unique is slow.
    if (byte === quote) return this.#readString(isUsed, depth === 0 && key.name !== "value");
    if (isAtomByte[byte] === 1) return this.#readToken(this.end, this.#atomEnd(this.end));
    if (depth === depthMax) return undefined;
    if (byte === openBracket) return this.#readList(key, isUsed, depth + 1, closeBracket);
    if (byte !== openBrace) return this.#readRareValue(key, isUsed, depth + 1);
    const map = isUsed ? {} : undefined;
    return this.#readFields(map, (key.inner ??= new MapKey()), depth + 1) ? (map ?? null) : undefined;
  }

  /** A list in parentheses, a set, or a value after blanks or a tag. */
  #readRareValue(key: MapKey, isUsed: boolean, depth: number): Json | LongTime | undefined {
    const from = this.end;
    const byte = this.#bytes[from];
    if (this.#isEdn && byte === openParenthesis) return this.#readList(key, isUsed, depth, closeParenthesis);
    if (this.#isEdn && byte === hash && this.#bytes[from + 1] === openBrace) {
      this.end++;
      if (this.#readList(key, false, depth, closeBrace) === undefined) return undefined;
      // The general parser sorts a set. Nobody changes a value of EDN, so one with maps may be shared too.
      return isUsed ? this.#readToken(from, this.end) : null;
    }
    if (byte === hash) this.#skipTag();
    else this.#skipBlanks();
    return this.end === from ? undefined : this.#readValue(key, isUsed, depth);
  }

  #readList(key: MapKey, isUsed: boolean, depth: number, closing: number): Json | undefined {
    const from = this.end++;
    const [firstItem, mapCount] = [this.#itemCount, this.#mapCount];
    for (let byte = this.#skipBlanks(); byte !== closing;) {
      const item = this.#readValue(key, isUsed, depth);
      if (item === undefined) return undefined;
      if (isUsed) this.#items[this.#itemCount++] = item as Json;
      const itemEnd = this.end;
      byte = this.#skipBlanks();
      if (byte === closing) break;
      if (this.#isEdn ? this.end === itemEnd : this.#bytes[this.end++] !== comma) return undefined;
    }
    this.end++;
    if (!isUsed) return null;

    const itemEnd = this.#itemCount;
    this.#itemCount = firstItem;
    const slot = this.#mapCount > mapCount ? noSlot : this.#slotOf(from);
    const known = this.#find(slot, from);
    return known === undefined ? this.#remember(slot, from, this.#items.slice(firstItem, itemEnd)) : known;
  }

  #readNumber(isUsed: boolean, isTime: boolean): Json | LongTime | undefined {
    const bytes = this.#bytes;
    const from = this.end;
    const first = bytes[from] === minus ? from + 1 : from;
    const magnitude = this.#readDigits(first);
    const digits = this.end - first;
    // After a leading zero, further digits are octal in EDN, and an error in JSON.
    if (digits > 0 && digits <= (bytes[first] === zero ? 1 : longTimeDigitsMax)) {
      if (!isUsed && bytes[this.end] === dot && isDigit(bytes[this.end + 1]!)) this.#readDigits(this.end + 1);
      if (isAtomByte[bytes[this.end]!] === 0) {
        if (!isUsed || magnitude <= Number.MAX_SAFE_INTEGER) return first === from ? magnitude : -magnitude;
        const lowAt = this.end - LongTime.lowDigits;
        if (isTime && first === from)
          return new LongTime(this.#readDigits(first, lowAt), this.#readDigits(lowAt));
      }
    }
    return this.#readToken(from, this.#atomEnd(from));
  }

  /** Reads up to four digits at a time, until `to` or the first other byte. */
  #readDigits(from: number, to: number = this.#bytes.length): number {
    let number = 0;
    let at = from;
    for (let count = 4; count === 4; at += count) {
      const word = this.#view.getInt32(at, true) ^ 0x30303030;
      count = Math.min(to - at, firstMarked((word | ((word & 0x0f0f0f0f) + 0x06060606)) & 0xf0f0f0f0));
      if (count === 0) break;
      const digits = word << (32 - 8 * count);
      const pairs = (Math.imul(digits, 10) + (digits >> 8)) & 0x00ff00ff;
      number = powersOfTen[count]! * number + (100 * (pairs & 0xff) + (pairs >> 16));
    }
    this.end = at;
    return number;
  }

  #readString(isUsed: boolean, mayBeName: boolean): Json | undefined {
    const bytes = this.#bytes;
    const from = this.end;
    let isPlain = true;
    let at = plainEnd(this.#view, from + 1);
    for (; bytes[at] !== quote; at = plainEnd(this.#view, at + 1)) {
      if (bytes[at] === backslash) at++;
      if (bytes[at]! < space) return undefined;
      isPlain = false;
    }
    this.end = at + 1;
    if (!isPlain) return this.#readToken(from, this.end);
    if (!isUsed) return null;

    const slot = this.#slotOf(from);
    const known = this.#find(slot, from);
    if (known !== undefined) return known;
    const text = this.#utf8.decode(bytes.subarray(from + 1, at));
    return this.#remember(slot, from, mayBeName && text.length <= nameBytesMax ? uniqueString(text) : text);
  }

  #atomEnd(from: number): number {
    const bytes = this.#bytes;
    let at = from;
    while (isAtomByte[bytes[at]!] === 1) at++;
    return at;
  }

  /** Gives a text to the general parser, unless its value is known. */
  #readToken(from: number, to: number): Json | undefined {
    this.end = to;
    const slot = this.#slotOf(from);
    const known = this.#find(slot, from);
    if (known !== undefined) return known;
    try {
      return this.#remember(
        slot,
        from,
        this.#parse(this.#utf8.decode(this.#bytes.subarray(from, to))) as Json,
      );
    } catch {
      return undefined;
    }
  }

  // These three are about the text from `from` to `end`.

  #slotOf(from: number): number {
    return this.end - from > this.#tokens.bytesMax ? noSlot : this.#tokens.slotOf(this.#view, from, this.end);
  }

  #find(slot: number, from: number): Json | undefined {
    const isKnown = slot !== noSlot && this.#tokens.match(slot, this.#view, from) === this.end - from;
    return isKnown ? this.#tokens.valueAt(slot) : undefined;
  }

  #remember(slot: number, from: number, value: Json): Json {
    if (slot !== noSlot) this.#tokens.set(slot, this.#view, from, this.end, value);
    return value;
  }
}

function isDigit(byte: number): boolean {
  return byte >= zero && byte <= zero + 9;
}

/**
 * The offset of the next quote, backslash, control character or byte beyond ASCII. It tests four bytes at once:
 * subtracting from a byte that is too small sets its highest bit.
 */
function plainEnd(view: DataView, from: number): number {
  for (let at = from; ; at += 4) {
    const word = view.getInt32(at, true);
    const equal = ((word ^ 0x22222222) - 0x01010101) | ((word ^ 0x5c5c5c5c) - 0x01010101);
    const found = (word | (word - 0x20202020) | equal) & 0x80808080;
    if (found !== 0) return at + firstMarked(found);
  }
}

/** The number of zero bytes with which a word begins. */
function firstMarked(word: number): number {
  return (32 - Math.clz32(~word & (word - 1))) >> 3;
}

/** V8 stores a field several times as fast if the code names it. */
function setEventField(event: EventFields, name: string, value: Json | LongTime): void {
  if (name === "index") event["index"] = value;
  else if (name === "time") event.time = value;
  else if (name === "process") event["process"] = value;
  else if (name === "type") event["type"] = value;
  else if (name === "f") event["f"] = value;
  else if (name === "value") event["value"] = value;
  else if (name === "session") event["session"] = value;
  else if (name === "server") event["server"] = value;
  else if (name === "zxid") event["zxid"] = value;
  else if (name === "xid") event["xid"] = value;
  else event[name] = value;
}
