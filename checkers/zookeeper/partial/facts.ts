import type { Stat } from "../../../model/history/index.ts";
import {
  type Transaction,
  type TransactionBody,
  parentPath,
  refusalIn,
  type Acl,
  type WriteRequest,
  isPermitted,
  permission,
} from "../../../model/sequential/znodes/index.ts";
import { type Zxid, epochOf } from "../../../model/zxid.ts";
import { firstAtLeast, firstThat } from "../../ascending.ts";
import { groupBy } from "../../group-by.ts";
import { EventReference } from "../../recorded-events.ts";
import { Step } from "../history/steps.ts";
import type { ZookeeperHistory } from "../history/zookeeper-history.ts";
import { isServerManaged } from "../replay/step-replayer.ts";
import { type ChangeType, forEachStat } from "../replay/implied-transactions.ts";
import { changeByEvent } from "../watches/watch-kinds.ts";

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

/** All that is known about one path. Each list is in the order of the zxids. */
export class PathFacts {
  /** Of the znode itself. */
  readonly changes: KnownChange[] = [];
  readonly childChanges: KnownChange[] = [];
  readonly presences: Presence[] = [];
  readonly sightings: SeenStat[] = [];
  /** The responses to getChildren. */
  readonly lists: Step[] = [];
  #undated: { readonly data: readonly KnownChange[]; readonly children: readonly KnownChange[] } | undefined;
  /** The zxids of the creations and deletions. */
  #lifetimeBounds: readonly Zxid[] | undefined;

