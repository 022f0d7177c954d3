import type { MessageEvent } from "../../model/index.ts";
import type { ZabZxid } from "../../model/zab/index.ts";
import { type Deviation, Impossible, type WrongMessage } from "./deviation.ts";
import { Discoveries } from "./discoveries.ts";
import { endOf, type LearnerConnection, linksOf } from "./links.ts";
import { ModelServers } from "./model-servers.ts";
import { RecordedMoments } from "./recorded-moments.ts";
import { SaidHistories } from "./said-histories.ts";
import { refuseWrongSync } from "./synchronization.ts";
import { UnheardEpochs } from "./unheard-epochs.ts";
import { later, same, zxidOf } from "./zxids.ts";

export interface WalkResult {
  readonly steps: number;
  readonly deviation: Deviation | undefined;
  /** Tolerated steps outside the protocol's abstraction, by name, with their counts. */
  readonly tolerated: ReadonlyMap<string, number>;
}

/** The number of committed transactions that the model's histories keep. */
const rememberedMax = 64;

/**
 * Runs the Zab model alongside the recorded messages of real servers. For each message that a real server sends, enabled
 * steps must make the model's server send it, too. Each history must end where the model's does.
 *
 * A server's steps are taken as late as possible: when it sends a message that requires the step. Unobserved actions, such
 * as logging proposals just before a connection closed, are inferred from the history that the server reports next. Each end
 * of a connection fails separately (model/zab/one-sided.ts). `events` are sorted by time.
 */
export function walk(events: readonly MessageEvent[], voters: number): WalkResult {
  return new Walker(events, voters).run();
}

/** Messages whose zxid is an epoch alone. */
const namesEpoch: ReadonlySet<MessageEvent["type"]> = new Set(["FOLLOWERINFO", "LEADERINFO", "NEWLEADER"]);

class Walker {
  readonly #events: readonly MessageEvent[];
  readonly #links: ReadonlyMap<string, LearnerConnection>;
  readonly #record: RecordedMoments;
  readonly #said: SaidHistories;
  readonly #servers: ModelServers;
  readonly #quorum: number;
  /** Learners that are connected, by leader. */
  readonly #open = new Map<string, LearnerConnection>();
  /** The last connection of each learner. */
  readonly #latest = new Map<number, LearnerConnection>();
  readonly #tolerated = new Map<string, number>();
  /** The last transaction that each leader has told a learner to commit. */
  readonly #toldToCommit = new Map<number, ZabZxid>();
  /** By server: the position of the last message that it sent to its leader or a learner. */
  readonly #lastSent = new Map<number, number>();
  readonly #unheard = new UnheardEpochs();
  readonly #discoveries: Discoveries;
  #at = 0;

  constructor(events: readonly MessageEvent[], voters: number) {
    this.#events = events;
    this.#links = linksOf(events);
    this.#record = new RecordedMoments(events, this.#links);
    this.#said = new SaidHistories(events, voters);
    this.#servers = new ModelServers(voters);
    this.#quorum = Math.floor(voters / 2) + 1;
    this.#discoveries = new Discoveries(this.#links, this.#quorum);
  }

