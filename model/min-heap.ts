/** A binary min-heap. The order of two items must not change while they are in the heap. */
export class MinHeap<Item> {
  /** A binary tree, level by level. No item is greater than its children. */
  readonly #items: Item[] = [];
  readonly #compare: (one: Item, other: Item) => number;

  /** `compare` is as for `sort`: NaN, the difference of two infinities, means equal. */
  constructor(compare: (one: Item, other: Item) => number) {
    this.#compare = compare;
  }

  /** In no particular order. */
  get items(): readonly Item[] {
    return this.#items;
  }

  get size(): number {
    return this.#items.length;
  }

  /** The least item; undefined if the heap is empty. */
  get peek(): Item | undefined {
    return this.#items[0];
  }

  push(item: Item): void {
    // The item begins as the last leaf. Greater ancestors move down until it fits.
    let index = this.#items.length;
    while (index > 0 && this.#compare(this.#items[parentOf(index)]!, item) > 0) {
      this.#items[index] = this.#items[parentOf(index)]!;
      index = parentOf(index);
    }
    this.#items[index] = item;
  }

  /** Removes the least item; undefined if the heap is empty. */
  pop(): Item | undefined {
    const { peek } = this;
    const last = this.#items.pop()!;
    if (this.size > 0) this.#replaceRoot(last);
    return peek;
  }

  /** Like `pop`, but only if the least item passes the test. */
  popIf(passes: (least: Item) => boolean): Item | undefined {
    return this.size > 0 && passes(this.#items[0]!) ? this.pop() : undefined;
  }

  /** Lesser descendants move up until the item fits. */
  #replaceRoot(item: Item): void {
    let index = 0;
    while (leftChildOf(index) < this.size) {
      const child = this.#lesserChildOf(index);
      const isLesser = this.#compare(this.#items[child]!, item) < 0;
      if (!isLesser) break;
      this.#items[index] = this.#items[child]!;
      index = child;
    }
    this.#items[index] = item;
  }

  #lesserChildOf(index: number): number {
    const left = leftChildOf(index);
    const right = left + 1;
    return right < this.size && this.#compare(this.#items[right]!, this.#items[left]!) < 0 ? right : left;
  }
}

function parentOf(index: number): number {
  return Math.floor((index - 1) / 2);
}

function leftChildOf(index: number): number {
  return 2 * index + 1;
}
