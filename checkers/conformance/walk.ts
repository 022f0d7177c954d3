import type { MessageEvent, Server } from "../../model/index.ts";
import {
  isLater,
  isSameZxid,
  lastZxid,
  ZabExecution,
  type StepName,
  type ZabZxid,
} from "../../model/zab/index.ts";
import { ProposalContents } from "./contents.ts";
import { type Deviation, DeviationError, quorumPort, type WrongMessage } from "./deviation.ts";
import { Discoveries } from "./discoveries.ts";
import { Hindsight } from "./hindsight.ts";
import { lastSyncedZxid, type LearnerConnection, collectLinks } from "./links.ts";
import { checkInvariants, leaveLeader, logUpTo, serverAt } from "./model-follower.ts";
import { ModelLeader } from "./model-leader.ts";
import {
  checkLeaderTruncation,
  checkTruncation,
  checkSyncContents,
  checkSyncMode,
  checkSyncStart,
} from "./synchronization.ts";
import { epochPart, isEpochStart, parseZxid, zeroZxid } from "./zxids.ts";

export interface WalkOptions {
  /** The releases that the servers ran. Without any, the choice of DIFF, TRUNC or SNAP is not checked. */
  readonly releases?: readonly string[] | undefined;
  /** A seeded defect of the model. Records of right servers should then deviate. */
  readonly variant?: string;
}

export interface ConformanceWalk {
  /** How often the model took each step. */
  readonly taken: ReadonlyMap<StepName, number>;
  /** The number of messages that were compared with the model. */
  readonly checked: number;
  /** The number of choices of DIFF, TRUNC or SNAP that were compared with the model of ZooKeeper. */
  readonly syncModes: number;
  readonly deviation: Deviation | undefined;
}

/**
 * Runs the model of ZAB beside the recorded messages of real servers. For each message that a real server
 * sends, steps of the model must make its server send the same (Cirstea et al., "Validating Traces of
 * Distributed Programs Against TLA+ Specifications", SEFM 2024). Differs: there is no search. A step that
 * writes to a disk is taken as late as possible, and `Hindsight` says which steps a server took before it
 * died. `events` are sorted by time.
 */
export function walk(
  events: readonly MessageEvent[],
  voters: number,
  options: WalkOptions = {},
): ConformanceWalk {
  return new Walker(events, voters, options).run();
}

/** Messages whose zxid is an epoch alone. */
const epochMessages: ReadonlySet<MessageEvent["type"]> = new Set(["FOLLOWERINFO", "LEADERINFO", "NEWLEADER"]);

/** The epoch in the ACKEPOCH of a follower that had already accepted the leader's epoch. */
const noPromise = -1;

/**
 * Handles one message after the other. Each `on` method takes the model's steps that lead to its message, and
 * throws DeviationError if the model cannot send it. A *link* is one connection from a follower to a leader,
 * and a *term* is one attempt of a server to lead. A link carries these messages (the paper's names, which
 * the model uses, are in parentheses):
 *
 *                       follower                       leader
 *     discovery         FOLLOWERINFO (CEPOCH)   -->
 *                                               <--    LEADERINFO, with the new epoch
 *                       ACKEPOCH (ACK-E)        -->
 *     synchronization                           <--    DIFF, TRUNC or SNAP; transactions; NEWLEADER
 *                       ACK                     -->
 *                                               <--    UPTODATE
 *                       ACK                     -->
 *     broadcast                                 <--    PROPOSAL
 *                       ACK                     -->
 *                                               <--    COMMIT
 *
 * So a leader that `awaits` CEPOCH has not chosen its epoch yet. The methods that return a boolean for a
 * message say whether it was compared with the model.
 *
 * The two ends of a connection close separately, so a message can arrive after its sender or its receiver has
 * left. `#isFollowing` and `#leaderOf` say which ends are still open.
 */
class Walker {
  readonly #events: readonly MessageEvent[];
  readonly #releases: readonly string[];
  readonly #quorum: number;
  readonly #model: ZabExecution;
  readonly #links: ReadonlyMap<string, LearnerConnection>;
  readonly #observers: ReadonlyMap<string, LearnerConnection>;
  readonly #hindsight: Hindsight;
  readonly #discoveries: Discoveries;
  readonly #contents = new ProposalContents();
  /** By server: its term, while it leads. */
  readonly #leaders = new Map<number, ModelLeader>();
  /** By server: its connection to a leader, while it follows. */
  readonly #following = new Map<number, LearnerConnection>();
  /** By follower: the connection of its last synchronization. */
  readonly #lastSync = new Map<number, LearnerConnection>();
  /** The newest COMMIT of any leader. */
  #lastCommit: ZabZxid = zeroZxid;
  /** The position of the current event. */
  #position = 0;
  #syncModes = 0;

