import type { MessageEvent } from "../../../model/index.ts";
import { type StepName, type ZabZxid, isLater, isSameZxid, lastZxid } from "../../../model/zab/index.ts";
import type { ToleranceTally } from "../../verdicts/tolerances/index.ts";
import { type Deviation, DeviationError, type WrongMessage, quorumPort } from "./deviation.ts";
import { Discoveries, onAckEpoch, onFollowerInfo, onLeaderInfo } from "./validate-discovery.ts";
import { type LearnerConnection, lastSyncedZxid } from "./links.ts";
import { type ModelLeader, checkInvariants, logUpTo, serverAt } from "./model-steps.ts";
import {
  checkLeaderTruncation,
  checkSyncCommits,
  checkSyncContents,
  checkSyncMode,
  checkSyncStart,
} from "./synchronization.ts";
import {
  ValidationState,
  reject,
  rejectIfWrong,
  rejectStep,
  rejectWithoutQuorum,
} from "./validation-state.ts";
import { epochPart, isEpochStart, parseZxid } from "./zxids.ts";

export interface ValidationOptions {
  /** The releases that the servers ran. Without any, the choice of DIFF, TRUNC or SNAP is not checked. */
  readonly releases?: readonly string[] | undefined;
  /** The counter of each leader's first transaction; 1 by default. */
  readonly firstCounter?: number | undefined;
  /** A seeded defect of the model. Records of right servers should then deviate. */
  readonly variant?: string;
}

export interface ValidationResult {
  /** How often the model took each step. */
  readonly stepCounts: ReadonlyMap<StepName, number>;
  /** The number of messages that were compared with the model. */
  readonly checked: number;
  /** The number of choices of DIFF, TRUNC or SNAP that were compared with the model of ZooKeeper. */
  readonly syncModes: number;
  readonly deviation: Deviation | undefined;
  readonly tolerated: ToleranceTally;
}

/**
 * Runs the model of ZAB beside the recorded messages of real servers. For each message that a real server
 * sends, steps of the model must make its server send the same (Cirstea et al., "Validating Traces of
 * Distributed Programs Against TLA+ Specifications", SEFM 2024). Differs: there is no search. A step that
 * writes to a disk is taken as late as possible, and `Hindsight` says which steps a server took before it
 * died. `events` are sorted by time.
 */
export function validateMessages(
  events: readonly MessageEvent[],
  voters: number,
  options: ValidationOptions = {},
): ValidationResult {
  return new Validator(events, voters, options).run();
}

/** Messages whose zxid is an epoch alone. */
const epochMessages: ReadonlySet<MessageEvent["type"]> = new Set(["FOLLOWERINFO", "LEADERINFO", "NEWLEADER"]);

type Handling = "compared" | "skipped";

/**
 * Each `on` function takes the model's steps that lead to its message, and throws DeviationError if the model
 * cannot send it. A link carries these messages (the paper's names, which the model uses, are in
 * parentheses):
 *
 *                       follower                       leader
 *     discovery         FOLLOWERINFO (CEPOCH)   -->
 *                                               <--    LEADERINFO, with the new epoch
 *                       ACKEPOCH (ACK-E)        -->
 *     synchronization                           <--    DIFF, TRUNC or SNAP; transactions; NEWLEADER
 *                       ACK (ACK-LD)            -->
 *                                               <--    UPTODATE
 *                       ACK                     -->
 *     broadcast                                 <--    PROPOSAL
 *                       ACK                     -->
 *                                               <--    COMMIT
 */
class Validator {
  readonly #events: readonly MessageEvent[];
  readonly #releases: readonly string[];
  readonly #state: ValidationState;
  readonly #discoveries: Discoveries;
  readonly #contents = new ProposalContents();
  /** The position of each link's FOLLOWERINFO or OBSERVERINFO. */
  readonly #greetings = new Map<string, number>();
  #comparedSyncModes = 0;

