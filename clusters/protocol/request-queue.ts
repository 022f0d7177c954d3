/** The used slots are removed only when there are this many, and they make up more than half of the array. */
const compactionSlotsMin = 1024;

/** A first-in, first-out queue. `shift` only advances an index, so it takes amortized constant time. */
export class RequestQueue<Item> {
  #items: (Item | undefined)[] = [];
  /** The index of the first item. The slots before it are used up, and hold undefined. */
  #head = 0;

  get length(): number {
    return this.#items.length - this.#head;
  }

  push(item: Item): void {
    this.#items.push(item);
  }

  first(): Item | undefined {
    return this.#items[this.#head];
  }

  shift(): Item | undefined {
    const item = this.#items[this.#head];
    if (item === undefined) return undefined;
    this.#items[this.#head] = undefined;
    this.#head += 1;
    if (this.#head === this.#items.length) {
      this.#items.length = 0;
      this.#head = 0;
    } else if (this.#head >= compactionSlotsMin && this.#head * 2 > this.#items.length) {
      this.#items.splice(0, this.#head);
      this.#head = 0;
    }
    return item;
  }

  /** Empties the queue and returns its items in order. */
  drain(): Item[] {
    const items = this.#items.slice(this.#head) as Item[];
    this.#items = [];
    this.#head = 0;
    return items;
  }
}
