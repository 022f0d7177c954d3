import { Broadcast } from "./broadcast.ts";
import type { LearnerLink } from "./learner-link.ts";
import { type Synchronization, planSynchronization, positionUpTo } from "./learner-sync.ts";
import type { LeaderRequest, LinkMessage, ZabMessage } from "./messages.ts";
import { allSurvive, type CountSurvivors, type Replica } from "./replica.ts";
import { acknowledge, lastZxid, type HistoryPrefix, type HistoryEntry, type ServerId } from "./zab-state.ts";

/**
 * A server that leads or tries to: the leader's side of discovery, synchronization and broadcast (model/zab,
 * DSN 2011 §IV). The broadcast itself is in Broadcast. Each method named after an action in the model does
 * exactly that step.
 *
 *     a follower sends    noted in      with a quorum, the leader          and answers
 *     CEPOCH              cepochRecv    chooses a new epoch                NEWEPOCH
 *     ACKEPOCH            ackeRecv      adopts the most recent history     NEWLEADER
 *     ACKLD               ackldRecv     commits it, and is *established*   COMMITLD
 *
 * The leader counts itself in each table. The message that completes a quorum is answered to all who wait,
 * and a later one only to its sender. A *learner* is a follower or an observer.
 *
 * A follower that joins an established leader must get a history without uncommitted proposals. So its
 * ACKEPOCH and its later messages wait in `link.deferred`, and the leader proposes nothing new. When all
 * proposals are committed, `#admitJoining` processes those messages.
 */
export class Leader {
  readonly #server: Replica;
  /** The connections with followers. */
  readonly #followers: Map<ServerId, LearnerLink> = new Map();
  readonly #observers: Map<ServerId, LearnerLink> = new Map();
  /**
   * The servers that have raised their accepted epoch for this leader. Only they count for the quorum of
   * ACKEPOCH: a server that already had this epoch may have accepted it from another leader.
   */
  readonly #promised: Set<ServerId> = new Set();
  #isOver = false;
  /** The time since this server was elected, in halves of ZooKeeper's tick. */
  #halfTicks = 0;
  /** Exists once the leader is established. Until then, the leader ignores requests and sessions. */
  #broadcast: Broadcast | undefined;
  /** Learners that get the history when everything that was proposed is committed. */
  readonly #joining: Set<LearnerLink> = new Set();

  constructor(server: Replica) {
    this.#server = server;
    const { id, zab } = server;
    zab.cepochRecv.clear();
    zab.cepochRecv.set(id, { connected: true, epoch: zab.acceptedEpoch });
    zab.ackeRecv.clear();
    const peerHistory = zab.currentHistory;
    zab.ackeRecv.set(id, { connected: true, peerLastEpoch: zab.currentEpoch, peerHistory });
    this.#promised.add(id);
    zab.ackldRecv.clear();
    zab.ackldRecv.set(id, { connected: true });
    zab.ackIndex.clear();
  }

  /** The connection with a learner was reset. */
  resetFrom(link: LearnerLink): void {
    this.#removeLearner(link, "its connection was reset");
  }