  constructor(
    events: readonly MessageEvent[],
    voters: number,
    { releases = [], variant, firstCounter }: ValidationOptions,
  ) {
    this.#events = events;
    this.#releases = releases;
    this.#state = new ValidationState(events, voters, variant, firstCounter);
    this.#discoveries = new Discoveries(this.#state.followerLinks, this.#state.quorum);
  }

  run(): ValidationResult {
    const { model } = this.#state;
    let comparedMessages = 0;
    let deviation: Deviation | undefined;

    try {
      for (const [position, event] of this.#events.entries()) {
        this.#state.position = position;
        if (event.port !== quorumPort) continue;
        // Every event is handled, but only delivered messages count. A held LEADERINFO would count twice.
        if (this.#handle(event) === "compared" && event.action === "pass") comparedMessages++;
      }
      for (const server of model.servers) checkInvariants(model, server);
    } catch (error) {
      if (!(error instanceof DeviationError)) throw error;
      const { position } = this.#state;
      deviation = { at: position, event: this.#events[position]!, server: error.server, wrong: error.wrong };
    }

    return {
      stepCounts: model.taken,
      checked: comparedMessages,
      syncModes: this.#comparedSyncModes,
      deviation,
      tolerated: this.#state.tolerated,
    };
  }

  #handle(event: MessageEvent): Handling {
    const state = this.#state;
    const { action, type, from, to } = event;
    if (type === "FOLLOWERINFO" || type === "OBSERVERINFO")
      this.#greetings.set(event.link, this.#greetings.get(event.link) ?? state.position);
    const greetedAt = this.#greetings.get(event.link);
    if (greetedAt === undefined && (type === "PROPOSAL" || type === "ACK" || type === "COMMIT"))
      reject(from, { kind: "handshake-out-of-order", details: { type, to } });
    // This comes before the look-up of the link, because it also applies to the LEADERINFO for an observer.
    if (type === "LEADERINFO")
      this.#discoveries.onLeaderInfo(event, state.position, greetedAt ?? state.position);

    const link = state.followerLinks.get(event.link);
    if (link === undefined) return this.#handleObserverMessage(event);

    const closesLink = action === "close" || action === "cut";
    if (closesLink && state.isFollowing(link)) state.leave(link.learner);

    // A leader has its new epoch, even if a fault holds the message that says so.
    const isHeldEpoch = action === "hold" && type === "LEADERINFO";
    if (action !== "pass" && !isHeldEpoch) return "skipped";

    const zxid = parseZxid(event.zxid ?? "0");
    trackHandshake(event, link, zxid);
    if (from === link.learner) return this.#handleFollowerMessage(event, link, zxid);
    return this.#handleLeaderMessage(event, link, zxid);
  }

  /** If the follower has left meanwhile, only the leader takes a step. */
  #handleFollowerMessage({ type, details }: MessageEvent, link: LearnerConnection, zxid: ZabZxid): Handling {
    const state = this.#state;
    if (type === "FOLLOWERINFO") onFollowerInfo(state, link, epochPart(zxid));
    else if (type === "ACKEPOCH") onAckEpoch(state, link, zxid, Number(details?.["epoch"]));
    else if (type === "ACK" && isEpochStart(zxid)) this.#onHandshakeAck(link, epochPart(zxid));
    else if (type === "ACK") onProposalAck(state, link, zxid);
    else return "skipped";

    return state.isFollowing(link) ? "compared" : "skipped";
  }

  #handleLeaderMessage(event: MessageEvent, link: LearnerConnection, zxid: ZabZxid): Handling {
    const state = this.#state;
    const { type } = event;
    trackLeaderMessage(type, link, zxid);
    if (type === "PROPOSAL") rejectIfWrong(link.leader, this.#contents.track(event, link, state.tolerated));

    const leader = state.leaderOf(link);
    // The model's leader has closed this link, so only the checks above apply.
    if (leader === undefined) return "skipped";

    if (type === "LEADERINFO") onLeaderInfo(state, leader, link, epochPart(zxid));
    else if (type === "DIFF" || type === "TRUNC" || type === "SNAP") this.#onSyncStart(leader, link, zxid);
    else if (type === "NEWLEADER") this.#onNewLeader(leader, link, epochPart(zxid));
    else if (type === "UPTODATE") this.#onUpToDate(leader, link);
    else if (type === "PROPOSAL") this.#onProposal(leader, link, zxid);
    else if (type === "COMMIT") onCommit(state, leader, link, zxid);
    else return "skipped";

    return "compared";
  }

