import {
  countFrom,
  noOwner,
  parentPath,
  sequenceNumber,
  type TransactionBody,
} from "../../../model/sequential/znodes/index.ts";
import type { Zxid } from "../../../model/zxid.ts";
import { type InferenceHost, type TransactionPosition, headerOf, takesRealZxid } from "./inference.ts";
import { PendingChildren } from "./pending-children.ts";
import type { UnansweredWrite } from "./unanswered-writes.ts";
import type { UndoLog } from "./undo-log.ts";

/** An unanswered write that took effect, according to the replay. */
export interface InferredWrite {
  readonly candidate: UnansweredWrite;
  readonly position: TransactionPosition;
}

/** A session that ended by itself, according to the replay. */
export interface InferredExpiry {
  readonly session: string;
  readonly position: TransactionPosition;
}

/**
 * Applies the unseen transactions that the replay has chosen, and remembers what they have used up. An
 * unanswered write takes effect at most once, a session ends once, and a zxid has one transaction.
 *
 * All collections change through the undo log, so that an attempt can return to a checkpoint.
 */
export class InsertedTransactions {
  readonly writes: InferredWrite[] = [];
  readonly expiries: InferredExpiry[] = [];
  readonly pendingChildren: PendingChildren;
  /**
   * The path of the first write that was inserted after a later write of its session. The attempt then tries
   * other explanations first. The undo log does not cover this field: the attempt clears it.
   */
  outOfOrderPath: string | undefined;
  readonly #host: InferenceHost;
  readonly #undoLog: UndoLog;
  readonly #usedCandidates = new Set<UnansweredWrite>();
  readonly #placedZxids = new Set<Zxid>();
  readonly #endedSessions = new Set<string>();
  /** By path: the session with which the node disappeared. */
  readonly #formerOwners = new Map<string, string>();

  constructor(host: InferenceHost) {
    this.#host = host;
    this.#undoLog = host.undoLog;
    this.pendingChildren = new PendingChildren(host.undoLog, (zxid) => this.isPlaced(zxid));
  }

  isUsed(candidate: UnansweredWrite): boolean {
    return this.#usedCandidates.has(candidate);
  }

  /** True if a transaction was inserted at exactly this zxid. */
  isPlaced(zxid: Zxid): boolean {
    return this.#placedZxids.has(zxid);
  }

  hasEnded(session: string): boolean {
    return this.#endedSessions.has(session);
  }

  /** The session with which the node disappeared, if any. */
  formerOwner(path: string): string | undefined {
    return this.#formerOwners.get(path);
  }

  /** Notes that a session is closed or expires. Call it while the tree still has the session's nodes. */
  noteSessionEnd(session: string): void {
    this.#undoLog.add(this.#endedSessions, session);
    for (const path of this.#host.tree.ephemeralsOf(session))
      this.#undoLog.set(this.#formerOwners, path, session);
  }

  /** Applies an unanswered write. `body` is the transaction that the leader would have made of it. */
  addWrite(candidate: UnansweredWrite, position: TransactionPosition, body: TransactionBody): void {
    this.#undoLog.add(this.#usedCandidates, candidate);
    this.#countSkippedNumbers(candidate, body);
    this.#apply(candidate.step.session, position, body);
    this.#undoLog.push(this.writes, { candidate, position });

    if (takesRealZxid(position) && position.zxid >= candidate.nextWriteZxid)
      this.outOfOrderPath ??= candidate.requests[0]?.path;
  }

  /** Ends a session. All its ephemeral nodes disappear in this one step. */
  addExpiry(session: string, position: TransactionPosition): void {
    this.noteSessionEnd(session);
    const body = this.#host.preparation.closeSession(headerOf(session, position.zxid));
    this.#apply(session, position, body);
    this.#undoLog.push(this.expiries, { session, position });
  }

  /** Deletes an empty container or TTL node. */
  addDeletionByLeader(path: string, position: TransactionPosition): void {
    this.#apply(noOwner, position, { type: "deleteContainer", path });
  }

  #apply(session: string, position: TransactionPosition, body: TransactionBody): void {
    if (takesRealZxid(position)) this.#undoLog.add(this.#placedZxids, position.zxid);
    this.#host.applyUnseen(session, position, body);
  }

  /** The number of a sequential node reveals how many unknown creates came before it. */
  #countSkippedNumbers(candidate: UnansweredWrite, body: TransactionBody): void {
    const [request] = candidate.requests;
    const isSequentialCreate = request?.op === "create" && request.mode.includes("sequential");
    if (!isSequentialCreate || !("parentCversion" in body)) return;

    const parentName = parentPath(body.path);
    const creates = this.#host.tree.node(parentName)?.creates ?? 0;
    const number = sequenceNumber(body.path, request.path) ?? creates;
    this.pendingChildren.addPrecountedCreates(parentName, countFrom(creates, number));
  }
}
