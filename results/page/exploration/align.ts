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
  const common = commonLengths(a, b);
  const rows: AlignedRow[] = [{ left: 0, right: 0 }];
  let i = 0;
  let j = 0;
  // Where the steps differ, the side advances that leaves more steps to match. Steps are numbered from 1.
  while (i < a.length || j < b.length) {
    if (i < a.length && j < b.length && a[i] === b[j]) rows.push({ left: ++i, right: ++j });
    else if (j === b.length || (i < a.length && common[i + 1]![j]! >= common[i]![j + 1]!))
      rows.push({ left: ++i, right: null });
    else rows.push({ left: null, right: ++j });
  }
  return rows;
}

/** At [i][j], the length of a longest common subsequence of `a` from i on and `b` from j on. */
function commonLengths(a: readonly string[], b: readonly string[]): readonly Int32Array[] {
  const common = Array.from({ length: a.length + 1 }, () => new Int32Array(b.length + 1));
  for (let i = a.length - 1; i >= 0; i--) {
    for (let j = b.length - 1; j >= 0; j--) {
      common[i]![j] =
        a[i] === b[j] ? common[i + 1]![j + 1]! + 1 : Math.max(common[i + 1]![j]!, common[i]![j + 1]!);
    }
  }
  return common;
}

function callsOf({ path }: ShownPath): readonly string[] {
  return path.steps.map(({ action, parameters }) => showCall(action, parameters));
}
