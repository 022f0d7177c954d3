import { isAnswered } from "../operations.ts";
import { BucketQueue } from "./bucket-queue.ts";
import {
  isPending,
  isUsableWrite,
  none,
  type RegisterConfiguration,
  RegisterConfigurations,
} from "./register-configurations.ts";
import type { RegisterLayout, RegisterOperation } from "./register-layout.ts";
import { usefulMoves } from "./register-moves.ts";
import type { Move } from "./register-order.ts";
import { noUses, Uses } from "./register-uses.ts";

/*
 * Searches for a linearization of a register's history. A *configuration* is a node of that search.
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

/**
 * The deepest configuration goes first, but each unanswered operation that it has used costs this many
 * levels.
 */
const levelsPerUse = 4;
/** The number of configurations at the same level that a new one is compared with. */
const comparedMax = 32;
/**
 * The search gives up after this many configurations without progress. On a short violated history, it should
 * not take longer than the general search that has to refute it.
 */
const patienceMax = (levels: number): number => Math.min(5_000, 50 + Math.floor(levels / 4));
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

/** The search of `registerByCompletions`, which explains why it is complete. */
export class RegisterSearch {
  readonly #layout: RegisterLayout;
  readonly #uses: Uses;
  readonly #visited: RegisterConfigurations;
  readonly #agenda: BucketQueue = new BucketQueue();

  constructor(layout: RegisterLayout) {
    this.#layout = layout;
    this.#uses = new Uses(layout);
    this.#visited = new RegisterConfigurations(layout.levels.length);
  }

  /** The number of configurations visited so far. */
  get configurations(): number {
    return this.#visited.size;
  }

  /** Undefined when it gave up. */
  run(deadline: number = Infinity): RegisterResult | undefined {
    const { levels, initialValue: value } = this.#layout;
    if (levels.length === 0) return { outcome: "holds", moves: [] };

    const pending = this.#newlyPending(0, value);
    this.#visit({ level: 0, value, pending, consumed: 0, used: noUses, isCommitted: false }, none, none);
    this.#scheduleFrom(0);

    let deepestLevel = 0;
    let patience = patienceMax(levels.length);
    for (let id = this.#agenda.pop(); id !== undefined; id = this.#agenda.pop()) {
      if (patience === 0 || this.#visited.size > configurationsMax(levels.length)) return undefined;
      if (performance.now() > deadline) return undefined;

      const configuration = this.#visited.get(id);
      if (configuration.level === levels.length) return { outcome: "holds", moves: this.#movesTo(id) };

      patience--;
      if (configuration.level > deepestLevel) {
        deepestLevel = configuration.level;
        patience = patienceMax(levels.length);
      }
      this.#expand(id, configuration);
    }
    // The agenda ran empty without the search giving up. So no configuration can pass the deepest level.
    return { outcome: "violated", unexplained: levels[deepestLevel]!.completing.index };
  }

  /** Visits the successors: passing an optional write, and linearizing each useful operation. */
  #expand(id: number, from: RegisterConfiguration): void {
    const level = this.#layout.levels[from.level]!;
    const firstChild = this.#visited.size;

    // `#passCompletions` stops only at a pending operation or at an optional write. Marking that write as
    // consumed lets it pass.
    const isOptional = !isPending(from, level.completing);
    if (isOptional && !from.isCommitted) {
      this.#visit({ ...from, consumed: from.consumed | level.completing.bit }, id, none);
    }
    for (const move of usefulMoves(level, this.#uses, from)) {
      // A move before the completion of an optional write commits the search to using that write.
      this.#visit(this.#linearize(from, move, isOptional), id, move.index);
    }

    this.#scheduleFrom(firstChild);
  }

  /** The first of the new configurations is the most promising. The agenda prefers what is pushed last. */
  #scheduleFrom(firstId: number): void {
    for (let id = this.#visited.size - 1; id >= firstId; id--) {
      const { level, used } = this.#visited.get(id);
      const remainingLevels = this.#layout.levels.length - level;
      this.#agenda.push(id, remainingLevels + levelsPerUse * this.#uses.size(used));
    }
  }

  /** The configuration that follows when a write or a cas takes effect. */
  #linearize(
    from: RegisterConfiguration,
    move: RegisterOperation,
    isCommitted: boolean,
  ): RegisterConfiguration {
    const isWrite = move.kind === "write";
    let explainedBits = move.bit;
    for (const other of this.#layout.levels[from.level]!.open) {
      // A cas covers no write, because a write just before it would change the value that it finds.
      const isCoveredWrite = isWrite && other.kind === "write";
      if (isCoveredWrite || isReadOf(other, move.newValue)) explainedBits |= other.bit;
    }

    return {
      level: from.level,
      value: move.newValue,
      pending: from.pending & ~explainedBits,
      consumed: isWrite ? from.consumed | move.bit : from.consumed,
      used: isAnswered(move) ? from.used : this.#uses.use(from.used, move),
      isCommitted,
    };
  }

