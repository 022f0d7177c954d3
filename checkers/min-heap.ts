/** A min-heap. An item's key must not change while the item is in the heap. */
export class MinHeap<Item> {
  readonly #items: Item[] = [];
  readonly #key: (item: Item) => number;

  constructor(key: (item: Item) => number) {
    this.#key = key;
  }

  get size(): number {
    return this.#items.length;
  }

  /** The least item; undefined if the heap is empty. */
  get least(): Item | undefined {
    return this.#items[0];
  }

  push(item: Item): void {
    const items = this.#items;
    let at = items.length;
    items.push(item);
    while (at > 0) {
      const parent = (at - 1) >>> 1;
      if (this.#key(items[parent] as Item) <= this.#key(item)) break;
      items[at] = items[parent] as Item;
      at = parent;
    }
    items[at] = item;
  }

  /** Removes the least item, unless its key is above `limit`. */
  popUntil(limit: number): Item | undefined {
    const items = this.#items;
    if (items.length === 0 || this.#key(items[0] as Item) > limit) return undefined;
    const first = items[0] as Item;
    const last = items.pop() as Item;
    if (items.length > 0) this.#sink(last);
    return first;
  }

  #sink(item: Item): void {
    const items = this.#items;
    let at = 0;
    for (;;) {
      let child = 2 * at + 1;
      if (child >= items.length) break;
      if (child + 1 < items.length && this.#key(items[child + 1] as Item) < this.#key(items[child] as Item))
        child++;
      if (this.#key(items[child] as Item) >= this.#key(item)) break;
      items[at] = items[child] as Item;
      at = child;
    }
    items[at] = item;
  }
}
