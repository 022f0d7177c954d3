import type { Stat } from "../../../model/history/index.ts";
import type { Zxid } from "../../../model/zxid.ts";
import { firstAtLeast, searchFirst } from "../../ascending.ts";
import { sumBy, withPrevious } from "../../collections.ts";
import { groupBy } from "../../group-by.ts";
import type { EventReference } from "../../recorded-events.ts";
import { afterAllZxids, initialZxid } from "../../zxids.ts";
import type { Step } from "../history/steps.ts";
import type { ChangeType } from "../replay/implied-transactions.ts";

/** Something that a transaction did to a znode. */
export type KnownChange = DatedChange | UndatedChange;

/** A change whose zxid is known. */
export interface DatedChange {
  readonly isDated: true;
  readonly zxid: Zxid;
  readonly type: ChangeType;
  /**
   * How often the request or the log record of its transaction has this change. A multi can repeat a change.
   * It is 0 if only a Stat or a watch event shows the change.
   */
  confirmedCount: number;
  /** The event that shows it; undefined if only a log does. */
  readonly shownBy: EventReference | undefined;
}

/**
 * A change that lies somewhere between two responses that differ. If a znode exists at zxid 5 and is absent
 * at 9, and no dated deletion lies in between, there was an undated one: `{ after: 5, zxid: 9 }`.
 */
interface UndatedChange {
  readonly isDated: false;
  readonly after: Zxid;
  readonly zxid: Zxid;
  readonly type: ChangeType;
  /** The second response; undefined if a log takes its place. */
  readonly shownBy: EventReference | undefined;
}

/** A response that says whether a znode exists. */
export interface Presence {
  readonly zxid: Zxid;
  readonly exists: boolean;
  readonly shownBy: EventReference | undefined;
}

/** A Stat in a response. */
export interface SeenStat {
  readonly stat: Stat;
  readonly step: Step;
}

/** The zxids at which one znode may have held its path: from `from`, and before `to`. */
export interface Lifetime {
  readonly from: Zxid;
  readonly to: Zxid;
}

/** The facts about one path while they are collected, in any order. */
export interface FactLists {
  /** Of the znode itself. */
  readonly changes: DatedChange[];
  readonly childChanges: DatedChange[];
  readonly presences: Presence[];
  readonly sightings: SeenStat[];
  /** The responses to getChildren. */
  readonly lists: Step[];
}

/** All that a partial history shows about one path. Each list is sorted by zxid. */
export class PathFacts {
  readonly changes: readonly DatedChange[];
  readonly childChanges: readonly DatedChange[];
  readonly presences: readonly Presence[];
  readonly sightings: readonly SeenStat[];
  readonly lists: readonly Step[];
  /** The cached results of `undatedChanges`. */
  #undatedCache:
    | { readonly data: readonly UndatedChange[]; readonly children: readonly UndatedChange[] }
    | undefined;
  /** The zxids of the creations and deletions. */
  #lifetimeBounds: readonly Zxid[] | undefined;

  /** Takes over the lists, and sorts them in place. */
  constructor({ changes, childChanges, presences, sightings, lists }: FactLists) {
    this.changes = changes.sort(byZxid);
    this.childChanges = childChanges.sort(byZxid);
    this.presences = presences.sort(byZxid);
    this.sightings = sightings.sort((a, b) => byZxid(a.step, b.step));
    this.lists = lists.sort(byZxid);
    shareConfirmedCounts(changes);
    shareConfirmedCounts(childChanges);
  }

  /**
   * The lifetime of the znode that a change is about. If the path was created at 3, deleted at 7 and created
   * at 9, then a write at 5 and the deletion both belong to `{ from: 3, to: 7 }`.
   */
  lifetimeAt(change: KnownChange): Lifetime {
    this.#lifetimeBounds ??= this.changes.filter(({ type }) => type !== "data").map(({ zxid }) => zxid);
    const next = firstAtLeast(this.#lifetimeBounds, aliveAt(change) + 1);
    return {
      from: this.#lifetimeBounds[next - 1] ?? initialZxid,
      to: this.#lifetimeBounds[next] ?? afterAllZxids,
    };
  }

  /** The undated deletions, which fire a data watch, or the undated changes of the children. */
  undatedChanges(kind: "data" | "children"): readonly UndatedChange[] {
    if (this.#undatedCache !== undefined) return this.#undatedCache[kind];
    const { presences, lists } = this;
    const deletions = this.changes.filter(({ type }) => type === "deleted");
    // Each difference between two responses is a candidate. It is dropped if a dated change already explains
    // it.
    this.#undatedCache = {
      data: deletionsBetween(presences).filter((change) => isUndated(deletions, change)),
      children: changesBetween(lists).filter((change) => isUndated(this.childChanges, change)),
    };
    return this.#undatedCache[kind];
  }
}

function byZxid(a: { readonly zxid: Zxid }, b: { readonly zxid: Zxid }): number {
  return a.zxid - b.zxid;
}

/** A zxid at which the znode that a change is about existed. */
function aliveAt(change: KnownChange): Zxid {
  if (!change.isDated) return change.after;
  return change.type === "deleted" ? change.zxid - 1 : change.zxid;
}

/** True if there is room for a transaction between the two responses, and no dated change lies there. */
function isUndated(dated: readonly DatedChange[], { after, zxid }: UndatedChange): boolean {
  const next = changeAfter(dated, after);
  return after < zxid && (next === undefined || next.zxid > zxid);
}

/** A znode that is present and then absent was deleted in between. */
function deletionsBetween(presences: readonly Presence[]): UndatedChange[] {
  const deletions: UndatedChange[] = [];
  for (const { previous, current } of withPrevious(presences)) {
    if (!previous.exists || current.exists) continue;
    const { zxid, shownBy } = current;
    deletions.push({ isDated: false, type: "deleted", after: previous.zxid, zxid, shownBy });
  }
  return deletions;
}

/** If two consecutive lists differ, the children changed in between. */
function changesBetween(lists: readonly Step[]): UndatedChange[] {
  const changes: UndatedChange[] = [];
  for (const { previous, current } of withPrevious(lists)) {
    if (haveSameChildren(previous, current)) continue;
    const { zxid, reply } = current;
    changes.push({ isDated: false, type: "children", after: previous.zxid, zxid, shownBy: reply });
  }
  return changes;
}

/** True if two responses to getChildren have the same names, in any order. */
export function haveSameChildren(earlierStep: Step, { children = [] }: Step): boolean {
  const names = new Set(earlierStep.children);
  return names.size === children.length && children.every((name) => names.has(name));
}

/** The first of the changes that come after a zxid. */
export function changeAfter(changes: readonly DatedChange[], zxid: Zxid): DatedChange | undefined {
  return searchFirst(changes, (change) => change.zxid > zxid);
}

/**
 * Several responses can show one change, and only the entry of the write itself is confirmed. This gives all
 * entries of a change the same total, so that it does not matter which one a check finds.
 */
function shareConfirmedCounts(changes: readonly DatedChange[]): void {
  for (const ofTransaction of groupBy(changes, ({ zxid }) => zxid).values()) {
    if (ofTransaction.length === 1) continue;
    for (const entries of groupBy(ofTransaction, ({ type }) => type).values()) {
      const total = sumBy(entries, ({ confirmedCount }) => confirmedCount);
      for (const entry of entries) entry.confirmedCount = total;
    }
  }
}