  /** The lifetime of the znode that a change is about. Call it when all facts are collected. */
  lifetimeAt({ type, zxid, after }: KnownChange): Lifetime {
    this.#lifetimeBounds ??= this.changes
      .filter((change) => change.type !== "data")
      .map((change) => change.zxid);
    const aliveAt = after ?? (type === "deleted" ? zxid - 1 : zxid);
    const next = firstAtLeast(this.#lifetimeBounds, aliveAt + 1);
    return { from: this.#lifetimeBounds[next - 1] ?? 0, to: this.#lifetimeBounds[next] ?? Infinity };
  }

  /**
   * The changes that answers show although no zxid is known for them. Call it when all facts are collected.
   */
  undated(kind: "data" | "children"): readonly KnownChange[] {
    if (this.#undated !== undefined) return this.#undated[kind];
    const { presences, lists } = this;
    const deletions = this.changes.filter(({ type }) => type === "deleted");
    const isUndated = (known: readonly KnownChange[], { after = 0, zxid }: KnownChange): boolean =>
      after < zxid && (changeAfter(known, after)?.zxid ?? Infinity) > zxid;
    this.#undated = {
      data: deletionsBetween(presences).filter((change) => isUndated(deletions, change)),
      children: changesBetween(lists).filter((change) => isUndated(this.childChanges, change)),
    };
    return this.#undated[kind];
  }
}

/** A znode that is present and then absent was deleted in between. */
function deletionsBetween(presences: readonly Presence[]): KnownChange[] {
  return presences.flatMap(({ exists, zxid, shownBy }, index): KnownChange[] => {
    const previous = presences[index - 1];
    if (exists || previous?.exists !== true) return [];
    return [{ type: "deleted", after: previous.zxid, zxid, shownBy }];
  });
}

/** If two consecutive lists differ, the children changed in between. */
function changesBetween(lists: readonly Step[]): KnownChange[] {
  return lists.flatMap(({ children = [], zxid, reply }, index): KnownChange[] => {
    const before = new Set(lists[index - 1]?.children ?? children);
    if (before.size === children.length && children.every((name) => before.has(name))) return [];
    return [{ type: "children", after: lists[index - 1]!.zxid, zxid, shownBy: reply }];
  });
}

/** The first of the changes that come after a zxid. */
export function changeAfter(changes: readonly KnownChange[], zxid: Zxid): KnownChange | undefined {
  return changes[firstThat(changes.length, (at) => changes[at]!.zxid > zxid)];
}

/** Gives each change the sum of the times of all entries for that change. */
function addUpTimes(changes: readonly KnownChange[]): void {
  for (let from = 0, to = 1; from < changes.length; from = to++) {
    while (changes[to]?.zxid === changes[from]!.zxid) to++;
    if (to - from === 1) continue;
    for (const same of groupBy(changes.slice(from, to), ({ type }) => type).values()) {
      const sum = same.reduce((before, { times = 0 }) => before + times, 0);
      for (const change of same) change.times = sum;
    }
  }
}

type SingleWrite = Exclude<WriteRequest, { op: "multi" | "reconfig" | "closeSession" }>;

const changeByOp = { create: "created", delete: "deleted", setData: "data" } as const;
const changeByBody: { readonly [type in TransactionBody["type"]]?: ChangeType } = {
  ...changeByOp,
  createContainer: "created",
  createTTL: "created",
  deleteContainer: "deleted",
};

/**
 * Collects the facts of a history by path: each Stat, write and watch event says something about one znode at
 * one zxid.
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
  readonly #withNewAcl = new Set<string>();
  #loggedRange: readonly [Zxid, Zxid] = [Infinity, -Infinity];

  /** `logged` are committed transactions from a server's log. */
  constructor({ answered, open, watches, events }: ZookeeperHistory, logged: readonly Transaction[]) {
    for (const transaction of logged) this.#addLogged(transaction);
    for (const step of answered) if (step.zxid > 0 && !isServerManaged(step.path)) this.#addStep(step);
    for (const step of open) {
      const request = step.op === "setACL" ? step.writeRequest : undefined;
      if (request?.op === "setACL") this.#noteAcl(step.zxid, step.path, "setACL", request.acl);
    }
    for (const { type, path, zxid, index } of watches) {
      const change = changeByEvent[type];
      if (change !== undefined && zxid > 0)
        this.#addChange(path, { zxid, type: change, shownBy: new EventReference(events, index) });
    }

    for (const facts of this.byPath.values()) {
      for (const list of [facts.changes, facts.childChanges, facts.presences, facts.lists])
        list.sort((a, b) => a.zxid - b.zxid);
      addUpTimes(facts.changes);
      addUpTimes(facts.childChanges);
      facts.sightings.sort((a, b) => a.step.zxid - b.step.zxid);
    }
    this.#fullyKnownSorted = Float64Array.from(this.#fullyKnown).sort();
  }

  /** The number of transactions of which all is known. */
  get known(): number {
    return this.#fullyKnownSorted.length;
  }

  /** For the Stat of an ephemeral znode: the end of its session, by which it is deleted. */
  endOfOwner(stat: Stat | undefined): KnownChange | undefined {
    return stat === undefined ? undefined : this.#sessionEnds.get(stat.ephemeralOwner);
  }

  isOpenlyCreated(path: string, zxid: Zxid): boolean {
    return this.#openlyCreated.has(`${zxid} ${path}`);
  }

  /** True if a known transaction or an unanswered request restricts who may read the znode. */
  hasNewAcl(path: string): boolean {
    return this.#withNewAcl.has(path);
  }

  #noteAcl(zxid: Zxid, path: string, op: "create" | "setACL", acl: readonly Acl[] | undefined): void {
    const isWorldReadable = acl === undefined || isPermitted(acl, permission.read, []);
    if (op === "create" && isWorldReadable) this.#openlyCreated.add(`${zxid} ${path}`);
    if (op === "setACL" && !isWorldReadable) this.#withNewAcl.add(path);
  }

  /** True if that transaction is known, and did not make this change. */
  rulesOut({ zxid, times = 0 }: KnownChange): boolean {
    return times === 0 && this.#fullyKnown.has(zxid);
  }

  /** True if every transaction after one zxid and up to the other is known. */
  knowsAll(after: Zxid, upTo: Zxid): boolean {
    const count =
      firstAtLeast(this.#fullyKnownSorted, upTo + 1) - firstAtLeast(this.#fullyKnownSorted, after + 1);
    return epochOf(after) === epochOf(upTo)
      ? count === upTo - after
      : this.#isLogged(after) && this.#isLogged(upTo);
  }

  #isLogged(zxid: Zxid): boolean {
    return this.#loggedRange[0] <= zxid && zxid <= this.#loggedRange[1];
  }

