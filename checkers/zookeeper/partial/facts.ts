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
import { firstAtLeast } from "../../ascending.ts";
import { EventReference } from "../../recorded-events.ts";
import { Step } from "../history/steps.ts";
import type { ZookeeperHistory } from "../history/zookeeper-history.ts";
import { isServerManaged } from "../replay/step-replayer.ts";
import { type ChangeType, forEachStat } from "../replay/implied-transactions.ts";
import { changeByEvent } from "../watches/watch-kinds.ts";
import { type KnownChange, PathFacts } from "./path-facts.ts";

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
  /** The paths for which `hasNewAcl` is true. */
  readonly #withNewAcl = new Set<string>();
  /** The zxids between which the log shows every change. It is empty at first. */
  #loggedRange = { from: Infinity, to: -Infinity };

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

    for (const facts of this.byPath.values()) facts.sort();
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
    // Only a log shows where an epoch ends.
    if (epochOf(after) !== epochOf(upTo)) return this.#isLogged(after) && this.#isLogged(upTo);
    // Within an epoch, zxids are consecutive, so it is enough to count the known ones.
    const count =
      firstAtLeast(this.#fullyKnownSorted, upTo + 1) - firstAtLeast(this.#fullyKnownSorted, after + 1);
    return count === upTo - after;
  }

  #isLogged(zxid: Zxid): boolean {
    return this.#loggedRange.from <= zxid && zxid <= this.#loggedRange.to;
  }

  #factsFor(path: string): PathFacts {
    let facts = this.byPath.get(path);
    if (facts === undefined) this.byPath.set(path, (facts = new PathFacts()));
    return facts;
  }

  /** Adds a change, or merges it with an equal last one. A creation or deletion also changes the parent. */
  #addChange(path: string, change: KnownChange): void {
    const { changes, childChanges } = this.#factsFor(path);
    const list = change.type === "children" ? childChanges : changes;
    const last = list.at(-1);
    const isRepeated = last?.zxid === change.zxid && last.type === change.type;
    if (isRepeated) {
      if (change.times === undefined) return;
      last.times = (last.times ?? 0) + change.times;
    } else {
      list.push(change);
    }

    if (change.type === "created" || change.type === "deleted")
      this.#addChange(parentPath(path), { ...change, type: "children" });
  }

  /** Notes all changes of one transaction, in their order. */
  #addTransaction(
    zxid: Zxid,
    changes: readonly (readonly [ChangeType, string])[],
    shownBy: EventReference | undefined,
  ): void {
    // If the log has this transaction already, a response adds no `times`, so that `rulesOut` can refute it.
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
    const { from, to } = this.#loggedRange;
    // Before 3.6, the end of a session does not list its znodes. So the fully known range begins again.
    const isUnlisted = body.type === "closeSession" && body.paths === null;
    this.#loggedRange = { from: isUnlisted ? zxid : Math.min(from, zxid), to: Math.max(to, zxid) };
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
    const isRejectedByLeader = step.hasPosition && error !== undefined;
    if (step.outcome === "ok" && isTreeWrite) this.#addWrite(step, reply);
    else if (isRejectedByLeader) this.#addTransaction(zxid, [], reply);
    if (op === "closeSession" && step.hasPosition && error === undefined)
      this.#sessionEnds.set(step.session, { zxid, type: "deleted", shownBy: reply });

    const exists = existenceShownBy(step);
    if (exists !== undefined) this.#factsFor(path).presences.push({ zxid, exists, shownBy: reply });
    if (step.children !== undefined) this.#factsFor(path).lists.push(step);
    this.#addStats(step, reply);
  }

  /** A Stat dates up to three changes. Its mzxid and pzxid equal its czxid until data or children change. */
  #addStats(step: Step, reply: EventReference): void {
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
