import { kindOf } from "../history/operations.ts";
import { type Kind, kinds } from "../history/operations.ts";
import type { History } from "../history/history.ts";

/** Other writes fill the picture up to this many operations. More would push the evidence out of view. */
const filledUpTo = 4;
const evidenceMax = 24;

/** An operation in the picture of a violation. Its times are in ns since the run's start. */
export interface PicturedOperation {
  /** Its row in the history's table of operations. */
  readonly row: number;
  readonly start: number;
  readonly end: number;
  readonly kind: Kind;
  readonly process: string;
  /** "" if it is unknown. */
  readonly session: string;
}

/**
 * Chooses what the picture of a violation shows: the operations of its evidence, and the last other writes to
 * their znode in the same period. `path` is that znode; it is undefined if the evidence is about none.
 */
export function chooseOperations(
  history: History,
  evidenceRows: readonly number[],
): { readonly path: string | undefined; readonly operations: readonly PicturedOperation[] } {
  const path = mostFrequentPath(history, evidenceRows);
  const otherRows = path === undefined ? [] : findOtherWrites(history, evidenceRows, path);
  const rows = [...evidenceRows.slice(0, evidenceMax), ...otherRows].sort((a, b) => a - b);
  return { path, operations: rows.map((row) => operationInRow(history, row)) };
}

function operationInRow({ operations, processes, sessions }: History, row: number): PicturedOperation {
  return {
    row,
    start: operations.start(row),
    end: operations.end(row),
    kind: kinds[operations.kind(row)]!,
    process: processes.at(operations.process(row)),
    session: sessions.at(operations.session(row)),
  };
}

function mostFrequentPath({ operations, keys }: History, rows: readonly number[]): string | undefined {
  const paths = rows.map((row) => keys.at(operations.key(row))).filter((path) => path !== "");
  const counts = new Map<string, number>();
  for (const path of paths) counts.set(path, (counts.get(path) ?? 0) + 1);
  return [...counts.keys()].sort((a, b) => counts.get(b)! - counts.get(a)!).at(0);
}

function findOtherWrites(history: History, evidenceRows: readonly number[], path: string): readonly number[] {
  const wantedCount = filledUpTo - evidenceRows.length;
  if (wantedCount <= 0) return [];
  const { operations, functions, keys } = history;
  const evidence = evidenceRows.map((row) => operationInRow(history, row));
  const from = Math.min(...evidence.map(({ start }) => start));
  const until = Math.max(...evidence.map(({ end }) => end));

  const rows: number[] = [];
  for (let row = operations.count - 1; row >= 0 && rows.length < wantedCount; row--) {
    const isInPeriod = operations.start(row) <= until && operations.end(row) >= from;
    if (!isInPeriod || evidenceRows.includes(row)) continue;
    // A write counts whatever its outcome was, so its name decides, and not its kind in the table.
    const isWrite = kindOf(functions.at(operations.f(row))) === "write";
    if (isWrite && keys.at(operations.key(row)) === path) rows.push(row);
  }
  return rows;
}
