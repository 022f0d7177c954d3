import { showCall } from "../../../checkers/exploration/index.ts";
import type { ShownPath } from "../workspace/path.ts";

/** A row of two paths side by side: the number of the step in each, or null if a path has none. */
export interface AlignedRow {
  readonly left: number | null;
  readonly right: number | null;
}

/**
 * If the product of the paths' lengths exceeds this, the steps are put side by side without aligning them.
 */
const pairsMax = 4_000_000;

/**
 * Puts steps that agree into one row: a longest common subsequence, by the step's name and parameters. The
 * initial states are in the first row.
 */
export function align(left: ShownPath, right: ShownPath): readonly AlignedRow[] {
  const a = callsOf(left);
  const b = callsOf(right);
  if (a.length * b.length > pairsMax) {
    return Array.from({ length: Math.max(a.length, b.length) + 1 }, (_, step) => ({
      left: step <= a.length ? step : null,
      right: step <= b.length ? step : null,
    }));
  }

  const commonLength = commonLengths(a, b);
  const rows: AlignedRow[] = [{ left: 0, right: 0 }];
  // The numbers of the last steps that have a row. Steps count from 1, so a[i] and b[j] come next.
  let i = 0;
  let j = 0;
  while (i < a.length && j < b.length) {
    // Where the steps differ, the side advances that leaves more steps to match.
    if (a[i] === b[j]) rows.push({ left: ++i, right: ++j });
    else if (commonLength(i + 1, j) >= commonLength(i, j + 1)) rows.push({ left: ++i, right: null });
    else rows.push({ left: null, right: ++j });
  }
  while (i < a.length) rows.push({ left: ++i, right: null });
  while (j < b.length) rows.push({ left: null, right: ++j });
  return rows;
}

/** Returns a lookup for the length of a longest common subsequence of `a.slice(i)` and `b.slice(j)`. */
function commonLengths(a: readonly string[], b: readonly string[]): (i: number, j: number) => number {
  const table = Array.from({ length: a.length + 1 }, () => new Int32Array(b.length + 1));
  const lengthAt = (i: number, j: number): number => table[i]![j]!;
  for (let i = a.length - 1; i >= 0; i--) {
    const row = table[i]!;
    for (let j = b.length - 1; j >= 0; j--) {
      if (a[i] === b[j]) row[j] = 1 + lengthAt(i + 1, j + 1);
      else row[j] = Math.max(lengthAt(i + 1, j), lengthAt(i, j + 1));
    }
  }
  return lengthAt;
}

function callsOf({ path }: ShownPath): readonly string[] {
  return path.steps.map(({ action, parameters }) => showCall(action, parameters));
}
