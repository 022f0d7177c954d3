type Collection = Set<unknown> | Map<unknown, unknown> | unknown[];

/**
 * Records changes of collections and undoes them, the latest first. So a replay can go back and make another
 * choice.
 */
export class UndoLog {
  /**
   * Entry `i` of the three lists describes change `i`. They are separate lists, because most changes are
   * never undone.
   *
   *     change   #collections   #keys       #oldValues                    undone by
   *     push     the array      undefined   undefined                     pop
   *     add      the Set        the item    undefined                     delete
   *     set      the Map        the key     undefined if the key is new   set, or delete
   */
  readonly #collections: Collection[] = [];
  readonly #keys: unknown[] = [];
  readonly #oldValues: unknown[] = [];

  /** The current end of the log, for `backTo`. */
  get mark(): number {
    return this.#collections.length;
  }

  /** Undoes all changes since the log had this mark. */
  backTo(mark: number): void {
    while (this.#collections.length > mark) {
      const collection = this.#collections.pop()!;
      const key = this.#keys.pop();
      const oldValue = this.#oldValues.pop();
      if (Array.isArray(collection)) collection.pop();
      else if (collection instanceof Map && oldValue !== undefined) collection.set(key, oldValue);
      else collection.delete(key);
    }
  }

  add<T>(set: Set<T>, item: T): void {
    if (set.has(item)) return;
    set.add(item);
    this.#note(set as Set<unknown>, item, undefined);
  }

  /** The map must have no undefined values, because the log takes undefined for a missing key. */
  set<K, V>(map: Map<K, V>, key: K, value: V): void {
    const oldValue = map.get(key);
    map.set(key, value);
    this.#note(map as Map<unknown, unknown>, key, oldValue);
  }

  push<T>(list: T[], item: T): void {
    list.push(item);
    this.#note(list, undefined, undefined);
  }

  #note(collection: Collection, key: unknown, oldValue: unknown): void {
    this.#collections.push(collection);
    this.#keys.push(key);
    this.#oldValues.push(oldValue);
  }
}
