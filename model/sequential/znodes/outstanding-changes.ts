import type { Zxid } from "../../zxid.ts";
import type { Acl } from "./operations.ts";
import type { ZnodeTree } from "./tree.ts";
import { noOwner, type Znode } from "./znode.ts";

/** What a leader reads of a node to prepare a request. */
export interface PreparedNode extends Pick<
  Znode,
  "version" | "creates" | "aversion" | "ephemeralOwner" | "acl"
> {
  readonly children: { readonly size: number } | undefined;
}

export interface PreparedTree extends Pick<ZnodeTree, "sessions" | "ephemeralsOf"> {
  node(path: string): PreparedNode | undefined;
}

/** What a node will be once everything outstanding is applied (ZooKeeperServer.ChangeRecord). */
export interface ChangeRecord {
  readonly zxid: Zxid;
  readonly path: string;
  readonly exists: boolean;
  readonly version: number;
  /** The number of children that were ever created, which names the next sequential one. */
  readonly creates: number;
  readonly aversion: number;
  /** The node's ephemeralOwner. */
  readonly owner: string;
  readonly childCount: number;
  readonly acl: readonly Acl[];
}

/** What `rollBack` needs to take back one record. */
interface UndoEntry {
  readonly path: string;
  readonly previous: ChangeRecord | undefined;
}

/** Applied records are dropped in batches, because that copies the list. */
const appliedRecordsMax = 1024;

/**
 * The changes that the leader has prepared but not yet applied to its tree
 * (ZooKeeperServer.outstandingChanges). Its queries describe the tree as it will be after all of them.
 */
export class OutstandingChanges {
  readonly #tree: PreparedTree;
  /** The newest outstanding record of each path (outstandingChangesForPath). */
  readonly #latest = new Map<string, ChangeRecord>();
  /** The records in the order of their zxids. */
  #records: ChangeRecord[] = [];
  /** This many records at the start of the list are already in the tree, and wait to be dropped. */
  #appliedCount = 0;
  /**
   * It has an entry for each record of the multi that is being prepared, and is undefined outside a multi.
   */
  #undoLog: UndoEntry[] | undefined;

  constructor(tree: PreparedTree) {
    this.#tree = tree;
  }

  has(path: string): boolean {
    return this.#latest.has(path);
  }

  exists(path: string): boolean {
    const record = this.#latest.get(path);
    return record === undefined ? this.#tree.node(path) !== undefined : record.exists;
  }

  /** The node as it will be after the outstanding transactions; undefined if it will not exist. */
  node(path: string): ChangeRecord | undefined {
    const record = this.#latest.get(path);
    if (record !== undefined) return record.exists ? record : undefined;
    const node = this.#tree.node(path);
    if (node === undefined) return undefined;
    return {
      zxid: -1,
      path,
      exists: true,
      version: node.version,
      creates: node.creates,
      aversion: node.aversion,
      owner: node.ephemeralOwner,
      childCount: node.children === undefined ? 0 : node.children.size,
      acl: node.acl,
    };
  }

  /** The paths of the ephemeral nodes that a session will own. */
  ephemeralsOf(session: string): ReadonlySet<string> {
    const paths = new Set(this.#tree.ephemeralsOf(session));
    for (let i = this.#appliedCount; i < this.#records.length; i++) {
      const record = this.#records[i]!;
      if (!record.exists) paths.delete(record.path);
      else if (record.owner === session) paths.add(record.path);
    }
    return paths;
  }

  add(record: ChangeRecord): void {
    this.#undoLog?.push({ path: record.path, previous: this.#latest.get(record.path) });
    this.#records.push(record);
    this.#latest.set(record.path, record);
  }

  get isInMulti(): boolean {
    return this.#undoLog !== undefined;
  }

  beginMulti(): void {
    this.#undoLog = [];
  }

  /** Takes back all records that were added since `beginMulti`. */
  rollBack(): void {
    for (const { path, previous } of this.#undoLog!.reverse()) {
      this.#records.pop();
      if (previous === undefined) this.#latest.delete(path);
      else this.#latest.set(path, previous);
    }
    this.#undoLog = [];
  }

  endMulti(): void {
    this.#undoLog = undefined;
  }

  /** Forgets the changes up to and including a zxid, because the tree now has them. */
  forgetUpTo(zxid: Zxid): void {
    while (this.#appliedCount < this.#records.length) {
      const record = this.#records[this.#appliedCount]!;
      if (record.zxid > zxid) break;
      if (this.#latest.get(record.path) === record) this.#latest.delete(record.path);
      this.#appliedCount++;
    }
    this.#dropAppliedRecords();
  }

  #dropAppliedRecords(): void {
    const outstandingCount = this.#records.length - this.#appliedCount;
    if (outstandingCount === 0) {
      this.#records.length = 0;
      this.#appliedCount = 0;
    } else if (this.#appliedCount > Math.max(appliedRecordsMax, outstandingCount)) {
      this.#records = this.#records.slice(this.#appliedCount);
      this.#appliedCount = 0;
    }
  }
}

export function createdRecord(zxid: Zxid, path: string, owner: string, acl: readonly Acl[]): ChangeRecord {
  return { zxid, path, exists: true, version: 0, creates: 0, aversion: 0, owner, childCount: 0, acl };
}

export function deletedRecord(zxid: Zxid, path: string): ChangeRecord {
  return {
    zxid,
    path,
    exists: false,
    version: 0,
    creates: 0,
    aversion: 0,
    owner: noOwner,
    childCount: 0,
    acl: [],
  };
}
