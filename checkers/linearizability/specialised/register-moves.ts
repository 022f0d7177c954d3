import type { RegisterConfiguration } from "./register-configurations.ts";
import { kinds, type RegisterLayout } from "./register-layout.ts";
import type { Uses } from "./register-uses.ts";

/*
 * Which operations are worth linearizing next? A value is *wanted* if a pending read or cas waits for it,
 * directly or through a chain of unanswered cas operations. These are worth it:
 *
 *   1. a pending cas that expects the current value
 *   2. the write that completes next, because this is its last chance
 *   3. one write of each wanted value; of the current value only if that covers a pending write
 *   4. an unanswered cas from the current value to a wanted one
 *
 * An open operation is *pending* if it must still be linearized. A write *covers* the pending writes, which
 * may have happened just before it. A *consumed* write cannot be used again.
 *
 * For example, the register holds 0, a read of 2 is pending, and cas(1, 2), write(1) and write(3) are
 * unanswered. Then 2 and 1 are wanted, so write(1) is tried. Nothing could observe write(3) now, and it stays
 * available. register-by-completions.ts argues in full that such omissions lose no linearization.
 *
 * Operations and values are numbers. A *level* counts the completions that the search has passed. The
 * answered operations that are open at a level are in `open`, from `openFrom[level]` up to `openFrom[level +
 * 1]`. `Uses` finds the unanswered operations that have been called and are still unused.
 */

/** What `Uses` returns if no such operation is left. */
const noOperation = -1;

/** The operations to try in a configuration, the most promising first. */
export function usefulMoves(layout: RegisterLayout, uses: Uses, from: RegisterConfiguration): number[] {
  const { awaited, isWritePending } = pendingNeeds(layout, from);
  const moves = answeredMoves(layout, from, awaited);
  const called = layout.called[from.level]!;
  const isWritten = (value: number): boolean =>
    moves.some((move) => layout.kind[move] === kinds.write && layout.written[move] === value);
  // An open write is preferred, because an unanswered one can still be used later.
  const addWrite = (value: number): void => {
    const write = findOpenWrite(layout, from, value) ?? uses.findWrite(from.used, called, value);
    if (write !== noOperation) moves.push(write);
  };

  // The current value need not be produced, unless a pending write comes in between.
  const wanted = withSources(awaited, uses, isWritePending ? undefined : from.value);
  for (const value of wanted) {
    if (value === from.value) continue;
    if (!isWritten(value)) addWrite(value);
    // A write can be put off until its value is wanted again; a cas needs the current value.
    const cas = uses.findCas(from.used, called, from.value, value);
    if (cas !== noOperation) moves.push(cas);
  }
  // Rule 3 for the current value: writing it again covers the pending write.
  if (isWritePending && wanted.has(from.value)) addWrite(from.value);
  return moves;
}

/** The values that pending reads and cas operations expect, and whether a write is pending. */
function pendingNeeds(
  { bitOf, kind, expected, open, openFrom }: RegisterLayout,
  { level, pending }: RegisterConfiguration,
): { awaited: readonly number[]; isWritePending: boolean } {
  const awaited: number[] = [];
  let isWritePending = false;
  for (let i = openFrom[level]!; i < openFrom[level + 1]!; i++) {
    const operation = open[i]!;
    if ((pending & bitOf[operation]!) === 0) continue;
    if (kind[operation] === kinds.write) isWritePending = true;
    else awaited.push(expected[operation]!);
  }
  return { awaited, isWritePending };
}

/** Rules 1 and 2, and rule 3 for the open writes of directly awaited values. */
function answeredMoves(
  { returning, bitOf, kind, expected, written, open, openFrom }: RegisterLayout,
  { level, value, pending, consumed }: RegisterConfiguration,
  awaited: readonly number[],
): number[] {
  const moves: number[] = [];
  // The values that need no further write: the current one, and those of the writes chosen so far.
  const supplied = [value];
  // Open operations are ordered by completion, so each value gets the write that can wait the least.
  for (let i = openFrom[level]!; i < openFrom[level + 1]!; i++) {
    const operation = open[i]!;
    const bit = bitOf[operation]!;
    if (kind[operation] === kinds.cas) {
      if ((pending & bit) !== 0 && expected[operation] === value) moves.push(operation);
    } else if (kind[operation] === kinds.write && (consumed & bit) === 0) {
      const next = written[operation]!;
      const isNeeded = awaited.includes(next) && !supplied.includes(next);
      if (!isNeeded && operation !== returning[level]) continue;
      supplied.push(next);
      moves.push(operation);
    }
  }
  return moves;
}

/** The values, and those from which unanswered cas operations lead to them without passing `barrier`. */
function withSources(
  values: readonly number[],
  uses: Uses,
  barrier: number | undefined,
): ReadonlySet<number> {
  const reached = new Set(values);
  // A loop over a set also visits the elements that it adds.
  for (const value of reached) {
    if (value === barrier) continue;
    for (const source of uses.sources(value)) reached.add(source);
  }
  return reached;
}

/** The open write of a value that completes first and is not consumed. */
function findOpenWrite(
  { bitOf, written, kind, open, openFrom }: RegisterLayout,
  { level, consumed }: RegisterConfiguration,
  value: number,
): number | undefined {
  for (let i = openFrom[level]!; i < openFrom[level + 1]!; i++) {
    const operation = open[i]!;
    const isUsable = kind[operation] === kinds.write && (consumed & bitOf[operation]!) === 0;
    if (isUsable && written[operation] === value) return operation;
  }
  return undefined;
}
