import type { Json } from "../json.ts";

const slotBits = 13;
/** A slot has the length of a text, and then its bytes. */
const slotWords = 16;

/** The longest text that a `TokenCache` takes. */
export const tokenBytesMax: number = 4 * (slotWords - 1);

/**
 * The values of short texts, by their bytes. A history repeats few of them very often, so its events share
 * them, and each is parsed once. A text has one slot, and drives out the one that was there.
 */
export class TokenCache {
  readonly #words = new Int32Array(slotWords << slotBits);
  readonly #values: Json[] = Array<Json>(1 << slotBits).fill(null);
  /** That of the last `find`. */
  #slot = 0;

  /** The view must have three more bytes after `to`. */
  find(view: DataView, from: number, to: number): Json | undefined {
    const lastAt = from + ((to - from - 1) & ~3);
    const last = lastWord(view, lastAt, to);
    let hash = last;
    for (let at = from; at < lastAt; at += 4)
      hash = Math.imul(hash ^ (hash >>> 15), 0x85ebca6b) ^ view.getInt32(at, true);
    const slot = (this.#slot = Math.imul(hash ^ (hash >>> 15), 0x9e3779b1) >>> (32 - slotBits));

    const words = this.#words;
    let word = slot * slotWords;
    if (words[word++] !== to - from) return undefined;
    for (let at = from; at < lastAt; at += 4) if (words[word++] !== view.getInt32(at, true)) return undefined;
    return words[word] === last ? this.#values[slot] : undefined;
  }

  /** Adds the text that the last `find` has missed. */
  add(view: DataView, from: number, to: number, value: Json): void {
    let word = this.#slot * slotWords;
    this.#words[word++] = to - from;
    for (let at = from; at < to; at += 4)
      this.#words[word++] = to - at > 4 ? view.getInt32(at, true) : lastWord(view, at, to);
    this.#values[this.#slot] = value;
  }
}

/** One to four bytes. The shift drops those after `to`. */
function lastWord(view: DataView, from: number, to: number): number {
  return view.getInt32(from, true) << (32 - 8 * (to - from));
}
