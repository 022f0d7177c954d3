import { cachedList, type EffectRecords } from "../steps/effect-record.ts";

/** The index of the empty list, which is always there. */
const emptyIndex = 0;

/**
 * Caches a list for each effect, such as the predicates that it affects. An effect is given as `record`, its
 * position in `EffectRecords`. One field there holds the number of its list: `#firstNumber` plus the list's
 * index in `#lists`.
 *
 * The lists are outdated when something new is learnt about properties. `forget` then raises `#firstNumber`
 * above all numbers so far, so it need not visit any record:
 *
 *                      #firstNumber   #lists          a record with the number 2
 *     before `forget`  1              [[], [A], [B]]  has the list [A]
 *     after `forget`   4              [[]]            is outdated
 *
 * A new record has the number 0, which is always outdated.
 */
export class EffectLists<T> {
  /** The lowest number that is not outdated. */
  #firstNumber = 1;
  readonly #field: number;
  readonly #records: EffectRecords;
  readonly #keyOf: (list: readonly T[]) => unknown;
  #lists: (readonly T[])[] = [[]];
  #indexByKey: Map<unknown, number> = new Map();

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
    return this.#records.listNumber(record, this.#field) === this.#firstNumber + emptyIndex;
  }

  /** The list of an effect, from the position of its record; undefined if it has to be made. */
  get(record: number): readonly T[] | undefined {
    const index = this.#records.listNumber(record, this.#field) - this.#firstNumber;
    return index < 0 ? undefined : this.#lists[index];
  }

  set(record: number, list: readonly T[]): readonly T[] {
    const key = this.#keyOf(list);
    let index = list.length === 0 ? emptyIndex : this.#indexByKey.get(key);
    if (index === undefined) {
      index = this.#lists.push(list) - 1;
      this.#indexByKey.set(key, index);
    }
    this.#records.setListNumber(record, this.#field, this.#firstNumber + index);
    return list;
  }

  /** Declares all lists outdated. */
  forget(): void {
    this.#firstNumber += this.#lists.length;
    this.#lists = [[]];
    this.#indexByKey = new Map();
  }
}