  #factsFor(path: string): PathFacts {
    let facts = this.byPath.get(path);
    if (facts === undefined) this.byPath.set(path, (facts = new PathFacts()));
    return facts;
  }

  #addChange(path: string, change: KnownChange): void {
    const { changes, childChanges } = this.#factsFor(path);
    const list = change.type === "children" ? childChanges : changes;
    const last = list.at(-1);
    const isRepeated = last?.zxid === change.zxid && last.type === change.type;
    if (isRepeated && change.times === undefined) return;
    if (isRepeated) last.times = (last.times ?? 0) + change.times!;
    else list.push(change);
    if (change.type === "created" || change.type === "deleted")
      this.#addChange(parentPath(path), { ...change, type: "children" });
  }

  /** Notes all changes of one transaction, in their order. */
  #addTransaction(
    zxid: Zxid,
    changes: readonly (readonly [ChangeType, string])[],
    shownBy: EventReference | undefined,
  ): void {
    // If a log disagrees with a response, the response is the one to be refuted.
    const times = this.#fullyKnown.has(zxid) ? undefined : 1;
    this.#fullyKnown.add(zxid);
    for (const [type, path] of changes) {
      this.#addChange(path, { zxid, type, shownBy, times });
      const { presences } = this.#factsFor(path);
      // Only the last change of a znode in a multi counts. The entries of one transaction share their
      // reference.
      const last = presences.at(-1);
      if (last?.zxid === zxid && last.shownBy === shownBy) presences.pop();
      presences.push({ zxid, exists: type !== "deleted", shownBy });
    }
  }

  #addLogged({ header: { zxid }, body }: Transaction): void {
    const [from, to] = this.#loggedRange;
    // Before 3.6, the end of a session does not list its znodes. So the fully known range begins again.
    const isUnlisted = body.type === "closeSession" && body.paths === null;
    this.#loggedRange = [isUnlisted ? zxid : Math.min(from, zxid), Math.max(to, zxid)];
    if (body.type === "closeSession") {
      if (body.paths !== null)
        this.#addTransaction(
          zxid,
          body.paths.map((path) => ["deleted", path]),
          undefined,
        );
      return;
    }
    if (refusalIn(body) !== undefined) return this.#addTransaction(zxid, [], undefined);

    const parts = body.type === "multi" ? body.transactions : [body];
    const changes = parts.flatMap((part) => {
      const type = changeByBody[part.type];
      if ("acl" in part)
        this.#noteAcl(zxid, part.path, part.type === "setACL" ? "setACL" : "create", part.acl);
      return type === undefined || !("path" in part) ? [] : [[type, part.path] as const];
    });
    this.#addTransaction(zxid, changes, undefined);
  }

  #addStep(step: Step): void {
    const { op, path, zxid, error, reply } = step;
    const isTreeWrite = op === "multi" || op in changeByOp || op === "setACL";
    if (step.outcome === "ok" && isTreeWrite) this.#addWrite(step, reply);
    else if (step.hasPosition && error !== undefined) this.#addTransaction(zxid, [], reply);
    if (op === "closeSession" && step.hasPosition && error === undefined)
      this.#sessionEnds.set(step.session, { zxid, type: "deleted", shownBy: reply });

    const isAboutPath = step.readsTree || ["getACL", "setData", "delete", "setACL", "check"].includes(op);
    if (isAboutPath && error === "NoNode")
      this.#factsFor(path).presences.push({ zxid, exists: false, shownBy: reply });
    const exists =
      (step.readsTree && error === undefined) ||
      (error === "NodeExists" && op === "create" && !step.createsSequential) ||
      (isAboutPath && error === "BadVersion");
    if (exists) this.#factsFor(path).presences.push({ zxid, exists: true, shownBy: reply });

    if (step.children !== undefined) this.#factsFor(path).lists.push(step);
    forEachStat(step, (seen, stat) => {
      if (isServerManaged(seen)) return;
      this.#factsFor(seen).sightings.push({ stat, step });
      if (stat.czxid > 0) this.#addChange(seen, { zxid: stat.czxid, type: "created", shownBy: reply });
      if (stat.mzxid > stat.czxid) this.#addChange(seen, { zxid: stat.mzxid, type: "data", shownBy: reply });
      if (stat.pzxid > stat.czxid)
        this.#addChange(seen, { zxid: stat.pzxid, type: "children", shownBy: reply });
    });
  }

  #addWrite(step: Step, reply: EventReference): void {
    const parts = step.op === "multi" ? step.operations : [step.writeRequest as SingleWrite];
    const changes: [ChangeType, string][] = [];
    for (const [index, part] of parts.entries()) {
      const result = step.results?.[index];
      const createdPath = result?.op === "create" ? result.path : step.created;
      const path = part.op === "create" ? createdPath : part.path;
      if (part.op === "create" || part.op === "setACL") this.#noteAcl(step.zxid, path, part.op, part.acl);
      if (part.op in changeByOp) changes.push([changeByOp[part.op as keyof typeof changeByOp], path]);
    }
    this.#addTransaction(step.zxid, changes, reply);
  }
}
