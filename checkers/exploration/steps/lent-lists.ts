import type { Value } from "../../../model/specification/index.ts";

/**
 * Lends unfrozen copies of lists to one call of a model's function. V8 runs `some`, `slice`, `with` and most other methods
 * about ten times slower on frozen arrays. Lists inside other values stay frozen.
 */
export class LentLists {
  readonly #originals: (readonly Value[])[] = [];
  readonly #copies: (readonly Value[])[] = [];
  #count = 0;

  /** Forgets the copies of the last call. */
  reset(): void {
    this.#count = 0;
  }

  /** A copy of a list; the same one each time until `reset`. */
  lend(list: readonly Value[]): readonly Value[] {
    for (let i = 0; i < this.#count; i++) if (this.#originals[i] === list) return this.#copies[i]!;
    this.#originals[this.#count] = list;
    return (this.#copies[this.#count++] = list.slice());
  }

  /** True if no copy has been changed. */
  get areIntact(): boolean {
    for (let i = 0; i < this.#count; i++) {
      const original = this.#originals[i]!;
      const copy = this.#copies[i]!;
      if (copy.length !== original.length) return false;
      for (let k = 0; k < copy.length; k++) if (copy[k] !== original[k]) return false;
    }
    return true;
  }
}