  run(): WalkResult {
    let deviation: Deviation | undefined;
    for (const [at, event] of this.#events.entries()) {
      this.#at = at;
      try {
        this.#follow(event);
      } catch (error) {
        if (!(error instanceof Impossible)) throw error;
        deviation = { at, event, server: error.server, wrong: error.wrong };
        break;
      }
    }
    return { steps: this.#servers.steps, deviation, tolerated: this.#tolerated };
  }

  #follow(event: MessageEvent): void {
    if (event.port !== 2888) return;
    const link = this.#links.get(event.link);
    if (event.type === "LEADERINFO") this.#discoveries.told(event, this.#at);
    if (link === undefined) return;
    if (link.epoch === undefined) return this.#ignore(event, link);
    if (event.action === "close" || event.action === "cut") return this.#close(event.link, link);
    // A fault delays these messages, but they were sent. So the sender has a new epoch, or leads a quorum.
    if (event.action === "hold" && event.type === "LEADERINFO") return this.#newEpoch(link);
    if (event.action === "hold" && event.type === "UPTODATE") return this.#upToDate(link);
    if (event.action !== "pass") return;
    this.#lastSent.set(event.from, this.#at);
    const zxid = zxidOf(event.zxid ?? "0");
    if (namesEpoch.has(event.type) && zxid[1] !== 0) {
      throw new Impossible(event.from, { kind: "malformed-epoch", details: { type: event.type!, zxid } });
    }
    switch (event.type) {
      case "FOLLOWERINFO":
        return this.#connect(event.link, link, zxid[0]);
      case "LEADERINFO":
        return this.#newEpoch(link);
      case "ACKEPOCH":
        return this.#acknowledgeEpoch(link, zxid);
      case "NEWLEADER":
        return this.#newLeader(link, zxid[0]);
      case "UPTODATE":
        link.upToDate = true;
        return this.#upToDate(link);
      case "PROPOSAL":
        link.order.proposed(zxid);
        if (later(zxid, this.#endAt(link))) this.#reach(link.leader, zxid);
        return;
      case "ACK":
        return zxid[1] === 0 ? this.#acknowledgeLeader(link) : this.#acknowledge(link, zxid);
      case "COMMIT":
        this.#refuse(link.leader, link.order.committed(zxid));
        if (link.upToDate) this.#commit(link, zxid);
        this.#toldToCommit.set(link.leader, zxid);
        return;
      default:
    }
  }

  // Discovery

  /** A connection on which the leader never answers has no other effect. */
  #ignore({ type, action, zxid = "0" }: MessageEvent, { leader }: LearnerConnection): void {
    if (type !== "FOLLOWERINFO" || action !== "pass") return;
    this.#unheard.unanswered(leader, this.#servers.epochOf(leader), zxidOf(zxid)[0]);
  }

  /** The server now reports that it has accepted this epoch. It may have done so as a leader that nobody heard. */
  #names(s: number, accepted: number): void {
    const isExplained = this.#unheard.explains(s, accepted);
    if (!isExplained || accepted <= this.#servers.epochOf(s)) return;
    this.#tolerate("a leader lost its learners before it told them the new epoch");
    this.#servers.accepts(s, accepted);
  }

  #connect(name: string, link: LearnerConnection, accepted: number): void {
    const { leader: i, learner: j } = link;
    // A learner that reconnects has abandoned its previous connection, whether or not the leader has noticed.
    for (const [before, old] of this.#open) if (old.learner === j) this.#close(before, old);
    this.#leave(j);
    this.#names(j, accepted);
    if (!this.#leadsIn(i, link.epoch!)) {
      this.#leave(i);
      this.#names(i, link.epoch! - 1);
      this.#servers.ask(null);
      this.#servers.must(i, "UpdateLeader", i);
    }
    this.#servers.ask(this.#servers.id(i));
    this.#servers.must(j, "FollowLeader", j);
    this.#servers.must(j, "ConnectAndFollowerSendCEPOCH", i, j);
    this.#open.set(name, link);
    this.#latest.set(j, link);
    const known = this.#servers.state.acceptedEpoch[this.#servers.id(j)];
    if (known !== accepted) {
      const kind = accepted < known ? "accepted-epoch-forgotten" : "accepted-epoch-invented";
      throw new Impossible(j, { kind, details: { accepted, known } });
    }
  }

  /** True if a server already leads in this epoch, or has yet to choose an epoch. */
  #leadsIn(i: number, epoch: number): boolean {
    const id = this.#servers.id(i);
    if (this.#servers.state.role[id] !== "LEADING") return false;
    // Its first learner may have left and returned before a quorum formed.
    if (this.#servers.state.acceptedEpoch[id] === epoch) return true;
    return this.#servers.state.zabState[id] === "DISCOVERY" && this.#learnersOf(i).length > 0;
  }

  #newEpoch(link: LearnerConnection): void {
    const { leader: i, learner: j, epoch } = link;
    this.#deliver(i, j, "NEWEPOCH", "LeaderProcessCEPOCH", "CEPOCH");
    const proposed = this.#servers.state.acceptedEpoch[this.#servers.id(i)];
    if (proposed !== epoch) {
      throw new Impossible(i, { kind: "wrong-new-epoch", details: { epoch: epoch!, expected: proposed } });
    }
  }

  #acknowledgeEpoch(link: LearnerConnection, zxid: ZabZxid): void {
    const { leader: i, learner: j } = link;
    this.#servers.must(j, "FollowerProcessNEWEPOCH", j, i);
    const known = this.#servers.last(j);
    const isEpochAlone = this.#record.hasBegun(j, zxid, this.#at);
    if (!same(known, isEpochAlone ? this.#servers.lastBefore(j, zxid) : zxid)) {
      throw new Impossible(j, { kind: "history-changed", details: { zxid, known } });
    }
  }

  // Synchronization

  #newLeader(link: LearnerConnection, epoch: number): void {
    if (epoch !== link.epoch) {
      throw new Impossible(link.leader, {
        kind: "wrong-leader-epoch",
        details: { epoch, proposed: link.epoch! },
      });
    }
    if (link.sync.mode === undefined) {
      throw new Impossible(link.leader, {
        kind: "newleader-before-sync",
        details: { learner: link.learner },
      });
    }
    this.#reach(link.leader, this.#endAt(link));
    this.#synchronize(link);
  }

