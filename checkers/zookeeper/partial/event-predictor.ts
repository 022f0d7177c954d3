import { searchFirst, searchIndex } from "../../ascending.ts";
import { minBy } from "../../collections.ts";
import { groupBy } from "../../group-by.ts";
import { GuaranteeCheck } from "../../guarantee-check.ts";
import type { Step } from "../history/steps.ts";
import type { ZookeeperHistory } from "../history/zookeeper-history.ts";
import type { ExpectedEvent } from "./connection-watches.ts";
import { HistoryFacts } from "./facts.ts";
import { type KnownChange, type Lifetime, type PathFacts, type SeenStat, changeAfter } from "./path-facts.ts";

/**
 * Says which events a watch must send, as far as a partial history shows the changes of its znodes. In all
 * methods, the step is the request that set the watch.
 *
 * An *undated* change is only known to lie between the zxids `after` and `zxid`. It counts only if the watch
 * existed for that whole range.
 */
export class EventPredictor {
  readonly #history: ZookeeperHistory;
  readonly #facts: HistoryFacts;
  /** Counts the events that cannot be demanded. */
  readonly #guarantee: GuaranteeCheck;

  constructor(history: ZookeeperHistory, facts: HistoryFacts, guarantee: GuaranteeCheck) {
    this.#history = history;
    this.#facts = facts;
    this.#guarantee = guarantee;
  }

  /** The earliest of an undated change, a dated one, and the end of the session that owns the znode. */
  firstChangeAfter(step: Step, kind: "data" | "children", facts: PathFacts): KnownChange | undefined {
    const undated = searchFirst(facts.undatedChanges(kind), (change) => isAfterWatch(change, step));
    const dated = changeAfter(kind === "children" ? facts.childChanges : facts.changes, step.zxid);
    const sessionEnd = kind === "data" ? this.#facts.endOfOwner(step.stat) : undefined;
    const changes = [undated, dated, sessionEnd].filter((change) => change !== undefined);
    return minBy(changes, ({ zxid }) => zxid);
  }

  /** A persistent watch must report every later known change that no ACL can hide. */
  eventsOfPersistentWatch(
    step: Step,
    root: string,
    { isRecursive }: { readonly isRecursive: boolean },
  ): ExpectedEvent[] {
    const paths = isRecursive ? this.#pathsInSubtree(root) : [root];
    const expected = paths.flatMap((path) => this.#expectedOfPath(step, path, isRecursive));
    return expected.sort((a, b) => a.change.zxid - b.change.zxid);
  }

  #pathsInSubtree(root: string): readonly string[] {
    const prefix = root === "/" ? root : `${root}/`;
    return [...this.#facts.byPath.keys()].filter((path) => path === root || path.startsWith(prefix));
  }

  #expectedOfPath(step: Step, path: string, isRecursive: boolean): readonly ExpectedEvent[] {
    const facts = this.#facts.byPath.get(path);
    if (facts === undefined) return [];
    // A recursive watch gets no NodeChildrenChanged.
    const childChanges = isRecursive ? [] : [...facts.childChanges, ...facts.undatedChanges("children")];
    const allChanges = [...facts.changes, ...facts.undatedChanges("data"), ...childChanges];
    const laterChanges = allChanges.filter((change) => isAfterWatch(change, step));
    // Several responses may show the same change, but the watch reports it once.
    const distinct = new Map(laterChanges.map((change) => [`${change.zxid} ${change.type}`, change]));

    // Each znode that has held the path has its own ACL.
    const byZnode = groupBy(distinct.values(), (change) => facts.lifetimeAt(change).from);
    const visible = [...byZnode.values()].flatMap((changes) => {
      if (!this.mayBeHidden(step, path, facts.lifetimeAt(changes[0]!))) return changes;
      this.#guarantee.notChecked("an ACL may hide them", changes.length);
      return [];
    });

    return visible.flatMap((change) =>
      Array.from({ length: eventCountOf(change) }, () => ({ step, path, change })),
    );
  }

  /**
   * A server sends an event only to a client that may read the znode, and somebody outside the history may
   * have set its ACL. So an event may be hidden, unless the history shows that this client may read the znode
   * which held the path during this lifetime.
   */
  mayBeHidden(watch: Step, path: string, { from, to }: Lifetime): boolean {
    const { sightings } = this.#facts.byPath.get(path)!;
    // `start` is the first Stat since both the znode and the watch exist. Its aversion counts changes of the
    // ACL.
    const start = searchIndex(sightings, ({ step }) => step.zxid >= from && step.zxid > watch.zxid);
    const hasAclChanged = (sightings[start]?.stat.aversion ?? 0) > 0 || this.#facts.hasRestrictedAcl(path);
    if (hasAclChanged) return true;

    // Three things show that the client may read: the watch's own read, an open ACL, or a later read.
    if (watch.readsTree && watch.outcome === "ok") return false;
    if (this.#facts.isOpenlyCreated(path, from) && !this.#history.unreadable.has(path)) return false;
    const end = searchIndex(sightings, ({ step }) => step.zxid >= to);
    return !sightings.slice(start, end).some((sighting) => provesPermission(sighting, watch));
  }
}

/** A multi that repeats a change causes one event each time. */
function eventCountOf(change: KnownChange): number {
  return change.isDated ? Math.max(1, change.confirmedCount) : 1;
}

/** An undated change counts only if its whole range lies after the watch was set. */
function isAfterWatch(change: KnownChange, watch: Step): boolean {
  return change.isDated ? change.zxid > watch.zxid : change.after >= watch.zxid;
}

/** True if the watch's session has read the data under the first ACL, with no additional credentials. */
function provesPermission({ step: read, stat }: SeenStat, watch: Step): boolean {
  if (read.op !== "getData" || read.session !== watch.session) return false;
  if (stat.aversion !== 0) return false;
  return read.identities.every(({ scheme, id }) =>
    watch.identities.some((identity) => identity.scheme === scheme && identity.id === id),
  );
}
