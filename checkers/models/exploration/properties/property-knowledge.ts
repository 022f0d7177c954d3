/**
 * Each fact has one byte, its *mark*. A worker notes a fact in three steps: it makes the mark `set`, raises
 * the version, and makes the mark `counted`.
 *
 * Two values would not do. If worker A had set a mark but not yet raised the version, worker B could note the
 * same fact, find it known, and keep the caches that the fact has made stale. So B repeats all three steps
 * unless the mark is `counted`.
 */
const mark = { none: 0, set: 1, counted: 2 } as const;

/** The buffer begins with the version. A mark for each read and for each flag follows. */
const headerBytes = 8;

/**
 * What all workers have found out about a model's properties: which components each predicate has read, and
 * flags, such as which properties were exercised (see property-flags.ts). Components and predicates are given
 * by number.
 *
 * Workers must share what properties read, because a state that one worker has checked can be expanded by
 * another. A worker that takes a chunk sees everything that was learnt before the chunk was handed over.
 */
export class Knowledge {
  readonly buffer: SharedArrayBuffer;
  /** A single integer. `Atomics` needs it in an array. */
  readonly #version: Int32Array;
  readonly #reads: Uint8Array;
  readonly #flags: Uint8Array;
  readonly #components: number;

  /** `buffer` is another worker's; by default a new one. */
  constructor(predicates: number, components: number, flags: number, buffer?: SharedArrayBuffer) {
    const reads = predicates * components;
    this.buffer = buffer ?? new SharedArrayBuffer(headerBytes + reads + flags);
    this.#components = components;
    this.#version = new Int32Array(this.buffer, 0, 1);
    this.#reads = new Uint8Array(this.buffer, headerBytes, reads);
    this.#flags = new Uint8Array(this.buffer, headerBytes + reads, flags);
  }

  /** Changes whenever something new is noted. */
  get version(): number {
    return Atomics.load(this.#version, 0);
  }

  reads(predicate: number, component: number): boolean {
    return this.#reads[predicate * this.#components + component]! > mark.none;
  }

  /** Notes that a predicate reads a component. */
  noteRead(predicate: number, component: number): void {
    this.#note(this.#reads, predicate * this.#components + component);
  }

  flag(flag: number): boolean {
    return this.#flags[flag]! > mark.none;
  }

  setFlag(flag: number): void {
    this.#note(this.#flags, flag);
  }

  /**
   * Sets a mark. Afterwards the version counts it, even if another worker is setting the same mark just now.
   */
  #note(marks: Uint8Array, at: number): void {
    if (marks[at] === mark.counted) return;
    Atomics.store(marks, at, mark.set);
    Atomics.add(this.#version, 0, 1);
    Atomics.store(marks, at, mark.counted);
  }
}
