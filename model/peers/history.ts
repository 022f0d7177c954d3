import { emptyLog, type Log } from "../zab/protocol/log.ts";
import type { Transactions, Zxid } from "../zookeeper/zxid.ts";

/** A server's myid, from 1. */
export type Id = number;

/** The writes that only change znodes. The model does not tell them apart. */
export const znodeWrites = ["create", "delete", "sequential", "setData", "setACL", "multi"] as const;

export type WriteKind =
  | (typeof znodeWrites)[number]
  | "ephemeral"
  | "createSession"
  | "closeSession"
  | "expiry"
  | "reconfig";

/** A client's request. An expiry is the leader's own. */
export interface Request<Kind extends WriteKind | "sync" = WriteKind | "sync"> {
  readonly number: number;
  readonly kind: Kind;
  /** The client's server. */
  readonly at: Id;
  /** A session has the number of the request that created it. */
  readonly session: number;
  /** The voters after a reconfig. */
  readonly voters?: readonly Id[];
}

export type Write = Request<WriteKind>;

/** A sequence of transactions. All histories form one tree, so equal ones are the same object. */
export interface History {
  /** Of its last transaction; 0 if it is empty. */
  readonly zxid: Zxid;
  readonly length: number;
  readonly previous: History | null;
  readonly write: Write | null;
  /** The same for model/zab. */
  readonly log: Log;
}

export const emptyHistory: History = { zxid: 0, length: 0, previous: null, write: null, log: emptyLog };

/** The longest prefix with this quality. */
export function longestPrefix(history: History, isWanted: (prefix: History) => boolean): History {
  let prefix = history;
  while (prefix.previous !== null && !isWanted(prefix)) prefix = prefix.previous;
  return prefix;
}

export function contains(history: History, prefix: History): boolean {
  return longestPrefix(history, ({ length }) => length <= prefix.length) === prefix;
}

export function commonPrefix(one: History, other: History): History {
  return longestPrefix(one, (prefix) => contains(other, prefix));
}

/** The prefixes of `history` that are longer than `start`, the shortest first. Each adds one transaction. */
export function since(start: Pick<History, "length">, history: History): readonly History[] {
  const prefixes: History[] = [];
  for (let each = history; each.length > start.length; each = each.previous!) prefixes.push(each);
  return prefixes.reverse();
}

export function zxidsOf(history: History): Transactions {
  return since(emptyHistory, history).map(({ zxid }) => zxid);
}

/** The writes of a session, if the history has created it and not ended it. Otherwise none. */
export function writesOfOpenSession(history: History, session: number): readonly Write[] {
  const writes = since(emptyHistory, history).flatMap(({ write }) =>
    write!.session === session ? write! : [],
  );
  return writes.some(({ kind }) => kind === "closeSession" || kind === "expiry") ? [] : writes;
}

export function isOpen(history: History, session: number): boolean {
  return writesOfOpenSession(history, session).length > 0;
}
