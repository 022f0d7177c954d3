import type { Stat } from "../../../model/history/index.ts";
import {
  type Transaction,
  parentPath,
  isPermitted,
  permission,
} from "../../../model/sequential/znodes/index.ts";
import { type Zxid, epochOf } from "../../../model/zxid.ts";
import { firstAtLeast } from "../../ascending.ts";
import { getOrCreate } from "../../collections.ts";
import { EventReference } from "../../recorded-events.ts";
import { hasZxid, initialZxid } from "../../zxids.ts";
import { forEachStat } from "../history/for-each-stat.ts";
import { isServerManaged } from "../history/server-managed.ts";
import { Step, noIdentities } from "../history/steps.ts";
import type { ZookeeperHistory } from "../history/zookeeper-history.ts";
import { changeByEvent } from "../watches/watch-kinds.ts";
import { type KnownChange, PathFacts } from "./path-facts.ts";
import { type ZnodeEffect, effectsOfTransaction, effectsOfWrite } from "./write-effects.ts";

/**
 * Collects the facts of a history by path: each Stat, write and watch event says something about one znode at
 * one zxid.
 *
 * A transaction is *fully known* if the history has its request, or a log has its record. Then it is also
 * known what it did not do. Of other transactions, a Stat or a watch event reveals single changes.
 *
 * A change's `times` tells the two apart: it counts how often a fully known transaction made the change. For
 * example, transaction 7 is known to be `setData /a`, and a Stat of /b has mzxid 7. Both paths get a change
 * at 7, but only that of /a has `times`. So `rulesOut` refutes the other.
 */
export class HistoryFacts {
  readonly byPath: Map<string, PathFacts> = new Map();
  /** The transactions of which all is known. */
  readonly #fullyKnown = new Set<Zxid>();
  readonly #fullyKnownSorted: Float64Array;
  /** By session: its acknowledged end. */
  readonly #sessionEnds = new Map<string, KnownChange>();
  /** The creations whose ACL is known to let everybody read, as "zxid path". */
  readonly #openlyCreated = new Set<string>();
  /** The paths for which `hasRestrictedAcl` is true. */
  readonly #restrictedPaths = new Set<string>();
  /** The zxids between which the log shows every change; undefined without a log. */
  #loggedRange: { readonly from: Zxid; readonly to: Zxid } | undefined;

  /** `loggedTransactions` are committed transactions from a server's log. */
  constructor(
    { answered, open, watches, events }: ZookeeperHistory,
    loggedTransactions: readonly Transaction[],
  ) {
    // The log must come first: `#addTransaction` trusts the first source of a zxid, and checks the others by
    // it.
    for (const transaction of loggedTransactions) this.#addLogged(transaction);
    for (const step of answered) {
      if (hasZxid(step) && !isServerManaged(step.path)) this.#addStep(step);
    }
    // A setACL without a response may have taken effect.
    for (const step of open.filter(({ op }) => op === "setACL"))
      this.#noteAcls(step.zxid, effectsOfWrite(step));
    for (const { type, path, zxid, index } of watches.filter(hasZxid)) {
      const change = changeByEvent[type];
      if (change === undefined) continue;
      this.#addChange(path, { zxid, type: change, shownBy: new EventReference(events, index) });
    }

    for (const facts of this.byPath.values()) facts.sort();
    this.#fullyKnownSorted = Float64Array.from(this.#fullyKnown).sort();
  }

  /** The number of transactions of which all is known. */
  get fullyKnownCount(): number {
    return this.#fullyKnownSorted.length;
  }

  /** For the Stat of an ephemeral znode: the end of its session, by which it is deleted. */
  endOfOwner(stat: Stat | undefined): KnownChange | undefined {
    return stat === undefined ? undefined : this.#sessionEnds.get(stat.ephemeralOwner);
  }

  /** True if the znode was created at this zxid with an ACL that lets everybody read. */
  isOpenlyCreated(path: string, zxid: Zxid): boolean {
    return this.#openlyCreated.has(`${zxid} ${path}`);
  }

  /** True if a known transaction or an unanswered request restricts who may read the znode. */
  hasRestrictedAcl(path: string): boolean {
    return this.#restrictedPaths.has(path);
  }

  /** True if that transaction is known, and did not make this change. */
  rulesOut({ zxid, times = 0 }: KnownChange): boolean {
    return times === 0 && this.#fullyKnown.has(zxid);
  }

  /** True if every transaction after one zxid and up to the other is known. */
  knowsAll(after: Zxid, upTo: Zxid): boolean {
    // Only a log shows where an epoch ends.
    if (epochOf(after) !== epochOf(upTo)) return this.#isLogged(after) && this.#isLogged(upTo);
    // Within an epoch, zxids are consecutive, so it is enough to count the known ones.
    const count =
      firstAtLeast(this.#fullyKnownSorted, upTo + 1) - firstAtLeast(this.#fullyKnownSorted, after + 1);
    return count === upTo - after;
  }

  #isLogged(zxid: Zxid): boolean {
    if (this.#loggedRange === undefined) return false;
    return this.#loggedRange.from <= zxid && zxid <= this.#loggedRange.to;
  }

  #addLogged({ header: { zxid }, body }: Transaction): void {
    const { from, to } = this.#loggedRange ?? { from: zxid, to: zxid };
    // Before 3.6, the end of a session does not list the znodes that it deletes. Such a transaction is not
    // fully known, so the range in which the log shows every change begins again there.
    const isUnlisted = body.type === "closeSession" && body.paths === null;
    this.#loggedRange = { from: isUnlisted ? zxid : Math.min(from, zxid), to: Math.max(to, zxid) };
    if (!isUnlisted) this.#addTransaction(zxid, effectsOfTransaction(body));
  }

