import { assert } from "../../../../model/errors.ts";
import { int32Max, withRoom } from "../states/growable-memory.ts";
import type { Row } from "../states/layout.ts";

// The ints of a header. These are separate, private constants, because V8 folds only those into the code.
const instanceField = 0;
const effectField = 1;
const firstListField = 2;
const countsField = 4;
const headerInts = 5;

/** A header caches the numbers of two lists of properties (see `EffectLists`). Both start as 0. */
export const cachedList = { predicates: 0, stepProperties: 1 } as const;

/** `countsField` has the number of patches in its low bits, and that of blind writes above them. */
const countBits = 10;
const countMask: number = 2 ** countBits - 1;
/** An effect may write every component, so a model must not have more of them than a count can hold. */
export const componentsMax: number = countMask;

// The ints of a patch.
const wordField = 0;
const keptBitsField = 1;
const newBitsField = 2;
const patchInts = 3;
const allBits = ~0;

/**
 * Stores what actions write, in a form that is quick to apply to a row. A *record* is known by its position
 * in `ints`, and has four parts:
 *
 *     header
 *     fingerprint change   `width` ints, to be XORed into the row's fingerprints
 *     patches              one for each changed word: row[word] = (row[word] & keptBits) | newBits
 *     blind writes         the components that are written without being read
 *
 * For example, if x has the bits 4 to 7 of word 2, writing 3 to x gives the patch [2, ~0xf0, 0x30].
 *
 * To add a record, call `begin`, then `addWrite` for each write, and then `addBlindWrite` for the blind ones.
 */
export class EffectRecords {
  ints: Int32Array = new Int32Array(2 ** 14);
  /** The number of ints in use. Lowering it drops the last records. */
  length = 0;
  readonly #width: number;

  constructor(width: number) {
    this.#width = width;
  }

  /** Appends a record that changes nothing yet. */
  begin(instance: number, effect: number): number {
    const record = this.#appendZeros(headerInts + this.#width);
    this.ints[record + instanceField] = instance;
    this.ints[record + effectField] = effect;
    return record;
  }

  /** Makes the last record replace the bits of `mask` in a word. Writes to one word share a patch. */
  addWrite(record: number, word: number, mask: number, newBits: number): void {
    const patch = this.#findPatch(record, word) ?? this.#appendPatch(record, word);
    this.ints[patch + keptBitsField]! &= ~mask;
    this.ints[patch + newBitsField]! |= newBits;
  }

  #appendPatch(record: number, word: number): number {
    const patch = this.#appendZeros(patchInts);
    this.ints[patch + wordField] = word;
    this.ints[patch + keptBitsField] = allBits;
    this.ints[record + countsField]! += 1;
    return patch;
  }

  addBlindWrite(record: number, component: number): void {
    const position = this.#appendZeros(1);
    this.ints[position] = component;
    this.ints[record + countsField]! += 1 << countBits;
  }

  /** Returns the position of the first one. */
  #appendZeros(count: number): number {
    const start = this.length;
    assert(start < int32Max, "effects whose places are Int32s");
    this.length += count;
    this.ints = withRoom(this.ints, this.length);
    for (let i = start; i < this.length; i++) this.ints[i] = 0;
    return start;
  }

  instanceOf(record: number): number {
    return this.ints[record + instanceField]!;
  }

  effectOf(record: number): number {
    return this.ints[record + effectField]!;
  }

  /** `list` is one of `cachedList`. */
  listNumber(record: number, list: number): number {
    return this.ints[record + firstListField + list]!;
  }

  setListNumber(record: number, list: number, number: number): void {
    this.ints[record + firstListField + list] = number;
  }

  fingerprintChangeStart(record: number): number {
    return record + headerInts;
  }

  blindWriteCount(record: number): number {
    return this.ints[record + countsField]! >>> countBits;
  }

  blindWrite(record: number, index: number): number {
    return this.ints[this.#patchesEnd(record) + index]!;
  }

  /** Changes the words of a row, but not its fingerprints. */
  applyPatches(record: number, rows: Row, rowStart: number): void {
    const end = this.#patchesEnd(record);
    for (let patch = this.#patchesStart(record); patch < end; patch += patchInts) {
      const position = rowStart + this.ints[patch + wordField]!;
      rows[position] = this.#patched(rows[position]!, patch);
    }
  }

  /** What `applyPatches` would make of one word. */
  wordAfter(record: number, word: number, oldBits: number): number {
    const patch = this.#findPatch(record, word);
    return patch === undefined ? oldBits : this.#patched(oldBits, patch);
  }

  #patched(oldBits: number, patch: number): number {
    return (oldBits & this.ints[patch + keptBitsField]!) | this.ints[patch + newBitsField]!;
  }

  #findPatch(record: number, word: number): number | undefined {
    const end = this.#patchesEnd(record);
    for (let patch = this.#patchesStart(record); patch < end; patch += patchInts) {
      if (this.ints[patch + wordField] === word) return patch;
    }
    return undefined;
  }

  #patchesStart(record: number): number {
    return record + headerInts + this.#width;
  }

  #patchesEnd(record: number): number {
    const patchCount = this.ints[record + countsField]! & countMask;
    return this.#patchesStart(record) + patchInts * patchCount;
  }
}
