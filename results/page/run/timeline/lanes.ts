import { firstThat } from "../../../../model/ascending.ts";
import type { NameList } from "../history/history.ts";
import { type ByRow, kinds, type Kind, noRow } from "../history/operations.ts";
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
 * and within a row in the order of their starts. Only the last row of a group with more than
 * `lanesOfGroupMax` concurrent operations has overlaps.
 *
 * A *lane* is such a row of the picture, numbered across all groups. A *position* is an index into the lists.
 * If lane 0 has the operations 0 and 2, and lane 1 has operation 1, then
 *
 *     operations = [0, 2, 1]
 *     begins     = [0, 2, 3]
 */
export interface Lanes {
  readonly labels: readonly string[];
  /** This many lanes were moved to the top, because they have the operations of a proof. */
  readonly raisedCount: number;
  /** The position at which each lane begins, followed by the end of the last lane. */
  readonly begins: Int32Array;
  /** For each position: the operation's row in the operation table, and copies of three of its columns. */
  readonly operations: Int32Array;
  readonly start: Float64Array;
  readonly end: Float64Array;
  readonly kind: Uint8Array;
  /** For each position: the latest end in its lane so far. Unlike `end`, it ascends despite overlaps. */
  readonly latestEnd: Float64Array;
  /** The lane of each operation of the table, or `noLane`. */
  readonly laneOf: Int32Array;
}

/** The lane of an operation that the filter hides. */
export const noLane = -1;

/** The maximum number of lanes for one client, znode or server. Further concurrent operations overlap. */
const lanesOfGroupMax = 24;

/** This many lanes are in view at once, even on a small screen. */
export const fewLanesMax = 8;

/**
 * `clients`: the names of those of the run; undefined for a history that somebody else recorded. If there are many
 * lanes, those with the operations `inView` come first.
 */
export function arrangeLanes(
  history: History,
  grouping: Grouping,
  filter: Filter = {},
  clients?: readonly string[],
  inView: readonly number[] = [],
): Lanes {
  const { count, start, end } = history.operations;
  const passes = compileFilter(history, filter);
  const { groupOf, labels } = groupOperations(history, grouping, clients, inView);

  const laneEndsByGroup = labels.map((): number[] => []);
  const laneWithinGroup = new Int32Array(count).fill(noLane);
  // The table is in the order of the starts, so taking the first free lane needs the fewest lanes.
  for (let operation = 0; operation < count; operation++) {
    if (!passes(operation)) continue;
    const laneEnds = laneEndsByGroup[groupOf(operation)]!;
    laneWithinGroup[operation] = occupyLane(laneEnds, start(operation), end(operation));
  }

  // Now each group's number of lanes is known, and the groups can be stacked.
  const groupOfLane: number[] = [];
  const firstLanes: number[] = [];
  for (const [group, laneEnds] of laneEndsByGroup.entries()) {
    firstLanes.push(groupOfLane.length);
    groupOfLane.push(...laneEnds.map(() => group));
  }
  const stacked = laneWithinGroup.map((lane, operation) =>
    lane === noLane ? noLane : firstLanes[groupOf(operation)]! + lane,
  );

  const raised = new Set(groupOfLane.length > fewLanesMax ? inView.map((row) => stacked[row]!) : []);
  raised.delete(noLane);
  const order = [...groupOfLane.keys()].sort((a, b) => Number(raised.has(b)) - Number(raised.has(a)));
  const positions = new Int32Array(order.length);
  for (const [position, lane] of order.entries()) positions[lane] = position;
  const laneOf = stacked.map((lane) => positions[lane] ?? noLane);
  // A lane has no label if it continues the group above it.
  const laneLabels = order.map((lane, position) => {
    const continues =
      position !== raised.size && groupOfLane[order[position - 1] ?? noLane] === groupOfLane[lane];
    return continues ? "" : labels[groupOfLane[lane]!]!;
  });
  return {
    labels: laneLabels,
    raisedCount: raised.size,
    laneOf,
    ...sortByLane(history, laneOf, order.length),
  };
}

/**
 * Puts an operation into the first lane of its group that is free, or into a new one, and returns that lane.
 * `laneEnds` has the time until which each lane is occupied.
 */
function occupyLane(laneEnds: number[], start: number, end: number): number {
  const freeLane = laneEnds.findIndex((laneEnd) => laneEnd <= start);
  // At the limit, the last lane takes the operation although it is busy. Its end must then not move back.
  const lane = freeLane === -1 ? Math.min(laneEnds.length, lanesOfGroupMax - 1) : freeLane;
  laneEnds[lane] = Math.max(laneEnds[lane] ?? 0, end);
  return lane;
}

