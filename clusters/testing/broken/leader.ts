import {
  type AuthId,
  RequestPreparation,
  type SubTransactionBody,
  type Transaction,
  type TransactionBody,
  type WriteRequest,
  type ZnodeResponse,
  ZnodeTree,
  type Zxid,
  refusalIn,
} from "../../../model/index.ts";
import type { Defect } from "./defects.ts";

/** The identity that passes every ACL. */
export const superUser: readonly AuthId[] = [{ scheme: "super", id: "" }];

/** A transaction, and what the replica that has asked for it does when it has applied it. */
export interface Commit extends Transaction {
  readonly origin?:
    | { readonly server: string; readonly respond: (response: ZnodeResponse) => void }
    | undefined;
}

/** Who asks for a write. */
export interface Caller {
  readonly session: string;
  readonly xid: number;
  readonly identities: readonly AuthId[];
  readonly origin?: Commit["origin"];
}

/** A leader that commits at once. Its replicas read its log. */
export class BrokenLeader {
  readonly log: Commit[];
  readonly tree: ZnodeTree = new ZnodeTree();
  zxid: Zxid;
  readonly #defect: Defect;
  readonly #onCommit: () => void;

  constructor(log: readonly Transaction[], zxid: Zxid, defect: Defect, onCommit: () => void) {
    this.log = log.map(({ header, body }) => ({ header, body }));
    this.zxid = zxid;
    this.#defect = defect;
    this.#onCommit = onCommit;
    for (const { header, body } of log) this.tree.apply(header, body);
  }

  commit({ session, xid, origin }: Caller, body: TransactionBody): void {
    const header = { session, cxid: xid, zxid: ++this.zxid, timeMs: Date.now() };
    this.tree.apply(header, body);
    this.log.push({ header, body, origin });
    this.#onCommit();
  }

  write(request: WriteRequest, caller: Caller): void {
    const defect = this.#defect;
    const { origin } = caller;
    let body = this.#prepare(request, caller);
    const { error, at = 0 } = refusalIn(body) ?? {};
    if (error === "NoAuth" && defect.actsAs("acl-writes"))
      body = this.#prepare(request, { ...caller, identities: superUser });

    if (request.op === "setData" && request.version >= 0) {
      const isOneBehind = this.tree.node(request.path)?.version === request.version + 1;
      if (isOneBehind && defect.actsAs("cas-both-win", 1))
        body = this.#prepare({ ...request, version: -1 }, caller);
      if (error === undefined && defect.actsAs("failed-but-applied", 1))
        return this.commit(
          respondingWith(caller, ({ zxid }) => ({ error: "BadVersion", zxid })),
          body,
        );
    }
    if (request.op === "create" && request.mode.includes("sequential") && defect.actsAs("write-twice", 1)) {
      this.commit({ ...caller, origin: undefined }, body);
      body = this.#prepare(request, caller);
    }
    if (
      request.op === "closeSession" &&
      origin !== undefined &&
      this.tree.ephemeralsOf(caller.session).size > 0
    ) {
      const emptyClose = respondingWith(caller, ({ zxid }) => ({ error: null, zxid, result: {} }));
      if (defect.actsAs("ephemeral-after-close")) return this.commit(emptyClose, noChange);
    }
    if (request.op !== "multi" || body.type !== "multi") return this.commit(caller, body);

    const before = this.#prepare({ op: "multi", operations: request.operations.slice(0, at) }, caller);
    if (changesIn(before).length > 0 && defect.actsAs("failed-multi-applies", 1))
      return this.#commitInstead(caller, body, before);
    const changes = changesIn(body);
    if (changes.length > 1 && defect.actsAs("multi-half", 1))
      return this.#commitInstead(caller, body, { type: "multi", transactions: changes.slice(0, -1) });
    this.commit(caller, body);
  }

  /** Commits `actual`, and responds as if it were `claimed`. */
  #commitInstead(caller: Caller, claimed: TransactionBody, actual: TransactionBody): void {
    const header = { session: caller.session, cxid: caller.xid, zxid: this.zxid + 1, timeMs: Date.now() };
    const response = this.tree.copy().apply(header, claimed);
    this.commit(
      respondingWith(caller, () => response),
      actual,
    );
  }

  #prepare(request: WriteRequest, { session, xid, identities }: Caller): TransactionBody {
    const header = { session, cxid: xid, zxid: this.zxid + 1, timeMs: Date.now() };
    return new RequestPreparation(this.tree, { checkSessions: false }).prepare(header, request, identities);
  }
}

/** A transaction that only uses up a zxid. */
export const noChange: TransactionBody = { type: "multi", transactions: [] };

/** The parts of a multi that change znodes. */
export function changesIn(body: TransactionBody): readonly SubTransactionBody[] {
  return body.type === "multi"
    ? body.transactions.filter(({ type }) => type !== "check" && type !== "error")
    : [];
}

function respondingWith(caller: Caller, change: (response: ZnodeResponse) => ZnodeResponse): Caller {
  const { server, respond } = caller.origin!;
  return { ...caller, origin: { server, respond: (response) => respond(change(response)) } };
}
