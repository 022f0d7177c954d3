import { isResponse } from "../../model/history/index.ts";
import {
  type AuthId,
  RequestPreparation,
  type ServerTraits,
  type SubRequest,
  type Transaction,
  type TransactionBody,
  type TransactionHeader,
  type WriteRequest,
  ZnodeTree,
  isWrite,
  parentPath,
  ttlOf,
  type RefusedPart,
  refusalIn,
  createsEphemeral,
} from "../../model/sequential/znodes/index.ts";
import type { ValueDifference, DetailsOf, ReportWithout } from "../sentences/index.ts";
import { findDifference } from "./difference.ts";
import { type Exchange, superuser } from "./exchanges.ts";
import { type ForeignClients, circumstantialErrors, comparable } from "./foreign-clients.ts";
import { Quotas } from "./quotas.ts";

type TreeWrite = Exclude<WriteRequest, { op: "reconfig" | "closeSession" }>;

/** What is wrong with a transaction. The replay adds which one it is. */
type WrongTransaction = ReportWithout<"logged">;

/** What is wrong with a logged transaction; "undecided" if the leader may have seen an older state. */
export type TransactionFit = WrongTransaction | "right" | "undecided";

/** These errors depend on who owns the session, which the log does not say. */
export const sessionErrors: ReadonlySet<string | undefined> = new Set([
  "SessionExpired",
  "SessionMoved",
  "UnknownSession",
  "EphemeralOnLocalSession",
  "ThrottledOp",
]);

/**
 * Compares transactions with those that the model's leader prepares. Call it for each one, before the tree
 * applies it.
 *
 * A leader turns each write into a transaction, even one that it refuses. The model does the same with the
 * client's request, and the two must be equal. But the model has applied all earlier transactions, while a
 * real leader prepares a request with some still in flight. If a change of an ACL, of a quota's counters or
 * of a session can explain a difference in that way, the result is "undecided".
 */
export class TransactionChecker {
  readonly #tree: ZnodeTree;
  readonly #traits: ServerTraits;
  readonly #quotas: Quotas;
  /** Set if the history is the traffic of other people's clients, whose identities are unknown. */
  readonly #foreign: ForeignClients | undefined;
  readonly #preparation: RequestPreparation;
  /** The global sessions; undefined if the log does not begin with the ensemble. */
  readonly #opened: Set<string> | undefined;
  readonly #closed = new Set<string>();
  /** Znodes that have lost a child with its session. */
  readonly #parentsOfExpired = new Set<string>();

