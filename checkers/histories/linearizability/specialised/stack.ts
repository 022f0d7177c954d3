import { firstAtLeast } from "../../../../model/ascending.ts";
import type { TimedOperation } from "../operations.ts";
import type { SpecialisedAlgorithm } from "./algorithm.ts";
import { MinimumTree } from "./minimum-tree.ts";
import {
  type Arrangement,
  type ContainerKind,
  type DeadlineKind,
  type Deadlines,
  decideContainer,
  emptinessDeadlines,
  rankAfterAll,
} from "./open-takes.ts";
import { orderByPoints, type Point } from "./points.ts";
import { SuffixMinimum } from "./suffix-minimum.ts";
import { type Container, operationsOn, presentDuring, type ValueLifetime } from "./values.ts";

/**
 * Stacks of distinct values. A value whose push and pop overlap is pushed and popped in one moment. Any other
 * is *lasting*: it was certainly on the stack from `putUntil` to `takeFrom`. Where no value was, the history
 * splits into *pieces*. In a piece, some value must be at the *bottom* throughout: one that may be pushed
 * before all others, and popped after them. That value is removed, and the rest splits again. O(n log n).
 *
 *     a   [push]                                [pop]     one piece, whose bottom is a;
 *     b          [push]  [pop]                            without a, b and c are two pieces
 *     c                         [push]  [pop]
 *
 * Removing a value from a linearization leaves a linearization, and so does wrapping one in a bottom. So it
 * does not matter which bottom is taken, and a piece without one is a violation.
 */
export const distinctStack: SpecialisedAlgorithm = {
  name: "distinct-values stack",
  source: "after Abdulla et al., PLDI 2025 (arXiv 2509.17795); Lee & Mathur, OOPSLA 2025 (arXiv 2410.04581)",
  decide: (operations, initial) => decideContainer(stack, operations, initial),
};

const stack: ContainerKind = { put: "push", take: "pop", arrange: arrangeStack, deadlines };

/** A maximal range of cuts (cuts.ts) at each of which some remaining value was certainly on the stack. */
interface Piece {
  readonly from: number;
  readonly until: number;
}

/**
 * Each operation takes effect at a cut. There, pops come first, from the top down (negative phases). Then
 * comes what leaves the stack as it is (phase 0), and then the pushes, from the bottom up.
 */
function arrangeStack(
  values: readonly ValueLifetime[],
  empties: readonly number[],
  operations: readonly TimedOperation[],
): Arrangement {
  const cutCount = rankAfterAll(operations);
  const lasting = new LastingValues(values.filter(isLasting), cutCount);
  const points: Point[] = [];

  for (const empty of empties) {
    const { call, return: returned } = operations[empty]!;
    const rank = lasting.firstFreeCut(call, returned);
    if (rank === undefined)
      return { involved: [empty, ...operationsOn(presentDuring(values, call, returned))] };
    points.push({ rank, phase: 0, operation: empty });
  }
  for (const { put, take, takeFrom } of values.filter((value) => !isLasting(value))) {
    points.push({ rank: takeFrom, phase: 0, operation: put }, { rank: takeFrom, phase: 0, operation: take! });
  }

  const pieces = lasting.piecesIn({ from: 0, until: cutCount });
  for (let phase = 1; pieces.length > 0; phase++) {
    const piece = pieces.pop()!;
    const bottom = lasting.removeBottomOf(piece);
    if (bottom === undefined) return { involved: operationsOn(lasting.valuesIn(piece)) };

    points.push({ rank: piece.from - 1, phase, operation: bottom.put });
    // A piece that reaches the end has a value that stays. A pop of the bottom is then an unanswered one.
    if (piece.until < cutCount) points.push({ rank: piece.until, phase: -phase, operation: bottom.take! });
    for (const inner of lasting.piecesIn(piece)) pieces.push(inner);
  }
  return { order: orderByPoints(points) };
}

function isLasting({ putUntil, takeFrom }: ValueLifetime): boolean {
  return putUntil < takeFrom;
}

