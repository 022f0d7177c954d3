import { last } from "./hash.ts";
import { tupleCode } from "./tuple-code.ts";

/** A constructor that returns another object makes its subclasses add their fields to that object. */
// oxlint-disable-next-line typescript/no-extraneous-class -- The constructor is its only purpose.
class Existing {
  constructor(value: object) {
    return value;
  }
}

/** Keeps the hash, the tuple code and the canonical text of a frozen value in private fields, where no model can see or copy them. */
export class WithMemo extends Existing {
  readonly #lo: number;
  readonly #hi: number;
  readonly #code: number;
  #text: string | undefined;

  constructor(value: object, lo: number, hi: number, code: number) {
    super(value);
    this.#lo = lo;
    this.#hi = hi;
    this.#code = code;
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

  /** The `tupleCode` of any list. */
  static code(list: readonly unknown[]): number {
    return #code in list ? list.#code : tupleCode(list);
  }

  /** The text, which is computed when it is first needed. */
  static text<T extends object>(value: T, compute: (value: T) => string): string {
    return ((value as object as WithMemo).#text ??= compute(value));
  }
}
