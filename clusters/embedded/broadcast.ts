import {
  expiredNodes,
  RequestPreparation,
  type TransactionBody,
  type TransactionHeader,
  counterOf,
  epochOf,
  makeZxid,
} from "../../model/index.ts";
import type { LearnerLink } from "./learner-link.ts";
import type { LeaderRequest, ZabMessage } from "./messages.ts";
import type { CountSurvivors, Replica } from "./replica.ts";
import { SessionTracker } from "./session-tracker.ts";
import { acknowledge, type HistoryEntry, type ServerId } from "./zab-state.ts";

type TransactionRequest = Exclude<LeaderRequest, { kind: "sync" }>;

/** The parts of a leader that its broadcast uses. */
export interface BroadcastingLeader {
  /** True if new requests must wait, because a learner is waiting for all pending ones to commit. */
  readonly hasJoiningLearner: boolean;
  /** Sends a message to the connected learners among the recipients. */
  send(recipients: ReadonlyMap<ServerId, { readonly connected: boolean }>, message: ZabMessage): void;
  /** Call it after raising `zab.lastCommitted`. The leader applies them, and tells its learners. */
  onCommitted(transactions: readonly HistoryEntry[]): void;
  linkWith(learner: ServerId): LearnerLink | undefined;
}

/**
 * The maximum number of transactions that wait for the disk. Requests beyond it are lost, and their clients
 * get no response.
 */
const waitingMax = 100_000;

/** The transactions on their way to the leader's disk. One write at a time takes all that wait for it. */
class LogQueue {
  #waiting: HistoryEntry[] = [];
  #beingWritten: readonly HistoryEntry[] = [];

  /** The number of transactions that are not on disk yet. */
  get length(): number {
    return this.#beingWritten.length + this.#waiting.length;
  }

  get isFull(): boolean {
    return this.#waiting.length >= waitingMax;
  }

  get canBeginWrite(): boolean {
    const isWriting = this.#beingWritten.length > 0;
    return !isWriting && this.#waiting.length > 0;
  }

  add(transaction: HistoryEntry): void {
    this.#waiting.push(transaction);
  }

  beginWrite(): void {
    this.#beingWritten = this.#waiting;
    this.#waiting = [];
  }

  /** Removes and returns the transactions of the current write. */
  endWrite(): readonly HistoryEntry[] {
    const batch = this.#beingWritten;
    this.#beingWritten = [];
    return batch;
  }
}

/**
 * An established leader's broadcast (model/zab, DSN 2011 §IV phase 3): requests become transactions, which
 * are logged, proposed, acknowledged and committed.
 *
 *     submit         checks a request, gives it a zxid, and queues it for the disk
 *     writeWaiting   begins to write the queue
 *     #onWriteDone   appends the written transactions to the history, and sends PROPOSE
 *     countAck       commits each transaction that a quorum has acknowledged
 *
 * Differs: the leader logs a transaction before it proposes it, whereas ZooKeeper does both at once. So the
 * action Propose is the moment at which the transaction is on disk.
 *
 * The variant `commit-without-quorum` is a seeded defect, which tests that the checkers notice lost writes.
 */
export class Broadcast {
  readonly #server: Replica;
  readonly #leader: BroadcastingLeader;
  readonly #preparation: RequestPreparation;
  readonly #sessions: SessionTracker;
  /**
   * The number of transactions from earlier epochs. The *position* of a transaction is its index in the
   * history, counted from 1. In this epoch, that is `#epochBase` plus the counter of its zxid.
   */
  readonly #epochBase: number;
  #lastZxid: number;
  readonly #logQueue = new LogQueue();
  /** Syncs in order. Each waits until `position` transactions are committed. */
  #syncs: { readonly position: number; readonly request: LeaderRequest }[] = [];
  /** Only with `commit-without-quorum`: transactions that are committed, but not proposed yet. */
  #unproposed: readonly HistoryEntry[] = [];
  #isOver = false;
  /** When `expireNodes` last looked at the tree, on the server's monotonic clock. */
  #nodesCheckedNs: number;

  constructor(server: Replica, leader: BroadcastingLeader) {
    const { tree } = server.tree;
    this.#server = server;
    this.#leader = leader;
    this.#preparation = new RequestPreparation(tree, { extendedTypes: true });
    this.#sessions = new SessionTracker(tree.sessions, server.localNs());
    this.#epochBase = server.zab.history.length;
    this.#lastZxid = server.zab.lastZxid;
    this.#nodesCheckedNs = server.localNs();
  }

