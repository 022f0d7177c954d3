import { kinds, type RegisterOperations } from "./register-layout.ts";

/** No uses. */
export const noUses = -1;

const noSources: readonly number[] = [];

/**
 * The unanswered operations that a configuration has used. Among equivalent operations, the first one called
 * is used first. Uses are chains with shared prefixes, each identified by the number of its last link.
 */
export class Uses {
  readonly #operations: RegisterOperations;
  /** The unanswered operations, grouped by effect, in call order. */
  readonly #byEffect: Map<number, number[]> = new Map();
  /** By value: the values from which an unanswered cas leads to it. */
  readonly #sources: Map<number, number[]> = new Map();
  /** By link: the previous link, what was used, and how many equivalent uses there are including this one. */
  readonly #before: number[] = [];
  readonly #keys: number[] = [];
  readonly #counts: number[] = [];
  readonly #sizes: number[] = [];

  constructor(operations: RegisterOperations) {
    this.#operations = operations;
    const { count, kind, isAnswered, expected, written } = operations;
    for (let at = 0; at < count; at++) {
      if (isAnswered[at] === 1 || kind[at] === kinds.idle) continue;
      const key = this.#keyOf(at);
      const equivalent = this.#byEffect.get(key);
      if (equivalent !== undefined) {
        equivalent.push(at);
        continue;
      }
      this.#byEffect.set(key, [at]);
      if (kind[at] === kinds.cas) this.#addSource(expected[at] as number, written[at] as number);
    }
  }

  #addSource(from: number, to: number): void {
    const sources = this.#sources.get(to);
    if (sources === undefined) this.#sources.set(to, [from]);
    else sources.push(from);
  }

  /** The values from which some unanswered cas, called or not yet, leads to a value. */
  sources(to: number): readonly number[] {
    return this.#sources.size === 0 ? noSources : (this.#sources.get(to) ?? noSources);
  }

  /** An unused write of a value among the first `called` operations; -1 if there is none. */
  findWrite(uses: number, called: number, value: number): number {
    return this.#unused(uses, called, this.#key(-1, value));
  }

  /** Like `findWrite`, for a cas from one value to another. */
  findCas(uses: number, called: number, from: number, to: number): number {
    return this.#sources.size === 0 ? -1 : this.#unused(uses, called, this.#key(from, to));
  }

  /** The given uses plus one more. */
  use(uses: number, operation: number): number {
    const key = this.#keyOf(operation);
    this.#counts.push(1 + this.#count(uses, key));
    this.#keys.push(key);
    this.#sizes.push(1 + this.size(uses));
    return this.#before.push(uses) - 1;
  }

  /** The number of uses. */
  size(uses: number): number {
    return uses === noUses ? 0 : (this.#sizes[uses] as number);
  }

  /** True if the uses `few` are a prefix of `many`, and so are known to be among them. */
  isPrefix(few: number, many: number): boolean {
    let at = many;
    while (at > few) at = this.#before[at] as number;
    return at === few;
  }

  #unused(uses: number, called: number, key: number): number {
    const equivalent = this.#byEffect.get(key);
    if (equivalent === undefined) return -1;
    const operation = equivalent[this.#count(uses, key)];
    return operation !== undefined && operation < called ? operation : -1;
  }

  #count(uses: number, key: number): number {
    for (let at = uses; at !== noUses; at = this.#before[at] as number)
      if (this.#keys[at] === key) return this.#counts[at] as number;
    return 0;
  }

  #keyOf(operation: number): number {
    const { kind, expected, written } = this.#operations;
    const from = kind[operation] === kinds.cas ? (expected[operation] as number) : -1;
    return this.#key(from, written[operation] as number);
  }

  #key(from: number, to: number): number {
    return (from + 1) * this.#operations.values + to;
  }
}
