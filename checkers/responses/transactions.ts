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
import type { QuotaRefusal, Quotas } from "./quotas.ts";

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

/** What the check knows about the clients and the servers' settings. It knows less about foreign ones. */
interface Knowledge {
  /** The errors whose causes the history does not show. */
  readonly unverifiableErrors: ReadonlySet<string | undefined>;
  /** The servers may have `maxNeverUsedIntervalMs` set. They then delete containers that had no child. */
  readonly mayDeleteUnusedContainers: boolean;
  /** Reduces a request or a transaction to the parts that both the log and the history show. */
  comparable<Value>(value: Value, source: "log" | "history"): Value;
}

const knowledgeOfOwnClients: Knowledge = {
  unverifiableErrors: new Set(),
  mayDeleteUnusedContainers: false,
  comparable: (value) => value,
};

/** The traffic of other people's clients shows neither their identities nor the servers' settings. */
function knowledgeOfForeignClients(foreign: ForeignClients): Knowledge {
  return {
    unverifiableErrors: circumstantialErrors,
    mayDeleteUnusedContainers: true,
    comparable: (value, source) => comparable(value, foreign, source),
  };
}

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
  readonly #knowledge: Knowledge;
  readonly #preparation: RequestPreparation;
  readonly #sessions: LoggedSessions;

  constructor(tree: ZnodeTree, traits: ServerTraits, quotas: Quotas, foreign?: ForeignClients) {
    this.#knowledge = foreign === undefined ? knowledgeOfOwnClients : knowledgeOfForeignClients(foreign);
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
    this.#recordRemovals(transaction);
    const { header, body } = transaction;
    if (body.type === "deleteContainer") return this.#checkContainerDeletion(header, body.path);
    if (body.type === "closeSession") return this.#checkSessionEnd(header.session, body);
    return exchange === undefined ? "not compared" : this.#recordAndCheckWrite(transaction, exchange);
  }

  /** While such a transaction is in flight, the leader still counts the znodes that it removes. */
  #recordRemovals({ header, body }: Transaction): void {
    if (this.#traits.quotas !== "enforced") return;
    if (body.type === "deleteContainer") this.#quotas.recordRemoval(body.path);
    if (body.type === "closeSession")
      for (const path of this.#tree.ephemeralsOf(header.session)) this.#quotas.recordRemoval(path);
  }

  /** The end of a session must delete exactly its ephemeral znodes. */
  #checkSessionEnd(session: string, body: TransactionBody & { type: "closeSession" }): TransactionFit {
    const ephemerals = [...this.#tree.ephemeralsOf(session)];
    // Not every server lists the ephemeral znodes in the transaction.
    return body.paths === null ? "right" : toFit(findDifference({ paths: ephemerals }, body));
  }

  /**
   * The model's leader knows neither sessions nor quotas. So their rules come first, and the model gets only
   * the writes that they leave open.
   */
  #recordAndCheckWrite({ header, body }: Transaction, exchange: Exchange): TransactionFit {
    if (!isWrite(exchange.request)) return "not compared";
    const refusal = refusalIn(body);
    if (this.#knowledge.unverifiableErrors.has(refusal?.error)) return "undecided";

    const request = this.#knowledge.comparable(exchange.request, "history");
    if (request.op === "reconfig" || request.op === "closeSession") return "not compared";

    // Step 1: the session. A write that was refused for its session says nothing about the tree.
    if (refusal !== undefined && sessionErrors.has(refusal.error))
      return this.#checkSessionError(header.session, refusal.error, exchange);
    if (refusal === undefined && this.#mustRefuseWritesOf(header.session))
      return { kind: "success-after-session-end", details: { case: "logged-after-session-end" } };

    // Step 2: hard quotas.
    if (this.#traits.quotas === "enforced") {
      const predictions = partsOf(request).map((part) =>
        part.op === "setACL" ? "never" : this.#quotas.recordAndPredictRefusal(part),
      );
      const fit = checkQuota(predictions, refusal);
      if (fit !== "left to the model") return fit;
    }

    // Step 3: the model.
    const logged = { header, body: this.#knowledge.comparable(body, "log") };
    return this.#compareWithModel(logged, request, exchange.identities);
  }

  /**
   * The log can show only one such error to be wrong. A server must make a local session global before it
   * creates an ephemeral znode. If it does not, the leader rejects the session.
   */
  #checkSessionError(session: string, error: string, { request, completion }: Exchange): TransactionFit {
    const isLocalSession = this.#traits.localSessions && this.#sessions.isKnownToBeLocal(session);
    const neededUpgrade = isLocalSession && createsEphemeral(request);
    const isSessionRejected = error === "SessionExpired" || error === "UnknownSession";
    if (neededUpgrade && isSessionRejected && isResponse(completion))
      return { details: { error }, kind: "session-not-upgraded" };
    return "not compared";
  }

  #mustRefuseWritesOf(session: string): boolean {
    // With local sessions, a leader cannot tell a closed session of a follower from a local one.
    return this.#sessions.isClosed(session) && !this.#traits.localSessions;
  }

  #compareWithModel(logged: Transaction, request: TreeWrite, identities: readonly AuthId[]): TransactionFit {
    const unrestricted = [...identities, ...superuser];
    const effectiveIdentities = this.#traits.checksAcls ? identities : unrestricted;
    const difference = this.#differenceFromModel(logged, request, effectiveIdentities);
    if (difference === undefined) return "right";

    // The difference is a finding, unless a transaction that was still in flight explains it.
    const refusal = refusalIn(logged.body);
    const paths = executedPaths(request, refusal);
    if (refusal?.error === "NotEmpty" && this.#mayHaveCountedExpiredChild(paths)) return "undecided";
    if (this.#dependsOnChangedAcl(paths)) {
      // An older ACL can have refused the request, or have allowed what the current one forbids.
      if (refusal?.error === "NoAuth") return "undecided";
      if (this.#differenceFromModel(logged, request, unrestricted) === undefined) return "undecided";
    }
    return toFit(difference);
  }

  /** How a transaction differs from the one that the model prepares for a client with these identities. */
  #differenceFromModel(
    { header, body }: Transaction,
    request: TreeWrite,
    identities: readonly AuthId[],
  ): ValueDifference | undefined {
    // A lone check travels as a multi with one part.
    const sent = request.op === "check" ? ({ op: "multi", operations: [request] } as const) : request;
    const prepared = this.#preparation.prepare(header, sent, identities);
    return findDifference(withOutcomeFirst(prepared), withOutcomeFirst(body));
  }

  /**
   * The model has removed the ephemeral children of a closed session. If that closeSession was still in
   * flight, the real leader may have counted them, and so refused to delete their parent.
   */
  #mayHaveCountedExpiredChild(paths: readonly string[]): boolean {
    const refusedPath = paths.at(-1);
    return refusedPath !== undefined && this.#sessions.hasRemovedChildOf(refusedPath);
  }

  /** A create or a delete needs a permission on the parent, and the other writes need one on the znode. */
  #dependsOnChangedAcl(paths: readonly string[]): boolean {
    const hasChangedAcl = (path: string): boolean => (this.#tree.node(path)?.aversion ?? 0) > 0;
    return paths.some((path) => hasChangedAcl(path) || hasChangedAcl(parentPath(path)));
  }

  /** A leader may delete a childless znode by itself, if it is a used container or its TTL is over. */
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
      return hasHadChild || this.#knowledge.mayDeleteUnusedContainers ? "right" : wrong("unused");
    }

    if (!this.#tree.ttls.has(path)) return wrong("persistent");
    // The leader's `ContainerManager` counts the TTL from mtime, but it may have chosen the znode before its
    // last write. So we count from the earlier of ctime and mtime. That is ctime, unless a clock went back.
    const ageMs = timeMs - Math.min(node.ctime, node.mtime);
    const ttlMs = ttlOf(node.ephemeralOwner);
    return ageMs >= ttlMs ? "right" : wrong({ ageMs, ttlMs });
  }
}

function partsOf(request: TreeWrite): readonly (SubRequest | Extract<TreeWrite, { op: "setACL" }>)[] {
  return request.op === "multi" ? request.operations : [request];
}

/** The path of each part that the leader has looked at. A multi ends at the part that is refused. */
function executedPaths(request: TreeWrite, refusal: RefusedPart | undefined): readonly string[] {
  const paths = partsOf(request).map(({ path }) => path);
  return refusal === undefined ? paths : paths.slice(0, refusal.at + 1);
}

/** Compares the outcome of a write with what the hard quotas predict for each of its parts. */
function checkQuota(
  predictions: readonly QuotaRefusal[],
  refusal: RefusedPart | undefined,
): TransactionFit | "left to the model" {
  if (refusal === undefined)
    return predictions.includes("always") ? { kind: "ignored-quota", details: {} } : "left to the model";
  if (refusal.error !== "QuotaExceeded") return "left to the model";

  const prediction = predictions[refusal.at];
  // The model's leader ignores quotas. So an unjustified QuotaExceeded shows up in the comparison with it.
  if (prediction === "never") return "left to the model";
  return prediction === "always" ? "right" : "undecided";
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
