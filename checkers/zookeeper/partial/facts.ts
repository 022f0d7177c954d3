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
import { isServersOwn } from "../replay/attempt.ts";
import { type ChangeType, eachSighting } from "../replay/implied-transactions.ts";
import { changeOf } from "../watches/watch-kinds.ts";

/** Something that a transaction did to a znode. */
export interface KnownChange {
  readonly zxid: Zxid;
  readonly type: ChangeType;
  /** If only two responses that differ show the change: the zxid of the first. Then `zxid` is that of the second. */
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
  #turns: readonly Zxid[] | undefined;

  /** The lifetime of the znode that a change is about. Call it when all facts are collected. */
  lifetimeAt({ type, zxid, after }: KnownChange): Lifetime {
    this.#turns ??= this.changes.filter((each) => each.type !== "data").map((each) => each.zxid);
    const aliveAt = after ?? (type === "deleted" ? zxid - 1 : zxid);
    const next = firstAtLeast(this.#turns, aliveAt + 1);
    return { from: this.#turns[next - 1] ?? 0, to: this.#turns[next] ?? Infinity };
  }

  /** The changes that answers show although no zxid is known for them. Call it when all facts are collected. */
  undated(kind: "data" | "children"): readonly KnownChange[] {
    if (this.#undated !== undefined) return this.#undated[kind];
    const { presences, lists } = this;
    const deletions = this.changes.filter(({ type }) => type === "deleted");
    const isUndated = (known: readonly KnownChange[], { after = 0, zxid }: KnownChange): boolean =>
      after < zxid && (changeAfter(known, after)?.zxid ?? Infinity) > zxid;
    this.#undated = {
      data: presences
        .flatMap(({ exists, zxid, shownBy }, at): KnownChange[] =>
          !exists && presences[at - 1]?.exists === true
            ? [{ type: "deleted", after: presences[at - 1]!.zxid, zxid, shownBy }]
            : [],
        )
        .filter((change) => isUndated(deletions, change)),
      children: lists
        .flatMap(({ children = [], zxid, reply }, at): KnownChange[] => {
          const before = new Set(lists[at - 1]?.children ?? children);
          return before.size === children.length && children.every((name) => before.has(name))
            ? []
            : [{ type: "children", after: lists[at - 1]!.zxid, zxid, shownBy: reply }];
        })
        .filter((change) => isUndated(this.childChanges, change)),
    };
    return this.#undated[kind];
  }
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

const typeOf = { create: "created", delete: "deleted", setData: "data" } as const;
const typeOfBody: { readonly [type in TransactionBody["type"]]?: ChangeType } = {
  ...typeOf,
  createContainer: "created",
  createTTL: "created",
  deleteContainer: "deleted",
};

/** Collects the facts of a history by path: each Stat, write and watch event says something about one znode at one zxid. */
export class HistoryFacts {
  readonly byPath: Map<string, PathFacts> = new Map();
  /** The transactions of which all is known. */
  readonly #whole = new Set<Zxid>();
  readonly #known: Float64Array;
  /** By session: its acknowledged end. */
  readonly #ends = new Map<string, KnownChange>();
  /** The creations whose ACL is known to let everybody read, as "zxid path". */
  readonly #openlyCreated = new Set<string>();
  readonly #withNewAcl = new Set<string>();
  #loggedRange: readonly [Zxid, Zxid] = [Infinity, -Infinity];

  /** `logged` are committed transactions from a server's log. */
  constructor({ answered, open, watches, events }: ZookeeperHistory, logged: readonly Transaction[]) {
    for (const transaction of logged) this.#logged(transaction);
    for (const step of answered) if (step.zxid > 0 && !isServersOwn(step.path)) this.#answered(step);
    for (const step of open) {
      const request = step.op === "setACL" ? step.writeRequest : undefined;
      if (request?.op === "setACL") this.#noteAcl(step.zxid, step.path, false, request.acl);
    }
    for (const { type, path, zxid, index } of watches) {
      const change = changeOf[type];
      if (change !== undefined && zxid > 0)
        this.#change(path, { zxid, type: change, shownBy: new EventReference(events, index) });
    }
    for (const own of this.byPath.values()) {
      for (const list of [own.changes, own.childChanges, own.presences, own.lists])
        list.sort((a, b) => a.zxid - b.zxid);
      addUpTimes(own.changes);
      addUpTimes(own.childChanges);
      own.sightings.sort((a, b) => a.step.zxid - b.step.zxid);
    }
    this.#known = Float64Array.from(this.#whole).sort();
  }

  /** The number of transactions of which all is known. */
  get known(): number {
    return this.#known.length;
  }

  /** For the Stat of an ephemeral znode: the end of its session, by which it is deleted. */
  endOfOwner(stat: Stat | undefined): KnownChange | undefined {
    return stat === undefined ? undefined : this.#ends.get(stat.ephemeralOwner);
  }

  isOpenlyCreated(path: string, zxid: Zxid): boolean {
    return this.#openlyCreated.has(`${zxid} ${path}`);
  }

  /** True if a known transaction or an unanswered request restricts who may read it. */
  hasNewAcl(path: string): boolean {
    return this.#withNewAcl.has(path);
  }

  #noteAcl(zxid: Zxid, path: string, isCreation: boolean, acl: readonly Acl[] | undefined): void {
    if (acl !== undefined && !isPermitted(acl, permission.read, [])) {
      if (!isCreation) this.#withNewAcl.add(path);
    } else if (isCreation) this.#openlyCreated.add(`${zxid} ${path}`);
  }

  /** True if that transaction is known, and did not make this change. */
  rulesOut({ zxid, times = 0 }: KnownChange): boolean {
    return times === 0 && this.#whole.has(zxid);
  }

  /** True if every transaction after one zxid and up to the other is known. */
  knowsAll(after: Zxid, upTo: Zxid): boolean {
    const count = firstAtLeast(this.#known, upTo + 1) - firstAtLeast(this.#known, after + 1);
    return epochOf(after) === epochOf(upTo)
      ? count === upTo - after
      : this.#isLogged(after) && this.#isLogged(upTo);
  }

  #isLogged(zxid: Zxid): boolean {
    return this.#loggedRange[0] <= zxid && zxid <= this.#loggedRange[1];
  }

  #of(path: string): PathFacts {
    let own = this.byPath.get(path);
    if (own === undefined) this.byPath.set(path, (own = new PathFacts()));
    return own;
  }

  #change(path: string, change: KnownChange): void {
    const { changes, childChanges } = this.#of(path);
    const list = change.type === "children" ? childChanges : changes;
    const last = list.at(-1);
    const isRepeated = last?.zxid === change.zxid && last.type === change.type;
    if (isRepeated && change.times === undefined) return;
    if (isRepeated) last.times = (last.times ?? 0) + change.times!;
    else list.push(change);
    if (change.type === "created" || change.type === "deleted")
      this.#change(parentPath(path), { ...change, type: "children" });
  }

