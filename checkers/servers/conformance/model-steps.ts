import type { Server } from "../../../model/index.ts";
import {
  type Log,
  type ToLeader,
  type ZabExecution,
  type ZabZxid,
  candidateOf,
  isLater,
  isMoreRecent,
  isSameZxid,
  lastZxid,
  offeredLog,
} from "../../../model/zab/index.ts";
import type { DiskReport, Hindsight, RecordedTerm } from "./hindsight.ts";
import type { LearnerConnection } from "./links.ts";
import { lengthUpTo, zeroZxid } from "./zxids.ts";
import { DeviationError } from "./deviation.ts";

/*
 * The steps of followers and leaders in the model of ZAB. `model.take` takes a step if it is enabled, and
 * returns whether it was. So a call whose result is ignored means "take this step if it is still due".
 */

/** The model's name for a server of the record, where they count from 1. */
export function serverAt(model: ZabExecution, number: number): Server {
  return model.servers[number - 1]!;
}

/**
 * The server logs the proposals up to this zxid, and delivers what it can. It may be a leader, which follows
 * itself.
 */
export function logUpTo(model: ZabExecution, server: Server, zxid: ZabZxid): void {
  // The loop reads the queue as it was at the start. Each step consumes one message, so `message` is always
  // the one that the server handles next.
  for (const message of model.state.toFollower[server]) {
    if (message.type === "PROPOSE" && !isLater(message.transaction.zxid, zxid)) {
      model.take("AcceptProposal", server);
    } else if (model.take("StartServing", server)) {
      checkInvariants(model, server);
    } else if (!model.take("Deliver", server)) {
      // The message is a later proposal or a part of the handshake. It holds up the rest of the queue.
      return;
    }
  }
}

/**
 * Throws DeviationError if an invariant is false for this server. While a server serves, what it has
 * delivered only grows. So it is enough to check it when it begins to serve and when it stops.
 */
export function checkInvariants(model: ZabExecution, server: Server): void {
  const invariant = model.brokenInvariant(server);
  if (invariant === undefined) return;
  throw new DeviationError(model.servers.indexOf(server) + 1, {
    kind: "invariant-broken",
    details: { invariant },
  });
}

/**
 * The follower takes the steps that it had no time to report, and leaves its leader. `at` is the position
 * of the current event.
 */
export function leaveLeader(
  model: ZabExecution,
  hindsight: Hindsight,
  link: LearnerConnection,
  at: number,
): void {
  const follower = serverAt(model, link.learner);
  const hasAcceptedEpoch = link.epoch !== undefined && hindsight.acceptedMax(link.learner, at) >= link.epoch;
  if (hasAcceptedEpoch) model.take("AcceptEpoch", follower);
  // Its last acknowledgements may still be under way.
  if (link.sync.isAcknowledged) model.take("AcceptHistory", follower);
  logUpTo(model, follower, link.finalAck);

  // Its next vote or ACKEPOCH may show that it wrote more than it acknowledged.
  const disk = link.sync.begin === undefined ? undefined : hindsight.diskAfter(link.learner, link.sync.begin);
  if (disk !== undefined) catchUpWithDisk(model, link, disk);

  link.loggedAtEnd = lastZxid(model.state.log[follower]);
  checkInvariants(model, follower);
  // `LoseLeader` needs a leader that has closed its end. Otherwise the follower leaves by a crash.
  if (!model.take("LoseLeader", follower)) model.take("Crash", follower);
}

/** The model's follower writes what the real one had on its disk after it left this link. */
function catchUpWithDisk(model: ZabExecution, link: LearnerConnection, disk: DiskReport): void {
  const follower = serverAt(model, link.learner);
  const hasNewEpoch = disk.currentEpoch === link.epoch && model.state.currentEpoch[follower] !== link.epoch;
  const hasChangedLog = !isSameZxid(disk.zxid, link.sync.peerLastZxid);
  if (hasNewEpoch) {
    // The real follower has completed the synchronization, although the record has no ACK of NEWLEADER.
    model.take("AcceptHistory", follower);
  } else if (hasChangedLog) {
    // It has written a part of its leader's history. The step is enabled only while NEWLEADER is waiting.
    const writtenLength = lengthUpTo(offeredLog(model.state, follower), disk.zxid);
    model.take("CrashInSync", follower, writtenLength);
  }
  logUpTo(model, follower, disk.zxid);
}

/**
 * The most proposals that are inferred at once. ZooKeeper accepts 1,000 open requests by default. Without a
 * limit, one wrong zxid would make the model take billions of steps.
 */
const unseenProposalsMax = 20_000;