  /** The leader takes a learner's ACKEPOCH and sends its history. */
  #synchronize(link: LearnerConnection): void {
    const { leader: i, learner: j } = link;
    if (!this.#learnersOf(i).includes(link) || this.#servers.find(i, j, "NEWLEADER")) return;
    const last = this.#servers.last(j);
    this.#deliver(i, j, "NEWLEADER", "LeaderProcessACKEPOCH", "ACKEPOCH");
    refuseWrongSync(this.#servers, link, last);
  }

  /** The first ACK of the new epoch follows NEWLEADER, the second UPTODATE. */
  #acknowledgeLeader(link: LearnerConnection): void {
    const { leader: i, learner: j } = link;
    if (!link.acknowledged) {
      link.acknowledged = true;
      this.#servers.must(j, "FollowerProcessNEWLEADER", j, i);
      // Positions are relative to the remembered part of the leader's history. COMMITLD says what is committed.
      this.#servers.commits(j, { index: 0, zxid: [0, 0] });
      return;
    }
    this.#servers.process(j, i, () => this.#servers.state.zabState[this.#servers.id(j)] === "BROADCAST");
    if (this.#servers.state.zabState[this.#servers.id(j)] !== "BROADCAST") {
      throw new Impossible(j, { kind: "ack-before-uptodate", details: {} });
    }
  }

