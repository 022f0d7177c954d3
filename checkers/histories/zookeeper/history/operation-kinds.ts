import { EventError } from "../../../../model/errors.ts";
import type { ClientRequest } from "../../../../model/sequential/znodes/index.ts";

type Op = ClientRequest["op"];

/** The properties that all operations of one name share. */
export interface OperationKind {
  readonly op: Op;
  /** The name in a history: "getData", or "sync+getData" for a read after a sync. */
  readonly f: string;
  /** True for a name like "sync+getData": the history has a sync and the next request as one operation. */
  readonly isComposite: boolean;
  readonly isWrite: boolean;
  /** True if it reads a node or a node's children. */
  readonly readsTree: boolean;
  /**
   * True if path, data, version, mode and watch are the whole request. For a create, this is only so without
   * `acl` and `ttlMs`.
   */
  readonly isPlain: boolean;
}

/** The operations that the checks use. `unknownOperation` lists them in this order. */
const checkedOperations: readonly Omit<OperationKind, "f" | "isComposite">[] = [
  { op: "check", isWrite: true, readsTree: false, isPlain: true },
  { op: "getACL", isWrite: false, readsTree: false, isPlain: true },
  { op: "sync", isWrite: false, readsTree: false, isPlain: true },
  { op: "delete", isWrite: true, readsTree: false, isPlain: true },
  { op: "setData", isWrite: true, readsTree: false, isPlain: true },
  { op: "create", isWrite: true, readsTree: false, isPlain: true },
  { op: "exists", isWrite: false, readsTree: true, isPlain: true },
  { op: "getData", isWrite: false, readsTree: true, isPlain: true },
  { op: "getChildren", isWrite: false, readsTree: true, isPlain: true },
  { op: "setACL", isWrite: true, readsTree: false, isPlain: false },
  { op: "multi", isWrite: true, readsTree: false, isPlain: false },
  { op: "addWatch", isWrite: false, readsTree: false, isPlain: false },
  { op: "removeWatches", isWrite: false, readsTree: false, isPlain: false },
  { op: "setWatches", isWrite: false, readsTree: false, isPlain: false },
  { op: "addAuth", isWrite: false, readsTree: false, isPlain: false },
  { op: "reconfig", isWrite: true, readsTree: false, isPlain: false },
  { op: "closeSession", isWrite: true, readsTree: false, isPlain: false },
  { op: "multiRead", isWrite: false, readsTree: false, isPlain: false },
  { op: "getEphemerals", isWrite: false, readsTree: false, isPlain: false },
  { op: "getAllChildrenNumber", isWrite: false, readsTree: false, isPlain: false },
  { op: "checkWatches", isWrite: false, readsTree: false, isPlain: false },
  { op: "whoAmI", isWrite: false, readsTree: false, isPlain: false },
];

const byName = new Map<string, OperationKind>();
for (const operation of checkedOperations) {
  const { op } = operation;
  byName.set(op, { ...operation, f: op, isComposite: false });
  byName.set(`sync+${op}`, { ...operation, f: `sync+${op}`, isComposite: true });
}

const uncheckedReads: ReadonlySet<string> = new Set(["getConfig", "ping"]);

/** True for operations of ZooKeeper that change nothing and whose responses no check uses. */
export function isUncheckedRead(f: string): boolean {
  return uncheckedReads.has(f);
}

export interface UnknownRequest {
  readonly f: string;
  readonly index: number;
  readonly place: string;
}

/**
 * The error for an operation that is neither checked nor a known read. It cannot be ignored: it may have
 * written something, and that write would appear to have no request.
 */
export function unknownOperation({ f, index, place }: UnknownRequest): EventError {
  const names = checkedOperations.map(({ op }) => op).join(", ");
  return new EventError(
    index,
    `ZooKeeper has no operation ${JSON.stringify(f)}; expected ${names}`,
    "name operations as these, or say with --as what else the history is about",
    place,
  );
}

/** True if the checks of ZooKeeper's guarantees use operations with this name. */
export function checksRequest(f: string): boolean {
  return byName.has(f);
}

export function findOperationKind(f: string): OperationKind | undefined {
  return byName.get(f);
}