  #visit(reachedConfiguration: RegisterConfiguration, parent: number, move: number): void {
    const configuration = this.#passCompletions(reachedConfiguration);
    if (!this.#isDominated(configuration)) this.#visited.add(configuration, parent, move);
  }

  /** Advances past the completions that leave nothing to decide. */
  #passCompletions({
    level,
    value,
    pending,
    consumed,
    used,
    isCommitted,
  }: RegisterConfiguration): RegisterConfiguration {
    const { levels } = this.#layout;
    const next = { level, value, pending, consumed, used, isCommitted };
    while (next.level < levels.length) {
      const { completing } = levels[next.level]!;
      if (isPending(next, completing) || isUsableWrite(next, completing)) break;

      // A later operation reuses the bit, and a commitment ends with the completion of its write.
      next.consumed &= ~completing.bit;
      next.isCommitted = false;
      next.level++;
      if (next.level < levels.length) next.pending |= this.#newlyPending(next.level, value);
    }
    return next;
  }

  /**
   * The bits of the operations that were called since the previous completion. A read of the current value is
   * left out, because it can be linearized at once.
   */
  #newlyPending(level: number, value: number): number {
    const { levels, operations } = this.#layout;
    const begin = level === 0 ? 0 : levels[level - 1]!.calledCount;
    const end = levels[level]!.calledCount;

    let bits = 0;
    for (let index = begin; index < end; index++) {
      const operation = operations[index]!;
      if (!isReadOf(operation, value)) bits |= operation.bit;
    }
    return bits;
  }

  #isDominated(configuration: RegisterConfiguration): boolean {
    let id = this.#visited.latestAtLevel(configuration.level);
    for (let compared = 0; id !== none && compared < comparedMax; compared++) {
      if (this.#dominates(this.#visited.get(id), configuration)) return true;
      id = this.#visited.previousAtLevel(id);
    }
    return false;
  }

  /** True if `strong` can do everything that `weak` can. Both are at the same level. */
  #dominates(strong: RegisterConfiguration, weak: RegisterConfiguration): boolean {
    if (strong.value !== weak.value) return false;
    // A pending cas is not only an obligation: it may also supply a value.
    const casBits = this.#layout.levels[weak.level]?.casBits ?? 0;
    if ((strong.pending & casBits) !== (weak.pending & casBits)) return false;

    // It must have no further obligation, and must have left every operation that `weak` can still use.
    if (!isSubset(strong.pending, weak.pending)) return false;
    if (strong.isCommitted && !weak.isCommitted) return false;
    return isSubset(strong.consumed, weak.consumed) && this.#uses.isPrefix(strong.used, weak.used);
  }

  #movesTo(goal: number): Move[] {
    const visited = this.#visited;
    const moves: Move[] = [];
    for (let id = goal; id !== none; id = visited.parentOf(id)) {
      const operation = visited.moveTo(id);
      // The first configuration has no move, and neither has one that only passed an optional write.
      if (operation === none) continue;

      const { level } = visited.get(visited.parentOf(id));
      moves.push({ operation, calledCount: this.#layout.levels[level]!.calledCount });
    }
    return moves.reverse();
  }
}

function isReadOf({ kind, expectedValue }: RegisterOperation, value: number): boolean {
  return kind === "read" && expectedValue === value;
}

function isSubset(bits: number, ofBits: number): boolean {
  return (bits & ~ofBits) === 0;
}
