import { isPending, isUsableWrite, type RegisterConfiguration } from "./register-configurations.ts";
import type { RegisterLevel, RegisterOperation } from "./register-layout.ts";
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
 * A *level* has the answered operations that are open before the next completion. `Uses` finds the unanswered
 * operations that have been called and are still unused.
 */

/** The operations to try in a configuration, the most promising first. */
export function usefulMoves(
  level: RegisterLevel,
  uses: Uses,
  from: RegisterConfiguration,
): RegisterOperation[] {
  const { awaitedValues, isWritePending } = pendingNeeds(level, from);
  const moves = answeredMoves(level, from, awaitedValues);

  const addWriteOf = (value: number): void => {
    // An open write is preferred, because an unanswered one can still be used later.
    const openWrite = level.open.find(
      (operation) => isUsableWrite(from, operation) && operation.newValue === value,
    );
    const write = openWrite ?? uses.findWrite(from.used, level, value);
    if (write !== undefined) moves.push(write);
  };

  // The current value need not be produced, unless a pending write comes in between.
  const wantedValues = withSources(awaitedValues, uses, isWritePending ? undefined : from.value);
  for (const value of wantedValues) {
    if (value === from.value) continue;
    if (!includesWriteOf(moves, value)) addWriteOf(value);

    // Rule 4. A write can be put off until its value is wanted again, but a cas needs the current value.
    const cas = uses.findCas(from.used, level, from.value, value);
    if (cas !== undefined) moves.push(cas);
  }

  // Rule 3 for the current value: writing it again covers the pending write.
  if (isWritePending && wantedValues.has(from.value)) addWriteOf(from.value);
  return moves;
}

/** The values that pending reads and cas operations expect, and whether a write is pending. */
function pendingNeeds(
  { open }: RegisterLevel,
  from: RegisterConfiguration,
): { awaitedValues: readonly number[]; isWritePending: boolean } {
  const awaitedValues: number[] = [];
  let isWritePending = false;
  for (const operation of open) {
    if (!isPending(from, operation)) continue;
    if (operation.kind === "write") isWritePending = true;
    else awaitedValues.push(operation.expectedValue);
  }
  return { awaitedValues, isWritePending };
}

/** Rules 1 and 2, and rule 3 for the open writes of directly awaited values. */
function answeredMoves(
  { open, completing }: RegisterLevel,
  from: RegisterConfiguration,
  awaitedValues: readonly number[],
): RegisterOperation[] {
  const moves: RegisterOperation[] = [];
  // Open operations are ordered by completion, so each value gets the write that can wait the least.
  for (const operation of open) {
    const { kind, expectedValue, newValue } = operation;
    if (kind === "cas") {
      if (isPending(from, operation) && expectedValue === from.value) moves.push(operation);
    } else if (isUsableWrite(from, operation)) {
      // A write adds nothing if the register has its value already, or if an earlier move writes that value.
      const isSupplied = newValue === from.value || includesWriteOf(moves, newValue);
      const isNeeded = awaitedValues.includes(newValue) && !isSupplied;
      if (isNeeded || operation === completing) moves.push(operation);
    }
  }
  return moves;
}

function includesWriteOf(operations: readonly RegisterOperation[], value: number): boolean {
  return operations.some(({ kind, newValue }) => kind === "write" && newValue === value);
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