  constructor(tree: ZnodeTree, traits: ServerTraits, quotas: Quotas, foreign?: ForeignClients) {
    this.#foreign = foreign;
    const { features, extendedTypes } = traits;
    this.#tree = tree;
    this.#opened = tree.lastProcessedZxid === 0 ? new Set() : undefined;
    this.#traits = traits;
    this.#quotas = quotas;
    this.#preparation = new RequestPreparation(tree, {
      features,
      extendedTypes,
      checkSessions: false,
      appliesAtOnce: true,
    });
  }

  /** Checks the next transaction, and tracks sessions. Undefined if there is nothing to compare it with. */
  evaluate({ header, body }: Transaction, exchange: Exchange | undefined): TransactionFit | undefined {
    if (body.type === "deleteContainer") return this.#checkContainerDeletion(header, body.path);
    if (body.type === "createSession") this.#opened?.add(header.session);
    if (body.type === "closeSession") {
      const ephemerals = [...this.#tree.ephemeralsOf(header.session)];
      this.#closed.add(header.session);
      for (const path of ephemerals) this.#parentsOfExpired.add(parentPath(path));
      // Not every server lists the ephemeral znodes in the transaction.
      return body.paths === null ? "right" : toFit(findDifference({ paths: ephemerals }, body));
    }
    return exchange && this.#checkWrite({ header, body }, exchange);
  }

  #checkWrite({ header, body }: Transaction, exchange: Exchange): TransactionFit | undefined {
    if (!isWrite(exchange.request)) return undefined;
    const foreign = this.#foreign;
    const request =
      foreign === undefined ? exchange.request : comparable(exchange.request, foreign, "history");
    const refusal = refusalIn(body);
    const error = refusal?.error;
    if (foreign !== undefined && circumstantialErrors.has(error)) return "undecided";

    // A server must make a local session global before it creates an ephemeral znode.
    const isStillLocal =
      this.#traits.localSessions &&
      this.#opened?.has(header.session) === false &&
      isResponse(exchange.completion);
    const isSessionRejected = error === "SessionExpired" || error === "UnknownSession";
    if (isStillLocal && createsEphemeral(request) && isSessionRejected)
      return { details: { error }, kind: "session-not-upgraded" };
    if (request.op === "reconfig" || request.op === "closeSession" || sessionErrors.has(error))
      return undefined;
    // With local sessions, a leader cannot tell a closed session of a follower from a local one
    // (`write-after-end`).
    if (refusal === undefined && this.#closed.has(header.session) && !this.#traits.localSessions)
      return { kind: "success-after-session-end", details: { case: "logged-after-session-end" } };

    const logged = { header, body: foreign === undefined ? body : comparable(body, foreign, "log") };
    return this.#compareWithModel(logged, request, exchange.identities);
  }

  #compareWithModel(
    { header, body }: Transaction,
    request: TreeWrite,
    identities: readonly AuthId[],
  ): TransactionFit {
    const refusal = refusalIn(body);
    const parts = request.op === "multi" ? request.operations : [request];
    const quota = this.#checkQuota(parts, refusal);
    if (quota !== undefined) return quota;

    const sent = request.op === "check" ? ({ op: "multi", operations: [request] } as const) : request;
    const differenceAs = (ids: readonly AuthId[]): ValueDifference | undefined =>
      findDifference(withOutcomeFirst(this.#preparation.prepare(header, sent, ids)), withOutcomeFirst(body));
    const unrestricted = [...identities, ...superuser];
    const difference = differenceAs(this.#traits.checksAcls ? identities : unrestricted);
    if (difference === undefined) return "right";

    // A multi ends at the part that is refused.
    const executed = refusal === undefined ? parts : parts.slice(0, refusal.at + 1);
    const mayHaveCountedExpiredChild =
      refusal?.error === "NotEmpty" && this.#parentsOfExpired.has(executed.at(-1)?.path ?? "");
    if (mayHaveCountedExpiredChild) return "undecided";

    if (executed.some(({ path }) => this.#hasChangedAcl(path) || this.#hasChangedAcl(parentPath(path)))) {
      // An older ACL can have refused the request, or have allowed what the current one forbids.
      const fitsOlderAcl = refusal?.error === "NoAuth" || differenceAs(unrestricted) === undefined;
      if (fitsOlderAcl) return "undecided";
    }
    return toFit(difference);
  }

  #hasChangedAcl(path: string): boolean {
    return (this.#tree.node(path)?.aversion ?? 0) > 0;
  }

  /** The result, if a hard quota decides it. Undefined if the transaction must be compared with the model. */
  #checkQuota(
    parts: readonly (SubRequest | { readonly op: "setACL" })[],
    refusal: RefusedPart | undefined,
  ): TransactionFit | undefined {
    // For each part: whether the quota refuses it "always", "never", or "maybe", if the counters are stale.
    const refusals = parts.map((part) =>
      this.#traits.quotas === "enforced" && part.op !== "setACL" ? this.#quotas.refuses(part) : "never",
    );
    if (refusal === undefined)
      return refusals.includes("always") ? { kind: "ignored-quota", details: {} } : undefined;
    if (refusal.error !== "QuotaExceeded" || refusals[refusal.at] === "never") return undefined;
    return refusals[refusal.at] === "always" ? "right" : "undecided";
  }

  /**
   * A leader may delete a childless znode by itself: a container that has had a child, or one whose TTL is
   * over. Its `ContainerManager` may have chosen the znode before its last write, so the TTL counts from its
   * creation.
   */
  #checkContainerDeletion({ timeMs }: TransactionHeader, path: string): TransactionFit {
    const node = this.#tree.node(path);
    const wrong = (why: DetailsOf<"wrong-collection">["why"]): TransactionFit => ({
      kind: "wrong-collection",
      details: { path, why },
    });
    if (node === undefined) return wrong("absent");
    if ((node.children?.size ?? 0) > 0) return wrong("parent");
    if (this.#tree.containers.has(path))
      return node.creates > 0 || this.#foreign !== undefined ? "right" : wrong("unused");
    if (!this.#tree.ttls.has(path)) return wrong("persistent");
    const ageMs = timeMs - Math.min(node.ctime, node.mtime);
    const ttlMs = ttlOf(node.ephemeralOwner);
    return ageMs >= ttlMs ? "right" : wrong({ ageMs, ttlMs });
  }
}

function toFit(difference: ValueDifference | undefined): TransactionFit {
  return difference === undefined ? "right" : { kind: "wrong-transaction", details: { difference } };
}

/**
 * A transaction with its outcome first, so that a difference in it is reported before those that follow from
 * it.
 */
function withOutcomeFirst(body: TransactionBody): object {
  const refusal = refusalIn(body);
  return refusal === undefined
    ? { outcome: "ok", ...body }
    : { outcome: refusal.error, "refused part": refusal.at };
}
