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
export interface KnownChange {
  readonly zxid: Zxid;
  readonly type: ChangeType;
  /**
   * If only two responses that differ show the change: the zxid of the first. Then `zxid` is that of the
   * second.
   */
  readonly after?: Zxid;
  /** How often its transaction made it, if all of that transaction is known. A multi can repeat a change. */
  times?: number | undefined;
  /** The event that shows it; undefined if only a log does. */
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

/**
 * All that a partial history shows about one path. The caller fills the lists, calls `sort`, and only then
 * asks questions, because their results are cached.
 *
 * A change is *dated* if its zxid is known. If a znode exists at zxid 5 and is absent at 9, and no dated
 * deletion lies in between, there was an *undated* one: `{ after: 5, zxid: 9 }`.
 */
export class PathFacts {
  /** Of the znode itself. */
  readonly changes: KnownChange[] = [];
  readonly childChanges: KnownChange[] = [];
  readonly presences: Presence[] = [];
  readonly sightings: SeenStat[] = [];
  /** The responses to getChildren. */
  readonly lists: Step[] = [];
  /** The cached results of `undatedChanges`. */
  #undatedCache:
    | { readonly data: readonly KnownChange[]; readonly children: readonly KnownChange[] }
    | undefined;
  /** The zxids of the creations and deletions. */
  #lifetimeBounds: readonly Zxid[] | undefined;

  /** Orders the lists. Call it once, when all facts are collected. */
  sort(): void {
    for (const list of [this.changes, this.childChanges, this.presences, this.lists])
      list.sort((a, b) => a.zxid - b.zxid);
    this.sightings.sort((a, b) => a.step.zxid - b.step.zxid);
    addUpTimes(this.changes);
    addUpTimes(this.childChanges);
  }

  /**
   * The lifetime of the znode that a change is about. If the path was created at 3, deleted at 7 and created
   * at 9, then a write at 5 and the deletion both belong to `{ from: 3, to: 7 }`.
   */
  lifetimeAt({ type, zxid, after }: KnownChange): Lifetime {
    this.#lifetimeBounds ??= this.changes
      .filter((change) => change.type !== "data")
      .map((change) => change.zxid);
    // A deletion is about the znode that existed just before it. An undated change is about the one that the
    // first of its two responses saw.
    const aliveAt = after ?? (type === "deleted" ? zxid - 1 : zxid);
    const next = firstAtLeast(this.#lifetimeBounds, aliveAt + 1);
    return {
      from: this.#lifetimeBounds[next - 1] ?? initialZxid,
      to: this.#lifetimeBounds[next] ?? afterAllZxids,
    };
  }

  /** The undated deletions, which fire a data watch, or the undated changes of the children. */
  undatedChanges(kind: "data" | "children"): readonly KnownChange[] {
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

/** True if there is room for a transaction between the two responses, and no dated change lies there. */
function isUndated(dated: readonly KnownChange[], { after = 0, zxid }: KnownChange): boolean {
  const next = changeAfter(dated, after);
  return after < zxid && (next === undefined || next.zxid > zxid);
}

/** A znode that is present and then absent was deleted in between. */
function deletionsBetween(presences: readonly Presence[]): KnownChange[] {
  const deletions: KnownChange[] = [];
  for (const { previous, current } of withPrevious(presences)) {
    if (!previous.exists || current.exists) continue;
    deletions.push({ type: "deleted", after: previous.zxid, zxid: current.zxid, shownBy: current.shownBy });
  }
  return deletions;
}

/** If two consecutive lists differ, the children changed in between. */
function changesBetween(lists: readonly Step[]): KnownChange[] {
  const changes: KnownChange[] = [];
  for (const { previous, current } of withPrevious(lists)) {
    if (haveSameChildren(previous, current)) continue;
    changes.push({ type: "children", after: previous.zxid, zxid: current.zxid, shownBy: current.reply });
  }
  return changes;
}

/** True if two responses to getChildren have the same names, in any order. */
export function haveSameChildren(earlierStep: Step, { children = [] }: Step): boolean {
  const names = new Set(earlierStep.children);
  return names.size === children.length && children.every((name) => names.has(name));
}

/** The first of the changes that come after a zxid. */
export function changeAfter(changes: readonly KnownChange[], zxid: Zxid): KnownChange | undefined {
  return searchFirst(changes, (change) => change.zxid > zxid);
}

/**
 * Several responses can show one change, and only that of the write itself has `times`. This gives all
 * entries of a change the same total, so that it does not matter which one a check finds.
 */
function addUpTimes(changes: readonly KnownChange[]): void {
  for (const ofTransaction of groupBy(changes, ({ zxid }) => zxid).values()) {
    if (ofTransaction.length === 1) continue;
    for (const entries of groupBy(ofTransaction, ({ type }) => type).values()) {
      const total = sumBy(entries, ({ times = 0 }) => times);
      for (const entry of entries) entry.times = total;
    }
  }
}