  /** The model has no observers, but a leader chooses their synchronization as it does a follower's. */
  #handleObserverMessage(event: MessageEvent): Handling {
    if (event.action !== "pass" || event.type !== "NEWLEADER") return "skipped";
    const link = this.#state.observerLinks.get(event.link);
    if (link === undefined) return "skipped";

    const leader = this.#state.termByLeader.get(link.leader);
    if (leader === undefined || leader.epoch !== link.epoch) return "skipped";
    // The observer may get a transaction that no follower has received yet. So the model proposes it first.
    return leader.propose(lastSyncedZxid(link)) ? this.#compareSyncMode(leader, link) : "skipped";
  }

  /** DIFF, TRUNC and SNAP name a transaction that the leader has committed. */
  #onSyncStart(leader: ModelLeader, link: LearnerConnection, zxid: ZabZxid): void {
    if (leader.history === undefined) rejectWithoutQuorum(link, link.sync.mode!);
    if (!leader.propose(zxid)) rejectStep("Propose", link.leader);
    if (!leader.commit(zxid)) reject(link.leader, { kind: "commit-without-quorum", details: { zxid } });

    const { lastSyncByServer, hindsight, lastCommit } = this.#state;
    checkLeaderTruncation(lastSyncByServer.get(link.leader), leader.history, link, hindsight);
    rejectIfWrong(link.leader, checkSyncStart(leader.history, link));
    // `checkTruncation` decides when the learner reports its log again.
    if (link.sync.mode === "TRUNC" && epochPart(link.sync.peerLastZxid) === link.epoch)
      this.#state.tolerated.add("truncations within a term");

    link.committedBeforeSync = lastCommit;
    lastSyncByServer.set(link.learner, link);
  }

  #onNewLeader(leader: ModelLeader, link: LearnerConnection, epoch: number): void {
    if (epoch !== leader.epoch)
      reject(link.leader, { kind: "wrong-leader-epoch", details: { epoch, proposed: leader.epoch } });
    rejectIfWrong(link.leader, checkSyncContents(leader.history!, link));
    rejectIfWrong(link.leader, checkSyncCommits(link));
    this.#compareSyncMode(leader, link);
    link.seen.newLeader = true;
    link.lastProposal = lastSyncedZxid(link);
  }

  #compareSyncMode({ history, epoch }: ModelLeader, link: LearnerConnection): Handling {
    if (this.#releases.length === 0 || history === undefined) return "skipped";
    rejectIfWrong(link.leader, checkSyncMode(this.#releases, history, epoch, link, this.#state.tolerated));
    this.#comparedSyncModes++;
    return "compared";
  }

  /** The first ACK without a counter answers NEWLEADER, the second UPTODATE. */
  #onHandshakeAck(link: LearnerConnection, epoch: number): void {
    if (epoch !== link.epoch) {
      reject(link.learner, { kind: "wrong-current-epoch", details: { epoch, expected: link.epoch ?? 0 } });
    }

    if (!link.seen.newLeaderAck) this.#onNewLeaderAck(link);
    else if (!link.seen.upToDate) reject(link.learner, { kind: "ack-before-uptodate", details: {} });
  }

  #onNewLeaderAck(link: LearnerConnection): void {
    const { model } = this.#state;
    const follower = this.#state.followerOf(link);
    const isLeaderConnected = this.#state.leaderOf(link) !== undefined;
    link.seen.newLeaderAck = true;

    if (this.#state.isFollowing(link)) {
      // The model's follower could take this step before the real leader has sent NEWLEADER, so we check that
      // here. We cannot if the leader has left, because its messages are skipped from then on.
      const isEarly = isLeaderConnected && !link.seen.newLeader;
      if (isEarly || !model.take("AcceptHistory", follower)) rejectStep("AcceptHistory", link.learner);
      // The real leader may have committed more than the model's when it began this synchronization.
      logUpTo(model, follower, link.sync.committedZxid);
    }

    if (isLeaderConnected) model.take("CountSynced", serverAt(model, link.leader), follower);
  }

  #onUpToDate(leader: ModelLeader, link: LearnerConnection): void {
    const state = this.#state;
    if (!link.seen.newLeaderAck || !leader.serve()) rejectWithoutQuorum(link, "UPTODATE");
    if (state.isFollowing(link)) logUpTo(state.model, state.followerOf(link), link.lastAck);
  }

  #onProposal(leader: ModelLeader, link: LearnerConnection, zxid: ZabZxid): void {
    if (!leader.propose(zxid)) rejectStep("Propose", link.leader);
    const { seen, sync, lastProposal } = link;
    // After a snapshot, a leader repeats some proposals that it contains. In a synchronization, a leader of
    // 3.4 sends the transaction that it is about to apply twice.
    const isRepeated = seen.newLeader
      ? sync.mode === "SNAP" && epochPart(zxid) === leader.epoch && !isLater(zxid, sync.zxid)
      : isSameZxid(zxid, lastProposal);
    if (isRepeated) return this.#state.tolerated.add("repeated proposals");
    if (!isLater(zxid, lastProposal)) rejectStep("Propose", link.leader);
    // The proposals before NEWLEADER are checked with the whole synchronization.
    if (seen.newLeader) checkNextProposal(leader, link, zxid);
    link.lastProposal = zxid;
  }
}

