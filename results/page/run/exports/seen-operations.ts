import { readPairs, textOf } from "../history/operation-texts.ts";
import type { History } from "../history/history.ts";
import { type Lanes, noLane } from "../timeline/lanes.ts";
import type { TimeWindow } from "../timeline/time-window.ts";

/** An operation as other programs get it. */
export interface SeenOperation {
  readonly lane: number;
  /** ns since the run's start. */
  readonly start: number;
  readonly end: number;
  readonly f: string;
  readonly key: string;
  readonly kind: number;
  readonly process: string;
  readonly server: string;
  /** May be `unknownZxid`. */
  readonly zxid: number;
  /** The index of its invocation in the history. */
  readonly index: number;
  /** The request and the response in short; absent if there are too many operations. */
  readonly text?: string;
}

/** Beyond this many operations, their texts are omitted, because those have to be read from the file. */
const withTextMax = 5000;

/**
 * What the timeline shows now: the operations that pass the filters and are in the time window, by start
 * time.
 */
export async function seenOperations(
  history: History,
  { laneOf }: Lanes,
  { from, to }: TimeWindow,
): Promise<readonly SeenOperation[]> {
  const { operations, functions, keys, processes, servers } = history;
  const { start, end } = operations;
  const rows: number[] = [];
  for (let row = 0; row < operations.count; row++) {
    if (laneOf[row] !== noLane && end[row]! >= from && start[row]! <= to) rows.push(row);
  }
  const pairs = rows.length <= withTextMax ? await readPairs(history, rows) : undefined;
  return rows.map((row, index) => ({
    lane: laneOf[row]!,
    start: start[row]!,
    end: end[row]!,
    f: functions.at(operations.f[row]!),
    key: keys.at(operations.key[row]!),
    kind: operations.kind[row]!,
    process: processes.at(operations.process[row]!),
    server: servers.at(operations.server[row]!),
    zxid: operations.zxid[row]!,
    index: operations.index[row]!,
    ...(pairs === undefined ? {} : { text: textOf(pairs[index]!) }),
  }));
}