  /** Notes all changes of one transaction, in their order. */
  #transaction(
    zxid: Zxid,
    changes: readonly (readonly [ChangeType, string])[],
    shownBy: EventReference | undefined,
  ): void {
    // If a log disagrees with a response, the response is the one to be refuted.
    const times = this.#whole.has(zxid) ? undefined : 1;
    this.#whole.add(zxid);
    for (const [type, path] of changes) {
      this.#change(path, { zxid, type, shownBy, times });
      const { presences } = this.#of(path);
      // Only the last change of a znode in a multi counts. The entries of one transaction share their reference.
      const last = presences.at(-1);
      if (last?.zxid === zxid && last.shownBy === shownBy) presences.pop();
      presences.push({ zxid, exists: type !== "deleted", shownBy });
    }
  }

  #logged({ header: { zxid }, body }: Transaction): void {
    const [from, to] = this.#loggedRange;
    // Before 3.6, the end of a session does not list its znodes. So the range without surprises begins again.
    const isUnlisted = body.type === "closeSession" && body.paths === null;
    this.#loggedRange = [isUnlisted ? zxid : Math.min(from, zxid), Math.max(to, zxid)];
    if (body.type === "closeSession") {
      if (body.paths !== null)
        this.#transaction(
          zxid,
          body.paths.map((path) => ["deleted", path]),
          undefined,
        );
      return;
    }
    const parts = refusalIn(body) !== undefined ? [] : body.type === "multi" ? body.transactions : [body];
    const changes = parts.flatMap((part) => {
      const type = typeOfBody[part.type];
      if ("acl" in part) this.#noteAcl(zxid, part.path, part.type !== "setACL", part.acl);
      return type === undefined || !("path" in part) ? [] : [[type, part.path] as const];
    });
    this.#transaction(zxid, changes, undefined);
  }

  #answered(step: Step): void {
    const { op, path, zxid, error, reply } = step;
    if (step.outcome === "ok" && (op === "multi" || op in typeOf || op === "setACL")) {
      const parts =
        op === "multi"
          ? step.operations
          : [step.writeRequest as Exclude<WriteRequest, { op: "multi" | "reconfig" | "closeSession" }>];
      const changes = parts.flatMap((part, i) => {
        const result = step.results?.[i];
        const created = op === "multi" ? (result?.op === "create" ? result.path : "") : step.created;
        if (part.op === "create" || part.op === "setACL")
          this.#noteAcl(zxid, part.op === "create" ? created : part.path, part.op === "create", part.acl);
        return part.op in typeOf
          ? [[typeOf[part.op as keyof typeof typeOf], part.op === "create" ? created : part.path] as const]
          : [];
      });
      this.#transaction(zxid, changes, reply);
    } else if (step.hasPosition && error !== undefined) this.#transaction(zxid, [], reply);
    if (op === "closeSession" && step.hasPosition && error === undefined)
      this.#ends.set(step.session, { zxid, type: "deleted", shownBy: reply });
    const isAboutPath = step.readsTree || ["getACL", "setData", "delete", "setACL", "check"].includes(op);
    if (isAboutPath && error === "NoNode")
      this.#of(path).presences.push({ zxid, exists: false, shownBy: reply });
    const isThere =
      (step.readsTree && error === undefined) ||
      (error === "NodeExists" && op === "create" && !step.createsSequential) ||
      (isAboutPath && error === "BadVersion");
    if (isThere) this.#of(path).presences.push({ zxid, exists: true, shownBy: reply });
    if (step.children !== undefined) this.#of(path).lists.push(step);
    eachSighting(step, (seen, stat) => {
      if (isServersOwn(seen)) return;
      this.#of(seen).sightings.push({ stat, step });
      if (stat.czxid > 0) this.#change(seen, { zxid: stat.czxid, type: "created", shownBy: reply });
      if (stat.mzxid > stat.czxid) this.#change(seen, { zxid: stat.mzxid, type: "data", shownBy: reply });
      if (stat.pzxid > stat.czxid) this.#change(seen, { zxid: stat.pzxid, type: "children", shownBy: reply });
    });
  }
}