/** A counting sort of the operations by lane. Those of a lane keep their order. */
function sortByLane(
  history: History,
  laneOf: Int32Array,
  lanes: number,
): Omit<Lanes, "labels" | "raisedCount" | "laneOf"> {
  const { start, end, kind } = history.operations;
  const sizes = new Int32Array(lanes);
  for (const lane of laneOf) if (lane !== noLane) sizes[lane]!++;
  const begins = new Int32Array(lanes + 1);
  for (const [lane, size] of sizes.entries()) begins[lane + 1] = begins[lane]! + size;

  const nextPositions = begins.slice();
  const count = begins[lanes]!;
  const sorted = {
    operations: new Int32Array(count),
    start: new Float64Array(count),
    end: new Float64Array(count),
    kind: new Uint8Array(count),
  };
  for (let operation = 0; operation < laneOf.length; operation++) {
    const lane = laneOf[operation]!;
    if (lane === noLane) continue;
    const position = nextPositions[lane]!++;
    sorted.operations[position] = operation;
    sorted.start[position] = start(operation);
    sorted.end[position] = end(operation);
    sorted.kind[position] = kind(operation);
  }
  return { begins, ...sorted, latestEnd: latestEnds(begins, sorted.end) };
}

function latestEnds(begins: Int32Array, end: Float64Array): Float64Array {
  const latest = end.slice();
  for (let lane = 0; lane + 1 < begins.length; lane++) {
    for (let position = begins[lane]! + 1; position < begins[lane + 1]!; position++)
      latest[position] = Math.max(latest[position - 1]!, end[position]!);
  }
  return latest;
}

function compileFilter(
  { operations, processes, keys, servers }: History,
  filter: Filter,
): (row: number) => boolean {
  const tests: ((row: number) => boolean)[] = [];
  const addTest = (column: ByRow, names: NameList, wanted: string | undefined): void => {
    if (wanted === undefined) return;
    // An unknown name gives -1, which matches no operation.
    const number = names.indexOf(wanted);
    tests.push((row) => column(row) === number);
  };
  addTest(operations.process, processes, filter.process);
  addTest(operations.key, keys, filter.key);
  addTest(operations.server, servers, filter.server);
  if (filter.outcome !== undefined) {
    const passing = kinds.map((kind) => outcomeOf(kind) === filter.outcome);
    tests.push((row) => passing[operations.kind(row)]!);
  }
  return (row) => tests.every((test) => test(row));
}

/** The position of the first operation of a lane that ends at this time or later. */
export function firstEndingFrom({ begins, latestEnd }: Lanes, lane: number, time: number): number {
  const begin = begins[lane]!;
  return begin + firstThat(begins[lane + 1]! - begin, (at) => latestEnd[begin + at]! >= time);
}

/**
 * The position of an operation that has a lane. Operations ascend within a lane, so a binary search finds it.
 */
export function positionOf({ begins, operations, laneOf }: Lanes, operation: number): number {
  const lane = laneOf[operation]!;
  const begin = begins[lane]!;
  return begin + firstThat(begins[lane + 1]! - begin, (at) => operations[begin + at]! >= operation);
}

/** The operation of a lane at a time, or the nearest one within reach; `noRow` if there is none. */
export function operationAt(lanes: Lanes, lane: number, time: number, reachNs: number): number {
  if (lane < 0 || lane >= lanes.labels.length) return noRow;
  const distanceTo = (position: number): number => {
    const isInLane = position >= lanes.begins[lane]! && position < lanes.begins[lane + 1]!;
    return isInLane ? Math.max(0, lanes.start[position]! - time, time - lanes.end[position]!) : Infinity;
  };
  const next = firstEndingFrom(lanes, lane, time);
  // In a lane with overlaps, an operation that starts later is drawn on top of `next`, and so it wins.
  const lastStarted =
    next - 1 + firstThat(lanes.begins[lane + 1]! - next, (at) => lanes.start[next + at]! >= time);
  if (lastStarted > next && distanceTo(lastStarted) <= reachNs) return lanes.operations[lastStarted]!;
  // Two candidates remain: the first operation that has not ended by then, and the one before it.
  const nearest = distanceTo(next - 1) < distanceTo(next) ? next - 1 : next;
  return distanceTo(nearest) <= reachNs ? lanes.operations[nearest]! : noRow;
}