  #addStep(step: Step): void {
    const { op, path, zxid, error, reply } = step;
    const isTreeWrite = ["create", "delete", "setData", "setACL", "multi"].includes(op);
    if (step.outcome === "ok" && isTreeWrite) {
      this.#addTransaction(zxid, effectsOfWrite(step), reply);
    } else if (step.hasOwnZxid && error !== undefined) {
      // A write that the leader has rejected is a transaction that changes nothing.
      this.#fullyKnown.add(zxid);
    } else if (step.hasOwnZxid && op === "closeSession") {
      // The response does not list the deleted znodes, so this transaction is not fully known.
      this.#sessionEnds.set(step.session, { zxid, type: "deleted", shownBy: reply });
    }

    const exists = existenceShownBy(step);
    if (exists !== undefined) this.#factsFor(path).presences.push({ zxid, exists, shownBy: reply });
    if (step.children !== undefined) this.#factsFor(path).lists.push(step);
    this.#addStats(step, reply);
  }

  /** A Stat dates up to three changes. Its mzxid and pzxid equal its czxid until data or children change. */
  #addStats(step: Step, shownBy: EventReference): void {
    forEachStat(step, (path, stat) => {
      if (isServerManaged(path)) return;
      this.#factsFor(path).sightings.push({ stat, step });

      const { czxid, mzxid, pzxid } = stat;
      if (czxid > initialZxid) this.#addChange(path, { zxid: czxid, type: "created", shownBy });
      if (mzxid > czxid) this.#addChange(path, { zxid: mzxid, type: "data", shownBy });
      if (pzxid > czxid) this.#addChange(path, { zxid: pzxid, type: "children", shownBy });
    });
  }

  /** Notes all effects of one transaction. `shownBy` is its response, unless it comes from the log. */
  #addTransaction(zxid: Zxid, effects: readonly ZnodeEffect[], shownBy?: EventReference): void {
    // If the log has this transaction already, the response only makes a claim about it. So its changes get
    // no `times`, and `rulesOut` refutes those that the log lacks.
    const times = this.#fullyKnown.has(zxid) ? undefined : 1;
    this.#fullyKnown.add(zxid);
    this.#noteAcls(zxid, effects);

    for (const { type, path } of effects) {
      if (type === "acl") continue;
      this.#addChange(path, { zxid, type, shownBy, times });

      // If a multi changes a znode twice, only its last change says whether the znode exists afterwards.
      const { presences } = this.#factsFor(path);
      const last = presences.at(-1);
      const isOfSameMulti = last?.zxid === zxid && last.shownBy === shownBy;
      if (isOfSameMulti) presences.pop();
      presences.push({ zxid, exists: type !== "deleted", shownBy });
    }
  }

  #noteAcls(zxid: Zxid, effects: readonly ZnodeEffect[]): void {
    for (const { type, path, acl } of effects) {
      const isWorldReadable = acl === undefined || isPermitted(acl, permission.read, noIdentities);
      if (type === "created" && isWorldReadable) this.#openlyCreated.add(`${zxid} ${path}`);
      if (type === "acl" && !isWorldReadable) this.#restrictedPaths.add(path);
    }
  }

  /** Adds a change, or merges it with an equal last one. A creation or deletion also changes the parent. */
  #addChange(path: string, change: KnownChange): void {
    const { changes, childChanges } = this.#factsFor(path);
    const list = change.type === "children" ? childChanges : changes;
    const last = list.at(-1);
    const isRepeated = last?.zxid === change.zxid && last.type === change.type;
    if (isRepeated) {
      // Without `times`, this is only another sighting of the same change. With it, a transaction has made
      // it.
      if (change.times === undefined) return;
      last.times = (last.times ?? 0) + change.times;
    } else {
      list.push(change);
    }

    if (change.type === "created" || change.type === "deleted")
      this.#addChange(parentPath(path), { ...change, type: "children" });
  }

  #factsFor(path: string): PathFacts {
    return getOrCreate(this.byPath, path, () => new PathFacts());
  }
}

/** Whether a read or a rejected write shows that its path exists; undefined if it shows neither. */
function existenceShownBy({ op, error, readsTree, createsSequential }: Step): boolean | undefined {
  // The NoNode of a create is about the parent, and the error of a multi about one of its parts.
  const isAboutPath = readsTree || ["getACL", "setData", "delete", "setACL", "check"].includes(op);
  if (isAboutPath && error === "NoNode") return false;
  if (isAboutPath && error === "BadVersion") return true;
  if (readsTree && error === undefined) return true;
  if (op === "create" && !createsSequential && error === "NodeExists") return true;
  return undefined;
}
