import type { Zxid } from "../../zxid.ts";
import type { Acl, ErrorCode, ZnodeResponse } from "./operations.ts";

/**
 * Transactions: what the leader's PrepRequestProcessor makes of requests, what is logged, and what every
 * server applies (zookeeper.jute, package org.apache.zookeeper.txn). They say *what changes*, not what was
 * asked, and applying one never asks the clock.
 */
export interface TransactionHeader {
  /** In hex. */
  readonly session: string;
  /** The request's xid within its session. */
  readonly cxid: number;
  readonly zxid: Zxid;
  /** The leader's wall clock, ms since 1970. */
  readonly timeMs: number;
}

export interface CreateBody {
  readonly type: "create" | "createContainer" | "createTTL";
  readonly path: string;
  readonly data: string | null;
  readonly acl: readonly Acl[];
  readonly ephemeral: boolean;
  /** The parent's count of creates after this one; -1 (old logs) means increment it. */
  readonly parentCversion: number;
  readonly ttlMs?: number;
}

/** The transactions allowed in a multi. */
export type SubTransactionBody =
  | CreateBody
  | { readonly type: "delete" | "deleteContainer"; readonly path: string }
  | {
      readonly type: "setData";
      readonly path: string;
      readonly data: string | null;
      readonly version: number;
    }
  | { readonly type: "check"; readonly path: string; readonly version: number }
  | { readonly type: "error"; readonly error: ErrorCode };

export type TransactionBody =
  | SubTransactionBody
  | { readonly type: "setACL"; readonly path: string; readonly acl: readonly Acl[]; readonly version: number }
  | { readonly type: "createSession"; readonly timeoutMs: number }
  /** `paths` is null where the server does not list what it deletes (before 3.6). */
  | { readonly type: "closeSession"; readonly paths: readonly string[] | null }
  | { readonly type: "multi"; readonly transactions: readonly SubTransactionBody[] }
  | {
      readonly type: "reconfig";
      readonly path: string;
      readonly data: string | null;
      readonly version: number;
    };

export interface Transaction {
  readonly header: TransactionHeader;
  readonly body: TransactionBody;
}

/** The result of applying a transaction: the reply to its client. */
export type Applied = ZnodeResponse;

export interface RefusedPart {
  readonly error: ErrorCode;
  /** Its position in a multi; 0 for other transactions. */
  readonly at: number;
}

/**
 * Why the leader refused a transaction; undefined if it did not. For a multi, this is the part that failed.
 *
 * The other parts of a failed multi may be logged as the error RuntimeInconsistency, even those before the
 * failed part. So that error is returned only if no part has another one. For [RuntimeInconsistency, NoNode,
 * RuntimeInconsistency], the result is NoNode at 1.
 */
export function refusalIn(body: TransactionBody): RefusedPart | undefined {
  const parts = body.type === "multi" ? body.transactions : [body];
  let firstInconsistency: RefusedPart | undefined;
  for (const [at, part] of parts.entries()) {
    if (part.type !== "error") continue;
    if (part.error !== "RuntimeInconsistency") return { error: part.error, at };
    firstInconsistency ??= { error: part.error, at };
  }
  return firstInconsistency;
}