  constructor(events: readonly MessageEvent[], voters: number, { releases = [], variant }: WalkOptions) {
    const isVoter = (server: number): boolean => server >= 1 && server <= voters;
    this.#events = events;
    this.#releases = releases;
    this.#quorum = Math.floor(voters / 2) + 1;
    this.#model = new ZabExecution(voters, variant);
    this.#links = new Map(
      [...collectLinks(events)].filter(([, link]) => isVoter(link.leader) && isVoter(link.learner)),
    );
    this.#observers = collectLinks(events, "OBSERVERINFO");
    this.#hindsight = new Hindsight(events, this.#links, voters);
    this.#discoveries = new Discoveries(this.#links, this.#quorum);
  }

  run(): ConformanceWalk {
    let checked = 0;
    let deviation: Deviation | undefined;
    try {
      for (const [at, event] of this.#events.entries()) {
        this.#position = at;
        const isCompared = event.port === quorumPort && this.#check(event);
        if (isCompared && event.action === "pass") checked++;
      }
      for (const server of this.#model.servers) checkInvariants(this.#model, server);
    } catch (error) {
      if (!(error instanceof DeviationError)) throw error;
      deviation = {
        at: this.#position,
        event: this.#events[this.#position]!,
        server: error.server,
        wrong: error.wrong,
      };
    }
    return { taken: this.#model.taken, checked, syncModes: this.#syncModes, deviation };
  }

  /** True if the event was compared with the model. Throws DeviationError. */
  #check(event: MessageEvent): boolean {
    const { action, type, from, to } = event;
    if (type === "LEADERINFO") this.#discoveries.checkLeaderInfo(event, this.#position);
    const link = this.#links.get(event.link);
    if (link === undefined) return action === "pass" && this.#checkObserverMessage(event);
    if ((action === "close" || action === "cut") && this.#isFollowing(link)) this.#leave(link.learner);
    // A leader has its new epoch, even if a fault holds the message that says so.
    const showsStep = action === "pass" || (action === "hold" && type === "LEADERINFO");
    if (!showsStep) return false;

    const zxid = parseZxid(event.zxid ?? "0");
    if (epochMessages.has(type) && !isEpochStart(zxid))
      reject(from, { kind: "malformed-epoch", details: { type: type!, zxid } });
    if (type === "NEWLEADER" && link.sync.mode === undefined)
      reject(from, { kind: "newleader-before-sync", details: { learner: link.learner } });
    if (action === "pass" && !link.order.advance(type!))
      reject(from, { kind: "handshake-out-of-order", details: { type: type!, to } });
    return from === link.learner
      ? this.#checkFollowerMessage(event, link, zxid)
      : this.#checkLeaderMessage(event, link, zxid);
  }

  /** A message can arrive after its sender has left. Then only its receiver takes a step. */
  #checkFollowerMessage({ type, details }: MessageEvent, link: LearnerConnection, zxid: ZabZxid): boolean {
    if (type === "FOLLOWERINFO") this.#onFollowerInfo(link, epochPart(zxid));
    else if (type === "ACKEPOCH") this.#onAckEpoch(link, zxid, Number(details?.["epoch"]));
    else if (type === "ACK" && isEpochStart(zxid)) this.#onHandshakeAck(link, epochPart(zxid));
    else if (type === "ACK") this.#onProposalAck(link, zxid);
    else return false;
    return this.#isFollowing(link);
  }

  #checkLeaderMessage(event: MessageEvent, link: LearnerConnection, zxid: ZabZxid): boolean {
    const { type } = event;
    if (type === "PROPOSAL") link.order.proposed(zxid);
    if (type === "COMMIT") rejectIfWrong(link.leader, link.order.committed(zxid));
    if (type === "UPTODATE") link.upToDate = true;
    const leader = this.#leaderOf(link);
    // A COMMIT that arrives after its leader has left must not exceed what that leader had committed.
    if (type === "COMMIT" && link.committedAtEnd !== undefined && isLater(zxid, link.committedAtEnd))
      reject(link.leader, { kind: "commit-without-quorum", details: { zxid } });
    if (leader === undefined) return false;

    if (type === "LEADERINFO") this.#onLeaderInfo(leader, link, epochPart(zxid));
    else if (type === "DIFF" || type === "TRUNC" || type === "SNAP") this.#onSyncStart(leader, link, zxid);
    else if (type === "NEWLEADER") this.#onNewLeader(leader, link, epochPart(zxid));
    else if (type === "UPTODATE") this.#onUpToDate(leader, link);
    else if (type === "PROPOSAL") this.#onProposal(leader, link, event, zxid);
    else if (type === "COMMIT") this.#onCommit(leader, link, zxid);
    else return false;
    return true;
  }

  /** The model has no observers, but a leader chooses their synchronization as it does a follower's. */
  #checkObserverMessage({ type, link: name }: MessageEvent): boolean {
    const link = type === "NEWLEADER" ? this.#observers.get(name) : undefined;
    const leader = link && this.#leaders.get(link.leader);
    if (link === undefined || leader === undefined || leader.epoch !== link.epoch) return false;
    return leader.propose(lastSyncedZxid(link)) && this.#compareSyncMode(leader, link);
  }

  // Discovery

  #onFollowerInfo(link: LearnerConnection, accepted: number): void {
    if (this.#isStray(link)) return;
    const recorded = this.#hindsight.termOf(link);
    this.#leave(link.learner);
    const leader = this.#joinOrBeginTerm(link);
    if (recorded !== undefined) {
      leader.recorded = recorded;
      leader.disk = this.#hindsight.diskAfter(link.leader, recorded.begin);
    }

    if (!leader.accept(link)) rejectStep("Follow", link.learner, link.leader);
    this.#following.set(link.learner, link);
    const known = this.#model.state.acceptedEpoch[this.#followerOf(link)];
    if (known !== accepted) {
      const kind = accepted < known ? "accepted-epoch-forgotten" : "accepted-epoch-invented";
      reject(link.learner, { kind, details: { accepted, known } });
    }
    if (leader.recorded === undefined) this.#chooseUnsentEpoch(leader, link.leader);
  }

  /** A new term begins, unless the leader is still choosing its epoch, or has that of this connection. */
  #joinOrBeginTerm(link: LearnerConnection): ModelLeader {
    const current = this.#leaders.get(link.leader);
    if (current !== undefined && (current.awaits === "CEPOCH" || current.epoch === link.epoch))
      return current;
    this.#leave(link.leader);
    const leader = new ModelLeader(this.#model, link.leader);
    this.#leaders.set(link.leader, leader);
    return leader;
  }

  /**
   * True for a connection that has no effect: its handshake never completes, and both servers keep their
   * roles.
   */
  #isStray(link: LearnerConnection): boolean {
    if (link.epoch === undefined) return this.#keepsRole(link.leader) || this.#keepsRole(link.learner);
    const isOnlyGreeting = link.end === link.begin;
    return isOnlyGreeting && this.#keepsRole(link.leader) && this.#keepsRole(link.learner);
  }

  /** True if the record has later messages of the server's current term, or of its connection to a leader. */
  #keepsRole(server: number): boolean {
    const leader = this.#leaders.get(server);
    const termEnd = leader?.awaits === "CEPOCH" ? undefined : leader?.recorded?.end;
    const roleEnd = termEnd ?? this.#following.get(server)?.end;
    return roleEnd !== undefined && roleEnd > this.#position;
  }

  /** A leader writes its new epoch before it sends it, and its term can end in between. */
  #chooseUnsentEpoch(leader: ModelLeader, server: number): void {
    const epochMax = this.#hindsight.acceptedMax(server, this.#position);
    if (leader.epoch >= epochMax || leader.followersBelow(epochMax).length + 1 < this.#quorum) return;
    leader.countEpochs(epochMax);
    this.#leave(server);
  }

  #onLeaderInfo(leader: ModelLeader, link: LearnerConnection, epoch: number): void {
    const isFirst = leader.awaits === "CEPOCH";
    // An epoch that is right for its follower, but not above its own, shows that the leader has forgotten
    // that one.
    if (isFirst && link.accepted < epoch && epoch <= leader.epoch)
      reject(link.leader, {
        kind: "accepted-epoch-forgotten",
        details: { case: "accepted-epoch-proposed", epoch, known: leader.epoch },
      });
    leader.countEpochs(epoch);
    // A real leader also stays above the epoch of an observer (`Leader.getEpochToPropose`). The model gets
    // there by starting again.
    if (isFirst && this.#hasObserverWith(link.leader, epoch - 1))
      for (let skipped = leader.epoch; skipped < epoch; skipped++) leader.skipEpoch();
    if (leader.awaits === undefined || leader.awaits === "CEPOCH") rejectWithoutQuorum(link, "LEADERINFO");
    if (leader.epoch !== epoch)
      reject(link.leader, { kind: "wrong-new-epoch", details: { epoch, expected: leader.epoch } });
  }

  /** True if an observer has greeted this leader with an epoch that some voter has reached, too. */
  #hasObserverWith(leader: number, epoch: number): boolean {
    const observers = [...this.#observers.values()].filter(
      (link) => link.leader === leader && link.begin < this.#position,
    );
    const isReached = this.#model.servers.some((server) => this.#model.state.acceptedEpoch[server] >= epoch);
    return isReached && observers.some(({ accepted }) => accepted === epoch);
  }

  #onAckEpoch(link: LearnerConnection, zxid: ZabZxid, epoch: number): void {
    const leader = this.#leaderOf(link);
    link.requiredZxid = leader?.history?.at(-1)?.zxid ?? zeroZxid;
    if (this.#isFollowing(link)) this.#acceptEpoch(link, zxid, epoch);
    leader?.countPromises();
  }

  /**
   * The model's follower accepts the epoch. Its last zxid and current epoch must be those in the ACKEPOCH.
   */
  #acceptEpoch(link: LearnerConnection, zxid: ZabZxid, epoch: number): void {
    const { state } = this.#model;
    const follower = this.#followerOf(link);
    if (!this.#model.take("AcceptEpoch", follower) || state.leader[follower] === null)
      rejectStep("AcceptEpoch", link.learner);

    const known = lastZxid(state.log[follower]);
    const reportsEpochStart =
      isEpochStart(zxid) &&
      isLater(zxid, known) &&
      this.#hindsight.mayReportEpochStart(link.learner, zxid, this.#position);
    if (!reportsEpochStart && !isSameZxid(zxid, known)) {
      checkTruncation(this.#lastSync.get(link.learner), zxid, known);
      reject(link.learner, { kind: "history-changed", details: { zxid, known } });
    }

    const sent = state.toLeader[serverAt(this.#model, link.leader)][follower].at(-1);
    const expected = sent?.type === "ACK-E" ? (sent.promise?.currentEpoch ?? noPromise) : epoch;
    if (epoch !== expected)
      reject(link.learner, { kind: "wrong-current-epoch", details: { epoch, expected } });
  }

  // Synchronization

  /** DIFF, TRUNC and SNAP name a transaction that the leader has committed. */
  #onSyncStart(leader: ModelLeader, link: LearnerConnection, zxid: ZabZxid): void {
    if (leader.history === undefined) rejectWithoutQuorum(link, link.sync.mode!);
    if (!leader.propose(zxid)) rejectStep("Propose", link.leader);
    if (!leader.commit(zxid)) reject(link.leader, { kind: "commit-without-quorum", details: { zxid } });
    checkLeaderTruncation(this.#lastSync.get(link.leader), leader.history, link, this.#hindsight);
    rejectIfWrong(link.leader, checkSyncStart(leader.history, link));
    link.committedBeforeSync = this.#lastCommit;
    this.#lastSync.set(link.learner, link);
  }

  #onNewLeader(leader: ModelLeader, link: LearnerConnection, epoch: number): void {
    if (epoch !== leader.epoch)
      reject(link.leader, { kind: "wrong-leader-epoch", details: { epoch, proposed: leader.epoch } });
    rejectIfWrong(link.leader, checkSyncContents(leader.history!, link));
    this.#compareSyncMode(leader, link);
    link.lastProposal = lastSyncedZxid(link);
  }

  #compareSyncMode({ history, epoch }: ModelLeader, link: LearnerConnection): boolean {
    if (this.#releases.length === 0 || history === undefined) return false;
    rejectIfWrong(link.leader, checkSyncMode(this.#releases, history, epoch, link));
    this.#syncModes++;
    return true;
  }

  /** The first ACK without a counter answers NEWLEADER, the second UPTODATE. */
  #onHandshakeAck(link: LearnerConnection, epoch: number): void {
    const follower = this.#followerOf(link);
    if (epoch !== link.epoch)
      reject(link.learner, { kind: "wrong-current-epoch", details: { epoch, expected: link.epoch ?? 0 } });
    if (link.acknowledged) {
      if (!link.upToDate) reject(link.learner, { kind: "ack-before-uptodate", details: {} });
      return;
    }

    link.acknowledged = true;
    const isConnected = this.#leaderOf(link) !== undefined;
    if (this.#isFollowing(link)) {
      const isEarly = isConnected && link.lastProposal === undefined;
      if (isEarly || !this.#model.take("AcceptHistory", follower)) rejectStep("AcceptHistory", link.learner);
      // The real leader may have committed more than the model's when it began this synchronization.
      logUpTo(this.#model, follower, link.sync.committed);
    }
    if (isConnected) this.#model.take("CountSynced", serverAt(this.#model, link.leader), follower);
  }

  #onUpToDate(leader: ModelLeader, link: LearnerConnection): void {
    if (!link.acknowledged || !leader.serve()) rejectWithoutQuorum(link, "UPTODATE");
    if (this.#isFollowing(link)) logUpTo(this.#model, this.#followerOf(link), link.lastAck);
  }

  // Broadcast

  #onProposal(leader: ModelLeader, link: LearnerConnection, event: MessageEvent, zxid: ZabZxid): void {
    if (!leader.propose(zxid)) rejectStep("Propose", link.leader);
    const { lastProposal, learner, sync } = link;
    const isAfterNewLeader = lastProposal !== undefined;
    rejectIfWrong(link.leader, this.#contents.compare(event, isAfterNewLeader));
    // NEWLEADER checks the proposals before it. After a snapshot, a leader repeats some that the snapshot
    // contains.
    const isInSnapshot =
      sync.mode === "SNAP" && epochPart(zxid) === leader.epoch && !isLater(zxid, sync.zxid);
    if (lastProposal === undefined || isInSnapshot) return;

    if (!isLater(zxid, lastProposal) || epochPart(zxid) !== leader.epoch) rejectStep("Propose", link.leader);
    const [lastEpoch, lastCounter] = lastProposal;
    const next: ZabZxid = [leader.epoch, lastEpoch === leader.epoch ? lastCounter + 1 : 1];
    if (!isSameZxid(zxid, next))
      reject(link.leader, {
        kind: "sync-omits-transactions",
        details: { zxid: next, learner, mode: sync.mode! },
      });
    link.lastProposal = zxid;
  }

  #onProposalAck(link: LearnerConnection, zxid: ZabZxid): void {
    if (!link.acknowledged) reject(link.learner, { kind: "ack-before-newleader", details: { zxid } });
    rejectIfWrong(link.learner, link.order.acknowledged(zxid));
    link.lastAck = zxid;
    const follower = this.#followerOf(link);
    if (this.#isFollowing(link)) logUpTo(this.#model, follower, zxid);
    const last = link.loggedAtEnd ?? lastZxid(this.#model.state.log[follower]);
    if (isLater(zxid, last))
      reject(link.learner, {
        kind: "ack-out-of-order",
        details: { case: "acknowledges-unknown", zxid, last },
      });
  }

  #onCommit(leader: ModelLeader, link: LearnerConnection, zxid: ZabZxid): void {
    if (!leader.commit(zxid)) reject(link.leader, { kind: "commit-without-quorum", details: { zxid } });
    if (isLater(zxid, this.#lastCommit)) this.#lastCommit = zxid;
    if (!link.upToDate || !this.#isFollowing(link)) return;

    // The model's leader must have sent this commit too: it is either in flight, or delivered.
    const follower = this.#followerOf(link);
    const { toFollower, log, delivered } = this.#model.state;
    const inFlight = toFollower[follower].findLast((message) => "zxid" in message)?.zxid;
    const announced = inFlight ?? lastZxid(log[follower].slice(0, delivered[follower] ?? 0));
    if (isLater(zxid, announced)) rejectStep("Deliver", link.learner);
    logUpTo(this.#model, follower, link.lastAck);
  }

  // Connections

  /** The server looks for a leader again, unless it does so already. */
  #leave(server: number): void {
    const link = this.#following.get(server);
    if (link !== undefined) leaveLeader(this.#model, this.#hindsight, link, this.#position);
    this.#leaders.get(server)?.leave();
    this.#following.delete(server);
    this.#leaders.delete(server);
  }

  /** Undefined if the leader has closed its end. */
  #leaderOf(link: LearnerConnection): ModelLeader | undefined {
    const leader = this.#leaders.get(link.leader);
    return leader?.has(link) === true ? leader : undefined;
  }

  /** False if the follower has closed its end. */
  #isFollowing(link: LearnerConnection): boolean {
    return this.#following.get(link.learner) === link;
  }

  #followerOf({ learner }: LearnerConnection): Server {
    return serverAt(this.#model, learner);
  }
}

function reject(server: number, wrong: WrongMessage): never {
  throw new DeviationError(server, wrong);
}

function rejectIfWrong(server: number, wrong: WrongMessage | undefined): void {
  if (wrong !== undefined) reject(server, wrong);
}

function rejectStep(action: StepName, ...parameters: readonly [number, ...number[]]): never {
  throw new DeviationError(parameters[0], { kind: "impossible-message", details: { action, parameters } });
}

function rejectWithoutQuorum({ leader, learner }: LearnerConnection, type: string): never {
  throw new DeviationError(leader, { kind: "phase-without-quorum", details: { type, learner } });
}
