import { EventError } from "../../../model/errors.ts";
import type { Event } from "../../../model/history/index.ts";
import type { ZnodeRequest } from "../../../model/sequential/znodes/index.ts";
import type { ServerResponse } from "../../blame.ts";

type Op = ZnodeRequest["op"];

/** The properties that all operations of one name share. */
export interface OperationKind {
  readonly op: Op;
  /** The name in a history: "getData", or "sync+getData" for a read after a sync. */
  readonly f: string;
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

const plain: readonly Op[] = ["check", "getACL", "sync", "delete", "setData", "create"];
const reads: readonly Op[] = ["exists", "getData", "getChildren"];
const writes: ReadonlySet<Op> = new Set<Op>([
  "create",
  "delete",
  "setData",
  "check",
  "setACL",
  "multi",
  "reconfig",
  "closeSession",
]);
const others: readonly Op[] = [
  "setACL",
  "multi",
  "addWatch",
  "removeWatches",
  "setWatches",
  "addAuth",
  "reconfig",
  "closeSession",
];

const byName = new Map<string, OperationKind>();
for (const op of [...plain, ...reads, ...others]) {
  const readsTree = reads.includes(op);
  const isPlain = readsTree || plain.includes(op);
  const kind = { op, isWrite: writes.has(op), readsTree, isPlain };
  byName.set(op, { ...kind, f: op, isComposite: false });
  byName.set(`sync+${op}`, { ...kind, f: `sync+${op}`, isComposite: true });
}

const uncheckedReads: ReadonlySet<string> = new Set([
  "getEphemerals",
  "getAllChildrenNumber",
  "getConfig",
  "multiRead",
  "checkWatches",
  "whoAmI",
  "ping",
]);

/** True for operations of ZooKeeper that change nothing and whose responses no check uses. */
export function isUncheckedRead(f: string): boolean {
  return uncheckedReads.has(f);
}

/**
 * The error for any other operation. It may have written something, and that write would appear to have no
 * request.
 */
export function unknownOperation({
  f,
  index,
  place,
}: {
  readonly index: number;
  readonly f: string;
  readonly place: string;
}): EventError {
  const names = [...plain, ...reads, ...others].join(", ");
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

/** Undefined for names that are not operations of ZooKeeper. */
export function findOperationKind(f: string): OperationKind | undefined {
  return byName.get(f);
}

/** Who sent a response or a watch event, and whether it is the result of a write. */
export function responseIn({ f, server }: Event): ServerResponse {
  return { server, isWrite: findOperationKind(f)?.isWrite === true };
}
