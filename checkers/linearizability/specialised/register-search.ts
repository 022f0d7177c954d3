import { kinds, type RegisterLayout } from "./register-layout.ts";
import {
  RegisterAgenda,
  type RegisterConfiguration,
  RegisterConfigurations,
} from "./register-configurations.ts";
import { usefulMoves } from "./register-moves.ts";
import type { Move } from "./register-order.ts";
import { noUses, Uses } from "./register-uses.ts";

/** The move of a configuration that lets a completion pass without using the write. */
const noMove = -1;
const noConfiguration = -1;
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
 * The search of `registerByCompletions`, which explains why it is complete.
 *
 * A configuration has passed `level` completions. Each answered operation has a bit while it is open. That is
 * set in `pending` if it must still be linearized, and in `consumed` if it is a write that cannot be used
 * again. A *move* linearizes one write or cas. The search ends when a configuration has passed all levels.
 *
 * An open write that is neither pending nor consumed is optional: it can have happened just before
 * another write, which *covers* it. When an optional write completes, the search either passes it, or
 * *commits* to using it first. A move made without that commitment could as well come after the completion,
 * so the commitment keeps the search from trying it twice.
 *
 * For example, write(1) and write(2) are both pending. The move write(2) consumes that write and covers
 * write(1). When write(1) completes, passing it means the order 1, 2, and using it means the order 2, 1.
 *
 * Unanswered operations never complete, so they have no bits. `used` says which of them a path has spent.
 */
export class RegisterSearch {
  readonly #layout: RegisterLayout;
  readonly #uses: Uses;
  readonly #visited: RegisterConfigurations = new RegisterConfigurations();
  /** By level: the last configuration visited. `#visited.earlier` links it to the others of that level. */
  readonly #latest: Int32Array;
  readonly #waiting: RegisterAgenda;
  /** The configurations that the last expansion has added. */
  readonly #children: number[] = [];

  constructor(layout: RegisterLayout) {
    this.#layout = layout;
    this.#uses = new Uses(layout);
    this.#latest = new Int32Array(layout.levels + 1).fill(noConfiguration);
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
    const pending = this.#newlyPending(0, initial);
    const start = { level: 0, value: initial, pending, consumed: 0, used: noUses, isCommitted: false };
    this.#visit(start, noConfiguration, noMove);
    for (;;) {
      this.#scheduleChildren();
      const configuration = this.#waiting.pop();
      if (configuration === noConfiguration) return { outcome: "violated", unexplained: returning[deepest]! };
      if (patience === 0 || this.#visited.size > configurationsMax(levels)) return undefined;
      patience--;
      const level = this.#visited.level[configuration]!;
      if (level > deepest) {
        deepest = level;
        patience = patienceMax(levels);
      }
      if (level === levels) return { outcome: "holds", moves: this.#movesTo(configuration) };
      this.#expand(configuration);
    }
  }

  /** The most promising child is the first. It is pushed last, because the agenda prefers the latest. */
  #scheduleChildren(): void {
    while (this.#children.length > 0) {
      const child = this.#children.pop()!;
      const unansweredUsed = this.#uses.size(this.#visited.used[child]!);
      this.#waiting.push(child, unansweredUsed);
    }
  }

  /**
   * The bits of the operations that were called since the previous completion. A read of the current value is
   * left out, because it can be linearized at once.
   */
  #newlyPending(level: number, value: number): number {
    const { called, bitOf, expected, kind } = this.#layout;
    let pending = 0;
    const end = called[level]!;
    for (let at = level === 0 ? 0 : called[level - 1]!; at < end; at++)
      if (kind[at] !== kinds.read || expected[at] !== value) pending |= bitOf[at]!;
    return pending;
  }

