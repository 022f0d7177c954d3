import { assert } from "../../../../model/errors.ts";
import {
  FiniteSet,
  type Hash,
  type Identity,
  type Value,
  canonical,
  hashInPlace,
  hashOf,
  hashOfSet,
  hashPlace,
  permute,
} from "../../../../model/specification/index.ts";
import { type Component, type Ids, type Layout, type Row, componentName } from "./layout.ts";
import { int32Max } from "./growable-memory.ts";

/** The initial room for ids. It is small, so that even the small models of tests outgrow it. */
const firstCapacity = 2;
/** A hash of 64 bits is stored as its halves, `lo` and then `hi`. */
const hashInts = 2;

const identityPermutation: Permutation = new Map();

/**
 * Computes fingerprints of states. Each value is hashed together with its component's name, and a fingerprint
 * is the XOR of these hashes (Zobrist 1970). So a step changes it only by what the step writes.
 *
 * With symmetry, a state has one fingerprint for each permutation of the identities: that of the permuted
 * state. Symmetric states thus have the same set of fingerprints, and the smallest one stands for them all.
 */
export class Fingerprints {
  readonly permutations: readonly Permutation[];
  /** The number of ints in a state's fingerprints. */
  readonly width: number;
  /** For each component: a table that has `width` ints for each id, one hash for each permutation. */
  readonly #tables: Int32Array[];
  /** For each component: the hash of its name under each permutation. */
  readonly #nameHashes: readonly (readonly Hash[])[];
  readonly #componentsByVariable: readonly (readonly Component[])[];
  readonly #layout: Layout;
  readonly #permutedHashes: PermutedHashes;

  constructor(layout: Layout, permutations: readonly Permutation[] = []) {
    const { components, variables } = layout;
    this.#layout = layout;
    this.#permutedHashes = new PermutedHashes(permutations);
    this.permutations = [identityPermutation, ...permutations];
    this.width = hashInts * this.permutations.length;

    this.#tables = components.map(() => new Int32Array(firstCapacity * this.width));
    this.#nameHashes = components.map((component) =>
      this.permutations.map((permutation) => hashPlace(permutedName(component, permutation))),
    );
    this.#componentsByVariable = variables.map((variable) =>
      components.filter((component) => component.variable === variable),
    );
  }

  get bytes(): number {
    return this.#tables.reduce((sum, table) => sum + table.byteLength, 0);
  }

  /** Adds the hashes of a variable's new value. Ids must be added in ascending order. */
  add(variable: number, id: number, valueHash: Hash, value: () => Value): void {
    const components = this.#componentsByVariable[variable]!;
    for (const { index } of components) this.#makeRoom(index, id);
    // The hashes of a variable that a view hides stay 0, so it does not change any fingerprint.
    if (this.#layout.variables[variable]!.isHidden) return;

    const hasSymmetry = this.permutations.length > 1;
    const valueHashes = hasSymmetry ? [valueHash, ...this.#permutedHashes.hashesOf(value())] : [valueHash];
    for (const { index } of components) this.#storeHashes(index, id, valueHashes);
  }

  #makeRoom(component: number, id: number): void {
    const table = this.#tables[component]!;
    if (id * this.width < table.length) return;

    assert(2 * table.length < int32Max, "hashes of values whose places are Int32s");
    const largerTable = new Int32Array(2 * table.length);
    largerTable.set(table);
    this.#tables[component] = largerTable;
  }

  #storeHashes(component: number, id: number, valueHashes: readonly Hash[]): void {
    const table = this.#tables[component]!;
    const nameHashes = this.#nameHashes[component]!;
    for (let permutation = 0; permutation < valueHashes.length; permutation++) {
      const { lo, hi } = hashInPlace(nameHashes[permutation]!, valueHashes[permutation]!);
      const start = id * this.width + hashInts * permutation;
      table[start] = lo;
      table[start + 1] = hi;
    }
  }

  /** Computes the fingerprints of a state, and writes them into its row from `start` on. */
  write(ids: Ids, row: Row, start: number): void {
    row.fill(0, start, start + this.width);
    for (let component = 0; component < this.#tables.length; component++) {
      this.flip(component, ids[component]!, row, start);
    }
  }

  /** Adds a component's value to the fingerprints that begin at `start`, or removes it from them. */
  flip(component: number, id: number, prints: Int32Array, start: number): void {
    const { width } = this;
    const table = this.#tables[component]!;
    for (let i = 0; i < width; i++) prints[start + i]! ^= table[id * width + i]!;
  }
}

/** If s1 and s2 are swapped, `role[s1]` becomes `role[s2]`. */
function permutedName({ variable, path }: Component, permutation: Permutation): string {
  const permutedPath = path.map((identity) => permutation.get(identity) ?? identity);
  return componentName(variable.name, permutedPath);
}

/**
 * The smallest of the fingerprints that begin at `row[start]`.
 *
 * They are compared by `hi` first. `lo` chooses the slot in the table of visited states, so preferring small
 * values of `lo` would crowd one part of that table.
 */
export function leastFingerprint(row: Row, start: number, width: number): Hash {
  let lo = row[start]!;
  let hi = row[start + 1]!;
  for (let other = start + hashInts; other < start + width; other += hashInts) {
    const otherLo = row[other]!;
    const otherHi = row[other + 1]!;
    const isSmaller = otherHi === hi ? otherLo < lo : otherHi < hi;
    if (!isSmaller) continue;
    lo = otherLo;
    hi = otherHi;
  }

  // In that table, 0 marks a free slot, so neither half may be 0.
  return { lo: lo === 0 ? 1 : lo, hi: hi === 0 ? 1 : hi };
}

/** A renaming of identities. */
export type Permutation = ReadonlyMap<Identity, Identity>;

/** The limit for remembered hashes of elements. */
const rememberedMax = 2 ** 18;

/**
 * Computes the hash of a value under each permutation. A model has many sets of messages, but few messages.
 * So it remembers the hashes of a set's elements. A set inside a list or a record is permuted as a whole.
 */
export class PermutedHashes {
  readonly #permutations: readonly Permutation[];
  readonly #ofElements: Map<string, readonly Hash[]> = new Map();

  constructor(permutations: readonly Permutation[]) {
    this.#permutations = permutations;
  }

  /** `hashOf(permute(value, permutation))` for each permutation. */
  hashesOf(value: Value): readonly Hash[] {
    if (!(value instanceof FiniteSet))
      return this.#permutations.map((permutation) => hashOf(permute(value, permutation)));

    // The hash of a set depends only on its size and the sums of its elements' hashes (see `hashOfSet`). So
    // the permuted set need not be built. `| 0` keeps each sum to 32 bits.
    const hashesByElement = Array.from(value, (element) => this.#ofElement(element));
    return this.#permutations.map((_, permutation) => {
      let lo = 0;
      let hi = 0;
      for (const hashes of hashesByElement) {
        lo = (lo + hashes[permutation]!.lo) | 0;
        hi = (hi + hashes[permutation]!.hi) | 0;
      }
      return hashOfSet(value.size, lo, hi);
    });
  }

  #ofElement(element: Value): readonly Hash[] {
    const key = canonical(element);
    const knownHashes = this.#ofElements.get(key);
    if (knownHashes !== undefined) return knownHashes;
    const hashes = this.hashesOf(element);
    if (this.#ofElements.size * hashes.length < rememberedMax) this.#ofElements.set(key, hashes);
    return hashes;
  }
}
