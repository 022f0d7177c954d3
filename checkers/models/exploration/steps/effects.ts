import type { Fingerprints } from "../states/fingerprints.ts";
import { AccessLists } from "./access-lists.ts";
import { EffectRecords } from "./effect-record.ts";
import { PackingOutgrown, type Packing, type Row } from "../states/layout.ts";

/** What one evaluation of an action read and wrote, as components and ids. */
export interface EffectAccesses {
  readonly reads: readonly number[];
  readonly ids: readonly number[];
  readonly writes: readonly number[];
  readonly writtenIds: readonly number[];
}

/**
 * The components that an effect writes. Effects that write the same ones in the same order share this object,
 * so it can be the key of a cache.
 */
export interface WriteSet {
  readonly components: readonly number[];
  /** The sets that have one more component, by that component. */
  readonly extensions: Map<number, WriteSet>;
}

/** An estimate for an effect's entries in the ordinary arrays of `Effects`. */
const bytesPerEffect = 20;

/**
 * All effects that were evaluated. An effect is what an action writes after it has read certain values.
 *
 * A fingerprint is the XOR of one hash for each component, so a write flips the old hash out and the new one
 * in.
 *
 * Each effect is stored twice. Its reads and writes never change. Its record replays it on rows, and is
 * rewritten when the packing changes. Effects and records are both given as numbers.
 */
export class Effects {
  readonly records: EffectRecords;
  readonly #fingerprints: Fingerprints;
  readonly #emptyWriteSet: WriteSet = { components: [], extensions: new Map() };
  #packing: Packing;
  /** The number of the first temporary effect; undefined if effects are permanent. */
  #firstTemporary: number | undefined;

  // Each of these has one entry for each effect. Some models have an effect for almost every step, so an
  // effect is not an object of its own.
  readonly #reads: AccessLists = new AccessLists();
  readonly #writes: AccessLists = new AccessLists();
  readonly #writeSets: WriteSet[] = [];
  #recordByEffect: number[] = [];

  constructor(fingerprints: Fingerprints, packing: Packing) {
    this.records = new EffectRecords(fingerprints.width);
    this.#fingerprints = fingerprints;
    this.#packing = packing;
  }

  get count(): number {
    return this.#recordByEffect.length;
  }

  get bytes(): number {
    const recordBytes = Int32Array.BYTES_PER_ELEMENT * this.records.length;
    return recordBytes + this.#reads.bytes + this.#writes.bytes + bytesPerEffect * this.count;
  }

  /**
   * Adds an effect and returns its number. Throws PackingOutgrown if an id does not fit into its field;
   * nothing is added then.
   */
  add(instance: number, { reads, ids, writes, writtenIds }: EffectAccesses): number {
    for (let i = 0; i < writes.length; i++) {
      if (!this.#packing.fits(writes[i]!, writtenIds[i]!)) throw new PackingOutgrown();
    }

    const effect = this.count;
    this.#reads.append(reads, ids);
    this.#writes.append(writes, writtenIds);
    this.#writeSets.push(writes.reduce(extendWriteSet, this.#emptyWriteSet));
    this.#recordByEffect.push(this.#appendRecord(effect, instance));
    return effect;
  }

  #appendRecord(effect: number, instance: number): number {
    const record = this.records.begin(instance, effect);
    this.#addWrites(record, effect);
    this.#addFingerprintChange(record, effect);
    return record;
  }

  #addWrites(record: number, effect: number): void {
    const packing = this.#packing;
    const writes = this.#writes;
    for (let write = writes.startOf(effect); write < writes.endOf(effect); write++) {
      const component = writes.componentAt(write);
      const newBits = packing.fieldBits(component, writes.idAt(write));
      this.records.addWrite(record, packing.wordOf(component), packing.fieldMask(component), newBits);
    }
  }

  #addFingerprintChange(record: number, effect: number): void {
    const { records } = this;
    const writes = this.#writes;
    const change = records.fingerprintChangeStart(record);
    for (let write = writes.startOf(effect); write < writes.endOf(effect); write++) {
      const component = writes.componentAt(write);
      this.#fingerprints.flip(component, writes.idAt(write), records.ints, change);

      // A *blind* write has not read the old value. That differs from row to row, so `replay` flips it out.
      const oldId = this.#reads.findId(effect, component);
      if (oldId === undefined) records.addBlindWrite(record, component);
      else this.#fingerprints.flip(component, oldId, records.ints, change);
    }
  }

  /** Rewrites all records for another packing. */
  repack(packing: Packing): void {
    const instances = Int32Array.from(this.#recordByEffect, (record) => this.instanceOf(record));
    this.#packing = packing;
    this.records.length = 0;
    this.#recordByEffect = Array.from(instances, (instance, effect) => this.#appendRecord(effect, instance));
  }

  /** Effects that are added from now on last until `dropTemporary`. It is for effects that rarely repeat. */
  beginTemporary(): void {
    this.#firstTemporary ??= this.count;
  }

  dropTemporary(): void {
    const permanentCount = this.#firstTemporary ?? this.count;
    this.#firstTemporary = undefined;
    if (permanentCount === this.count) return;

    this.records.length = this.recordOf(permanentCount);
    this.#reads.truncate(permanentCount);
    this.#writes.truncate(permanentCount);
    this.#writeSets.length = permanentCount;
    this.#recordByEffect.length = permanentCount;
  }

  recordOf(effect: number): number {
    return this.#recordByEffect[effect]!;
  }

  instanceOf(record: number): number {
    return this.records.instanceOf(record);
  }

  writeSetOf(record: number): WriteSet {
    return this.#writeSets[this.records.effectOf(record)]!;
  }

  forEachRead(record: number, visit: (component: number, id: number) => void): void {
    this.#reads.forEachIn(this.records.effectOf(record), visit);
  }

  forEachWrite(record: number, visit: (component: number, newId: number) => void): void {
    this.#writes.forEachIn(this.records.effectOf(record), visit);
  }

  /** The id that a component of a row would have after an effect. */
  idAfter(record: number, component: number, rows: Row, rowStart: number): number {
    const word = this.#packing.wordOf(component);
    const newBits = this.records.wordAfter(record, word, rows[rowStart + word]!);
    return this.#packing.idInWord(component, newBits);
  }

  /** Replays an effect on a row in place, including the fingerprints. */
  replay(record: number, row: Row): void {
    const { records } = this;
    const prints = this.#packing.wordCount;
    const change = records.fingerprintChangeStart(record);
    for (let i = 0; i < this.#fingerprints.width; i++) row[prints + i]! ^= records.ints[change + i]!;

    for (let i = 0; i < records.blindWriteCount(record); i++) {
      const component = records.blindWrite(record, i);
      this.#fingerprints.flip(component, this.#packing.idAt(component, row, 0), row, prints);
    }

    records.applyPatches(record, row, 0);
  }
}

function extendWriteSet({ components, extensions }: WriteSet, component: number): WriteSet {
  let extension = extensions.get(component);
  if (extension === undefined) {
    extension = { components: [...components, component], extensions: new Map() };
    extensions.set(component, extension);
  }
  return extension;
}
