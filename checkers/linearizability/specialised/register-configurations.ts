/**
 * The configurations of a register's search, with one column for each field, indexed by configuration number.
 */
export class RegisterConfigurations {
  level: Int32Array = new Int32Array(capacityMin);
  value: Int32Array = new Int32Array(capacityMin);
  /**
   * Bits of open operations that have yet to be linearized, and of open writes that can't be used any more.
   */
  pending: Int32Array = new Int32Array(capacityMin);
  consumed: Int32Array = new Int32Array(capacityMin);
  /** The unanswered operations used. */
  used: Int32Array = new Int32Array(capacityMin);
  /** Where it came from, and the operation that took effect. */
  parent: Int32Array = new Int32Array(capacityMin);
  move: Int32Array = new Int32Array(capacityMin);
  /** 1 when the write that completes has to be used before it does. */
  isCommitted: Uint8Array = new Uint8Array(capacityMin);
  /** The previously visited configuration of the same level; -1 for the first. */
  earlier: Int32Array = new Int32Array(capacityMin);
  /** While it waits: the next configuration in the queue. */
  nextInQueue: Int32Array = new Int32Array(capacityMin);
  size: number = 0;

  /** The number of a new configuration. The caller must set all its columns. */
  add(): number {
    if (this.size === this.level.length) this.#grow();
    return this.size++;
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
    const isBound = new Uint8Array(2 * this.isCommitted.length);
    isBound.set(this.isCommitted);
    this.isCommitted = isBound;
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
  /** By rank: the configuration that is next. */
  #next: Int32Array;
  #first: number = 0;

  constructor(configurations: RegisterConfigurations, levels: number) {
    this.#configurations = configurations;
    this.#levels = levels;
    this.#next = new Int32Array(levels + 1).fill(-1);
  }

  push(configuration: number, uses: number): void {
    const { level, nextInQueue } = this.#configurations;
    const rank = this.#levels - (level[configuration] as number) + levelsPerUse * uses;
    while (rank >= this.#next.length) this.#next = doubled(this.#next, -1);
    nextInQueue[configuration] = this.#next[rank] as number;
    this.#next[rank] = configuration;
    if (rank < this.#first) this.#first = rank;
  }

  /** -1 when there is none. */
  pop(): number {
    for (; this.#first < this.#next.length; this.#first++) {
      const configuration = this.#next[this.#first] as number;
      if (configuration === -1) continue;
      this.#next[this.#first] = this.#configurations.nextInQueue[configuration] as number;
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
