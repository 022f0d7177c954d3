import { last } from "./hash.ts";
import { tupleCode } from "./tuple-code.ts";

/** A constructor that returns another object makes its subclasses add their fields to that object. */
// oxlint-disable-next-line typescript/no-extraneous-class -- The constructor is its only purpose.
class Existing {
  constructor(value: object) {
    return value;
  }
}

/** Keeps the hash and the canonical text of a frozen value in private fields, where no model can see or copy them. */
export class WithMemo extends Existing {
  readonly #lo: number;
  readonly #hi: number;
  #text: string | undefined;

  constructor(value: object, lo: number, hi: number) {
    super(value);
    this.#lo = lo;
    this.#hi = hi;
  }

  /** True if a value has these fields. `lowHalf` and `text` need them. */
  static has(value: object): boolean {
    return #lo in value;
  }

  /** Returns the low half of the hash, and stores the high half in `last`. */
  static lowHalf(value: object): number {
    last.hi = (value as WithMemo).#hi;
    return (value as WithMemo).#lo;
  }

  /** The text, which is computed when it is first needed. */
  static text<T extends object>(value: T, compute: (value: T) => string): string {
    return ((value as object as WithMemo).#text ??= compute(value));
  }
}

/** Keeps the `tupleCode` of a frozen list. It is a separate class so that records and sets need no memory for it. */
export class WithCode extends Existing {
  readonly #code: number;

  constructor(list: readonly unknown[]) {
    super(list);
    this.#code = tupleCode(list);
  }

  /** The code of any list, frozen or not. */
  static of(list: readonly unknown[]): number {
    return #code in list ? list.#code : tupleCode(list);
  }
}