/** Advances a link's handshake, and checks the rules of the handshake that need no model. */
function trackHandshake(
  { action, type, from, to }: MessageEvent,
  link: LearnerConnection,
  zxid: ZabZxid,
): void {
  if (epochMessages.has(type) && !isEpochStart(zxid))
    reject(from, { kind: "malformed-epoch", details: { type: type!, zxid } });
  if (type === "NEWLEADER" && link.sync.mode === undefined)
    reject(from, { kind: "newleader-before-sync", details: { learner: link.learner } });
  if (action === "pass" && !link.order.trackHandshake(type!))
    reject(from, { kind: "handshake-out-of-order", details: { type: type!, to } });
}

/** Updates a link with a message of its leader, whether or not that leader has left meanwhile. */
function trackLeaderMessage(type: MessageEvent["type"], link: LearnerConnection, zxid: ZabZxid): void {
  if (type === "PROPOSAL") link.order.trackProposal(zxid, link.seen.upToDate);
  if (type === "UPTODATE") link.seen.upToDate = true;
  if (type !== "COMMIT") return;

  rejectIfWrong(link.leader, link.order.trackCommit(zxid));
  // A COMMIT that arrives after its leader has left must not exceed what that leader had committed.
  if (link.committedAtEnd !== undefined && isLater(zxid, link.committedAtEnd)) {
    reject(link.leader, { kind: "commit-without-quorum", details: { zxid } });
  }
}

/** After NEWLEADER, the proposals on a link must continue without a gap. */
function checkNextProposal(
  { epoch, firstCounter }: ModelLeader,
  link: LearnerConnection,
  zxid: ZabZxid,
): void {
  const { lastProposal, learner, sync } = link;
  if (epochPart(zxid) !== epoch) rejectStep("Propose", link.leader);

  const [lastEpoch, lastCounter] = lastProposal;
  // The counter starts again in each epoch: a leader of epoch 3 sends 3:5 after 3:4, but 3:1 after 2:9.
  const expectedZxid: ZabZxid = [
    epoch,
    lastEpoch === epoch && lastCounter > 0 ? lastCounter + 1 : firstCounter,
  ];
  if (!isSameZxid(zxid, expectedZxid)) {
    const details = { zxid: expectedZxid, learner, mode: sync.mode! };
    reject(link.leader, { kind: "sync-omits-transactions", details });
  }
}

