import { last } from "./hash.ts";

/** A constructor that returns another object makes its subclasses add their fields to that object. */
// oxlint-disable-next-line typescript/no-extraneous-class -- The constructor is its only purpose.
class Existing {
  constructor(value: object) {
    return value;
  }
}

/**
 * Keeps the hashes and the canonical text of a frozen value in private fields, where no model can see or copy
 * them. `new WithMemo(value, ...)` creates no object: it adds the fields to `value` itself.
 *
 *     const list = [1, 2];
 *     new WithMemo(list, lo, hi, fieldOrder, 1);
 *     WithMemo.has(list);    // true
 *     Reflect.ownKeys(list); // still "0", "1" and "length"
 */
export class WithMemo extends Existing {
  readonly #lo: number;
  readonly #hi: number;
  readonly #fieldOrder: number;
  readonly #depth: number;
  #text: string | undefined;

  constructor(value: object, lo: number, hi: number, fieldOrder: number, depth: number) {
    super(value);
    this.#lo = lo;
    this.#hi = hi;
    this.#fieldOrder = fieldOrder;
    this.#depth = depth;
  }

  /** True if a value has these fields. The other functions need them. */
  static has(value: object): boolean {
    return #lo in value;
  }

  /** Returns the low half of the hash, and stores the high half in `last`. */
  static lowHalf(value: object): number {
    last.hi = (value as WithMemo).#hi;
    return (value as WithMemo).#lo;
  }

  /** The hash of the order of the value's fields, as `fieldOrderOf` (value.ts) has computed it. */
  static fieldOrder(value: object): number {
    return (value as WithMemo).#fieldOrder;
  }

  /** The number of levels of the value: 1 if it has only atoms as parts. */
  static depth(value: object): number {
    return (value as WithMemo).#depth;
  }

  /** The text, which is computed when it is first needed. */
  static text<T extends object>(value: T, compute: (value: T) => string): string {
    return ((value as object as WithMemo).#text ??= compute(value));
  }
}
