/**
 * Records changes of collections and undoes them, the latest first. So a replay can go back and make another
 * choice.
 */
export class UndoLog {
  /**
   * For each change: the collection, the item or key, and a Map's old value for the key. They are in separate
   * lists, because most changes are never undone.
   */
  readonly #changed: (Set<unknown> | Map<unknown, unknown> | unknown[])[] = [];
  readonly #keys: unknown[] = [];
  readonly #before: unknown[] = [];

  /** The current end of the log, for `backTo`. */
  get mark(): number {
    return this.#changed.length;
  }

  backTo(mark: number): void {
    while (this.#changed.length > mark) {
      const changed = this.#changed.pop();
      const key = this.#keys.pop();
      const before = this.#before.pop();
      if (Array.isArray(changed)) changed.pop();
      else if (changed instanceof Map && before !== undefined) changed.set(key, before);
      else changed?.delete(key);
    }
  }

  add<T>(set: Set<T>, item: T): void {
    if (set.has(item)) return;
    set.add(item);
    this.#note(set as Set<unknown>, item, undefined);
  }

  set<K, V>(map: Map<K, V>, key: K, value: V): void {
    const before = map.get(key);
    map.set(key, value);
    this.#note(map as Map<unknown, unknown>, key, before);
  }

  push<T>(list: T[], item: T): void {
    list.push(item);
    this.#note(list, undefined, undefined);
  }

  #note(changed: Set<unknown> | Map<unknown, unknown> | unknown[], key: unknown, before: unknown): void {
    this.#changed.push(changed);
    this.#keys.push(key);
    this.#before.push(before);
  }
}
