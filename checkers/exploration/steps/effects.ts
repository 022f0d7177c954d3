import { assert } from "../../../model/errors.ts";
import type { Fingerprints } from "../states/fingerprints.ts";
import { int32Max, withRoom } from "../states/growable-memory.ts";
import { field, shapeBits, shapeMask, writeInts } from "./effect-record.ts";
import { PackingOutgrown, type Packing, type Row } from "../states/packing.ts";

/** What one evaluation of an action read and wrote, as components and ids. */
export interface Evaluated {
  readonly reads: readonly number[];
  readonly ids: readonly number[];
  readonly written: readonly number[];
  readonly writtenIds: readonly number[];
}

/**
 * An effect's accesses begin with these fields. A pair (component, id) follows for each read, then for each
 * write.
 */
const header = { instance: 0, readCount: 1, writeCount: 2 } as const;
const headerInts = 3;

/** No record is at position 0, so that 0 can mean "none". */
const firstRecordAt = 2;

/** The positions within a record's entry for a written word. The entry begins with the word's index. */
const keptBitsAt = 1;
const newBitsAt = 2;

/** A mask that keeps all bits of a word. */
const allBits = -1;

/**
 * All effects that were evaluated. An effect is what an action writes after it has read certain values.
 *
 * A *component* is a variable or an entry of a table, and an *id* is the number of its value. An *instance*
 * is an action with its parameters. A *row* is a state: its ids, packed into 32-bit words, and then its
 * fingerprints. These XOR one hash for each component, so a write flips the old hash out and the new one in.
 *
 * Each is stored twice. Its *accesses* are the components and ids that it read and wrote, and never change.
 * Its *record* replays it on rows (packed states), and is rewritten when the packing changes. A record has:
 *
 *     the fields of `field`             `shape` holds the lengths of the last two parts
 *     `width` ints, at `field.change`   to be XORed into the row's fingerprints
 *     [word, kept bits, new bits] ...   row[word] = (row[word] & kept bits) | new bits
 *     component ...                     written but not read, so the replay must look up its old hash
 *
 * For example, if x has the bits 4 to 7 of word 2, writing the id 3 to x gives the entry [2, ~0xf0, 0x30].
 */
export class Effects {
  /** See `field`. */
  records: Int32Array = new Int32Array(1 << 14);
  /** For each effect: its position in `records`, in `#accesses`, and in `changedSets`. */
  readonly #recordAt: number[] = [];
  readonly #accessesAt: number[] = [];
  readonly #changedSetOf: number[] = [];
  /** Sets of components that effects change, each in ascending order. */
  readonly changedSets: (readonly number[])[] = [[]];
  /** The results of `#setWith`. */
  readonly #largerSets: Map<number, number> = new Map();
  /** What each effect read and wrote (see `header`). */
  #accesses: Int32Array = new Int32Array(1 << 14);
  #accessesUsed = 0;
  #recordsUsed = firstRecordAt;
  /** The number of the first temporary effect; undefined if effects are permanent. */
  #firstTemporary: number | undefined;
  readonly #fingerprints: Fingerprints;
  #packing: Packing;

  constructor(fingerprints: Fingerprints, packing: Packing) {
    this.#fingerprints = fingerprints;
    this.#packing = packing;
  }

  get count(): number {
    return this.#accessesAt.length;
  }

