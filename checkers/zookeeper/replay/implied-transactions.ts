import type { Zxid } from "../../../model/index.ts";
import { groupBy } from "../../group-by.ts";
import { hasZxid } from "../../zxids.ts";
import { type StatVisitor, forEachStat } from "../history/for-each-stat.ts";
import type { WritesByZxid } from "./writes-by-zxid.ts";
import type { StepVisitor } from "../history/show-steps.ts";
import type { WatchStep } from "../history/zookeeper-history.ts";

export type ChangeType = "created" | "deleted" | "data" | "children";

/** A reply or event that proves a transaction without a known request: at this zxid, this path changed. */
export interface ImpliedChange {
  readonly zxid: Zxid;
  readonly path: string;
  readonly type: ChangeType;
  /** The data that was read there, if any. */
  data: string | null | undefined;
  version: number | undefined;
  dataLength: number | undefined;
  /** The ephemeralOwner of a created node. */
  owner: string | undefined;
  /** The index of the first event that shows it. */
  seenAt: number;
}

/** Everything that is known about one unacknowledged transaction. */
export interface ImpliedTransaction {
  readonly zxid: Zxid;
  readonly changes: readonly ImpliedChange[];
}

const changeTypes: { readonly [type: string]: ChangeType } = {
  NodeCreated: "created",
  NodeDeleted: "deleted",
  NodeDataChanged: "data",
  NodeChildrenChanged: "children",
};

/**
 * Collects the transactions that replies and events reveal, and that no acknowledged write explains. Those
 * below `floor` are older than the history, and are left out.
 *
 * A Stat reveals up to three. With czxid 4, mzxid 7 and pzxid 9, the znode was created at 4, its data was set
 * at 7, and its children changed at 9. An mzxid or a pzxid that equals the czxid shows only the creation.
 */
export class ImpliedTransactions {
  readonly #acknowledged: WritesByZxid;
  readonly #floor: Zxid;
  readonly #changes = new Map<string, ImpliedChange>();

  constructor(acknowledgedWrites: WritesByZxid, floor: Zxid) {
    this.#acknowledged = acknowledgedWrites;
    this.#floor = floor;
  }

  /** Receives the answered steps. */
  readonly visit: StepVisitor = (step) => forEachStat(step, this.#visitStat);

  readonly #visitStat: StatVisitor = (path, stat, step) => {
    const { czxid, mzxid, pzxid } = stat;
    // The common case: all three zxids belong to acknowledged writes, or are older than the history.
    if (this.#isExplained(mzxid) && this.#isExplained(pzxid) && this.#isExplained(czxid)) return;

    const seenAt = step.completedAt;
    const createdChange = this.#addChange(czxid, path, "created", seenAt);
    if (createdChange !== undefined) createdChange.owner ??= stat.ephemeralOwner;

    // The data comes from the last setData, or else from the create.
    const isOverwritten = mzxid > czxid;
    const dataChange = isOverwritten ? this.#addChange(mzxid, path, "data", seenAt) : createdChange;
    if (dataChange !== undefined) {
      dataChange.data ??= step.dataRead;
      dataChange.dataLength ??= stat.dataLength;
      if (isOverwritten) dataChange.version ??= stat.version;
    }

    if (pzxid > czxid) this.#addChange(pzxid, path, "children", seenAt);
  };

  addWatchEvents(watches: readonly WatchStep[]): void {
    for (const { index, type, path, zxid } of watches.filter(hasZxid)) {
      const change = changeTypes[type];
      if (change !== undefined) this.#addChange(zxid, path, change, index);
    }
  }

  /** What is known about each transaction, by zxid. */
  sorted(): ImpliedTransaction[] {
    // `insertImplied` tries the changes of a transaction in this order. "children" comes last, because it
    // does not say which child has changed.
    const rank = { deleted: 0, created: 1, data: 2, children: 3 };
    const changes = [...this.#changes.values()].sort(
      (a, b) => a.zxid - b.zxid || rank[a.type] - rank[b.type],
    );
    const changesByZxid = groupBy(changes, ({ zxid }) => zxid);
    return [...changesByZxid].map(([zxid, group]) => ({ zxid, changes: group }));
  }

  #isExplained(zxid: Zxid): boolean {
    return zxid < this.#floor || this.#acknowledged.at(zxid) !== undefined;
  }

  /**
   * Returns the entry of this change, for the caller to fill in; undefined if its zxid needs no explanation.
   */
  #addChange(zxid: Zxid, path: string, type: ChangeType, seenAt: number): ImpliedChange | undefined {
    if (this.#isExplained(zxid)) return undefined;
    const key = `${zxid} ${type} ${path}`;
    const knownChange = this.#changes.get(key);
    if (knownChange !== undefined) {
      if (seenAt < knownChange.seenAt) knownChange.seenAt = seenAt;
      return knownChange;
    }
    const first: ImpliedChange = {
      zxid,
      path,
      type,
      seenAt,
      data: undefined,
      version: undefined,
      dataLength: undefined,
      owner: undefined,
    };
    this.#changes.set(key, first);
    return first;
  }
}
