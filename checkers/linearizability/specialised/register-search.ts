import { kinds, type RegisterLayout } from "./register-layout.ts";
import { RegisterAgenda, RegisterConfigurations } from "./register-configurations.ts";
import type { Move } from "./register-order.ts";
import { noUses, Uses } from "./register-uses.ts";

/** The move of a configuration that lets a completion pass without using the write. */
const noMove = -1;
/** The number of configurations at the same level that a new one is compared with. */
const comparedMax = 32;
/**
 * The search gives up after this many configurations without progress. On a short violated history, it should
 * not take longer than the general search that has to refute it.
 */
const patienceMax = (levels: number): number => Math.min(5_000, 50 + (levels >> 2));
/** The search also gives up after this many configurations in total. */
const configurationsMax = (levels: number): number => 10_000 + 32 * levels;

export type RegisterResult =
  | {
      readonly outcome: "holds";
      /** The writes and cas operations that explain all responses, in order. */
      readonly moves: readonly Move[];
    }
  | {
      readonly outcome: "violated";
      /** The completion that can't be explained. An earlier one may be unexplainable, too. */
      readonly unexplained: number;
    };

/**
 * The search of `registerByCompletions`, which explains why it is complete. A configuration has a level
 * (the number of completions passed), the register's value, the unanswered operations used, and two bit
 * sets of open operations. *Pending* ones must still be linearized. *Consumed* writes cannot be used
 * again.
 *
 * An open write that is neither pending nor consumed is optional: it can have happened just before
 * another write, which *covers* it. When an optional write completes, the search either passes it, or
 * *commits* to using it first.
 */
export class RegisterSearch {
  readonly #layout: RegisterLayout;
  readonly #uses: Uses;
  readonly #visited: RegisterConfigurations = new RegisterConfigurations();
  /** By level: the last configuration visited. */
  readonly #latest: Int32Array;
  readonly #waiting: RegisterAgenda;
  #children: number[] = [];
  /**
   * By value: the last expansion in which an open operation waited for it, and the last in which it was
   * produced.
   */
  readonly #wanted: Int32Array;
  readonly #tried: Int32Array;
  #expansions: number = 0;
  readonly #wantedList: number[] = [];
  #isWritePending: boolean = false;

  constructor(layout: RegisterLayout) {
    this.#layout = layout;
    this.#uses = new Uses(layout);
    this.#latest = new Int32Array(layout.levels + 1).fill(-1);
    this.#wanted = new Int32Array(layout.values);
    this.#tried = new Int32Array(layout.values);
    this.#waiting = new RegisterAgenda(this.#visited, layout.levels);
  }

  /** The number of configurations visited so far. */
  get configurations(): number {
    return this.#visited.size;
  }