  get bytes(): number {
    return 4 * (this.#recordsUsed + this.#accessesUsed) + 16 * this.count;
  }

  recordOf(effect: number): number {
    return this.#recordAt[effect]!;
  }

  /**
   * Adds an effect and returns its number. Throws PackingOutgrown if an id does not fit into its field;
   * nothing is added then.
   */
  add(instance: number, { reads, ids: readIds, written: writes, writtenIds: writeIds }: Evaluated): number {
    for (let i = 0; i < writes.length; i++) {
      if (!this.#packing.fits(writes[i]!, writeIds[i]!)) throw new PackingOutgrown();
    }

    const at = this.#accessesUsed;
    this.#accessesUsed += headerInts + 2 * (reads.length + writes.length);
    this.#accesses = withRoom(this.#accesses, this.#accessesUsed);
    const accesses = this.#accesses;
    let to = at;
    accesses[to++] = instance;
    accesses[to++] = reads.length;
    accesses[to++] = writes.length;
    for (let i = 0; i < reads.length; i++) {
      accesses[to++] = reads[i]!;
      accesses[to++] = readIds[i]!;
    }
    for (let i = 0; i < writes.length; i++) {
      accesses[to++] = writes[i]!;
      accesses[to++] = writeIds[i]!;
    }

    let set = 0;
    for (const component of writes) set = this.#setWith(set, component);
    this.#changedSetOf.push(set);
    const effect = this.#accessesAt.push(at) - 1;
    this.#recordAt.push(this.#appendRecord(effect));
    return effect;
  }

  /** Effects that are added from now on last until `dropTemporary`. It is for effects that rarely repeat. */
  beginTemporary(): void {
    this.#firstTemporary ??= this.count;
  }

  dropTemporary(): void {
    const first = this.#firstTemporary;
    this.#firstTemporary = undefined;
    if (first === undefined || first === this.count) return;
    this.#accessesUsed = this.#accessesAt[first]!;
    this.#recordsUsed = this.#recordAt[first]!;
    this.#accessesAt.length = this.#recordAt.length = this.#changedSetOf.length = first;
  }

  /** The number of a set with one more component. */
  #setWith(set: number, component: number): number {
    // The key is unique, because a model has at most `shapeMask` components.
    const key = set * (shapeMask + 1) + component;
    let larger = this.#largerSets.get(key);
    if (larger === undefined) {
      larger = this.changedSets.push([...this.changedSets[set]!, component].sort((a, b) => a - b)) - 1;
      this.#largerSets.set(key, larger);
    }
    return larger;
  }

  /** Calls `visit` with each component that an effect read, and its id. */
  forEachRead(effect: number, visit: (component: number, id: number) => void): void {
    this.#forEachPair(this.#readsAt(effect), this.#writesAt(effect), visit);
  }

  /** Calls `visit` with each component that an effect writes, and its new id. */
  forEachWrite(effect: number, visit: (component: number, id: number) => void): void {
    this.#forEachPair(this.#writesAt(effect), this.#endAt(effect), visit);
  }

  /** The number, in `changedSets`, of the set of components that an effect writes. */
  changedSet(effect: number): number {
    return this.#changedSetOf[effect]!;
  }

  /** Where an effect's reads begin in `#accesses`. */
  #readsAt(effect: number): number {
    return this.#accessesAt[effect]! + headerInts;
  }

