import { assert } from "../../../model/errors.ts";
import { hashInPlace, hashPlace, type Hash, type Value } from "../../../model/specification/index.ts";
import { componentName, type Layout } from "./layout.ts";
import { int32Max } from "./growable-memory.ts";
import type { Ids, Row } from "./packing.ts";
import { PermutedHashes, type Permutation } from "./permuted-hashes.ts";

/** The initial room for ids. It is small, so that even the small models of tests outgrow it. */
const firstRoom = 2;

const identical: Permutation = new Map();

/**
 * Computes fingerprints of states. A fingerprint is the exclusive or of the hashes of all components' values,
 * each hashed together with its place (Zobrist 1970). So a step changes it only by what the step writes.
 *
 * With symmetry, a state has one fingerprint for each permutation: that of the permuted state. The smallest
 * of them identifies the orbit. All of them change incrementally.
 */
export class Fingerprints {
  readonly permutations: readonly Permutation[];
  /** The number of ints in a state's fingerprints: two for each permutation. */
  readonly width: number;
  /**
   * The halves [lo, hi] for each component, id and permutation:
   * `hashes[hashAt[component] + id * width + 2 * p]`.
   */
  hashes: Int32Array;
  readonly hashAt: Int32Array;
  /** For each component: the number of ids that fit. */
  readonly #room: Int32Array;
  readonly #layout: Layout;
  readonly #permuted: PermutedHashes;
  /** `#places[p][component]`: the hash of the place to which the permutation moves the component. */
  readonly #places: readonly (readonly Hash[])[];
  readonly #componentsOf: readonly (readonly number[])[];

  constructor(layout: Layout, permutations: readonly Permutation[] = []) {
    this.#layout = layout;
    this.#permuted = new PermutedHashes(permutations);
    this.permutations = [identical, ...permutations];
    this.width = 2 * this.permutations.length;
    const components = layout.components.length;
    this.#room = new Int32Array(components).fill(firstRoom);
    this.hashAt = Int32Array.from(
      { length: components },
      (_, component) => component * firstRoom * this.width,
    );
    this.hashes = new Int32Array(components * firstRoom * this.width);
    this.#places = this.permutations.map((permutation) =>
      layout.components.map(({ variable, path }) => {
        const moved = path.map((identity) => permutation.get(identity) ?? identity);
        return hashPlace(componentName(variable.name, moved));
      }),
    );
    this.#componentsOf = layout.variables.map((variable) =>
      layout.components.filter((component) => component.variable === variable).map(({ index }) => index),
    );
  }

  /** Adds the hashes of a variable's new value. A value that a view hides hashes to 0. */
  add(variable: number, id: number, unpermuted: Hash, value: () => Value): void {
    const isHidden = this.#layout.variables[variable]?.isHidden !== false;
    const components = this.#componentsOf[variable] ?? [];
    if (components.some((component) => id >= this.#room[component]!)) this.#widen(components);
    if (isHidden) return;
    const hashes =
      this.permutations.length === 1 ? [unpermuted] : [unpermuted, ...this.#permuted.of(value())];
    for (const [p, hash] of hashes.entries()) {
      for (const component of components) {
        const { lo, hi } = hashInPlace(this.#places[p]?.[component] as Hash, hash);
        const at = this.hashAt[component]! + id * this.width + 2 * p;
        this.hashes[at] = lo;
        this.hashes[at + 1] = hi;
      }
    }
  }

  /** Doubles the room for these components' hashes, which moves them. */
  #widen(components: readonly number[]): void {
    const before = this.hashes;
    const moved = new Set(components);
    const room = this.#room.map((ids, component) => (moved.has(component) ? 2 * ids : ids));
    const length = room.reduce((sum, ids) => sum + ids * this.width, 0);
    assert(length < int32Max, "hashes of values whose places are Int32s");
    this.hashes = new Int32Array(length);
    let at = 0;
    for (let component = 0; component < room.length; component++) {
      const from = this.hashAt[component]!;
      this.hashes.set(before.subarray(from, from + this.#room[component]! * this.width), at);
      this.hashAt[component] = at;
      at += room[component]! * this.width;
    }
    this.#room.set(room);
  }

  /** Writes the fingerprints of a state into its row, after the packed ids. */
  write(ids: Ids, row: Row, at: number): void {
    row.fill(0, at, at + this.width);
    for (let component = 0; component < this.hashAt.length; component++)
      this.flip(component, ids[component]!, row, at);
  }

  /** Adds a component's value to the fingerprints at a position, or removes it from them. */
  flip(component: number, id: number, prints: Int32Array, at: number): void {
    const from = this.hashAt[component]! + id * this.width;
    for (let i = 0; i < this.width; i++) prints[at + i]! ^= this.hashes[from + i]!;
  }
}

/**
 * The smallest fingerprint of a row, which identifies its orbit. `prints` is where the row's fingerprints
 * begin. A half that is 0 becomes 1, because 0 marks a free slot in the table of visited states.
 *
 * The high half decides which one is smallest. The low half determines the place in the table and must stay
 * evenly distributed.
 */
export function leastFingerprint(row: Row, prints: number, width: number): Hash {
  let lo = row[prints]!;
  let hi = row[prints + 1]!;
  for (let p = 2; p < width; p += 2) {
    const otherLo = row[prints + p]!;
    const otherHi = row[prints + p + 1]!;
    if (otherHi < hi || (otherHi === hi && otherLo < lo)) [lo, hi] = [otherLo, otherHi];
  }
  return { lo: lo === 0 ? 1 : lo, hi: hi === 0 ? 1 : hi };
}
