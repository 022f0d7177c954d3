import type { Acl, SnapshotAcls, Transaction, Zxid } from "../../../model/index.ts";
import { type TransactionBody, parentPath, refusalIn } from "../../../model/sequential/znodes/index.ts";

/** What a transaction does to one znode. */
export type LoggedChange = { readonly zxid: Zxid; readonly path: string } & (
  | { readonly type: "create" | "setACL"; readonly acl: readonly Acl[] }
  | { readonly type: "delete" | "setData" }
);

/** The changes that a transaction makes, in the order in which a server makes them. */
export function changesOf({ header: { zxid }, body }: Transaction): readonly LoggedChange[] {
  if (refusalIn(body) !== undefined) return [];
  return changesIn(body, zxid);
}

function changesIn(body: TransactionBody, zxid: Zxid): LoggedChange[] {
  switch (body.type) {
    case "multi":
      return body.transactions.flatMap((part) => changesIn(part, zxid));
    case "create":
    case "createContainer":
    case "createTTL":
      return [{ type: "create", zxid, path: body.path, acl: body.acl }];
    case "setACL":
      return [{ type: "setACL", zxid, path: body.path, acl: body.acl }];
    case "setData":
    case "reconfig":
      return [{ type: "setData", zxid, path: body.path }];
    case "delete":
    case "deleteContainer":
      return [{ type: "delete", zxid, path: body.path }];
    case "closeSession":
      // Before 3.6, the end of a session does not name its znodes.
      return (body.paths ?? []).map((path) => ({ type: "delete", zxid, path }));
    case "createSession":
    case "check":
    case "error":
      return [];
  }
}

/**
 * The *orphans* of a replay: znodes that it creates while they are still there, after it has deleted their
 * parent. For example, a fuzzy snapshot already has /a/b, and the replay deletes /a, creates /a, and creates
 * /a/b.
 */
export function orphansOf(
  changes: readonly LoggedChange[],
  isInSnapshot: (path: string) => boolean,
): readonly string[] {
  const deleted = new Set<string>();
  const orphans: string[] = [];
  for (const { type, path } of changes) {
    if (type === "delete") deleted.add(path);
    if (type === "create" && deleted.has(parentPath(path)) && !deleted.has(path) && isInSnapshot(path))
      orphans.push(path);
  }
  return orphans;
}

/** A znode does not store its ACL, but this key into the server's table of ACLs. */
type AclId = number;

/** The id of the open ACL of the built-in znodes. It is in no table. */
const builtIn = -1;

/**
 * Follows the ids and reference counts of ACLs through a replay, as ReferenceCountedACLCache and DataTree
 * keep them since 3.8.5 and 3.9.4. A snapshot can give a znode an id that its table lacks. The replay fails
 * if it looks that id up. If it has given the id to another ACL by then, it releases a reference that it
 * never counted, and other znodes lose their ACL.
 */
export class AclReplay {
  /** The first change that looks up a missing ACL. */
  failure: { readonly zxid: Zxid; readonly path: string } | undefined;
  readonly #idByPath: Map<string, AclId>;
  /** The keys are ACLs as JSON. An entry stays here after its id has left the table. */
  readonly #idByAcl = new Map<string, AclId>();
  /** An id is in the server's table exactly if it has an entry here. */
  readonly #referenceCounts = new Map<AclId, number>();
  readonly #pathsOfFailedLookups = new Set<string>();
  #lastId: AclId = 0;

  constructor({ table, idByPath }: SnapshotAcls, changes: readonly LoggedChange[]) {
    this.#idByPath = new Map(idByPath);
    for (const [id, acl] of table) {
      this.#idByAcl.set(JSON.stringify(acl), id);
      this.#lastId = Math.max(this.#lastId, id);
    }
    // A znode whose id is missing from the table keeps that id, but its reference is not counted.
    for (const id of idByPath.values()) if (table.has(id)) this.#count(id, 1);
    for (const change of changes) this.#apply(change);
  }

  /** The znodes that had no ACL when a change needed it, or have none at the end. */
  get pathsWithoutAcl(): readonly string[] {
    return [
      ...this.#pathsOfFailedLookups,
      ...[...this.#idByPath.keys()].filter((path) => this.#lacksAcl(path)),
    ];
  }

  #apply(change: LoggedChange): void {
    const { path, zxid } = change;
    const id = this.#idByPath.get(path);
    const parent = parentPath(path);
    const hasParent = this.#idByPath.has(parent);
    // A replay ignores a change whose znode or parent is missing.
    switch (change.type) {
      case "create":
        if (!hasParent) return;
        this.#lookUp(parent, zxid);
        this.#idByPath.set(path, this.#acquire(change.acl));
        return;
      case "delete":
        if (id === undefined || !hasParent) return;
        this.#lookUp(path, zxid);
        this.#count(id, -1);
        this.#lookUp(parent, zxid);
        this.#idByPath.delete(path);
        return;
      case "setACL":
        if (id === undefined) return;
        this.#count(id, -1);
        this.#idByPath.set(path, this.#acquire(change.acl));
        return;
      case "setData":
        if (id !== undefined) this.#lookUp(path, zxid);
    }
  }

  #lacksAcl(path: string): boolean {
    const id = this.#idByPath.get(path)!;
    return id !== builtIn && !this.#referenceCounts.has(id);
  }

  #lookUp(path: string, zxid: Zxid): void {
    if (!this.#lacksAcl(path)) return;
    this.failure ??= { zxid, path };
    this.#pathsOfFailedLookups.add(path);
  }

  /**
   * Adds a reference to an ACL. One that is not in the table gets the next id, even if a znode already has
   * that.
   */
  #acquire(acl: readonly Acl[]): AclId {
    const key = JSON.stringify(acl);
    const known = this.#idByAcl.get(key);
    const id = known !== undefined && this.#referenceCounts.has(known) ? known : ++this.#lastId;
    this.#idByAcl.set(key, id);
    this.#count(id, 1);
    return id;
  }

  /** Changes a reference count. An id without references leaves the table, or stays out of it. */
  #count(id: AclId, change: number): void {
    const count = (this.#referenceCounts.get(id) ?? 0) + change;
    if (count > 0) this.#referenceCounts.set(id, count);
    else this.#referenceCounts.delete(id);
  }
}