/** The model's follower must be able to log what the real one acknowledges. */
function onProposalAck(validation: ValidationState, link: LearnerConnection, zxid: ZabZxid): void {
  if (!link.seen.newLeaderAck) reject(link.learner, { kind: "ack-before-newleader", details: { zxid } });
  const next = link.order.firstUnacknowledged;
  rejectIfWrong(link.learner, link.order.trackAck(zxid));
  if (!isSameZxid(zxid, next!)) validation.tolerated.add("first ACKs that skip proposals");
  link.lastAck = zxid;

  const follower = validation.followerOf(link);
  if (validation.isFollowing(link)) logUpTo(validation.model, follower, zxid);

  // If the follower has left meanwhile, its log at that time counts.
  const lastLogged = link.loggedAtEnd ?? lastZxid(validation.model.state.log[follower]);
  if (isLater(zxid, lastLogged)) {
    const details = { case: "acknowledges-unknown", zxid, last: lastLogged } as const;
    reject(link.learner, { kind: "ack-out-of-order", details });
  }
}

/** The model's leader must be able to commit the zxid, with the ACKs that the record has shown so far. */
function onCommit(
  validation: ValidationState,
  leader: ModelLeader,
  link: LearnerConnection,
  zxid: ZabZxid,
): void {
  if (!leader.commit(zxid)) reject(link.leader, { kind: "commit-without-quorum", details: { zxid } });
  if (isLater(zxid, validation.lastCommit)) validation.lastCommit = zxid;
  // The rest concerns the follower's side, which applies only during the broadcast on its current link.
  if (!link.seen.upToDate || !validation.isFollowing(link)) return;

  // The model's leader must have sent this commit too: it is either in flight, or delivered.
  const follower = validation.followerOf(link);
  const { toFollower, log, delivered } = validation.model.state;
  const inFlight = toFollower[follower].findLast((message) => "zxid" in message)?.zxid;
  const announced = inFlight ?? lastZxid(log[follower].slice(0, delivered[follower] ?? 0));
  if (isLater(zxid, announced)) rejectStep("Deliver", link.learner);
  // The follower handles its waiting messages, but logs no more than the real one has acknowledged.
  logUpTo(validation.model, follower, link.lastAck);
}

const multiOp = "14";

/**
 * In the model, a zxid names one transaction. This checks the same for the real contents, which the model
 * does not have.
 */
class ProposalContents {
  /** By zxid: its first proposal of any kind. */
  readonly #firstProposals = new Map<string, MessageEvent>();
  /** By zxid: its first proposal that must have the original bytes. */
  readonly #originals = new Map<string, MessageEvent>();

  /** Remembers the first PROPOSAL of each zxid. Returns what is wrong if a later one differs from it. */
  track(
    proposal: MessageEvent,
    link: LearnerConnection,
    tolerated: ToleranceTally,
  ): WrongMessage | undefined {
    const { zxid = "0", details } = proposal;
    const first = this.#firstProposals.getOrInsertComputed(zxid, () => proposal);
    const headerConflict = findConflict(first, proposal, ["session", "cxid", "op"]);
    if (headerConflict !== undefined) return headerConflict;

    // A server rewrites a failed multi when it applies it. A later leader serializes a transaction in its own
    // way.
    const mayBeRewritten = details?.["op"] === multiOp || epochPart(parseZxid(zxid)) !== link.epoch;
    if (link.seen.newLeader || !mayBeRewritten)
      return findConflict(
        this.#originals.getOrInsertComputed(zxid, () => proposal),
        proposal,
        ["checksum"],
      );
    if (findConflict(first, proposal, ["checksum"]) !== undefined) tolerated.add("rewritten proposals");
    return undefined;
  }
}

/** Reports the first of these fields in which two proposals of one zxid differ. */
function findConflict(
  first: MessageEvent,
  { zxid = "0", to, details }: MessageEvent,
  fields: readonly string[],
): WrongMessage | undefined {
  const field = fields.find((field) => details?.[field] !== first.details?.[field]);
  if (field === undefined) return undefined;
  return {
    kind: "conflicting-proposals",
    details: { zxid: parseZxid(zxid), learner: to, other: first.to, field },
  };
}
