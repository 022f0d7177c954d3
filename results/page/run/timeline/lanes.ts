import { firstThat } from "../../../../checkers/ascending.ts";
import type { NameList } from "../../../columns/names.ts";
import { kinds, type Kind } from "../../../columns/operation-table.ts";
import type { History } from "../history/history.ts";
import { type Grouping, groupOperations } from "./groups.ts";

/** Which operations are shown. An absent field matches everything. */
export interface Filter {
  readonly process?: string;
  readonly key?: string;
  readonly server?: string;
  readonly outcome?: OperationEnding;
}

/** How an operation ended. */
export const outcomes = ["ok", "fail", "info"] as const;
export type OperationEnding = (typeof outcomes)[number];

export function outcomeOf(kind: Kind): OperationEnding {
  return kind === "fail" || kind === "info" ? kind : "ok";
}

/**
 * Operations in rows, so that none covers another one in its row. The lists hold the operations row by row,
 * and within a row in the order of time: both their starts and their ends ascend there.
 *
 * A *lane* is such a row, numbered across all groups. A *position* is an index into the lists. If lane 0 has
 * the operations 0 and 2, and lane 1 has operation 1, then `operations` is [0, 2, 1] and `begins` is [0, 2,
 * 3].
 */
export interface Lanes {
  readonly labels: readonly string[];
  /** Where each row begins in the lists below, and the end of the last one. */
  readonly begins: Int32Array;
  /** Rows of the operation table. */
  readonly operations: Int32Array;
  readonly start: Float64Array;
  readonly end: Float64Array;
  readonly kind: Uint8Array;
  /** The lane of each operation of the table; -1 if it is filtered out. */
  readonly laneOf: Int32Array;
}

/** The maximum number of rows for one key or server. Further concurrent operations overlap. */
const rowsOfGroupMax = 24;

/** `clients`: how many the run had; undefined for a history that somebody else recorded. */
export function arrangeLanes(
  history: History,
  grouping: Grouping,
  filter: Filter = {},
  clients?: number,
): Lanes {
  const { count, start, end } = history.operations;
  const passes = compileFilter(history, filter);
  const { groupOf, labels } = groupOperations(history, grouping, clients);
  const laneOf = new Int32Array(count).fill(-1);

  // Each operation takes the first row of its group that is free. For now, `laneOf` holds that row.
  const freeTimes = labels.map((): number[] => []);
  for (let operation = 0; operation < count; operation++) {
    if (!passes(operation)) continue;
    const freeAt = freeTimes[groupOf(operation)]!;
    let row = 0;
    while (row < freeAt.length && freeAt[row]! > start[operation]!) row++;
    row = Math.min(row, rowsOfGroupMax - 1);
    freeAt[row] = Math.max(freeAt[row] ?? 0, end[operation]!);
    laneOf[operation] = row;
  }

  // Now each group's number of rows is known, and the groups can be stacked. Only a first row has a label.
  const laneLabels: string[] = [];
  const firstLanes: number[] = [];
  for (const [group, rows] of freeTimes.entries()) {
    firstLanes.push(laneLabels.length);
    laneLabels.push(...rows.map((_, row) => (row === 0 ? labels[group]! : "")));
  }
  for (let operation = 0; operation < count; operation++) {
    if (laneOf[operation] !== -1) laneOf[operation]! += firstLanes[groupOf(operation)]!;
  }
  return { labels: laneLabels, laneOf, ...sortByLane(history, laneOf, laneLabels.length) };
}

/** A counting sort of the operations by lane. Those of a lane keep their order. */
function sortByLane(history: History, laneOf: Int32Array, lanes: number): Omit<Lanes, "labels" | "laneOf"> {
  const { start, end, kind } = history.operations;
  const begins = new Int32Array(lanes + 1);
  for (const lane of laneOf) if (lane !== -1) begins[lane + 1]!++;
  for (let lane = 0; lane < lanes; lane++) begins[lane + 1]! += begins[lane]!;
  const next = begins.slice();
  const count = begins[lanes]!;
  const sorted = {
    operations: new Int32Array(count),
    start: new Float64Array(count),
    end: new Float64Array(count),
    kind: new Uint8Array(count),
  };
  for (let operation = 0; operation < laneOf.length; operation++) {
    const lane = laneOf[operation]!;
    if (lane === -1) continue;
    const at = next[lane]!++;
    sorted.operations[at] = operation;
    sorted.start[at] = start[operation]!;
    sorted.end[at] = end[operation]!;
    sorted.kind[at] = kind[operation]!;
  }
  return { begins, ...sorted };
}

function compileFilter(
  { operations, processes, keys, servers }: History,
  filter: Filter,
): (row: number) => boolean {
  const tests: ((row: number) => boolean)[] = [];
  const addTest = (column: Int32Array, names: NameList, wanted: string | undefined): void => {
    if (wanted === undefined) return;
    const number = names.indexOf(wanted);
    tests.push((row) => column[row] === number);
  };
  addTest(operations.process, processes, filter.process);
  addTest(operations.key, keys, filter.key);
  addTest(operations.server, servers, filter.server);
  if (filter.outcome !== undefined) {
    const passing = kinds.map((kind) => outcomeOf(kind) === filter.outcome);
    tests.push((row) => passing[operations.kind[row]!]!);
  }
  return (row) => tests.every((test) => test(row));
}

/** The position of the first operation of a lane that ends at this time or later. */
export function firstEndingFrom({ begins, end }: Lanes, lane: number, time: number): number {
  const begin = begins[lane]!;
  return begin + firstThat(begins[lane + 1]! - begin, (at) => end[begin + at]! >= time);
}

/** The position of an operation in the lanes' lists. */
export function positionOf({ begins, operations, laneOf }: Lanes, operation: number): number {
  const lane = laneOf[operation]!;
  const begin = begins[lane]!;
  return begin + firstThat(begins[lane + 1]! - begin, (at) => operations[begin + at]! >= operation);
}

/** The operation of a lane at a time, or the nearest one within reach; -1 if there is none. */
export function operationAt(lanes: Lanes, lane: number, time: number, reachNs: number): number {
  if (lane < 0 || lane >= lanes.labels.length) return -1;
  const distanceTo = (position: number): number => {
    const isInLane = position >= lanes.begins[lane]! && position < lanes.begins[lane + 1]!;
    return isInLane ? Math.max(0, lanes.start[position]! - time, time - lanes.end[position]!) : Infinity;
  };
  const next = firstEndingFrom(lanes, lane, time);
  const nearest = distanceTo(next - 1) < distanceTo(next) ? next - 1 : next;
  return distanceTo(nearest) <= reachNs ? lanes.operations[nearest]! : -1;
}
