/** The sum of the items' values. */
export function sumBy<Item>(items: Iterable<Item>, valueOf: (item: Item) => number): number {
  let sum = 0;
  for (const item of items) sum += valueOf(item);
  return sum;
}

/** The first item with the greatest score; undefined if there are no items. */
export function maxBy<Item>(items: Iterable<Item>, scoreOf: (item: Item) => number): Item | undefined {
  let best: { readonly item: Item; readonly score: number } | undefined;
  for (const item of items) {
    const score = scoreOf(item);
    if (best === undefined || score > best.score) best = { item, score };
  }
  return best?.item;
}

/** The first item with the least score; undefined if there are no items. */
export function minBy<Item>(items: Iterable<Item>, scoreOf: (item: Item) => number): Item | undefined {
  return maxBy(items, (item) => -scoreOf(item));
}

/** Adds an item to the list of its key. */
export function appendTo<Key, Item>(lists: Map<Key, Item[]>, key: Key, item: Item): void {
  const list = lists.get(key);
  if (list === undefined) lists.set(key, [item]);
  else list.push(item);
}

/** Each item but the first, with the one before it. */
export function* withPrevious<Item>(
  items: readonly Item[],
): Generator<{ readonly previous: Item; readonly current: Item }> {
  for (let index = 1; index < items.length; index++)
    yield { previous: items[index - 1]!, current: items[index]! };
}

/** Reads a list in ascending order of a key, piece by piece. It serves to merge sorted lists in one pass. */
export class SortedCursor<Item> {
  /** The number of items that were taken. */
  position = 0;
  readonly #items: readonly Item[];
  readonly #keyOf: (item: Item) => number;

  constructor(items: readonly Item[], keyOf: (item: Item) => number) {
    this.#items = items;
    this.#keyOf = keyOf;
  }

  get isDone(): boolean {
    return this.position >= this.#items.length;
  }

  /** The key of the next item. At the end it is Infinity, so that `while (cursor.nextKey < limit)` stops. */
  get nextKey(): number {
    return this.isDone ? Infinity : this.#keyOf(this.#items[this.position]!);
  }

  /** Returns the next item, which must exist, and moves past it. */
  take(): Item {
    return this.#items[this.position++]!;
  }
}

/** Like `Fields`, but a field that may be undefined is optional instead. */
type Defined<Fields> = {
  [Name in keyof Fields as undefined extends Fields[Name] ? never : Name]: Fields[Name];
} & {
  [Name in keyof Fields as undefined extends Fields[Name] ? Name : never]?: Exclude<Fields[Name], undefined>;
};

/** A copy of an object without its undefined fields. The other fields keep their order. */
export function omitUndefined<const Fields extends object>(fields: Fields): Defined<Fields> {
  const defined: Partial<Fields> = {};
  for (const name in fields) if (fields[name] !== undefined) defined[name] = fields[name];
  return defined as unknown as Defined<Fields>;
}
