import { isUtf8 } from "node:buffer";

import { dataText, type Zxid } from "../../model/index.ts";
import { EpochTooLarge, ProtocolError } from "./errors.ts";

/** Zxids must be safe integers, so epochs are below 2^21. */
const zxidHighMax = 0x1fffff;

/**
 * Reads jute's binary encoding from a buffer: big-endian integers, and strings and vectors with their length.
 *
 * It trusts nothing: each length is compared with the remaining bytes before anything is allocated. Every
 * method throws ProtocolError, with the field, what was expected, and the position.
 */
export class JuteReader {
  readonly bytes: Buffer;
  offset: number;
  readonly end: number;

  constructor(bytes: Buffer, offset = 0, end: number = bytes.length) {
    this.bytes = bytes;
    this.offset = offset;
    this.end = end;
  }

  get remaining(): number {
    return this.end - this.offset;
  }

  i32(field: string): number {
    const at = this.#consume(4, field);
    return this.bytes.readInt32BE(at);
  }

  /** An i64 as a safe integer. */
  i64(field: string): number {
    const at = this.#consume(8, field);
    const high = this.bytes.readInt32BE(at);
    const value = high * 0x1_0000_0000 + this.bytes.readUInt32BE(at + 4);
    if (!Number.isSafeInteger(value)) {
      throw this.#error(field, "an integer below 2^53", `0x${this.#hex(at, 8)}`, at);
    }
    return value;
  }

  /** Any i64. */
  bigint(field: string): bigint {
    return this.bytes.readBigInt64BE(this.#consume(8, field));
  }

  /** -1 (unknown) or a transaction id with an epoch below 2^21. */
  zxid(field: string): Zxid {
    const at = this.#consume(8, field);
    const high = this.bytes.readInt32BE(at);
    const low = this.bytes.readUInt32BE(at + 4);
    if (high >= 0 && high <= zxidHighMax) return high * 0x1_0000_0000 + low;
    if (high === -1 && low === 0xffff_ffff) return -1;
    throw new EpochTooLarge(
      this.#error(field, "a zxid with an epoch below 2^21", `0x${this.#hex(at, 8)}`, at).message,
    );
  }

  /** A 64-bit identity, such as a session or an owner, as ZooKeeper prints it: "0x1000012ab340000". */
  hex64(field: string): string {
    const at = this.#consume(8, field);
    const high = this.bytes.readUInt32BE(at);
    const low = this.bytes.readUInt32BE(at + 4);
    if (high === 0) return `0x${low.toString(16)}`;
    return `0x${high.toString(16)}${low.toString(16).padStart(8, "0")}`;
  }

  bool(field: string): boolean {
    const at = this.#consume(1, field);
    const value = this.bytes[at];
    if (value === 0) return false;
    if (value === 1) return true;
    throw this.#error(field, "a boolean, 0 or 1", String(value), at);
  }

  /** Length-prefixed bytes; null for length -1. Returns a view, not a copy. */
  buffer(field: string): Buffer | null {
    const length = this.#length(field);
    if (length === -1) return null;
    const start = this.offset;
    this.offset += length;
    return this.bytes.subarray(start, start + length);
  }

  /** The length of what follows, which never exceeds the remaining bytes; -1 for null. */
  #length(field: string): number {
    const at = this.offset;
    const length = this.i32(field);
    if (length >= -1 && length <= this.end - this.offset) return length;
    throw this.#error(field, `a length from -1 to the ${this.end - at - 4} bytes left`, String(length), at);
  }

  /** UTF-8 text, or null. */
  text(field: string): string | null {
    const length = this.#length(field);
    if (length === -1) return null;
    const start = this.offset;
    this.offset = start + length;
    const text = this.bytes.toString("utf8", start, this.offset);
    // Decoding replaces invalid bytes with U+FFFD. Valid text may contain that character too, so it only
    // tells us when the bytes need checking.
    if (text.includes("\ufffd") && !isUtf8(this.bytes.subarray(start, this.offset))) {
      throw this.#error(field, "UTF-8 text", `bytes ${this.#hex(start, Math.min(length, 16))}`, start);
    }
    return text;
  }

  /** A znode's data as `dataText` shows it, or null. */
  data(field: string): string | null {
    const bytes = this.buffer(field);
    return bytes === null ? null : dataText(bytes);
  }

  /** UTF-8 text that must not be null. */
  string(field: string): string {
    const at = this.offset;
    const text = this.text(field);
    if (text === null) throw this.#error(field, "a string", "null", at);
    return text;
  }

  /** A vector; null counts as empty. `itemBytesMin` limits the count before anything is read. */
  vector<Item>(
    field: string,
    itemBytesMin: number,
    item: (reader: JuteReader, field: string) => Item,
  ): Item[] {
    const at = this.offset;
    const count = this.i32(field);
    if (count === -1) return [];
    if (count < 0 || count * itemBytesMin > this.end - this.offset) {
      throw this.#error(
        field,
        `a count from -1 to the ${Math.floor((this.end - at - 4) / itemBytesMin)} items that fit`,
        String(count),
        at,
      );
    }
    const items: Item[] = [];
    for (let index = 0; index < count; index += 1) items.push(item(this, field));
    return items;
  }

  /** An integer from a table of names. */
  named<Name>(field: string, names: ReadonlyMap<number, Name>, what: string): Name {
    const at = this.offset;
    const value = this.i32(field);
    const name = names.get(value);
    if (name === undefined) throw this.#error(field, what, String(value), at);
    return name;
  }

  /** Throws if there are bytes left. */
  expectEnd(what: string): void {
    if (this.offset !== this.end) {
      throw new ProtocolError(
        `expected the end of ${what} at byte ${this.offset}, found ${this.end - this.offset} more bytes`,
      );
    }
  }

  /** Advances by this many bytes, and returns the offset at which they begin. */
  #consume(bytes: number, field: string): number {
    const at = this.offset;
    if (bytes > this.end - at) {
      throw this.#error(field, `${bytes} bytes`, `${this.end - at} left`, at);
    }
    this.offset = at + bytes;
    return at;
  }

  #hex(at: number, length: number): string {
    return this.bytes.toString("hex", at, at + length);
  }

  #error(field: string, expected: string, found: string, at: number): ProtocolError {
    return new ProtocolError(`${field}: expected ${expected} at byte ${at}, found ${found}`);
  }
}
