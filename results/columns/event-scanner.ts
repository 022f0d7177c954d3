import type { EventType } from "../../model/history/index.ts";
import { Names } from "./names.ts";

/**
 * The process of watch events, as in `model/sequential/znodes/history-form.ts`. Not imported, to avoid
 * loading its models.
 */
export const watchesProcess = "watches";

/** The texts that operations have in common. */
export interface SharedTexts {
  /** What operations are called: "getData". */
  readonly functions: Names;
  /** The znode, or what else an operation is about; number 0 is "", for nothing in particular. */
  readonly keys: Names;
  /** Number 0 is "", for an unknown one. */
  readonly servers: Names;
  /** Number 0 is "", for an unknown session. */
  readonly sessions: Names;
}

export function newVocabulary(): SharedTexts {
  const vocabulary = {
    functions: new Names(),
    keys: new Names(),
    servers: new Names(),
    sessions: new Names(),
  };
  vocabulary.keys.numberOf("");
  vocabulary.servers.numberOf("");
  vocabulary.sessions.numberOf("");
  return vocabulary;
}

const encoder = new TextEncoder();
/** The separators between the parts of a line that are read. */
const texts = {
  index: encoder.encode('{"index":'),
  time: encoder.encode(',"time":'),
  process: encoder.encode(',"process":'),
  watches: encoder.encode(`"${watchesProcess}","type":"info"`),
  type: encoder.encode(',"type":"'),
  f: encoder.encode('","f":"'),
  value: encoder.encode('","value":'),
  path: encoder.encode('{"path":"'),
};
const lastOfStat = [...encoder.encode('"numChildren":')];

const ascii = (character: string): number => character.charCodeAt(0);
const quote = ascii('"');
const comma = ascii(",");
const colon = ascii(":");
const minus = ascii("-");
const digit0 = ascii("0");
const digit9 = ascii("9");
const backslash = ascii("\\");
const lineFeed = ascii("\n");
const openBrace = ascii("{");
const closeBrace = ascii("}");
const openBracket = ascii("[");
const letterF = ascii("f");
const letterI = ascii("i");
const letterO = ascii("o");
const letterV = ascii("v");
const letterZ = ascii("z");

/** An integer with this many digits is exact. */
const digitsMax = 15;

/**
 * Reads what a timeline needs from the lines of client operations, without decoding them. It reads the head
 * of a line forwards and its end backwards, and so skips the long value between them. It accepts only lines
 * as zabcheck writes them, and leaves all others to JSON.parse.
 */
export class EventScanner {
  index = 0;
  time = 0;
  /** Can also be "watches"; nothing else is read from such an event. */
  process: number | string = 0;
  type: EventType = "info";
  /** Numbers in the vocabulary. */
  f = 0;
  /** Only for invocations. */
  key = 0;
  server = 0;
  session = 0;
  /** -1 if unknown. */
  zxid = -1;
  readonly #vocabulary: SharedTexts;
  #bytes: Uint8Array = new Uint8Array();
  #at = 0;

  constructor(vocabulary: SharedTexts) {
    this.#vocabulary = vocabulary;
  }