  /** Undefined when it gave up. */
  run(): RegisterResult | undefined {
    const { levels, initial, returning } = this.#layout;
    if (levels === 0) return { outcome: "holds", moves: [] };
    let deepest = 0;
    let patience = patienceMax(levels);
    this.#addConfiguration(0, initial, this.#newlyPending(0, initial), 0, noUses, -1, noMove, false);
    for (;;) {
      for (let child = this.#children.pop(); child !== undefined; child = this.#children.pop())
        this.#waiting.push(child, this.#uses.size(this.#visited.used[child] as number));
      const configuration = this.#waiting.pop();
      if (configuration === -1) return { outcome: "violated", unexplained: returning[deepest] as number };
      if (patience-- === 0 || this.#visited.size > configurationsMax(levels)) return undefined;
      const level = this.#visited.level[configuration] as number;
      if (level > deepest) {
        deepest = level;
        patience = patienceMax(levels);
      }
      if (level === levels) return { outcome: "holds", moves: this.#movesTo(configuration) };
      this.#expand(configuration);
    }
  }

  /** The operations that become pending when a level begins with this value. */
  #newlyPending(level: number, value: number): number {
    const { called, bitOf, expected, kind } = this.#layout;
    let pending = 0;
    const end = called[level] as number;
    for (let at = level === 0 ? 0 : (called[level - 1] as number); at < end; at++)
      if (kind[at] !== kinds.read || expected[at] !== value) pending |= bitOf[at] as number;
    return pending;
  }

  /** Adds a configuration, once it has passed the completions that require nothing of it. */
  #addConfiguration(
    from: number,
    value: number,
    pendingBefore: number,
    consumedBefore: number,
    used: number,
    parent: number,
    move: number,
    isCommitted: boolean,
  ): void {
    const { levels, returning, bitOf, kind } = this.#layout;
    let level = from;
    let pending = pendingBefore;
    let consumed = consumedBefore;
    let staysCommitted = isCommitted;
    for (; level < levels; level++) {
      const operation = returning[level] as number;
      const bit = bitOf[operation] as number;
      if ((pending & bit) !== 0) break;
      if (kind[operation] === kinds.write && (consumed & bit) === 0) break;
      consumed &= ~bit;
      staysCommitted = false;
      if (level + 1 < levels) pending |= this.#newlyPending(level + 1, value);
    }
    if (this.#isDominated(level, value, pending, consumed, used, staysCommitted)) return;

    const visited = this.#visited;
    const id = visited.add();
    visited.level[id] = level;
    visited.value[id] = value;
    visited.pending[id] = pending;
    visited.consumed[id] = consumed;
    visited.used[id] = used;
    visited.parent[id] = parent;
    visited.move[id] = move;
    visited.isCommitted[id] = staysCommitted ? 1 : 0;
    visited.earlier[id] = this.#latest[level] as number;
    this.#latest[level] = id;
    this.#children.push(id);
  }

  /** True if a visited configuration at this level can do everything that this one can. */
  #isDominated(
    level: number,
    value: number,
    pending: number,
    consumed: number,
    used: number,
    isCommitted: boolean,
  ): boolean {
    const visited = this.#visited;
    // A pending cas may still be useful, unlike a read or a write that nothing waits for any more.
    const fixed = ~pending | (this.#layout.casBits[level] as number);
    let id = this.#latest[level] as number;
    for (let compared = 0; id !== -1 && compared < comparedMax; compared++) {
      if (
        visited.value[id] === value &&
        (((visited.pending[id] as number) ^ pending) & fixed) === 0 &&
        ((visited.consumed[id] as number) & ~consumed) === 0 &&
        (isCommitted || visited.isCommitted[id] === 0) &&
        this.#uses.isPrefix(visited.used[id] as number, used)
      )
        return true;
      id = visited.earlier[id] as number;
    }
    return false;
  }

  /**
   * Adds the successors: passing an optional write, and linearizing each useful open or unanswered
   * operation.
   */
  #expand(configuration: number): void {
    const { returning, bitOf, kind, expected, written, open, openFrom } = this.#layout;
    const level = this.#visited.level[configuration] as number;
    const value = this.#visited.value[configuration] as number;
    const pending = this.#visited.pending[configuration] as number;
    const consumed = this.#visited.consumed[configuration] as number;
    const completing = returning[level] as number;
    const isPending = (pending & (bitOf[completing] as number)) !== 0;
    if (!isPending && this.#visited.isCommitted[configuration] === 0)
      this.#passCompletion(configuration, completing);

    const stamp = this.#collectWanted(level, pending);
    this.#tried[value] = stamp;
    const end = openFrom[level + 1] as number;
    for (let i = openFrom[level] as number; i < end; i++) {
      const operation = open[i] as number;
      const bit = bitOf[operation] as number;
      if (kind[operation] === kinds.cas) {
        if ((pending & bit) !== 0 && expected[operation] === value)
          this.#moveTo(configuration, operation, !isPending);
      } else if (kind[operation] === kinds.write && (consumed & bit) === 0) {
        // Among writes of one value, try the one that completes first. The write that completes now gets its
        // last chance.
        const next = written[operation] as number;
        const isNeeded = this.#wanted[next] === stamp && this.#tried[next] !== stamp;
        if (!isNeeded && operation !== completing) continue;
        this.#tried[next] = stamp;
        this.#moveTo(configuration, operation, !isPending);
      }
    }
    this.#useUnanswered(configuration, stamp, !isPending);
    // Before a cas, writing the current value again is useful if that covers a pending write.
    if (this.#isWritePending && this.#wanted[value] === stamp)
      this.#writeValue(configuration, value, !isPending);
  }

  /** Lists the values that pending operations wait for, marks them with a stamp, and returns the stamp. */
  #collectWanted(level: number, pending: number): number {
    const { bitOf, kind, expected, open, openFrom } = this.#layout;
    const stamp = ++this.#expansions;
    this.#wantedList.length = 0;
    this.#isWritePending = false;
    const end = openFrom[level + 1] as number;
    for (let i = openFrom[level] as number; i < end; i++) {
      const operation = open[i] as number;
      if ((pending & (bitOf[operation] as number)) === 0) continue;
      if (kind[operation] === kinds.write) this.#isWritePending = true;
      else this.#want(expected[operation] as number, stamp);
    }
    return stamp;
  }

  #want(value: number, stamp: number): void {
    if (this.#wanted[value] === stamp) return;
    this.#wanted[value] = stamp;
    this.#wantedList.push(value);
  }

  /**
   * Produces wanted values with unanswered operations. For a cas, the value that it needs becomes wanted,
   * too.
   */
  #useUnanswered(configuration: number, stamp: number, isCommitted: boolean): void {
    const { called } = this.#layout;
    const level = this.#visited.level[configuration] as number;
    const value = this.#visited.value[configuration] as number;
    const used = this.#visited.used[configuration] as number;
    for (let i = 0; i < this.#wantedList.length; i++) {
      const wanted = this.#wantedList[i] as number;
      // The current value need not be produced, unless a pending write comes in between.
      if (wanted !== value || this.#isWritePending)
        for (const source of this.#uses.sources(wanted)) this.#want(source, stamp);
      if (wanted === value) continue;
      if (this.#tried[wanted] !== stamp) this.#writeValue(configuration, wanted, isCommitted);
      // A write can be put off until this value is wanted again; a cas needs the current value.
      const cas = this.#uses.findCas(used, called[level] as number, value, wanted);
      if (cas !== -1) this.#moveTo(configuration, cas, isCommitted);
    }
  }

  /**
   * Uses the open write that completes first, because it can wait the least; otherwise an unanswered write.
   */
  #writeValue(configuration: number, value: number, isCommitted: boolean): void {
    const level = this.#visited.level[configuration] as number;
    const open = this.#findOpenWrite(configuration, value);
    const called = this.#layout.called[level] as number;
    const write =
      open !== -1 ? open : this.#uses.findWrite(this.#visited.used[configuration] as number, called, value);
    if (write !== -1) this.#moveTo(configuration, write, isCommitted);
  }

  /** The open write of a value that completes first and is not consumed; -1 if there is none. */
  #findOpenWrite(configuration: number, value: number): number {
    const { bitOf, written, kind, open, openFrom } = this.#layout;
    const level = this.#visited.level[configuration] as number;
    const consumed = this.#visited.consumed[configuration] as number;
    const end = openFrom[level + 1] as number;
    for (let i = openFrom[level] as number; i < end; i++) {
      const operation = open[i] as number;
      const isUsable = kind[operation] === kinds.write && (consumed & (bitOf[operation] as number)) === 0;
      if (isUsable && written[operation] === value) return operation;
    }
    return -1;
  }

  #passCompletion(configuration: number, completing: number): void {
    // Treat it as consumed: its completion no longer requires anything.
    const consumed =
      (this.#visited.consumed[configuration] as number) | (this.#layout.bitOf[completing] as number);
    this.#addConfiguration(
      this.#visited.level[configuration] as number,
      this.#visited.value[configuration] as number,
      this.#visited.pending[configuration] as number,
      consumed,
      this.#visited.used[configuration] as number,
      configuration,
      noMove,
      false,
    );
  }

  /** The configuration that follows when an operation takes effect. */
  #moveTo(configuration: number, operation: number, isCommitted: boolean): void {
    const { kind, expected, written, bitOf, isAnswered, open, openFrom } = this.#layout;
    const level = this.#visited.level[configuration] as number;
    const value = written[operation] as number;
    const isWrite = kind[operation] === kinds.write;
    const bit = bitOf[operation] as number;

    let pending = (this.#visited.pending[configuration] as number) & ~bit;
    const end = openFrom[level + 1] as number;
    for (let i = openFrom[level] as number; i < end; i++) {
      const other = open[i] as number;
      const isCovered =
        kind[other] === kinds.write ? isWrite : kind[other] === kinds.read && expected[other] === value;
      if (isCovered) pending &= ~(bitOf[other] as number);
    }

    const consumed = (this.#visited.consumed[configuration] as number) | (isWrite ? bit : 0);
    const before = this.#visited.used[configuration] as number;
    const used = isAnswered[operation] === 1 ? before : this.#uses.use(before, operation);
    this.#addConfiguration(level, value, pending, consumed, used, configuration, operation, isCommitted);
  }

  #movesTo(configuration: number): Move[] {
    const moves: Move[] = [];
    for (let at = configuration; this.#visited.parent[at] !== -1; at = this.#visited.parent[at] as number) {
      const operation = this.#visited.move[at] as number;
      const level = this.#visited.level[this.#visited.parent[at] as number] as number;
      if (operation !== noMove) moves.push({ operation, called: this.#layout.called[level] as number });
    }
    return moves.reverse();
  }
}