/**
 * One term of a leader in the model. It counts a follower's message only after the record has shown it. Its
 * methods take the steps that are possible; the caller compares the result with the record.
 *
 * The record does not show what a leader does internally, so this class infers those steps when a message
 * needs them. A term goes through these phases:
 *
 *     awaits    methods                  result
 *     CEPOCH    accept, countEpochs      the leader has chosen its epoch
 *     ACK-E     countPromises            it has its initial history
 *     ACK-LD    serve                    it may propose
 *     ACK       propose, commit          transactions are committed, until `endTerm` ends the term
 */
export class ModelLeader {
  /** What the whole record says about this term. Set when a follower connects that the leader will answer. */
  recordedTerm: RecordedTerm | undefined;
  /** The leader's disk after the term, if a later message reveals it. */
  disk: DiskReport | undefined;
  readonly #model: ZabExecution;
  readonly #server: Server;
  /** By follower: the connections that the leader has not closed. */
  readonly #links = new Map<Server, LearnerConnection>();

  constructor(model: ZabExecution, server: number) {
    this.#model = model;
    this.#server = serverAt(model, server);
  }

  /** The phase of the term, as the type of message of which the leader needs a quorum next. */
  get awaits(): ToLeader["type"] | undefined {
    return this.#model.state.term[this.#server]?.awaits;
  }

  get epoch(): number {
    return this.#model.state.acceptedEpoch[this.#server];
  }

  get firstCounter(): number {
    return this.#model.firstCounter;
  }

  /** Its initial history and all its proposals; undefined until a quorum has sent ACK-E. */
  get history(): Log | undefined {
    const term = this.#model.state.term[this.#server];
    if (term?.awaits === "ACK") return term.committed.concat(term.open.map(({ transaction }) => transaction));
    return term?.awaits === "ACK-LD" ? term.initial : undefined;
  }

  has(link: LearnerConnection): boolean {
    return this.#links.get(serverAt(this.#model, link.learner)) === link;
  }

