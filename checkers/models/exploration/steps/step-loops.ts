import type { Fingerprints } from "../states/fingerprints.ts";
import type { Packing, Row } from "../states/layout.ts";
import type { EffectRecords } from "./effect-record.ts";
import type { Effects } from "./effects.ts";
import type { Rows, EnabledSteps } from "./step-finder.ts";

/** Successors that have proved new. */
export interface NewStates {
  /** Where their rows are stored. */
  readonly target: Rows;
  readonly steps: EnabledSteps;
  /** For each row of `target`: the index of the step that leads to it. */
  readonly stepOfRow: Int32Array;
}

/**
 * Computes the successors of many steps. Most of them are known states, so it first computes only their
 * fingerprints, and later the rows of those that have proved new.
 *
 * A row ends with `width` ints of fingerprints. There is one fingerprint, a pair [lo, hi], for each
 * permutation of the symmetry. It is the XOR of one hash for each component. The record of a step's effect
 * says how the step changes both parts.
 *
 * An exploration spends much of its time in these loops. So they allocate nothing, and load their arrays into
 * local constants first.
 */
export class SuccessorBatch {
  /** For each step: the halves of its successor's smallest fingerprint, which identifies it in the table. */
  lo: Int32Array = new Int32Array(0);
  hi: Int32Array = new Int32Array(0);
  /** For each step: all `width` ints of its successor's fingerprints. */
  #prints: Int32Array = new Int32Array(0);
  readonly #records: EffectRecords;
  readonly #fingerprints: Fingerprints;

  constructor(effects: Effects, fingerprints: Fingerprints) {
    this.#records = effects.records;
    this.#fingerprints = fingerprints;
  }

  computeFingerprints(rows: Row, steps: EnabledSteps, packing: Packing): void {
    this.#reserve(steps.count);
    this.#applyEffects(rows, steps, packing);
    this.#selectSmallest(steps.count);
  }

  #reserve(stepCount: number): void {
    if (stepCount <= this.lo.length) return;
    const capacity = 2 * stepCount;
    this.lo = new Int32Array(capacity);
    this.hi = new Int32Array(capacity);
    this.#prints = new Int32Array(capacity * this.#fingerprints.width);
  }

  #applyEffects(rows: Row, { effects, offsets, count }: EnabledSteps, packing: Packing): void {
    const records = this.#records;
    const fingerprints = this.#fingerprints;
    const prints = this.#prints;
    const { width } = fingerprints;
    const { ints } = records;

    for (let step = 0; step < count; step++) {
      const record = effects[step]!;
      const rowStart = offsets[step]!;
      const oldPrints = rowStart + packing.wordCount;
      const newPrints = step * width;
      const change = records.fingerprintChangeStart(record);
      for (let i = 0; i < width; i++) prints[newPrints + i] = rows[oldPrints + i]! ^ ints[change + i]!;

      // If the effect overwrites a component without reading it, only the row knows which hash to remove.
      const blindWriteCount = records.blindWriteCount(record);
      for (let i = 0; i < blindWriteCount; i++) {
        const component = records.blindWrite(record, i);
        fingerprints.flip(component, packing.idAt(component, rows, rowStart), prints, newPrints);
      }
    }
  }

  /** Does for each step what `leastFingerprint` does, and must agree with it. */
  #selectSmallest(stepCount: number): void {
    const { lo, hi } = this;
    const { width } = this.#fingerprints;
    const prints = this.#prints;

    for (let step = 0; step < stepCount; step++) {
      const start = step * width;
      let leastLo = prints[start]!;
      let leastHi = prints[start + 1]!;
      for (let pair = start + 2; pair < start + width; pair += 2) {
        const otherLo = prints[pair]!;
        const otherHi = prints[pair + 1]!;
        const isSmaller = otherHi === leastHi ? otherLo < leastLo : otherHi < leastHi;
        if (!isSmaller) continue;
        leastLo = otherLo;
        leastHi = otherHi;
      }

      // In the table, 0 marks a free slot, so neither half may be 0.
      lo[step] = leastLo === 0 ? 1 : leastLo;
      hi[step] = leastHi === 0 ? 1 : leastHi;
    }
  }

  /** Builds the rows of new states. Their steps must be those of the last `computeFingerprints`. */
  writeRows(parentRows: Row, { target, steps, stepOfRow }: NewStates): void {
    const { rows, firstOffset, stride, count } = target;
    const { effects, offsets } = steps;
    const { width } = this.#fingerprints;
    const records = this.#records;
    const prints = this.#prints;
    const words = stride - width;

    for (let row = 0; row < count; row++) {
      const step = stepOfRow[row]!;
      const parentStart = offsets[step]!;
      const rowStart = firstOffset + row * stride;

      for (let i = 0; i < words; i++) rows[rowStart + i] = parentRows[parentStart + i]!;
      records.applyPatches(effects[step]!, rows, rowStart);
      for (let i = 0; i < width; i++) rows[rowStart + words + i] = prints[step * width + i]!;
    }
  }
}
