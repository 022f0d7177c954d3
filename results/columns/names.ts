/** Distinct, numbered texts in one array of bytes, which a worker can transfer without a copy. */
export interface NameData {
  /** The texts in UTF-8, concatenated. */
  readonly bytes: Uint8Array<ArrayBuffer>;
  /** Where each text ends. */
  readonly ends: Int32Array<ArrayBuffer>;
}

const encoder = new TextEncoder();
const decoder = new TextDecoder();

/** For "read" and "ok", the bytes are "readok" and the ends are [4, 6]. */
export function nameDataOf(names: readonly (string | number)[]): NameData {
  const texts = names.map((name) => encoder.encode(String(name)));
  let end = 0;
  const ends = Int32Array.from(texts, ({ length }) => (end += length));
  const bytes = new Uint8Array(end);
  for (const [number, text] of texts.entries()) bytes.set(text, ends[number]! - text.length);
  return { bytes, ends };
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
