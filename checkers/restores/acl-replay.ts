import type { Acl, SnapshotAcls, Zxid } from "../../model/index.ts";
import { parentPath } from "../../model/sequential/znodes/index.ts";
import type { LoggedChange } from "./changes.ts";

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
  readonly #idByPath: Map<string, number>;
  readonly #idByAcl = new Map<string, number>();
  /** Only for the ids in the table. */
  readonly #counts = new Map<number, number>();
  readonly #failed = new Set<string>();
  #lastId = 0;

  constructor({ table, idByPath }: SnapshotAcls, changes: readonly LoggedChange[]) {
    this.#idByPath = new Map(idByPath);
    for (const [id, acl] of table) {
      this.#idByAcl.set(JSON.stringify(acl), id);
      this.#lastId = Math.max(this.#lastId, id);
    }
    for (const id of idByPath.values()) if (table.has(id)) this.#count(id, 1);
    for (const change of changes) this.#apply(change);
  }

  /** The znodes that had no ACL when a change needed it, or have none at the end. */
  get pathsWithoutAcl(): readonly string[] {
    return [...this.#failed, ...[...this.#idByPath.keys()].filter((path) => this.#lacksAcl(path))];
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
    return id !== builtIn && !this.#counts.has(id);
  }

  #lookUp(path: string, zxid: Zxid): void {
    if (!this.#lacksAcl(path)) return;
    this.failure ??= { zxid, path };
    this.#failed.add(path);
  }

  #acquire(acl: readonly Acl[]): number {
    const key = JSON.stringify(acl);
    const known = this.#idByAcl.get(key);
    const id = known !== undefined && this.#counts.has(known) ? known : ++this.#lastId;
    this.#idByAcl.set(key, id);
    this.#count(id, 1);
    return id;
  }

  /** Changes a reference count. An id without references leaves the table, or stays out of it. */
  #count(id: number, change: number): void {
    const count = (this.#counts.get(id) ?? 0) + change;
    if (count > 0) this.#counts.set(id, count);
    else this.#counts.delete(id);
  }
}