  /** Requests are checked and numbered in arrival order, before anything else happens. */
  submit(request: LeaderRequest): void {
    if (this.#logQueue.isFull || this.#isOver) return;
    if (request.kind === "sync") {
      // The sync waits for every earlier request, including those that have not reached the disk yet.
      const position = this.#server.zab.history.length + this.#logQueue.length;
      this.#syncs.push({ position, request });
      return this.answerSyncs();
    }
    this.#logQueue.add(this.#prepare(request));
    this.writeWaiting();
  }

  /** Writes all waiting transactions to the disk at once. The next write begins after this one has ended. */
  writeWaiting(): void {
    if (this.#isOver || this.#leader.hasJoiningLearner || !this.#logQueue.canBeginWrite) return;
    this.#logQueue.beginWrite();
    if (this.#server.skipsSync) return this.#onWriteDone();
    this.#server.fsync(() => {
      // If the term has ended meanwhile, `end` has decided what reached the disk.
      if (!this.#isOver) this.#onWriteDone();
    });
  }

  countAck(link: LearnerLink, transactions: readonly HistoryEntry[]): void {
    const { zab, id } = this.#server;
    const learner = link.learner.id;
    const committed: HistoryEntry[] = [];
    for (const transaction of transactions) {
      const position = this.#epochBase + counterOf(transaction.zxid);
      acknowledge(zab, learner, position);
      // Transactions commit strictly in order, so only the one right after `lastCommitted` can be next.
      if (position === zab.lastCommitted + 1 && this.#hasQuorum(position)) {
        zab.lastCommitted = position;
        committed.push(transaction);
      }
      this.#server.traceStep("CountAck", id, learner);
    }
    if (committed.length > 0) this.#leader.onCommitted(committed);
  }

  /** Ends the term, and cuts the current write short. */
  end(countSurvivors: CountSurvivors): void {
    this.#isOver = true;
    const batch = this.#logQueue.endWrite();
    this.#appendToHistory(batch.slice(0, countSurvivors(batch.length)));
  }

  /** Called when a committed transaction was applied here. */
  onApplied({ header, body }: HistoryEntry): void {
    this.#preparation.onApplied(header.zxid);
    if (body.type !== "closeSession") return;
    this.#preparation.forgetSession(header.session);
    this.#sessions.remove(header.session);
  }

  /**
   * A sync does not ask a quorum. It is answered when everything that was proposed before it is committed.
   */
  answerSyncs(): void {
    const { zab, service, id } = this.#server;
    for (let first = this.#syncs[0]; first !== undefined; first = this.#syncs[0]) {
      if (first.position > zab.lastCommitted) return;
      this.#syncs.shift();
      const { session, server, origin } = first.request;
      if (origin === undefined) continue;
      const code = this.#preparation.bindAndCheckSession(session, this.#server.nameOf(server));
      const error = code === "SessionExpired" || code === "SessionMoved" ? code : undefined;
      if (server === id) service.onSynced(origin, error);
      else this.#leader.linkWith(server)?.toLearner.send({ type: "SYNC", request: origin, error });
    }
  }

  // ---- sessions

  touch(sessions: readonly string[]): void {
    const now = this.#server.localNs();
    for (const session of sessions) this.#sessions.touch(session, now);
  }

  /** True if the session is alive. In that case, its timeout restarts, and it moves to the server `owner`. */
  revalidate(session: string, owner: ServerId): boolean {
    const valid = this.#sessions.touch(session, this.#server.localNs());
    if (valid) this.#preparation.moveSession(session, this.#server.nameOf(owner));
    return valid;
  }

  expireSessions(): void {
    for (const session of this.#sessions.expire(this.#server.localNs())) this.expire(session);
  }

  /** Ends a session, whatever its client does. */
  expire(session: string): void {
    const { id } = this.#server;
    this.#sessions.remove(session);
    this.#server.note(`expires session ${session}`);
    this.submit({ kind: "expireSession", session, xid: 0, server: id, origin: undefined });
  }

  /** Deletes empty containers and expired TTL nodes (ContainerManager). */
  expireNodes(): void {
    const { id, tree, timing } = this.#server;
    const now = this.#server.localNs();
    if (now < this.#nodesCheckedNs + timing.containerCheckMs * 1e6) return;
    this.#nodesCheckedNs = now;
    for (const path of expiredNodes(tree.tree, this.#server.wallMs())) {
      // A real leader overlooks that such a write renews the znode: the defect late-collection.
      if (this.#preparation.isChanging(path)) continue;
      this.submit({ kind: "deleteContainer", session: "0x0", xid: 0, server: id, origin: undefined, path });
    }
  }

  #prepare(request: TransactionRequest): HistoryEntry {
    const { zab } = this.#server;
    const { session, xid, origin, server } = request;
    const newEpoch = epochOf(this.#lastZxid) !== zab.currentEpoch;
    this.#lastZxid = newEpoch ? makeZxid(zab.currentEpoch, 1) : this.#lastZxid + 1;
    const zxid = this.#lastZxid;
    const header: TransactionHeader = { session, cxid: xid, zxid, timeMs: this.#server.wallMs() };
    const body = this.#bodyOf(header, request);
    return { header, body, zxid, origin: origin === undefined ? undefined : { server, request: origin } };
  }

  #bodyOf(header: TransactionHeader, request: TransactionRequest): TransactionBody {
    const owner = this.#server.nameOf(request.server);
    switch (request.kind) {
      case "createSession":
        this.#sessions.open(request.session, request.timeoutMs, this.#server.localNs());
        return this.#preparation.createSession(header, request.timeoutMs, owner);
      case "deleteContainer":
        return this.#preparation.deleteContainer(header, request.path);
      case "expireSession":
        return this.#preparation.closeSession(header);
      case "write": {
        if (request.write.op === "closeSession") this.#sessions.remove(request.session);
        const identities = request.origin?.connection.identities ?? [];
        return this.#preparation.prepare(header, request.write, identities, owner);
      }
    }
  }

  #onWriteDone(): void {
    const batch = this.#logQueue.endWrite();
    this.#appendToHistory(batch);
    if (this.#server.variant === "commit-without-quorum") this.#commitUnproposed(batch);
    else {
      this.#propose(batch);
      // An ensemble with one server is its own quorum.
      if (this.#server.isQuorum(1)) this.#commitAll();
    }
    this.writeWaiting();
  }

  #propose(transactions: readonly HistoryEntry[]): void {
    // `ackeRecv` has the learners that have acknowledged this leader's epoch.
    this.#leader.send(this.#server.zab.ackeRecv, { type: "PROPOSE", transactions });
  }

  #commitAll(): void {
    const { zab } = this.#server;
    const openEntries = zab.history.slice(zab.lastCommitted);
    zab.lastCommitted = zab.history.length;
    this.#leader.onCommitted(openEntries);
  }

  /** Only with `commit-without-quorum`: the leader answers what it has logged, and proposes it later. */
  #commitUnproposed(batch: readonly HistoryEntry[]): void {
    const { zab, timing } = this.#server;
    zab.lastCommitted = zab.history.length;
    this.#server.applyCommitted();
    this.answerSyncs();
    if (this.#unproposed.length === 0) this.#server.after(timing.lateProposalMs, () => this.proposeLate());
    this.#unproposed = [...this.#unproposed, ...batch];
  }

  /** Only with `commit-without-quorum`. */
  proposeLate(): void {
    if (this.#isOver || this.#unproposed.length === 0) return;
    const transactions = this.#unproposed;
    this.#unproposed = [];
    this.#propose(transactions);
    this.#leader.onCommitted(transactions);
  }

  #appendToHistory(onDisk: readonly HistoryEntry[]): void {
    const { zab, id } = this.#server;
    for (const transaction of onDisk) {
      zab.history.push(transaction);
      this.#server.traceStep("Propose", id);
    }
  }

  #hasQuorum(position: number): boolean {
    const { zab, id } = this.#server;
    // The leader counts itself, because it has logged whatever it proposed. The loop skips it, so that it
    // does not count twice.
    let acknowledged = 1;
    for (const [learner, index] of zab.ackIndex) {
      if (learner !== id && index >= position) acknowledged++;
    }
    return this.#server.isQuorum(acknowledged);
  }
}