  get #isEstablished(): boolean {
    return this.#broadcast !== undefined;
  }

  /** True if new requests must wait, because a learner is waiting for all pending ones to commit. */
  get hasJoiningLearner(): boolean {
    return this.#joining.size > 0;
  }

  /**
   * An ensemble with one server has nobody to discover or synchronize. Differs: model/zab has no such
   * ensemble.
   */
  leadAlone(): void {
    const { zab } = this.#server;
    zab.acceptedEpoch++;
    zab.currentEpoch = zab.acceptedEpoch;
    this.#establish();
  }

  /** A follower has connected. An earlier connection with it is closed first. */
  accept(link: LearnerLink): void {
    const { learner } = link;
    const old = this.#followers.get(learner.id);
    if (old !== undefined) this.#removeFollower(old, "it has connected again");
    this.#followers.set(learner.id, link);
    this.#server.traceStep("Follow", learner.id, this.#server.id);
  }

  /** Only established leaders serve observers. */
  acceptObserver(link: LearnerLink): boolean {
    if (!this.#isEstablished) return false;
    this.#observers.get(link.learner.id)?.closeByLeader();
    this.#observers.set(link.learner.id, link);
    return true;
  }

  receive(link: LearnerLink, message: LinkMessage): void {
    link.silentTicks = 0;
    // Messages keep their order behind a deferred ACKEPOCH (see `#countPromise`).
    if (link.deferred.length > 0 && message.type !== "CLOSE") link.deferred.push(message);
    else this.#process(link, message);
  }

  /** Handles a request from a server of the ensemble. */
  submit(request: LeaderRequest): void {
    this.#broadcast?.submit(request);
  }

  /** Returns whether the session is alive. From now on, it belongs to that server. */
  revalidate(session: string, owner: ServerId): boolean {
    return this.#broadcast?.revalidate(session, owner) === true;
  }

  /** Ends a session as if its client had been silent for too long. */
  expire(session: string): void {
    this.#broadcast?.expire(session);
  }

  /** The link to a server of the ensemble that is a learner. */
  linkWith(learner: ServerId): LearnerLink | undefined {
    return this.#followers.get(learner) ?? this.#observers.get(learner);
  }

  /**
   * Sends pings twice per tick. Once per tick, checks for silent learners, expired sessions and a missing
   * quorum.
   */
  halfTick(): void {
    const { service } = this.#server;
    for (const link of [...this.#followers.values(), ...this.#observers.values()]) {
      if (link.leaderOpen) link.toLearner.send({ type: "PING" });
    }
    this.#broadcast?.touch(service.takeActiveSessions());
    this.#halfTicks++;
    if (this.#halfTicks % 2 === 1) return;
    this.#dropSilentLearners();
    const reason = this.#reasonToStepDown();
    if (reason !== undefined) return this.shutdown(reason);
    this.#broadcast?.expireSessions();
    this.#broadcast?.expireNodes();
  }

  #dropSilentLearners(): void {
    const { timing } = this.#server;
    const limit = this.#isEstablished ? timing.syncLimitTicks : timing.initLimitTicks;
    for (const link of this.#followers.values()) {
      if (++link.silentTicks > limit) this.#removeFollower(link, "no word from it");
    }
    for (const link of this.#observers.values()) {
      if (++link.silentTicks > limit) this.#removeObserver(link);
    }
  }

  /** A leader has initLimit ticks to become established. After that, it needs a quorum at every tick. */
  #reasonToStepDown(): string | undefined {
    if (this.#isEstablished) {
      return this.#server.isQuorum(this.#synchronizedCount()) ? undefined : "no quorum follows any more";
    }
    const isLate = this.#halfTicks > 2 * this.#server.timing.initLimitTicks;
    return isLate ? "no quorum followed in time" : undefined;
  }

  /** Called when a committed transaction was applied here. */
  onApplied(transaction: HistoryEntry): void {
    this.#broadcast?.onApplied(transaction);
  }

  /** Returns to the election. The current write is completed. */
  shutdown(reason: string): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#broadcast?.end(allSurvive);
    this.#closeLinks();
    this.#server.traceStep("leaves", this.#server.id);
    this.#server.lookForLeader(reason);
  }

  /** The server has crashed, possibly during a write to its log. */
  crash(countSurvivors: CountSurvivors): void {
    this.#isOver = true;
    this.#broadcast?.end(countSurvivors);
    this.#closeLinks();
  }

  #closeLinks(): void {
    for (const link of [...this.#followers.values(), ...this.#observers.values()]) link.closeByLeader();
    this.#followers.clear();
    this.#observers.clear();
  }

  #process(link: LearnerLink, message: LinkMessage): void {
    switch (message.type) {
      case "CEPOCH":
        return this.#countEpoch(link, message.epoch);
      case "ACKEPOCH":
        return this.#countPromise(link, message);
      case "ACKLD":
        return this.#countSynced(link, message.zxid);
      case "ACK":
        return this.#broadcast?.countAck(link, message.transactions);
      case "PONG":
        return this.#broadcast?.touch(message.sessions);
      case "REQUEST":
        return this.submit(message.request);
      case "REVALIDATE": {
        const valid = this.revalidate(message.session, link.learner.id);
        return link.toLearner.send({ type: "REVALIDATED", token: message.token, valid });
      }
      case "OBSERVE":
        return this.#observe(link, message.history);
      case "CLOSE":
        return this.#removeLearner(link, "it closed the connection");
      default:
        throw new Error(`${this.#server.name} leads and received ${message.type}`);
    }
  }

  // ---- discovery

  /** When the epochs of a quorum are known, the new one is greater than all of them. */
  #countEpoch(link: LearnerLink, epoch: number): void {
    const { zab, id, variant } = this.#server;
    const hadQuorum = this.#server.isQuorum(zab.cepochRecv.size);
    zab.cepochRecv.set(link.learner.id, { connected: true, epoch });
    if (hadQuorum) link.toLearner.send({ type: "NEWEPOCH", epoch: zab.acceptedEpoch });
    else if (this.#server.isQuorum(zab.cepochRecv.size)) {
      const highest = Math.max(...[...zab.cepochRecv.values()].map((entry) => entry.epoch));
      // The seeded defect `reused-epoch` does not raise the epoch.
      zab.acceptedEpoch = variant === "reused-epoch" ? Math.max(1, highest) : highest + 1;
      this.send(zab.cepochRecv, { type: "NEWEPOCH", epoch: zab.acceptedEpoch });
    }
    this.#server.traceStep("CountEpoch", id, link.learner.id);
  }

  // ---- synchronization

  /**
   * When the histories of a quorum are known, everyone adopts the most recent one.
   *
   * A learner that comes later waits until everything that was proposed is committed, and new requests wait
   * in the meantime.
   */
  #countPromise(link: LearnerLink, message: Extract<ZabMessage, { type: "ACKEPOCH" }>): void {
    const { zab, id } = this.#server;
    // Under the seeded defect `commit-without-quorum`, some of the history may not be proposed yet.
    this.#broadcast?.proposeLate();
    const hadQuorum = this.#server.isQuorum(this.#promised.size);
    const hasOpenProposals = this.#isEstablished && zab.lastCommitted < zab.history.length;
    if (hadQuorum && hasOpenProposals) {
      this.#joining.add(link);
      link.deferred.push(message);
      return;
    }
    const entry = { connected: true, peerLastEpoch: message.epoch, peerHistory: message.history };
    zab.ackeRecv.set(link.learner.id, entry);
    if (message.isPromise) this.#promised.add(link.learner.id);
    if (hadQuorum) this.#sendNEWLEADER(link);
    else if (this.#server.isQuorum(this.#promised.size)) this.#beginSynchronization();
    this.#server.traceStep("CountPromise", id, link.learner.id);
  }

  #beginSynchronization(): void {
    const { zab } = this.#server;
    zab.currentEpoch = zab.acceptedEpoch;
    this.#adopt(this.#initialHistory());
    zab.zabState = "SYNCHRONIZATION";
    for (const [learner, { connected }] of zab.ackeRecv) {
      const link = this.#followers.get(learner);
      if (connected && link !== undefined) this.#sendNEWLEADER(link);
    }
  }

  /** The latest epoch, then the longest log. */
  #initialHistory(): HistoryPrefix {
    // `#promised` includes the leader, so its own history competes, and the list is never empty.
    const candidates = [...this.#promised].map((id) => this.#server.zab.ackeRecv.get(id)!);
    const best = candidates.reduce((one, other) => {
      if (one.peerLastEpoch !== other.peerLastEpoch)
        return one.peerLastEpoch > other.peerLastEpoch ? one : other;
      return lastZxid(one.peerHistory) >= lastZxid(other.peerHistory) ? one : other;
    });
    return best.peerHistory;
  }

  #adopt({ log, length }: HistoryPrefix): void {
    const { zab } = this.#server;
    zab.ackIndex.clear();
    const isOwnHistory = log === zab.history && length === zab.history.length;
    if (!isOwnHistory) this.#server.adopt(log.slice(0, length));
  }

  #sendNEWLEADER(link: LearnerLink): void {
    const { zab } = this.#server;
    const history = zab.currentHistory;
    const peerHistory = zab.ackeRecv.get(link.learner.id)?.peerHistory ?? { log: [], length: 0 };
    const sync = this.#planSynchronization(history, peerHistory);
    this.#server.note(`sends ${sync.kind} to ${link.learner.name}`);
    link.toLearner.send({ type: "NEWLEADER", epoch: zab.acceptedEpoch, history, sync });
  }

  /** Chooses between DIFF, TRUNC and SNAP to give a learner this history. */
  #planSynchronization(history: HistoryPrefix, learnerHistory: HistoryPrefix): Synchronization {
    const { settings, tree, appliedCount } = this.#server;
    const snapshot = () => ({ tree: tree.tree, applied: appliedCount });
    return planSynchronization(history, lastZxid(learnerHistory), settings.snapshotBeyond, snapshot);
  }

  /** When a quorum has the initial history, it is committed and the leader is established. */
  #countSynced(link: LearnerLink, zxid: number): void {
    const { zab, id } = this.#server;
    const hadQuorum = this.#server.isQuorum(zab.ackldRecv.size);
    zab.ackldRecv.set(link.learner.id, { connected: true });
    acknowledge(zab, link.learner.id, positionUpTo(zab.currentHistory, zxid));
    if (hadQuorum) {
      link.toLearner.send({ type: "COMMITLD", zxid: this.#committedZxid() });
    } else if (this.#server.isQuorum(zab.ackldRecv.size)) {
      this.#establish();
      this.send(zab.ackldRecv, { type: "COMMITLD", zxid: this.#committedZxid() });
    }
    this.#server.traceStep("CountSynced", id, link.learner.id);
  }

  #establish(): void {
    const { zab } = this.#server;
    zab.lastCommitted = zab.history.length;
    zab.zabState = "BROADCAST";
    this.#server.applyCommitted();
    this.#broadcast = new Broadcast(this.#server, this);
    // From now on the limit is syncLimit instead of initLimit, so earlier silence must not count against it.
    for (const link of this.#followers.values()) link.silentTicks = 0;
    this.#server.note(`leads in epoch ${zab.currentEpoch}, ${zab.history.length} transactions`);
    this.#server.count("election");
    this.#server.service.start();
  }

  #committedZxid(): number {
    const { log } = this.#server.zab.currentHistory;
    return lastZxid({ log, length: this.#server.zab.lastCommitted });
  }

  // ---- broadcast

  /** Sends committed transactions to the learners. Learners that waited for this moment get the history. */
  onCommitted(transactions: readonly HistoryEntry[]): void {
    const { zab } = this.#server;
    this.send(zab.ackldRecv, { type: "COMMIT", transactions });
    for (const link of this.#observers.values()) link.toLearner.send({ type: "INFORM", transactions });
    this.#server.applyCommitted();
    this.#broadcast?.answerSyncs();
    if (this.hasJoiningLearner && zab.lastCommitted >= zab.history.length) this.#admitJoining();
  }

  /** Processes the deferred messages of joining learners, and then the requests that waited for them. */
  #admitJoining(): void {
    for (const link of this.#joining) {
      this.#joining.delete(link);
      for (const message of link.deferred.splice(0)) if (link.leaderOpen) this.#process(link, message);
    }
    this.#broadcast?.writeWaiting();
  }

  /** Sends a message to the connected learners among the recipients. */
  send(recipients: ReadonlyMap<ServerId, { readonly connected: boolean }>, message: ZabMessage): void {
    for (const [learner, { connected }] of recipients) {
      // The tables include the leader itself. It has no link in `#followers`, so it is skipped.
      if (connected) this.#followers.get(learner)?.toLearner.send(message);
    }
  }

  // ---- learners

  #removeLearner(link: LearnerLink, reason: string): void {
    if (this.#observers.get(link.learner.id) === link) this.#removeObserver(link);
    else this.#removeFollower(link, reason);
  }

  /** Closes a follower's connection. It does nothing if a newer connection has replaced this one. */
  #removeFollower(link: LearnerLink, reason: string): void {
    const { zab, id } = this.#server;
    const learner = link.learner.id;
    if (this.#followers.get(learner) !== link) return;
    link.closeByLeader();
    this.#followers.delete(learner);
    this.#joining.delete(link);
    // The entries stay: what the follower has acknowledged remains true, and still counts for these quorums.
    for (const table of [zab.cepochRecv, zab.ackeRecv, zab.ackldRecv]) {
      const entry = table.get(learner);
      if (entry !== undefined) entry.connected = false;
    }
    this.#server.note(`loses ${link.learner.name}: ${reason}`);
    this.#server.traceStep("disconnects", id, learner);
    // New requests may have been waiting only for this follower to join.
    if (this.#joining.size === 0) this.#broadcast?.writeWaiting();
  }

  #removeObserver(link: LearnerLink): void {
    link.closeByLeader();
    this.#observers.delete(link.learner.id);
  }

  #observe(link: LearnerLink, history: HistoryPrefix): void {
    const { zab } = this.#server;
    const committed: HistoryPrefix = { log: zab.history, length: zab.lastCommitted };
    const sync = this.#planSynchronization(committed, history);
    link.toLearner.send({ type: "OBSERVED", epoch: zab.currentEpoch, history: committed, sync });
  }

  /** The number of servers that have the leader's history and are connected, including the leader. */
  #synchronizedCount(): number {
    let count = 0;
    for (const { connected } of this.#server.zab.ackldRecv.values()) if (connected) count++;
    return count;
  }
}
