import type { Account } from "../audit/budget.ts";

/**
 * How much a call of a model's function deserves an audit. It has done something for the `first` time, may
 * have `caught` an error, is `near` after a first, or has only read `new` values.
 */
export type Urgency = Exclude<Account, "state" | "wide"> | "none";

/** This many calls after a function has done something for the first time are `near`. */
const nearCalls = 32;
/** A function's later calls are not `new` any more, so that busy functions leave time for rare ones. */
const newCallsMax = 10_000;

const access = { read: 1, written: 2 } as const;

/** True if exactly one bit is set, at an even position. */
function isPowerOfFour(count: number): boolean {
  return (count & (count - 1)) === 0 && (count & 0x55555555) !== 0;
}

/**
 * Finds the calls in which one action or property does something for the first time. Rare code shows itself
 * in this way.
 */
export class Firsts {
  /** For each position: the bits of `access`. */
  readonly #touched: Uint8Array;
  /** How often each result has occurred. */
  readonly #results: Float64Array = new Float64Array(4);
  #calls = 0;
  /** The number of the last call that had a new result or a new access. */
  #lastFirst = 0;

  readonly #catches: boolean;

  /**
   * `positions`: the number of ids that a call can read. `author`: the function that the model's author
   * wrote.
   */
  constructor(positions: number, author: unknown) {
    // A function that catches errors may hide that it changes a value in place. Only the audit can see that.
    this.#catches = /\b(?:catch|finally)\b/.test(String(author));
    this.#touched = new Uint8Array(positions);
  }

  /**
   * Notes a call and its result, a number from 0 to 3. The 1st, 4th, 16th, ... occurrence of a result count
   * as firsts, too.
   */
  note(
    { reads, written }: { readonly reads: readonly number[]; readonly written: readonly number[] },
    result: number,
  ): Urgency {
    const count = ++this.#results[result]!;
    const isRare = isPowerOfFour(count);
    const newAccesses = this.#touch(reads, access.read) + this.#touch(written, access.written);
    this.#calls++;
    if (count === 1 || newAccesses > 0) this.#lastFirst = this.#calls;
    if (isRare || newAccesses > 0) return "first";
    if (this.#catches) return "caught";
    if (this.#calls <= this.#lastFirst + nearCalls) return "near";
    return this.#calls < newCallsMax ? "new" : "none";
  }

  /** Marks the positions, and returns how many were not marked before. */
  #touch(positions: readonly number[], bit: number): number {
    let newAccesses = 0;
    for (let i = 0; i < positions.length; i++) {
      if ((this.#touched[positions[i]!]! & bit) === 0) newAccesses++;
      this.#touched[positions[i]!]! |= bit;
    }
    return newAccesses;
  }
}

/** An action whose steps from one row deserve an audit. */
export interface Suspect {
  /** The row's position among those that are expanded together. */
  readonly row: number;
  readonly action: number;
  readonly urgency: Exclude<Urgency, "none">;
  /** For a first: the components that the call has read. */
  readonly reads: readonly number[];
}

/** Collects suspects until the audit takes them. */
export class Suspects {
  /** The position of the row that is being worked on. */
  row = 0;
  readonly #all: Suspect[] = [];

  add(action: number, urgency: Urgency, reads: readonly number[]): void {
    if (urgency !== "none")
      this.#all.push({ row: this.row, action, urgency, reads: urgency === "first" ? [...reads] : [] });
  }

  /** Hands out the suspects, also those that are added meanwhile, and forgets them. */
  *drain(): Generator<Suspect> {
    while (this.#all.length > 0) yield* this.#all.splice(0);
  }
}
