import type { Hash } from "./hash.ts";

/** What is remembered about a frozen value: its hash, and its canonical text once that was needed. */
export interface Memo extends Hash {
  text: string | undefined;
}

/** A constructor that returns another object makes its subclasses add their fields to that object. */
// oxlint-disable-next-line typescript/no-extraneous-class -- The constructor is its only purpose.
class Existing {
  constructor(value: object) {
    return value;
  }
}

/** Keeps a memo in a private field of a value, where no model can see or copy it. */
export class WithMemo extends Existing {
  readonly #memo: Memo;

  constructor(value: object, { lo, hi }: Hash) {
    super(value);
    this.#memo = { lo, hi, text: undefined };
  }

  static memoOf(value: object): Memo | undefined {
    return #memo in value ? value.#memo : undefined;
  }
}
