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
import { initialZxid } from "../zxids.ts";
import { findDifference } from "./difference.ts";
import { type Exchange, superuser } from "./exchanges.ts";
import { type ForeignClients, circumstantialErrors, comparable } from "./foreign-clients.ts";
import { Quotas } from "./quotas.ts";

type TreeWrite = Exclude<WriteRequest, { op: "reconfig" | "closeSession" }>;

/** What is wrong with a transaction. The replay adds which one it is. */
type WrongTransaction = ReportWithout<"logged">;

/** The result for a logged transaction. */
export type TransactionFit =
  | WrongTransaction
  | "right"
  /** It may depend on an older state that the leader saw, or on who the client is. */
  | "undecided"
  /** The history lacks its request, or the model does not prepare such a transaction. */
  | "not compared";

/** These errors depend on who owns the session, which the log does not say. */
export const sessionErrors: ReadonlySet<string | undefined> = new Set([
  "SessionExpired",
  "SessionMoved",
  "UnknownSession",
  "EphemeralOnLocalSession",
  "ThrottledOp",
]);

/** What the transactions so far show about sessions. */
class LoggedSessions {
  readonly #tree: ZnodeTree;
  /** False if the beginning of the log was purged. */
  readonly #hasWholeLog: boolean;
  readonly #created = new Set<string>();
  readonly #closed = new Set<string>();
  readonly #parentsOfExpired = new Set<string>();

  constructor(tree: ZnodeTree) {
    this.#tree = tree;
    this.#hasWholeLog = tree.lastProcessedZxid === initialZxid;
  }

  /** Call it for each transaction, before the tree applies it. */
  note({ header: { session }, body }: Transaction): void {
    if (body.type === "createSession") this.#created.add(session);
    if (body.type !== "closeSession") return;
    this.#closed.add(session);
    for (const path of this.#tree.ephemeralsOf(session)) this.#parentsOfExpired.add(parentPath(path));
  }

  /** A *local* session is known only to its own server, so the log has no createSession for it. */
  isKnownToBeLocal(session: string): boolean {
    return this.#hasWholeLog && !this.#created.has(session);
  }

  isClosed(session: string): boolean {
    return this.#closed.has(session);
  }

  /** True if the end of a session has removed an ephemeral child of this znode. */
  hasRemovedChildOf(path: string): boolean {
    return this.#parentsOfExpired.has(path);
  }
}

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
  readonly #foreignClients: ForeignClients | undefined;
  readonly #preparation: RequestPreparation;
  readonly #sessions: LoggedSessions;

  constructor(tree: ZnodeTree, traits: ServerTraits, quotas: Quotas, foreign?: ForeignClients) {
    this.#foreignClients = foreign;
    const { features, extendedTypes } = traits;
    this.#tree = tree;
    this.#sessions = new LoggedSessions(tree);
    this.#traits = traits;
    this.#quotas = quotas;
    this.#preparation = new RequestPreparation(tree, {
      features,
      extendedTypes,
      checkSessions: false,
      appliesAtOnce: true,
    });
  }

  /** Checks the next transaction of the log, and remembers what later checks need to know about it. */
  checkNext(transaction: Transaction, exchange: Exchange | undefined): TransactionFit {
    this.#sessions.note(transaction);
    const { header, body } = transaction;
    if (body.type === "deleteContainer") return this.#checkContainerDeletion(header, body.path);
    if (body.type === "closeSession") return this.#checkSessionEnd(header.session, body);
    return exchange === undefined ? "not compared" : this.#checkWrite(transaction, exchange);
  }

  /** The end of a session must delete exactly its ephemeral znodes. */
  #checkSessionEnd(session: string, body: TransactionBody & { type: "closeSession" }): TransactionFit {
    const ephemerals = [...this.#tree.ephemeralsOf(session)];
    // Not every server lists the ephemeral znodes in the transaction.
    return body.paths === null ? "right" : toFit(findDifference({ paths: ephemerals }, body));
  }

  #checkWrite({ header, body }: Transaction, exchange: Exchange): TransactionFit {
    if (!isWrite(exchange.request)) return "not compared";
    const foreign = this.#foreignClients;
    const request =
      foreign === undefined ? exchange.request : comparable(exchange.request, foreign, "history");
    const refusal = refusalIn(body);
    const error = refusal?.error;
    if (foreign !== undefined && circumstantialErrors.has(error)) return "undecided";

    // A server must make a local session global before it creates an ephemeral znode. If it does not, the
    // leader rejects the session.
    const isLocalSession = this.#traits.localSessions && this.#sessions.isKnownToBeLocal(header.session);
    if (isLocalSession && createsEphemeral(request)) {
      const isSessionRejected = error === "SessionExpired" || error === "UnknownSession";
      if (isSessionRejected && isResponse(exchange.completion))
        return { details: { error }, kind: "session-not-upgraded" };
    }

    if (request.op === "reconfig" || request.op === "closeSession") return "not compared";
    if (sessionErrors.has(error)) return "not compared";

    // With local sessions, a leader cannot tell a closed session of a follower from a local one. So only
    // without them must it refuse the write.
    const mustRefuse = this.#sessions.isClosed(header.session) && !this.#traits.localSessions;
    if (mustRefuse && refusal === undefined)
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

    // A lone check travels as a multi with one part.
    const sent = request.op === "check" ? ({ op: "multi", operations: [request] } as const) : request;
    // How the logged transaction differs from the one that the model prepares for a client with these
    // identities.
    const differenceAs = (ids: readonly AuthId[]): ValueDifference | undefined =>
      findDifference(withOutcomeFirst(this.#preparation.prepare(header, sent, ids)), withOutcomeFirst(body));
    const unrestricted = [...identities, ...superuser];
    const difference = differenceAs(this.#traits.checksAcls ? identities : unrestricted);
    if (difference === undefined) return "right";

    // A multi ends at the part that is refused.
    const executedParts = refusal === undefined ? parts : parts.slice(0, refusal.at + 1);
    // The model has removed the ephemeral children of a closed session. If that closeSession was still in
    // flight, the real leader may have counted them, and so refused to delete their parent.
    const mayHaveCountedExpiredChild =
      refusal?.error === "NotEmpty" && this.#sessions.hasRemovedChildOf(executedParts.at(-1)?.path ?? "");
    if (mayHaveCountedExpiredChild) return "undecided";

    // A create or a delete needs a permission on the parent, and the other writes need one on the znode.
    const governingPaths = executedParts.flatMap(({ path }) => [path, parentPath(path)]);
    if (governingPaths.some((path) => this.#hasChangedAcl(path))) {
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
    if (this.#traits.quotas !== "enforced") return undefined;
    // For each part: whether the quota refuses it "always", "never", or "maybe", if the counters are stale.
    const refusals = parts.map((part) =>
      part.op === "setACL" ? "never" : this.#quotas.recordAndPredictRefusal(part),
    );
    if (refusal === undefined)
      return refusals.includes("always") ? { kind: "ignored-quota", details: {} } : undefined;

    const expectation = refusals[refusal.at];
    // The model's leader ignores quotas. So an unjustified QuotaExceeded shows up in the comparison with it.
    if (refusal.error !== "QuotaExceeded" || expectation === "never") return undefined;
    return expectation === "always" ? "right" : "undecided";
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

    if (this.#tree.containers.has(path)) {
      const hasHadChild = node.creates > 0;
      return hasHadChild || this.#foreignClients !== undefined ? "right" : wrong("unused");
    }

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