  /**
   * A follower connects. What it sent on its previous connection still counts, as far as the leader will need
   * it. Returns false if the model does not let it follow.
   */
  accept(link: LearnerConnection): boolean {
    const follower = serverAt(this.#model, link.learner);
    const previous = this.#links.get(follower);
    if (previous !== undefined) {
      // If the follower has accepted this term's epoch already, the leader chose it before this connection.
      if (link.epoch !== undefined && link.acceptedEpoch >= link.epoch) this.countEpochs(link.epoch);
      // `LoseFollower` discards the ACKs that still wait on the old connection. The real leader may have
      // committed with them, so they are counted first, including those that come later in the record.
      previous.lastAck = previous.finalAck;
      this.#countAcks(follower, this.recordedTerm?.lastCommitted ?? zeroZxid);
      this.#model.take("LoseFollower", this.#server, follower);
    }
    this.#links.set(follower, link);
    return this.#model.take("Follow", follower, this.#server);
  }

  /** The followers whose CEPOCH waits and names a lower epoch than this one, the highest first. */
  followersBelow(epoch: number): readonly Server[] {
    const greetings: { follower: Server; acceptedEpoch: number }[] = [];
    for (const follower of this.#links.keys()) {
      const message = this.#nextFrom(follower);
      if (message?.type !== "CEPOCH" || message.epoch >= epoch) continue;
      greetings.push({ follower, acceptedEpoch: message.epoch });
    }
    return greetings.sort((a, b) => b.acceptedEpoch - a.acceptedEpoch).map(({ follower }) => follower);
  }

  /**
   * Counts the waiting CEPOCH messages. A leader chooses the highest epoch in its quorum, plus one. No
   * message shows who was in that quorum, so the followers that lead to `chosen` come first. For example,
   * with greetings of 5, 3 and 2 and the chosen epoch 4, the order is 3, 2, 5. Counting a follower again does
   * nothing.
   */
  countEpochs(chosen: number): void {
    for (const follower of [...this.followersBelow(chosen), ...this.#links.keys()])
      this.#model.take("CountEpoch", this.#server, follower);
  }

  /** Gives up the epoch that it has just chosen, and chooses the next one with the same followers. */
  skipEpoch(): void {
    this.#model.take("Crash", this.#server);
    for (const follower of this.#links.keys()) {
      if (this.#model.state.leader[follower] !== this.#server) continue;
      this.#model.take("LoseLeader", follower);
      this.#model.take("Follow", follower, this.#server);
    }
    this.countEpochs(this.epoch + 1);
  }

  /**
   * Counts the ACK-E messages that the record has shown. A real leader never takes a follower's history, so a
   * follower that is ahead counts only after the others have formed a quorum (`Leader.waitForEpochAck`).
   */
  countPromises(): void {
    const ownLog = candidateOf(this.#model.state, this.#server);
    const followersAhead: Server[] = [];
    for (const [follower, link] of this.#links) {
      const message = this.#nextFrom(follower);
      if (message?.type !== "ACK-E" || !link.seen.ackEpoch) continue;

      if (message.promise !== null && isMoreRecent(message.promise, ownLog)) followersAhead.push(follower);
      else this.#model.take("CountPromise", this.#server, follower);
    }

    const lacksQuorum = this.awaits === "ACK-E";
    if (lacksQuorum) return;
    for (const follower of followersAhead) this.#model.take("CountPromise", this.#server, follower);
  }

  /** The leader writes its own epoch, and serves if a quorum has done so. True if it serves. */
  serve(): boolean {
    if (this.#isServing()) return true;

    this.#model.take("AcceptHistory", this.#server);
    this.#model.take("CountSynced", this.#server, this.#server);
    // With `zeroZxid`, this logs nothing new. It only lets the leader's own server handle its other messages.
    logUpTo(this.#model, this.#server, zeroZxid);
    return this.#isServing();
  }

  #isServing(): boolean {
    return this.#model.state.delivered[this.#server] !== null;
  }

  /** Proposes up to this zxid of its epoch. False if it cannot. A zxid of an earlier epoch needs no step. */
  propose([epoch, counter]: ZabZxid): boolean {
    if (epoch !== this.epoch || counter === 0) return epoch <= this.epoch;
    if (!this.serve()) return false;
    const missing = counter - this.#counters().proposed;
    if (counter < this.firstCounter || missing > unseenProposalsMax) return false;
    for (let count = 0; count < missing; count++) this.#model.take("Propose", this.#server);
    return this.#counters().proposed >= counter;
  }

  /** Commits up to this zxid of its epoch. False if no quorum has acknowledged it. */
  commit(zxid: ZabZxid): boolean {
    const [epoch, counter] = zxid;
    const isCommitted = (): boolean => epoch < this.epoch || this.#counters().committed >= counter;
    if (isCommitted()) return true;
    for (const follower of this.#links.keys()) this.#countAcks(follower, zxid);
    // The leader's own ACK counts towards the quorum, so normally it logs the transaction now. The exception:
    // its followers were a quorum without it, and its disk shows that it died before it logged the
    // transaction.
    const mayHaveLogged = this.disk === undefined || !isLater(zxid, this.disk.zxid);
    if (!isCommitted() || mayHaveLogged) this.#logAndCount(zxid);
    return isCommitted();
  }

  /** Takes the steps that the real leader took without a message to show them, and ends the term. */
  endTerm(): void {
    const proposed = this.recordedTerm?.lastProposed ?? zeroZxid;
    const loggedZxid = this.disk?.zxid ?? proposed;
    // It has proposed all that the record shows. If its disk has this epoch, it got as far as writing that.
    this.propose(proposed);
    if (this.disk?.currentEpoch === this.epoch) this.serve();
    for (const [follower, link] of this.#links) this.#countAcks(follower, link.lastAck);
    // Its disk may have further proposals, which no message shows.
    if (this.propose(loggedZxid)) this.#logAndCount(loggedZxid);

    for (const link of this.#links.values()) link.committedAtEnd = [this.epoch, this.#counters().committed];
    checkInvariants(this.#model, this.#server);
    this.#model.take("Crash", this.#server);
  }

  /** The leader logs its proposals up to this zxid, and counts its own acknowledgements. */
  #logAndCount(zxid: ZabZxid): void {
    logUpTo(this.#model, this.#server, zxid);
    let hasCounted = true;
    while (hasCounted) hasCounted = this.#model.take("CountAck", this.#server, this.#server);
    // That may have committed something, which it now delivers.
    logUpTo(this.#model, this.#server, zxid);
  }

  /** Counts a follower's waiting ACKs up to a zxid, but none beyond the last that the record has shown. */
  #countAcks(follower: Server, upTo: ZabZxid): void {
    const { lastAck } = this.#links.get(follower)!;
    for (const message of this.#model.state.toLeader[this.#server][follower]) {
      if (message.type !== "ACK" || isLater(message.zxid, upTo) || isLater(message.zxid, lastAck)) return;
      this.#model.take("CountAck", this.#server, follower);
    }
  }

  /** The counters of the last transactions of its own epoch. Without any, they precede the first. */
  #counters(): { readonly committed: number; readonly proposed: number } {
    const term = this.#model.state.term[this.#server];
    const none = this.firstCounter - 1;
    if (term?.awaits !== "ACK") return { committed: none, proposed: none };
    const [epoch, counter] = lastZxid(term.committed);
    const committed = epoch === this.epoch ? counter : none;
    return { committed, proposed: committed + term.open.length };
  }

  #nextFrom(follower: Server): ToLeader | undefined {
    return this.#model.state.toLeader[this.#server][follower][0];
  }
}