/** The lasting values that have no place yet. Pieces only shrink, so a value that may be a bottom stays one. */
class LastingValues {
  /** By `putUntil`, so that those of a piece are neighbours. The next four lists have the same order. */
  readonly #values: readonly ValueLifetime[];
  readonly #starts: readonly number[];
  /** `putFrom`, until the value is found to be one that may be pushed first. */
  readonly #earliestPushes: MinimumTree;
  /** Minus `takeUntil`, until the value is found to be one that may be popped last. */
  readonly #latestPops: MinimumTree;
  /** How many of those two conditions are still unmet; Infinity after the value's removal. */
  readonly #unmetCounts: MinimumTree;
  readonly #removed: Set<ValueLifetime> = new Set();
  /** For each cut: how many values cover it. */
  readonly #depths: MinimumTree;

  constructor(values: readonly ValueLifetime[], cutCount: number) {
    this.#values = values.toSorted((x, y) => x.putUntil - y.putUntil);
    this.#starts = this.#values.map(({ putUntil }) => putUntil);
    this.#earliestPushes = new MinimumTree(this.#values.map(({ putFrom }) => putFrom));
    this.#latestPops = new MinimumTree(this.#values.map(({ takeUntil }) => -Math.min(takeUntil, cutCount)));
    this.#unmetCounts = new MinimumTree(this.#values.map(() => 2));
    this.#depths = new MinimumTree(new Uint8Array(cutCount));
    for (const { putUntil, takeFrom } of values) this.#depths.add(putUntil, takeFrom, 1);
  }

  firstFreeCut(from: number, until: number): number | undefined {
    return this.#depths.firstAtMost(from, until, 0);
  }

  piecesIn(range: Piece): Piece[] {
    const pieces: Piece[] = [];
    const [begin, end] = this.#positionsOf(range);
    // A piece begins with the first remaining value that the pieces before it do not contain.
    for (let position = begin; ;) {
      const first = this.#unmetCounts.firstAtMost(position, end, 2);
      if (first === undefined) return pieces;
      const from = this.#starts[first]!;
      const until = this.firstFreeCut(from, range.until) ?? range.until;
      pieces.push({ from, until });
      position = firstAtLeast(this.#starts, until);
    }
  }

  valuesIn(piece: Piece): readonly ValueLifetime[] {
    return this.#values.slice(...this.#positionsOf(piece)).filter((value) => !this.#removed.has(value));
  }

  /** Undefined if no value can be the bottom. */
  removeBottomOf(piece: Piece): ValueLifetime | undefined {
    const [begin, end] = this.#positionsOf(piece);
    this.#noteMet(this.#earliestPushes, begin, end, piece.from);
    this.#noteMet(this.#latestPops, begin, end, -piece.until);
    const position = this.#unmetCounts.firstAtMost(begin, end, 0);
    if (position === undefined) return undefined;

    const bottom = this.#values[position]!;
    this.#unmetCounts.add(position, position + 1, Infinity);
    this.#removed.add(bottom);
    this.#depths.add(bottom.putUntil, bottom.takeFrom, -1);
    return bottom;
  }

  /** Counts a condition as met for each value whose number is at most the limit, and only once. */
  #noteMet(condition: MinimumTree, begin: number, end: number, limit: number): void {
    for (;;) {
      const position = condition.firstAtMost(begin, end, limit);
      if (position === undefined) return;
      condition.add(position, position + 1, Infinity);
      this.#unmetCounts.add(position, position + 1, -1);
    }
  }

  #positionsOf({ from, until }: Piece): readonly [begin: number, end: number] {
    return [firstAtLeast(this.#starts, from), firstAtLeast(this.#starts, until)];
  }
}

/** A value that was pushed while another was certainly on the stack must leave before that one. */
function deadlines(
  { values, empties }: Container,
  operations: readonly TimedOperation[],
  kind: DeadlineKind,
): Deadlines {
  const taken = values.filter(({ take }) => take !== undefined).sort((x, y) => y.putUntil - x.putUntil);
  const untaken = values.filter(({ take }) => take === undefined).sort((x, y) => x.putFrom - y.putFrom);
  const takeEndsByTakeStart = new SuffixMinimum(rankAfterAll(operations));
  const emptinessDeadlineOf = emptinessDeadlines(empties, operations, kind);

  const byValue = new Map<ValueLifetime, number>();
  for (const value of untaken) {
    while (taken.length > 0 && taken.at(-1)!.putUntil < value.putFrom) {
      const { takeFrom, takeUntil } = taken.pop()!;
      takeEndsByTakeStart.add(takeFrom, takeUntil);
    }
    byValue.set(value, Math.min(takeEndsByTakeStart.minimumFrom(value.putUntil), emptinessDeadlineOf(value)));
  }
  return (value) => byValue.get(value)!;
}
