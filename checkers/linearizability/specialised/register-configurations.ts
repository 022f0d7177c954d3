/** A state of the search for a register's linearization. */
export interface RegisterConfiguration {
  /** The number of completions that it has passed. */
  readonly level: number;
  /** The register's value. */
  readonly value: number;
  /** A bit set of the open operations that must still be linearized. */
  readonly pending: number;
  /** A bit set of the open writes that cannot be used again. */
  readonly consumed: number;
  /** The unanswered operations that have taken effect, as a list in `Uses`. */
  readonly used: number;
  /** True if the write that completes next must be used before it completes. */
  readonly isCommitted: boolean;
}

/**
 * The configurations of a register's search, with one column for each field, indexed by configuration number.
 */
export class RegisterConfigurations {
  level: Int32Array = new Int32Array(capacityMin);
  value: Int32Array = new Int32Array(capacityMin);
  pending: Int32Array = new Int32Array(capacityMin);
  consumed: Int32Array = new Int32Array(capacityMin);
  used: Int32Array = new Int32Array(capacityMin);
  /** Where it came from, and the operation that took effect. */
  parent: Int32Array = new Int32Array(capacityMin);
  move: Int32Array = new Int32Array(capacityMin);
  isCommitted: Uint8Array = new Uint8Array(capacityMin);
  /** The previously visited configuration of the same level; -1 for the first. */
  earlier: Int32Array = new Int32Array(capacityMin);
  /** While it waits: the next configuration in the queue. */
  nextInQueue: Int32Array = new Int32Array(capacityMin);
  size: number = 0;

  /** Stores a configuration, and returns its number. The caller sets `parent`, `move` and `earlier`. */
  add({ level, value, pending, consumed, used, isCommitted }: RegisterConfiguration): number {
    if (this.size === this.level.length) this.#grow();
    const id = this.size++;
    this.level[id] = level;
    this.value[id] = value;
    this.pending[id] = pending;
    this.consumed[id] = consumed;
    this.used[id] = used;
    this.isCommitted[id] = isCommitted ? 1 : 0;
    return id;
  }

  get(id: number): RegisterConfiguration {
    return {
      level: this.level[id]!,
      value: this.value[id]!,
      pending: this.pending[id]!,
      consumed: this.consumed[id]!,
      used: this.used[id]!,
      isCommitted: this.isCommitted[id] === 1,
    };
  }

  #grow(): void {
    this.level = doubled(this.level);
    this.value = doubled(this.value);
    this.pending = doubled(this.pending);
    this.consumed = doubled(this.consumed);
    this.used = doubled(this.used);
    this.parent = doubled(this.parent);
    this.move = doubled(this.move);
    this.earlier = doubled(this.earlier);
    this.nextInQueue = doubled(this.nextInQueue);
    const isCommitted = new Uint8Array(2 * this.isCommitted.length);
    isCommitted.set(this.isCommitted);
    this.isCommitted = isCommitted;
  }
}

const capacityMin = 256;

/**
 * How many levels a configuration may fall behind before one that used one more unanswered operation takes
 * its turn.
 */
const levelsPerUse = 4;

/**
 * Waiting configurations: the deepest first, with a penalty for unanswered operations used. Ties go to the
 * latest.
 */
export class RegisterAgenda {
  readonly #configurations: RegisterConfigurations;
  readonly #levels: number;
  /** A bucket queue. By rank: the head of a list that `nextInQueue` links, or -1. Low ranks go first. */
  #heads: Int32Array;
  /** All ranks below this one are empty. */
  #first: number = 0;

  constructor(configurations: RegisterConfigurations, levels: number) {
    this.#configurations = configurations;
    this.#levels = levels;
    this.#heads = new Int32Array(levels + 1).fill(-1);
  }

  push(configuration: number, uses: number): void {
    const { level, nextInQueue } = this.#configurations;
    const rank = this.#levels - level[configuration]! + levelsPerUse * uses;
    while (rank >= this.#heads.length) this.#heads = doubled(this.#heads, -1);
    nextInQueue[configuration] = this.#heads[rank]!;
    this.#heads[rank] = configuration;
    if (rank < this.#first) this.#first = rank;
  }

  /** -1 when there is none. */
  pop(): number {
    for (; this.#first < this.#heads.length; this.#first++) {
      const configuration = this.#heads[this.#first]!;
      if (configuration === -1) continue;
      this.#heads[this.#first] = this.#configurations.nextInQueue[configuration]!;
      return configuration;
    }
    return -1;
  }
}

function doubled(old: Int32Array, filler: number = 0): Int32Array {
  const larger = new Int32Array(2 * old.length);
  larger.set(old);
  if (filler !== 0) larger.fill(filler, old.length);
  return larger;
}
