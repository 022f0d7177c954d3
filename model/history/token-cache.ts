import type { Json } from "../json.ts";

const slotBits = 13;

/**
 * The values of texts, by their bytes. A history repeats few of them very often, so its events share them, and
 * each is parsed once. A text has one slot, and drives out the one that was there. Views must have `bytesMax`
 * bytes after the text's beginning.
 */
export class TokenCache {
  /** The longest text that it keeps. */
  readonly bytesMax: number;
  /** A slot has the length of a text, and then its bytes. */
  readonly #slotWords: number;
  readonly #words: Int32Array;
  readonly #values: Json[] = Array<Json>(1 << slotBits).fill(null);

  constructor(slotWords: number) {
    this.bytesMax = 4 * (slotWords - 1);
    this.#slotWords = slotWords;
    this.#words = new Int32Array(slotWords << slotBits);
  }

  /** The slot for these bytes: a whole text, or the beginning of one whose end is not known yet. */
  slotOf(view: DataView, from: number, to: number): number {
    let hash = 0;
    let at = from;
    for (; at + 4 < to; at += 4) hash = mixed(hash, view.getInt32(at, true));
    return mixed(hash, lastWord(view, at, to)) >>> (32 - slotBits);
  }

  /** The length of the slot's text if that stands at `from`; otherwise 0. */
  match(slot: number, view: DataView, from: number): number {
    const words = this.#words;
    let word = slot * this.#slotWords;
    const to = from + words[word++]!;
    let at = from;
    for (; at + 4 < to; at += 4) if (words[word++] !== view.getInt32(at, true)) return 0;
    return words[word] === lastWord(view, at, to) ? to - from : 0;
  }

  valueAt(slot: number): Json {
    return this.#values[slot] as Json;
  }

  set(slot: number, view: DataView, from: number, to: number, value: Json): void {
    if (to - from > this.bytesMax) return;
    let word = slot * this.#slotWords;
    this.#words[word++] = to - from;
    let at = from;
    for (; at + 4 < to; at += 4) this.#words[word++] = view.getInt32(at, true);
    this.#words[word] = lastWord(view, at, to);
    this.#values[slot] = value;
  }
}

/** One to four bytes. The shift drops those after `to`. */
function lastWord(view: DataView, at: number, to: number): number {
  return view.getInt32(at, true) << (8 * (at + 4 - to));
}

function mixed(hash: number, word: number): number {
  return Math.imul(hash ^ (hash >>> 15) ^ word, 0x9e3779b1);
}