  /** Returns the end of the line that begins at `from`, or -1 if JSON.parse has to read it. */
  read(bytes: Uint8Array, from: number): number {
    this.#bytes = bytes;
    this.#at = from;
    if (!this.#consume(texts.index) || !this.#readInteger()) return -1;
    this.index = this.#number;
    if (!this.#consume(texts.time) || !this.#readInteger()) return -1;
    this.time = this.#number;
    if (!this.#consume(texts.process)) return -1;
    if (this.#consume(texts.watches)) return this.#watchEvent();
    if (!this.#readInteger()) return -1;
    this.process = this.#number;
    if (!this.#consume(texts.type) || !this.#readType() || !this.#consume(texts.f)) return -1;
    const name = this.#at;
    if (!this.#skipString()) return -1;
    this.f = this.#vocabulary.functions.find(bytes, name, this.#at);
    if (!this.#consume(texts.value)) return -1;
    this.key = 0;
    if (this.type === "invoke" && !this.#readKey()) return -1;
    const end = this.#lineEnd();
    return this.#readTrailingFields(end) ? end : -1;
  }

  /** Reads the znode at the beginning of a value. False for other objects and lists. */
  #readKey(): boolean {
    const bytes = this.#bytes;
    if (!this.#consume(texts.path)) return bytes[this.#at] !== openBrace && bytes[this.#at] !== openBracket;
    const start = this.#at;
    if (!this.#skipString()) return false;
    this.key = this.#vocabulary.keys.find(bytes, start, this.#at);
    return true;
  }

  #watchEvent(): number {
    this.process = watchesProcess;
    this.type = "info";
    return this.#lineEnd();
  }

  #lineEnd(): number {
    const feed = this.#bytes.indexOf(lineFeed, this.#at);
    return feed === -1 ? this.#bytes.length : feed;
  }

  #number = 0;

  #consume(expected: Uint8Array): boolean {
    const bytes = this.#bytes;
    const at = this.#at;
    for (let i = 0; i < expected.length; i++) if (bytes[at + i] !== expected[i]) return false;
    this.#at = at + expected.length;
    return true;
  }

  /** Reads a non-negative integer. */
  #readInteger(): boolean {
    const bytes = this.#bytes;
    const from = this.#at;
    let at = from;
    let number = 0;
    for (;;) {
      const byte = bytes[at] as number;
      if (!(byte >= digit0 && byte <= digit9)) break;
      number = number * 10 + byte - digit0;
      at++;
    }
    this.#at = at;
    this.#number = number;
    return at > from && at - from <= digitsMax;
  }

  #readType(): boolean {
    const first = this.#bytes[this.#at];
    if (first === letterO) this.type = "ok";
    else if (first === letterF) this.type = "fail";
    else if (first === letterI) this.type = this.#bytes[this.#at + 2] === letterV ? "invoke" : "info";
    else return false;
    this.#at += this.type.length;
    return true;
  }

  /** Moves to the closing quote. False if there is a character that JSON escapes. */
  #skipString(): boolean {
    const bytes = this.#bytes;
    let at = this.#at;
    for (;;) {
      const byte = bytes[at];
      if (byte === quote) break;
      if (byte === undefined || byte === backslash || byte === lineFeed) return false;
      at++;
    }
    this.#at = at;
    return true;
  }

  /** Reads the fields after the value, from the last to the first: xid, session, server, zxid, error. */
  #readTrailingFields(lineEnd: number): boolean {
    const bytes = this.#bytes;
    this.zxid = -1;
    this.server = 0;
    this.session = 0;
    let end = lineEnd - 1;
    if (bytes[end] !== closeBrace) return false;
    for (;;) {
      const last = bytes[end - 1] as number;
      const isText = last === quote;
      if (!isText && !(last >= digit0 && last <= digit9)) break;
      let start = end - 1;
      if (isText) {
        start--;
        while (start > this.#at && bytes[start] !== quote) start--;
        if (bytes[start - 1] === backslash) return false;
      } else {
        while (bytes[start - 1] !== colon && start > this.#at) start--;
      }
      // The value itself may be a number or a string; then the name in front of it is none of these.
      const nameEnd = start - 2;
      if (bytes[start - 1] !== colon || bytes[nameEnd] !== quote) return false;
      let name = nameEnd - 1;
      while (name > this.#at && bytes[name] !== quote) name--;
      // The length of a name, and at most its first letter, identify the field.
      const length = nameEnd - name - 1;
      if (length === "zxid".length && bytes[name + 1] === letterZ) {
        if (bytes[start] === minus) return false;
        let zxid = 0;
        for (let at = start; at < end; at++) zxid = zxid * 10 + ((bytes[at] as number) - digit0);
        this.zxid = zxid;
      } else if (length === "server".length && isText) {
        this.server = this.#vocabulary.servers.find(bytes, start + 1, end - 1);
      } else if (length === "session".length) {
        if (isText) this.session = this.#vocabulary.sessions.find(bytes, start + 1, end - 1);
      } else {
        const isError = length === "error".length && isText && bytes[name + 1] !== letterV;
        if (!isError && length !== "xid".length) break;
      }
      if (bytes[name - 1] !== comma) return false;
      end = name - 1;
    }
    return !this.#isStat(end);
  }

  /** True if a Stat ends here that is not part of the value. It hides the fields in front of it. */
  #isStat(end: number): boolean {
    const bytes = this.#bytes;
    let at = end - 2;
    while ((bytes[at] as number) >= digit0 && (bytes[at] as number) <= digit9) at--;
    const start = at + 1 - lastOfStat.length;
    return bytes[end - 1] === closeBrace && lastOfStat.every((byte, i) => bytes[start + i] === byte);
  }
}