  #upToDate({ leader: i, learner: j }: LearnerConnection): void {
    this.#deliver(i, j, "COMMITLD", "LeaderProcessACKLD", "ACKLD");
  }

  // Broadcast

  /** The leader's history grows to this zxid. Learners whose synchronization ended before a request get the history before it. */
  #reach(i: number, zxid: ZabZxid): void {
    // A learner that has not acknowledged NEWLEADER yet gets proposals before any learner gets UPTODATE.
    if (later(zxid, this.#servers.last(i)) && zxid[0] === this.#servers.epochOf(i)) this.#serveUntold(i);
    while (later(zxid, this.#servers.last(i))) {
      if (zxid[0] !== this.#servers.epochOf(i)) {
        throw new Impossible(i, {
          kind: "sync-keeps-transactions",
          details: { case: "names-unknown", zxid, last: this.#servers.last(i) },
        });
      }
      for (const link of this.#learnersOf(i)) {
        if (this.#waitsFor(link) && same(this.#endAt(link), this.#servers.last(i))) this.#synchronize(link);
      }
      this.#servers.must(i, "LeaderProcessRequest", i);
      this.#servers.must(i, "LeaderBroadcastPROPOSE", i);
    }
  }

  /** Where the leader's history ended when it began to synchronize a learner. */
  #endAt(link: LearnerConnection): ZabZxid {
    return this.#servers.lastBefore(link.leader, endOf(link));
  }

  /** True if the learner's ACKEPOCH is in flight and is answered later in the record. */
  #waitsFor({ leader, learner, sync }: LearnerConnection): boolean {
    return sync.mode !== undefined && this.#servers.find(learner, leader, "ACKEPOCH");
  }

  #refuse(server: number, wrong: WrongMessage | undefined): void {
    if (wrong !== undefined) throw new Impossible(server, wrong);
  }

  #acknowledge({ leader: i, learner: j, order, acknowledged }: LearnerConnection, zxid: ZabZxid): void {
    if (!acknowledged) throw new Impossible(j, { kind: "ack-before-newleader", details: { zxid } });
    this.#refuse(j, order.acknowledged(zxid));
    this.#servers.process(j, i, () => !later(zxid, this.#servers.last(j)));
    if (later(zxid, this.#servers.last(j))) {
      throw new Impossible(j, {
        kind: "ack-out-of-order",
        details: { case: "acknowledges-unknown", zxid, last: this.#servers.last(j) },
      });
    }
  }

  #commit({ leader: i }: LearnerConnection, zxid: ZabZxid): void {
    const committed = (): ZabZxid => this.#servers.state.lastCommitted[this.#servers.id(i)].zxid;
    for (const { learner } of this.#learnersOf(i)) {
      while (later(zxid, committed()) && this.#servers.takes("LeaderProcessACK", i, learner, 1));
    }
    if (later(zxid, committed())) this.#commitSynchronized(i, zxid);
    if (later(zxid, committed())) {
      throw new Impossible(i, { kind: "commit-without-quorum", details: { zxid } });
    }
    if (this.#servers.state.lastCommitted[this.#servers.id(i)].index > rememberedMax) this.#servers.forget(i);
  }

  /**
   * A learner that returns within the leader's term gets uncommitted transactions with its synchronization. In Zab.tla its
   * acknowledgement covers them, but the leader commits in answer to an ACK of each proposal only. A real learner
   * acknowledges each of them later, too.
   */
  #commitSynchronized(i: number, zxid: ZabZxid): void {
    const id = this.#servers.id(i);
    const history = this.#servers.state.history[id];
    const { index } = this.#servers.state.lastCommitted[id];
    const end = history.findIndex((transaction) => same(transaction.zxid, zxid)) + 1;
    if (history.slice(index, end).some(({ ackSid }) => ackSid.size < this.#quorum)) return;
    const acknowledged = this.#learnersOf(i).filter(({ order }) => !order.isOpen(zxid));
    if (acknowledged.length + 1 < this.#quorum) return;
    this.#tolerate("a leader commits what a learner acknowledged with its synchronization");
    this.#servers.commits(i, { index: end, zxid });
  }

  // Failures

  #close(name: string, link: LearnerConnection): void {
    if (!this.#open.delete(name)) return;
    const { leader: i, learner: j } = link;
    // It may have accepted the epoch without getting to report it.
    if (this.#record.hasAccepted(j, link.epoch!, this.#at))
      this.#servers.takes("FollowerProcessNEWEPOCH", j, i);
    const before = this.#servers.currentEpochOf(j);
    this.#settle(j);
    if (!link.acknowledged) this.#settleEpoch(j, [before, link.epoch!]);
    while (this.#servers.takes("LeaderProcessACK", i, j, 1));
    // A leader takes time to notice that it has lost its quorum. Until then it serves its remaining learners, and then logs
    // requests that it sends to nobody.
    const left = this.#learnersOf(i).length;
    // An acknowledgement of NEWLEADER counts even if its sender leaves before UPTODATE (`Leader.waitForNewLeaderAck`).
    if (this.#record.continues(i, this.#servers.epochOf(i), this.#at) || left + 1 >= this.#quorum)
      this.#servers.takes("LeaderProcessACKLD", i, j);
    else {
      this.#serveUntold(i);
      if (left === 0) this.#settle(i);
      if (left === 0 && this.#servers.find(j, i, "ACKEPOCH")) this.#settleEpoch(i, [link.epoch!]);
    }
    this.#servers.takes("LeaderTimeout", i, j);
    this.#servers.takes("FollowerTimeout", j);
  }

  /** The server starts looking for a leader again, unless it is already looking. */
  #leave(s: number): void {
    if (this.#servers.state.role[this.#servers.id(s)] === "LOOKING") return;
    this.#settle(s);
    this.#servers.must(s, "Restart", s);
  }

  /** A leader may have started serving before it could notify its learners. */
  #serveUntold(i: number): void {
    for (const learner of this.#servers.numbers) this.#servers.takes("LeaderProcessACKLD", i, learner);
  }

  /** Before a server leaves, infers what it last logged from the history that it reports next. */
  #settle(s: number): void {
    // Its vote may appear before the end of the connection that it has abandoned.
    const named = this.#said.next(s, (this.#lastSent.get(s) ?? -1) + 1);
    if (named === undefined) return;
    const id = this.#servers.id(s);
    const connected = this.#servers.state.connectInfo[id];
    const leader = connected === null ? undefined : this.#servers.numberOf(connected);
    if (leader !== undefined && same(named, [this.#servers.epochOf(leader), 0])) {
      // It has its leader's snapshot.
      this.#servers.process(s, leader, () => !this.#servers.find(leader, s, "NEWLEADER"));
    }
    const said = this.#servers.lastBefore(s, named);
    if (same(said, this.#servers.last(s))) return;
    if (this.#servers.state.role[id] === "FOLLOWING") {
      if (leader !== undefined) this.#servers.process(s, leader, () => !later(said, this.#servers.last(s)));
      if (later(this.#servers.last(s), said)) this.#loseOpen(s, said);
    } else if (later(said, this.#servers.last(s))) {
      this.#serveUntold(s);
      while (
        said[0] === this.#servers.epochOf(s) &&
        later(said, this.#servers.last(s)) &&
        this.#servers.takes("LeaderProcessRequest", s)
      );
    } else this.#loseTail(s, said);
  }

  /** No message shows whether a server wrote the new epoch before a synchronization broke off. Its next vote does. */
  #settleEpoch(s: number, possible: readonly number[]): void {
    const said = this.#said.nextEpoch(s, (this.#lastSent.get(s) ?? -1) + 1);
    if (said !== undefined && possible.includes(said)) this.#servers.writesEpoch(s, said);
  }

  /**
   * The model's follower takes the leader's whole history with NEWLEADER. A real follower has logged only the committed part
   * when it acknowledges NEWLEADER, and each open proposal when it acknowledges that proposal. The rest can be lost with the
   * connection.
   */
  #loseOpen(s: number, said: ZabZxid): void {
    const { sync, order, acknowledged } = this.#latest.get(s)!;
    const lost = this.#servers.state.history[this.#servers.id(s)].filter(({ zxid }) => later(zxid, said));
    const wereOpen = lost.every(({ zxid }) => later(zxid, sync.committed) && order.isOpen(zxid));
    if (acknowledged && !wereOpen) return;
    this.#tolerate("a learner had not logged all of its synchronization when it lost its leader");
    this.#servers.cut(s, said);
  }

  /**
   * A leader proposes before it logs. Proposals that it has not logged are lost when it stops. It sends no COMMIT before a
   * quorum has logged the transaction; the model's leader may have committed earlier, because it logs as it proposes.
   */
  #loseTail(s: number, said: ZabZxid): void {
    const id = this.#servers.id(s);
    const history = this.#servers.state.history[id];
    const told = this.#toldToCommit.get(s) ?? [0, 0];
    const kept = history.filter(({ zxid }) => !later(zxid, said));
    const lost = history.slice(kept.length);
    const committed = lost.find(
      ({ zxid, ackSid }) => !later(zxid, told) && ackSid.without(id).size < this.#quorum,
    );
    if (committed !== undefined) {
      throw new Impossible(s, {
        kind: "history-changed",
        details: { case: "lost-commit", zxid: committed.zxid },
      });
    }
    this.#tolerate("a leader had not logged its last proposals when it ended");
    this.#servers.cut(s, said);
  }

  /** The leader processes its learners' messages until it has sent `wanted` to this one. */
  #deliver(i: number, j: number, wanted: string, action: string, waiting: string): void {
    const sent = (): boolean => this.#servers.find(i, j, wanted);
    // `StateSummary.isMoreRecentThan`: a later zxid counts for nothing in an older epoch.
    const isAhead = (learner: number): number =>
      Number(
        this.#servers.currentEpochOf(learner) >= this.#servers.currentEpochOf(i) &&
          later(this.#servers.last(learner), this.#servers.last(i)),
      );
    const learners = [j, ...this.#learnersOf(i).map((link) => link.learner)];
    // Learners that are ahead come last: their history is truncated once a quorum has formed.
    for (const learner of learners.toSorted((one, other) => isAhead(one) - isAhead(other))) {
      // A leader does not start with such a learner in its quorum (`Leader.waitForEpochAck`).
      if (
        waiting === "ACKEPOCH" &&
        isAhead(learner) &&
        this.#servers.state.zabState[this.#servers.id(i)] === "DISCOVERY"
      )
        break;
      if (sent()) return;
      // Earlier acknowledgements precede it in the channel.
      while (this.#servers.find(learner, i, waiting) && !sent()) {
        if (
          !this.#servers.takes(action, i, learner) &&
          !this.#servers.takes("LeaderProcessACK", i, learner, 1)
        )
          break;
      }
    }
    if (!sent())
      throw new Impossible(i, { kind: "phase-without-quorum", details: { type: wanted, learner: j } });
  }

  #tolerate(name: string): void {
    this.#tolerated.set(name, (this.#tolerated.get(name) ?? 0) + 1);
  }

  #learnersOf(i: number): readonly LearnerConnection[] {
    return [...this.#open.values()].filter(({ leader }) => leader === i);
  }
}
