/** Distinct, numbered texts in one array of bytes, which a worker can transfer without a copy. */
export interface NameData {
  /** The texts in UTF-8, concatenated. */
  readonly bytes: Uint8Array<ArrayBuffer>;
  /** Where each text ends. */
  readonly ends: Int32Array<ArrayBuffer>;
}

const encoder = new TextEncoder();
const decoder = new TextDecoder();

/** Where the search for a hash begins. The shift lets the high bits count, which the mask would drop. */
function firstSlot(hash: number, mask: number): number {
  return (hash ^ (hash >>> 15)) & mask;
}

/**
 * Numbers texts by their bytes, in order of first appearance. A history repeats a few texts very often.
 * Unlike a Map, this finds them without making a string each time.
 *
 * After "read", "ok" and "read", the bytes are "readok" and the ends are [4, 6]: "read" is 0, and "ok" is 1.
 */
export class Names {
  #bytes = new Uint8Array(1 << 12);
  /** This and `#hashes` are indexed by the number of a text. */
  #ends = new Int32Array(1 << 8);
  #hashes = new Int32Array(1 << 8);
  /**
   * A hash table with open addressing: the number of a text, plus 1; 0 in a free slot. It is at most half
   * full.
   */
  #slots = new Int32Array(1 << 10);
  #count = 0;

  /** The number of this text. A new text is added, and gets the next number. */
  intern(text: string): number {
    const bytes = encoder.encode(text);
    return this.internBytes(bytes, 0, bytes.length);
  }

  /** Like `intern`, for the UTF-8 text between two positions of `bytes`. */
  internBytes(bytes: Uint8Array, from: number, to: number): number {
    let hash = to - from;
    for (let at = from; at < to; at++) hash = (Math.imul(hash, 31) + bytes[at]!) | 0;
    // The size is a power of two, so the mask wraps around. The search ends, because some slot is free.
    const mask = this.#slots.length - 1;
    for (let slot = firstSlot(hash, mask); ; slot = (slot + 1) & mask) {
      if (this.#slots[slot] === 0) return this.#add(bytes, from, to, hash, slot);
      const found = this.#slots[slot]! - 1;
      if (this.#hashes[found] === hash && this.#isSame(found, bytes, from, to)) return found;
    }
  }

  text(number: number): string {
    return decoder.decode(this.#bytes.subarray(this.#startOf(number), this.#ends[number]));
  }

  /** A copy of the used part, so that a transfer to the page leaves this table intact. */
  get data(): NameData {
    return {
      bytes: this.#bytes.slice(0, this.#startOf(this.#count)),
      ends: this.#ends.slice(0, this.#count),
    };
  }

  /** A text starts where the one before it ends. For `#count`, that is the end of all texts. */
  #startOf(number: number): number {
    return number === 0 ? 0 : this.#ends[number - 1]!;
  }

  #isSame(found: number, bytes: Uint8Array, from: number, to: number): boolean {
    const start = this.#startOf(found);
    if (this.#ends[found]! - start !== to - from) return false;
    for (let i = 0; i < to - from; i++) if (this.#bytes[start + i] !== bytes[from + i]) return false;
    return true;
  }

  #add(bytes: Uint8Array, from: number, to: number, hash: number, slot: number): number {
    const number = this.#count++;
    const start = this.#startOf(number);
    const end = start + to - from;
    if (end > this.#bytes.length) this.#bytes = grown(this.#bytes, new Uint8Array(end * 2));
    if (number >= this.#ends.length) {
      this.#ends = grown(this.#ends, new Int32Array(number * 2));
      this.#hashes = grown(this.#hashes, new Int32Array(number * 2));
    }
    this.#bytes.set(bytes.subarray(from, to), start);
    this.#ends[number] = end;
    this.#hashes[number] = hash;
    this.#slots[slot] = number + 1;
    // This comes last, because `slot` is a position in the old table.
    if (this.#count * 2 > this.#slots.length) this.#rehash();
    return number;
  }

  #rehash(): void {
    const mask = this.#slots.length * 2 - 1;
    this.#slots = new Int32Array(mask + 1);
    for (let number = 0; number < this.#count; number++) {
      let slot = firstSlot(this.#hashes[number]!, mask);
      while (this.#slots[slot] !== 0) slot = (slot + 1) & mask;
      this.#slots[slot] = number + 1;
    }
  }
}

/** Reads names that came from a worker. */
export class NameList {
  readonly #data: NameData;
  readonly #texts = new Map<number, string>();

  constructor(data: NameData) {
    this.#data = data;
  }

  get length(): number {
    return this.#data.ends.length;
  }

  /** The number of a text; -1 if it has none. */
  indexOf(text: string): number {
    for (let number = 0; number < this.length; number++) if (this.at(number) === text) return number;
    return -1;
  }

  /** "" for a number that no text has. */
  at(number: number): string {
    let text = this.#texts.get(number);
    if (text === undefined) {
      const { bytes, ends } = this.#data;
      // Text 0 has no predecessor, and starts at 0. An unknown number ends at 0, which gives an empty range.
      text = decoder.decode(bytes.subarray(ends[number - 1] ?? 0, ends[number] ?? 0));
      this.#texts.set(number, text);
    }
    return text;
  }
}

/** Returns the larger list, with the old one's contents at its start. */
function grown<List extends Uint8Array | Int32Array>(old: List, larger: List): List {
  larger.set(old);
  return larger;
}
