import { kinds, type RegisterOperations } from "./register-layout.ts";

/** The empty chain. */
export const noUses = -1;

const noSources: readonly number[] = [];

/** A write is treated as a cas that expects this value. */
const anyValue = -1;

/**
 * The unanswered operations that a configuration has used. Among equivalent operations, the first one called
 * is used first. Uses are chains with shared prefixes, each identified by the number of its last link.
 */
export class Uses {
  readonly #operations: RegisterOperations;
  /** The unanswered operations in call order, by the `#key` of their effect. */
  readonly #byEffect: Map<number, number[]> = new Map();
  /** By value: the values from which an unanswered cas leads to it. */
  readonly #sources: Map<number, number[]> = new Map();
  /** By link: the previous link, which always has a lower number. */
  readonly #before: number[] = [];
  /** By link: the key of what was used, and how often the chain has used that key up to here. */
  readonly #keys: number[] = [];
  readonly #counts: number[] = [];
  /** By link: the length of the chain. */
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
      if (kind[at] === kinds.cas) this.#addSource(expected[at]!, written[at]!);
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
    return this.#unused(uses, called, this.#key(anyValue, value));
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
    return uses === noUses ? 0 : this.#sizes[uses]!;
  }

  /** True if the uses `few` are a prefix of `many`, and so are known to be among them. */
  isPrefix(few: number, many: number): boolean {
    let at = many;
    while (at > few) at = this.#before[at]!;
    return at === few;
  }

  #unused(uses: number, called: number, key: number): number {
    const equivalent = this.#byEffect.get(key);
    if (equivalent === undefined) return -1;
    const operation = equivalent[this.#count(uses, key)];
    return operation !== undefined && operation < called ? operation : -1;
  }

  #count(uses: number, key: number): number {
    for (let at = uses; at !== noUses; at = this.#before[at]!)
      if (this.#keys[at] === key) return this.#counts[at]!;
    return 0;
  }

  #keyOf(operation: number): number {
    const { kind, expected, written } = this.#operations;
    const from = kind[operation] === kinds.cas ? expected[operation]! : anyValue;
    return this.#key(from, written[operation]!);
  }

  /** A unique number for the effect of changing one value to another. */
  #key(from: number, to: number): number {
    return (from + 1) * this.#operations.values + to;
  }
}
