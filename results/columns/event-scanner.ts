import type { EventType } from "../../model/history/index.ts";
import { Names } from "./names.ts";
import { noName, unknownZxid } from "./operation-table.ts";

/**
 * The process of watch events, as in `model/sequential/znodes/history-form.ts`. Not imported, to avoid
 * loading its models.
 */
export const watchesProcess = "watches";

/** The result for a line that JSON.parse has to read. */
export const notRecognised = -1;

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

export function newSharedTexts(): SharedTexts {
  const sharedTexts = {
    functions: new Names(),
    keys: new Names(),
    servers: new Names(),
    sessions: new Names(),
  };
  sharedTexts.keys.intern("");
  sharedTexts.servers.intern("");
  sharedTexts.sessions.intern("");
  return sharedTexts;
}

const encoder = new TextEncoder();
/** The separators between the parts of a line that are read. */
const separators = {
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

function isDigit(byte: number | undefined): boolean {
  return byte !== undefined && byte >= digit0 && byte <= digit9;
}

/** Identifies a field after the value, by the length and the first letter of its name. */
function trailingField(
  nameLength: number,
  firstLetter: number | undefined,
  isText: boolean,
): TrailingField | undefined {
  if (nameLength === "zxid".length && firstLetter === letterZ) return "zxid";
  if (nameLength === "server".length && isText) return "server";
  if (nameLength === "session".length) return "session";
  // "value" has the same length.
  if (nameLength === "error".length && isText && firstLetter !== letterV) return "error";
  return nameLength === "xid".length ? "xid" : undefined;
}

type TrailingField = "zxid" | "server" | "session" | "error" | "xid";

/**
 * Reads what a timeline needs from the lines of client operations, without decoding them. It reads the head
 * of a line forwards and its end backwards, and so skips the long value between them. It accepts only lines
 * as zabcheck writes them, and leaves all others to JSON.parse.
 *
 *     {"index":7,"time":9,"process":1,"type":"ok","f":"getData","value":{...},"zxid":5,"server":"s1","xid":3}
 *     |------------------------ forwards ------------------------------>     <--------- backwards ---------|
 *
 * After a successful `read`, the public fields describe the line. They are reused, to avoid allocation.
 */
export class EventScanner {
  index = 0;
  time = 0;
  /** Can also be "watches"; nothing else is read from such an event. */
  process: number | string = 0;
  type: EventType = "info";
  /** `f`, `key`, `server` and `session` are numbers in the `SharedTexts`. */
  f = 0;
  /** Only for invocations. */
  key: number = noName;
  server: number = noName;
  session: number = noName;
  zxid: number = unknownZxid;
  readonly #sharedTexts: SharedTexts;
  #bytes: Uint8Array = new Uint8Array();
  /** The position of the forward scan. The backward scan stops there. */
  #offset = 0;
  /** The result of `#readInteger`. */
  #number = 0;

  constructor(sharedTexts: SharedTexts) {
    this.#sharedTexts = sharedTexts;
  }

  /** Returns the end of the line that begins at `from`, or `notRecognised`. */
  read(bytes: Uint8Array, from: number): number {
    this.#bytes = bytes;
    this.#offset = from;
    if (!this.#consume(separators.index) || !this.#readInteger()) return notRecognised;
    this.index = this.#number;
    if (!this.#consume(separators.time) || !this.#readInteger()) return notRecognised;
    this.time = this.#number;
    if (!this.#consume(separators.process)) return notRecognised;
    if (this.#consume(separators.watches)) return this.#watchEvent();
    if (!this.#readInteger()) return notRecognised;
    this.process = this.#number;
    if (!this.#consume(separators.type) || !this.#readType() || !this.#consume(separators.f))
      return notRecognised;
    const nameStart = this.#offset;
    if (!this.#skipString()) return notRecognised;
    this.f = this.#sharedTexts.functions.internBytes(bytes, nameStart, this.#offset);
    if (!this.#consume(separators.value)) return notRecognised;
    this.key = noName;
    if (this.type === "invoke" && !this.#readKey()) return notRecognised;
    const end = this.#lineEnd();
    return this.#readTrailingFields(end) ? end : notRecognised;
  }

  // The `#read...` methods advance through the line. They return false if it has another form than expected.

  /**
   * Reads the znode of a value that begins with `{"path":"`. A plain value, such as 7, has no key. Any other
   * object or list may have one, so the method returns false, and leaves that line to JSON.parse.
   */
  #readKey(): boolean {
    const bytes = this.#bytes;
    if (!this.#consume(separators.path))
      return bytes[this.#offset] !== openBrace && bytes[this.#offset] !== openBracket;
    const start = this.#offset;
    if (!this.#skipString()) return false;
    this.key = this.#sharedTexts.keys.internBytes(bytes, start, this.#offset);
    return true;
  }

  #watchEvent(): number {
    this.process = watchesProcess;
    this.type = "info";
    return this.#lineEnd();
  }

  #lineEnd(): number {
    const feed = this.#bytes.indexOf(lineFeed, this.#offset);
    return feed === -1 ? this.#bytes.length : feed;
  }

  #consume(expected: Uint8Array): boolean {
    const bytes = this.#bytes;
    const at = this.#offset;
    for (let i = 0; i < expected.length; i++) if (bytes[at + i] !== expected[i]) return false;
    this.#offset = at + expected.length;
    return true;
  }

  /** Reads a non-negative integer. */
  #readInteger(): boolean {
    const bytes = this.#bytes;
    const from = this.#offset;
    let at = from;
    let number = 0;
    for (; isDigit(bytes[at]); at++) number = number * 10 + bytes[at]! - digit0;
    this.#offset = at;
    this.#number = number;
    return at > from && at - from <= digitsMax;
  }

  /** Tells the four types apart by their first letter, and "invoke" from "info" by the third. */
  #readType(): boolean {
    const first = this.#bytes[this.#offset];
    if (first === letterO) this.type = "ok";
    else if (first === letterF) this.type = "fail";
    else if (first === letterI) this.type = this.#bytes[this.#offset + 2] === letterV ? "invoke" : "info";
    else return false;
    this.#offset += this.type.length;
    return true;
  }

  /** Moves to the closing quote. False if there is a character that JSON escapes. */
  #skipString(): boolean {
    const bytes = this.#bytes;
    let at = this.#offset;
    for (;;) {
      const byte = bytes[at];
      if (byte === quote) break;
      if (byte === undefined || byte === backslash || byte === lineFeed) return false;
      at++;
    }
    this.#offset = at;
    return true;
  }

  /** Reads the fields after the value, from the last to the first: xid, session, server, zxid, error. */
  #readTrailingFields(lineEnd: number): boolean {
    const bytes = this.#bytes;
    this.zxid = unknownZxid;
    this.server = noName;
    this.session = noName;
    let end = lineEnd - 1;
    if (bytes[end] !== closeBrace) return false;
    // Each round reads the field that ends before `end`, and then moves `end` to the comma before that field:
    //
    //     ,"server":"s1"}
    //       ^     ^ ^   ^
    //       |     | |   end
    //       |     | start
    //       |     nameEnd
    //       nameStart
    for (;;) {
      const isText = bytes[end - 1] === quote;
      // A trailing field is a text or a number. Any other byte is the last one of the value, or of the field
      // `stat`. `#isStat` tells those two apart after the loop.
      if (!isText && !isDigit(bytes[end - 1])) break;
      const start = isText ? this.#lastIndexOf(quote, end - 2) : this.#lastIndexOf(colon, end - 2) + 1;
      const nameEnd = start - '":'.length;
      // This also refuses a text with an escaped quote.
      if (bytes[start - 1] !== colon || bytes[nameEnd] !== quote) return false;
      const nameStart = this.#lastIndexOf(quote, nameEnd - 1) + 1;
      const field = trailingField(nameEnd - nameStart, bytes[nameStart], isText);
      // The scan has reached the field "value", whose content is a number or a string.
      if (field === undefined) break;

      if (field === "zxid") {
        if (bytes[start] === minus) return false;
        this.zxid = 0;
        for (let at = start; at < end; at++) this.zxid = this.zxid * 10 + (bytes[at]! - digit0);
      } else if (field === "server") {
        this.server = this.#sharedTexts.servers.internBytes(bytes, start + 1, end - 1);
      } else if (field === "session" && isText) {
        this.session = this.#sharedTexts.sessions.internBytes(bytes, start + 1, end - 1);
      }
      // No column needs "error" or "xid", so those fields are only skipped.
      end = nameStart - ',"'.length;
      if (bytes[end] !== comma) return false;
    }
    return !this.#isStat(end);
  }

  /** Searches backwards from a position, and gives up just before the position of the forward scan. */
  #lastIndexOf(byte: number, from: number): number {
    let at = from;
    while (at >= this.#offset && this.#bytes[at] !== byte) at--;
    return at;
  }

  /**
   * True if the event's own field `stat` ends just before `end`. The backward scan stops at the brace of that
   * field, and would miss the fields before it. So JSON.parse must read such a line.
   *
   *     "zxid":5,"stat":{...,"numChildren":0}          true: one brace follows the number
   *     "value":{...,"stat":{...,"numChildren":0}}     false: this Stat is inside the value
   */
  #isStat(end: number): boolean {
    const bytes = this.#bytes;
    let at = end - 2;
    while (isDigit(bytes[at])) at--;
    const start = at + 1 - lastOfStat.length;
    return bytes[end - 1] === closeBrace && lastOfStat.every((byte, i) => bytes[start + i] === byte);
  }
}
