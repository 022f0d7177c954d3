import {
  type EventTable,
  Names,
  OperationIndex,
  type Stat,
  resized,
  roomAfter,
} from "../../../../model/history/index.ts";
import type { RecordedEvents } from "../../../verdicts/recorded-events.ts";

/** The columns that `ZnodeCall` reads. */
export class CallTable extends OperationIndex {
  readonly events: RecordedEvents;
  readonly eventTable: EventTable;
  readonly stats: StatTable;
  /** `xid` is NaN if a completion has none. `stat` is a row of `stats`. */
  own: Record<"version" | "xid", Float64Array<ArrayBuffer>> & {
    flags: Uint8Array<ArrayBuffer>;
    stat: Int32Array<ArrayBuffer>;
  } = {
    version: new Float64Array(),
    xid: new Float64Array(),
    flags: new Uint8Array(),
    stat: new Int32Array(),
  };

  constructor(events: RecordedEvents, table: EventTable) {
    super();
    this.events = events;
    this.eventTable = table;
    this.stats = new StatTable(table.room >> 1);
    this.resize(table.room >> 1);
  }

  protected override resize(rows: number): void {
    super.resize(rows);
    this.own = resized(this.own, rows);
  }
}

const statLength = 11;
/** The number of objects that are kept. Calls that are close to each other show the same Stats. */
const recentCount = 4096;

/** Stats as numbers, which take less than half the memory of objects. Row 0 stands for none. */
class StatTable {
  #columns: { numbers: Float64Array<ArrayBuffer> };
  #count = 1;
  readonly #owners = new Names<string>();
  /** By the number of a path. */
  readonly #lastRows: number[] = [];
  readonly #recent: Stat[] = [];
  readonly #recentRows: number[] = [];

  constructor(rows: number) {
    this.#columns = { numbers: new Float64Array(statLength * (1 + rows)) };
  }

  /** Returns its row. Equal consecutive Stats of a path share one. */
  add(key: number, stat: Stat): number {
    const at = statLength * this.#count;
    if (at === this.#columns.numbers.length)
      this.#columns = resized(this.#columns, statLength * roomAfter(this.#count));
    const { numbers } = this.#columns;
    numbers[at] = stat.czxid;
    numbers[at + 1] = stat.mzxid;
    numbers[at + 2] = stat.pzxid;
    numbers[at + 3] = stat.ctime;
    numbers[at + 4] = stat.mtime;
    numbers[at + 5] = stat.version;
    numbers[at + 6] = stat.cversion;
    numbers[at + 7] = stat.aversion;
    numbers[at + 8] = this.#owners.idOf(stat.ephemeralOwner);
    numbers[at + 9] = stat.dataLength;
    numbers[at + 10] = stat.numChildren;

    const last = this.#lastRows[key] ?? 0;
    let equal = 0;
    while (equal < statLength && numbers[at + equal] === numbers[statLength * last + equal]) equal++;
    return last > 0 && equal === statLength ? last : (this.#lastRows[key] = this.#count++);
  }

  at(row: number): Stat | undefined {
    if (row === 0) return undefined;
    const slot = (row - 1) % recentCount;
    if (this.#recentRows[slot] === row) return this.#recent[slot];
    const [{ numbers }, at] = [this.#columns, statLength * row];
    this.#recentRows[slot] = row;
    // With `trunc`, V8 stores a small integer in place.
    return (this.#recent[slot] = {
      czxid: numbers[at]!,
      mzxid: numbers[at + 1]!,
      pzxid: numbers[at + 2]!,
      ctime: numbers[at + 3]!,
      mtime: numbers[at + 4]!,
      version: Math.trunc(numbers[at + 5]!),
      cversion: Math.trunc(numbers[at + 6]!),
      aversion: Math.trunc(numbers[at + 7]!),
      ephemeralOwner: this.#owners.all[numbers[at + 8]!]!,
      dataLength: Math.trunc(numbers[at + 9]!),
      numChildren: Math.trunc(numbers[at + 10]!),
    });
  }
}