  #writesAt(effect: number): number {
    return this.#readsAt(effect) + 2 * this.#accesses[this.#accessesAt[effect]! + header.readCount]!;
  }

  #endAt(effect: number): number {
    return this.#writesAt(effect) + 2 * this.#accesses[this.#accessesAt[effect]! + header.writeCount]!;
  }

  #forEachPair(first: number, end: number, visit: (component: number, id: number) => void): void {
    const accesses = this.#accesses;
    for (let i = first; i < end; i += 2) visit(accesses[i]!, accesses[i + 1]!);
  }

  /** Rewrites all records for another packing. */
  repack(packing: Packing): void {
    this.#packing = packing;
    this.#recordsUsed = firstRecordAt;
    for (let effect = 0; effect < this.count; effect++) this.#recordAt[effect] = this.#appendRecord(effect);
  }

  /**
   * Appends an effect's record. It allocates nothing, because some models have an effect for almost every
   * step.
   */
  #appendRecord(effect: number): number {
    const at = this.#recordsUsed;
    assert(at < int32Max, "effects whose places are Int32s");
    const firstWrite = at + field.change + this.#fingerprints.width;
    const endMax = firstWrite + writeInts * (this.#endAt(effect) - this.#writesAt(effect));
    this.records = withRoom(this.records, endMax);
    const { records } = this;
    for (let i = at; i < firstWrite; i++) records[i] = 0;

    const firstUnread = this.#putWordEntries(effect, firstWrite);
    const end = this.#putFingerprintChange(effect, at + field.change, firstUnread);

    const wordCount = (firstUnread - firstWrite) / writeInts;
    const unreadCount = end - firstUnread;
    records[at + field.instance] = this.#accesses[this.#accessesAt[effect]! + header.instance]!;
    records[at + field.effect] = effect;
    records[at + field.shape] = wordCount | (unreadCount << shapeBits);
    this.#recordsUsed = end;
    return at;
  }

  /** Stores an entry for each written word, and returns their end. Components in one word share the entry. */
  #putWordEntries(effect: number, firstWrite: number): number {
    const { records } = this;
    const packing = this.#packing;
    const accesses = this.#accesses;
    const end = this.#endAt(effect);
    let to = firstWrite;
    for (let w = this.#writesAt(effect); w < end; w += 2) {
      const component = accesses[w]!;
      const write = findEntry(packing.word[component]!, records, firstWrite, to, writeInts);
      if (write === to) {
        records[to++] = packing.word[component]!;
        records[to++] = allBits;
        records[to++] = 0;
      }
      records[write + keptBitsAt]! &= ~packing.fieldMask(component);
      records[write + newBitsAt]! |= accesses[w + 1]! << packing.shift[component]!;
    }
    return to;
  }

  /**
   * Stores the change of the fingerprints at `changeAt`. If a written component was not read, only the replay
   * knows its old value. Such components are listed from `firstUnread` on. Returns the end of that list.
   */
  #putFingerprintChange(effect: number, changeAt: number, firstUnread: number): number {
    const { records } = this;
    const accesses = this.#accesses;
    const readsAt = this.#readsAt(effect);
    const writesAt = this.#writesAt(effect);
    const end = this.#endAt(effect);
    let to = firstUnread;
    for (let w = writesAt; w < end; w += 2) {
      const component = accesses[w]!;
      const read = findEntry(component, accesses, readsAt, writesAt, 2);
      const isUnread = read === writesAt;
      if (isUnread) records[to++] = component;
      else this.#fingerprints.flip(component, accesses[read + 1]!, records, changeAt);
      this.#fingerprints.flip(component, accesses[w + 1]!, records, changeAt);
    }
    return to;
  }

  /** A component's id after an effect, given by its record. */
  idAfter(at: number, component: number, row: Row, offset: number): number {
    const { records } = this;
    const { word, shift, mask } = this.#packing;
    const first = at + field.change + this.#fingerprints.width;
    const end = first + writeInts * (records[at + field.shape]! & shapeMask);
    const write = findEntry(word[component]!, records, first, end, writeInts);
    const before = row[offset + word[component]!]!;
    const after =
      write === end ? before : (before & records[write + keptBitsAt]!) | records[write + newBitsAt]!;
    return (after >>> shift[component]!) & mask[component]!;
  }

  /** Replays an effect on a row in place, including the fingerprints. */
  replay(at: number, row: Row, offset: number): void {
    const { records } = this;
    const fingerprints = this.#fingerprints;
    const { width } = fingerprints;
    const packing = this.#packing;
    const shape = records[at + field.shape]!;
    const firstWrite = at + field.change + width;
    const firstUnread = firstWrite + writeInts * (shape & shapeMask);
    const end = firstUnread + (shape >>> shapeBits);

    const prints = offset + packing.words;
    for (let i = 0; i < width; i++) row[prints + i] = row[prints + i]! ^ records[at + field.change + i]!;
    for (let u = firstUnread; u < end; u++) {
      const component = records[u]!;
      fingerprints.flip(component, packing.idAt(component, row, offset), row, prints);
    }
    for (let w = firstWrite; w < firstUnread; w += writeInts) {
      const to = offset + records[w]!;
      row[to] = (row[to]! & records[w + keptBitsAt]!) | records[w + newBitsAt]!;
    }
  }
}

/** The position of the first entry of `stride` ints that begins with `wanted`; `end` if there is none. */
function findEntry(wanted: number, array: Int32Array, begin: number, end: number, stride: number): number {
  let at = begin;
  while (at < end && array[at] !== wanted) at += stride;
  return at;
}
