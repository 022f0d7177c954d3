import { cachedList, type EffectRecords } from "../steps/effect-record.ts";

/**
 * Caches a list for each effect, such as the predicates that it affects. One field of the effect's record
 * holds the number of its list, which is `emptyList` plus the list's index.
 *
 * The lists are outdated when something new is learnt about properties. `forget` then raises `emptyList`
 * above all numbers so far, so it need not visit any record. A new record has 0, which is always outdated.
 */
export class EffectLists<T> {
  /** The number of the empty list, which loops over many effects can skip. */
  emptyList = 1;
  readonly #field: number;
  readonly #records: EffectRecords;
  readonly #keyOf: (list: readonly T[]) => unknown;
  #lists: (readonly T[])[] = [[]];
  #byKey: Map<unknown, number> = new Map();

  /** Lists with the same key are stored once. */
  constructor(
    records: EffectRecords,
    field: keyof typeof cachedList,
    keyOf: (list: readonly T[]) => unknown,
  ) {
    this.#field = cachedList[field];
    this.#records = records;
    this.#keyOf = keyOf;
  }

  /** True if an effect has an empty list that is not outdated. */
  isKnownEmpty(record: number): boolean {
    return this.#records.listNumber(record, this.#field) === this.emptyList;
  }

  /** The list of an effect, from the position of its record; undefined if it has to be made. */
  get(record: number): readonly T[] | undefined {
    // Numbers of outdated lists are below `emptyList`.
    const index = this.#records.listNumber(record, this.#field) - this.emptyList;
    return index < 0 ? undefined : this.#lists[index];
  }

  set(record: number, list: readonly T[]): readonly T[] {
    const key = this.#keyOf(list);
    let index = list.length === 0 ? 0 : this.#byKey.get(key);
    if (index === undefined) {
      index = this.#lists.push(list) - 1;
      this.#byKey.set(key, index);
    }
    this.#records.setListNumber(record, this.#field, this.emptyList + index);
    return list;
  }

  /** Declares all lists outdated. */
  forget(): void {
    this.emptyList += this.#lists.length;
    this.#lists = [[]];
    this.#byKey = new Map();
  }
}
