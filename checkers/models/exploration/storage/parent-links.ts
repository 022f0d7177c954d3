/** A link is the parent's number and the instance. That of an initial state is `noParent` and its index. */
export const linkInts = 2;
export const linkBytes: number = linkInts * Int32Array.BYTES_PER_ELEMENT;

const noParent = -1;

/**
 * Says for each state how the search first reached it: from which state, its *parent*, and by which instance.
 * States and instances are given by their numbers.
 */
export class ParentLinks {
  readonly #ints: Int32Array;

  constructor(ints: Int32Array) {
    this.#ints = ints;
  }

  set(state: number, parent: number, instance: number): void {
    this.#ints[linkInts * state] = parent;
    this.#ints[linkInts * state + 1] = instance;
  }

  parentOf(state: number): number {
    return this.#ints[linkInts * state]!;
  }

  instanceOf(state: number): number {
    return this.#ints[linkInts * state + 1]!;
  }

  /** `index` is the state's position among the model's initial states. */
  setInitial(state: number, index: number): void {
    this.set(state, noParent, index);
  }

  isInitial(state: number): boolean {
    return this.parentOf(state) === noParent;
  }

  initialIndexOf(state: number): number {
    return this.instanceOf(state);
  }

  /** Moves the link of a state that has no successors yet. */
  renumber(oldNumber: number, newNumber: number): void {
    this.set(newNumber, this.parentOf(oldNumber), this.instanceOf(oldNumber));
  }
}

/** The links that workers have written to a shared buffer so far. */
export function parentLinksIn(buffer: SharedArrayBuffer): ParentLinks {
  return new ParentLinks(new Int32Array(buffer, 0, buffer.byteLength / Int32Array.BYTES_PER_ELEMENT));
}
