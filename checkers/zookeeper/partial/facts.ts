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
import { type DatedChange, type FactLists, PathFacts } from "./path-facts.ts";
import { type ZnodeEffect, effectsOfTransaction, effectsOfWrite } from "./write-effects.ts";

/**
 * The facts of a history by path: each Stat, write and watch event says something about one znode at one
 * zxid.
 *
 * A transaction is *fully known* if the history has its request, or a log has its record. Then it is also
 * known what it did not do. Of other transactions, a Stat or a watch event reveals single changes.
 *
 * For example, transaction 7 is known to be `setData /a`, and a Stat of /b has mzxid 7. Both paths get a
 * change at 7, but only that of /a has a `confirmedCount` above 0. So `rulesOut` refutes the other.
 */
export class HistoryFacts {
  readonly byPath: ReadonlyMap<string, PathFacts>;
  readonly #collected: FactCollector;
  readonly #fullyKnownSorted: Float64Array;

  /** `loggedTransactions` are committed transactions from a server's log. */
  constructor(history: ZookeeperHistory, loggedTransactions: readonly Transaction[]) {
    const collected = new FactCollector(history, loggedTransactions);
    this.#collected = collected;
    this.byPath = new Map([...collected.byPath].map(([path, lists]) => [path, new PathFacts(lists)]));
    this.#fullyKnownSorted = Float64Array.from(collected.fullyKnown).sort();
  }

  /** The number of transactions of which all is known. */
  get fullyKnownCount(): number {
    return this.#fullyKnownSorted.length;
  }

  /** For the Stat of an ephemeral znode: the end of its session, by which it is deleted. */
  endOfOwner(stat: Stat | undefined): DatedChange | undefined {
    return stat === undefined ? undefined : this.#collected.sessionEnds.get(stat.ephemeralOwner);
  }

  /** True if the znode was created at this zxid with an ACL that lets everybody read. */
  isOpenlyCreated(path: string, zxid: Zxid): boolean {
    return this.#collected.openlyCreated.has(`${zxid} ${path}`);
  }

  /** True if a known transaction or an unanswered request restricts who may read the znode. */
  hasRestrictedAcl(path: string): boolean {
    return this.#collected.restrictedPaths.has(path);
  }

  /** True if that transaction is known, and did not make this change. */
  rulesOut({ zxid, confirmedCount }: DatedChange): boolean {
    return confirmedCount === 0 && this.#collected.fullyKnown.has(zxid);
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
    const range = this.#collected.loggedRange;
    return range !== undefined && range.from <= zxid && zxid <= range.to;
  }
}

/** Goes through a log and a history once, in its constructor. `HistoryFacts` takes over its fields. */
class FactCollector {
  readonly byPath = new Map<string, FactLists>();
  readonly fullyKnown = new Set<Zxid>();
  /** By session: its acknowledged end. */
  readonly sessionEnds = new Map<string, DatedChange>();
  /** The creations whose ACL is known to let everybody read, as "zxid path". */
  readonly openlyCreated = new Set<string>();
  /** The paths for which `hasRestrictedAcl` is true. */
  readonly restrictedPaths = new Set<string>();
  /** The zxids between which the log shows every change; undefined without a log. */
  loggedRange: { readonly from: Zxid; readonly to: Zxid } | undefined;

  constructor(
    { answered, open, watches, events }: ZookeeperHistory,
    loggedTransactions: readonly Transaction[],
  ) {
    // The log must come first, because only the first source of a transaction confirms its changes.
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
      this.#addChange(path, unconfirmed(change, zxid, new EventReference(events, index)));
    }
  }

  #addLogged({ header: { zxid }, body }: Transaction): void {
    const { from, to } = this.loggedRange ?? { from: zxid, to: zxid };
    // Before 3.6, the end of a session does not list the znodes that it deletes. Such a transaction is not
    // fully known, so the range in which the log shows every change begins again there.
    const isUnlisted = body.type === "closeSession" && body.paths === null;
    this.loggedRange = { from: isUnlisted ? zxid : Math.min(from, zxid), to: Math.max(to, zxid) };
    if (!isUnlisted) this.#addTransaction(zxid, effectsOfTransaction(body));
  }

  #addStep(step: Step): void {
    const { op, path, zxid, error, reply } = step;
    const isTreeWrite = ["create", "delete", "setData", "setACL", "multi"].includes(op);
    if (step.outcome === "ok" && isTreeWrite) {
      this.#addTransaction(zxid, effectsOfWrite(step), reply);
    } else if (step.hasOwnZxid && error !== undefined) {
      // A write that the leader has rejected is a transaction that changes nothing.
      this.fullyKnown.add(zxid);
    } else if (step.hasOwnZxid && op === "closeSession") {
      // The response does not list the deleted znodes, so this transaction is not fully known.
      this.sessionEnds.set(step.session, unconfirmed("deleted", zxid, reply));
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
      if (czxid > initialZxid) this.#addChange(path, unconfirmed("created", czxid, shownBy));
      if (mzxid > czxid) this.#addChange(path, unconfirmed("data", mzxid, shownBy));
      if (pzxid > czxid) this.#addChange(path, unconfirmed("children", pzxid, shownBy));
    });
  }

  /** Notes all effects of one transaction. `shownBy` is its response, unless it comes from the log. */
  #addTransaction(zxid: Zxid, effects: readonly ZnodeEffect[], shownBy?: EventReference): void {
    // If the log has this transaction already, the response only makes a claim about it. Its changes then
    // stay unconfirmed, and `rulesOut` refutes those that the log lacks.
    const confirmedCount = this.fullyKnown.has(zxid) ? 0 : 1;
    this.fullyKnown.add(zxid);
    this.#noteAcls(zxid, effects);

    for (const { type, path } of effects) {
      if (type === "acl") continue;
      this.#addChange(path, { isDated: true, zxid, type, confirmedCount, shownBy });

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
      if (type === "created" && isWorldReadable) this.openlyCreated.add(`${zxid} ${path}`);
      if (type === "acl" && !isWorldReadable) this.restrictedPaths.add(path);
    }
  }

  /** Adds a change, or merges it with an equal last one. A creation or deletion also changes the parent. */
  #addChange(path: string, change: DatedChange): void {
    const { changes, childChanges } = this.#factsFor(path);
    const list = change.type === "children" ? childChanges : changes;
    const last = list.at(-1);
    const isRepeated = last?.zxid === change.zxid && last.type === change.type;
    if (isRepeated) {
      // An unconfirmed change adds nothing to the equal one that is already listed.
      if (change.confirmedCount === 0) return;
      last.confirmedCount += change.confirmedCount;
    } else {
      list.push(change);
    }

    if (change.type === "created" || change.type === "deleted")
      this.#addChange(parentPath(path), { ...change, type: "children" });
  }

  #factsFor(path: string): FactLists {
    return getOrCreate(this.byPath, path, noFacts);
  }
}

function noFacts(): FactLists {
  return { changes: [], childChanges: [], presences: [], sightings: [], lists: [] };
}

/** A change that an event shows, although it does not list what the transaction did. */
function unconfirmed(type: DatedChange["type"], zxid: Zxid, shownBy: EventReference): DatedChange {
  return { isDated: true, zxid, type, confirmedCount: 0, shownBy };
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