  /** Visits the successors: passing an optional write, and linearizing each useful operation. */
  #expand(id: number): void {
    const { returning, bitOf } = this.#layout;
    const from = this.#visited.get(id);
    const completingBit = bitOf[returning[from.level]!]!;
    // `#passCompletions` stops only at a pending operation or at an optional write.
    const isOptional = (from.pending & completingBit) === 0;
    if (isOptional && !from.isCommitted)
      this.#visit({ ...from, consumed: from.consumed | completingBit }, id, noMove);
    for (const operation of usefulMoves(this.#layout, this.#uses, from))
      this.#visit(this.#linearize(from, operation, isOptional), id, operation);
  }

  /** The configuration that follows when a write or a cas takes effect. */
  #linearize(from: RegisterConfiguration, operation: number, isCommitted: boolean): RegisterConfiguration {
    const { kind, expected, written, bitOf, isAnswered, open, openFrom } = this.#layout;
    const { level } = from;
    const value = written[operation]!;
    const isWrite = kind[operation] === kinds.write;
    const bit = bitOf[operation]!;

    let pending = from.pending & ~bit;
    for (let i = openFrom[level]!; i < openFrom[level + 1]!; i++) {
      const other = open[i]!;
      const isCoveredWrite = isWrite && kind[other] === kinds.write;
      const isSatisfiedRead = kind[other] === kinds.read && expected[other] === value;
      if (isCoveredWrite || isSatisfiedRead) pending &= ~bitOf[other]!;
    }

    const consumed = isWrite ? from.consumed | bit : from.consumed;
    const used = isAnswered[operation] === 1 ? from.used : this.#uses.use(from.used, operation);
    return { level, value, pending, consumed, used, isCommitted };
  }

  #visit(reached: RegisterConfiguration, parent: number, move: number): void {
    const configuration = this.#passCompletions(reached);
    if (this.#isDominated(configuration)) return;
    const id = this.#visited.add(configuration);
    this.#visited.parent[id] = parent;
    this.#visited.move[id] = move;
    this.#visited.earlier[id] = this.#latest[configuration.level]!;
    this.#latest[configuration.level] = id;
    this.#children.push(id);
  }

  /** Advances past the completions that leave nothing to decide. */
  #passCompletions(from: RegisterConfiguration): RegisterConfiguration {
    const { levels, returning, bitOf, kind } = this.#layout;
    const { value, used } = from;
    let { level, pending, consumed } = from;
    for (; level < levels; level++) {
      const operation = returning[level]!;
      const bit = bitOf[operation]!;
      const isPending = (pending & bit) !== 0;
      const isUsableWrite = kind[operation] === kinds.write && (consumed & bit) === 0;
      if (isPending || isUsableWrite) break;
      // A later operation reuses the bit.
      consumed &= ~bit;
      if (level + 1 < levels) pending |= this.#newlyPending(level + 1, value);
    }
    // A commitment is about one write, and ends with its completion.
    const isCommitted = from.isCommitted && level === from.level;
    return { level, value, pending, consumed, used, isCommitted };
  }

  #isDominated(configuration: RegisterConfiguration): boolean {
    let id = this.#latest[configuration.level]!;
    for (let compared = 0; id !== noConfiguration && compared < comparedMax; compared++) {
      if (this.#dominates(this.#visited.get(id), configuration)) return true;
      id = this.#visited.earlier[id]!;
    }
    return false;
  }

  /** True if `strong` can do everything that `weak` can. Both are at the same level. */
  #dominates(strong: RegisterConfiguration, weak: RegisterConfiguration): boolean {
    if (strong.value !== weak.value) return false;
    // A pending cas is not only an obligation: it may also supply a value.
    const casBits = this.#layout.casBits[weak.level]!;
    if ((strong.pending & casBits) !== (weak.pending & casBits)) return false;

    const hasMoreObligations =
      !isSubset(strong.pending, weak.pending) || (strong.isCommitted && !weak.isCommitted);
    if (hasMoreObligations) return false;
    // It must have left every operation that `weak` can still use.
    return isSubset(strong.consumed, weak.consumed) && this.#uses.isPrefix(strong.used, weak.used);
  }

  #movesTo(configuration: number): Move[] {
    const moves: Move[] = [];
    for (
      let at = configuration;
      this.#visited.parent[at] !== noConfiguration;
      at = this.#visited.parent[at]!
    ) {
      const operation = this.#visited.move[at]!;
      const level = this.#visited.level[this.#visited.parent[at]!]!;
      if (operation !== noMove) moves.push({ operation, called: this.#layout.called[level]! });
    }
    return moves.reverse();
  }
}

function isSubset(bits: number, ofBits: number): boolean {
  return (bits & ~ofBits) === 0;
}
