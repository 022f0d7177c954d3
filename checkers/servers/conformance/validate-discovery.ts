import { isLater, isSameZxid, lastZxid, type ZabZxid } from "../../../model/zab/index.ts";
import type { LearnerConnection } from "./links.ts";
import { ModelLeader, serverAt } from "./model-steps.ts";
import { checkTruncation } from "./synchronization.ts";
import { reject, rejectStep, rejectWithoutQuorum, type ValidationState } from "./validation-state.ts";
import { isEpochStart, parseZxid, zeroZxid } from "./zxids.ts";
import type { MessageEvent } from "../../../model/index.ts";
import { DeviationError } from "./deviation.ts";

/*
 * The part of the validation for ZAB's discovery: FOLLOWERINFO, LEADERINFO and ACKEPOCH.
 *
 * The whole record is read before the validation. So `link.epoch`, `link.end` and `recordedTerm` include what
 * lies ahead of `validation.position`. `link.seen` and `link.requiredZxid` show only what the validation has
 * passed.
 */

/** The epoch in the ACKEPOCH of a follower that had already accepted the leader's epoch. */
const noPromise = -1;

export function onFollowerInfo(validation: ValidationState, link: LearnerConnection, accepted: number): void {
  if (hasNoEffect(validation, link)) return validation.tolerated.add("late greetings");

  // A server that greets a leader has given up its previous role, although no message says so.
  validation.leave(link.learner);
  const leader = joinOrBeginTerm(validation, link);
  // `accept` needs these, to count the ACKs of the follower's previous connection.
  const recordedTerm = validation.hindsight.termOf(link);
  if (recordedTerm !== undefined) {
    leader.recordedTerm = recordedTerm;
    leader.disk = validation.hindsight.diskAfter(link.leader, recordedTerm.begin);
  }

  if (!leader.accept(link)) rejectStep("Follow", link.learner, link.leader);
  validation.linkByFollower.set(link.learner, link);

  const modelEpoch = validation.model.state.acceptedEpoch[validation.followerOf(link)];
  if (accepted !== modelEpoch) {
    const kind = accepted < modelEpoch ? "accepted-epoch-forgotten" : "accepted-epoch-invented";
    reject(link.learner, { kind, details: { accepted, known: modelEpoch } });
  }

  // No LEADERINFO of this term is known so far. The leader may have chosen an epoch all the same.
  if (leader.recordedTerm === undefined) chooseUnsentEpoch(validation, leader, link.leader);
}

/**
 * True for a link whose handshake never completes, while its servers continue in their earlier roles. The
 * model must skip such a greeting. Otherwise it would end those roles, and reject their later messages.
 */
function hasNoEffect(validation: ValidationState, link: LearnerConnection): boolean {
  const servers = [link.leader, link.learner];
  // FOLLOWERINFO, and no LEADERINFO. Either server may have moved on before the greeting arrived.
  const isAnswered = link.epoch !== undefined;
  if (!isAnswered) return servers.some((server) => keepsRole(validation, server));

  // FOLLOWERINFO and LEADERINFO, and no ACKEPOCH. The leader has acted on the greeting, so the model may skip
  // it only if both servers continue as before.
  const learnerOnlyGreets = link.end === link.begin;
  return learnerOnlyGreets && servers.every((server) => keepsRole(validation, server));
}

/** True if the record has later messages of the server's current term, or of its link to a leader. */
function keepsRole(validation: ValidationState, server: number): boolean {
  const leader = validation.termByLeader.get(server);
  const termEnd = leader === undefined || isChoosingEpoch(leader) ? undefined : leader.recordedTerm?.end;
  const roleEnd = termEnd ?? validation.linkByFollower.get(server)?.end;
  return roleEnd !== undefined && roleEnd > validation.position;
}

function isChoosingEpoch(leader: ModelLeader): boolean {
  return leader.awaits === "CEPOCH";
}

/** A new term begins, unless the leader is still choosing its epoch, or has that of this link. */
function joinOrBeginTerm(validation: ValidationState, link: LearnerConnection): ModelLeader {
  const current = validation.termByLeader.get(link.leader);
  if (current !== undefined && (isChoosingEpoch(current) || current.epoch === link.epoch)) return current;

  validation.leave(link.leader);
  const leader = new ModelLeader(validation.model, link.leader);
  validation.termByLeader.set(link.leader, leader);
  return leader;
}

/**
 * A leader writes its new epoch before it sends it, and its term can end in between. Only its next handshake
 * shows that. If that allows a greater epoch, and a quorum has greeted, the model chooses one and ends the
 * term.
 */
function chooseUnsentEpoch(validation: ValidationState, leader: ModelLeader, server: number): void {
  const epochMax = validation.hindsight.acceptedMax(server, validation.position);
  if (leader.epoch >= epochMax) return;

  const supportersWithLeader = leader.followersBelow(epochMax).length + 1;
  if (supportersWithLeader < validation.quorum) return;

  leader.countEpochs(epochMax);
  validation.leave(server);
}

export function onLeaderInfo(
  validation: ValidationState,
  leader: ModelLeader,
  link: LearnerConnection,
  epoch: number,
): void {
  const isFirstOfTerm = isChoosingEpoch(leader);
  // `countEpochs` replaces `leader.epoch` by the epoch that the model's leader chooses.
  const earlierEpoch = leader.epoch;

  // A new epoch must exceed the accepted epochs of both servers. If it exceeds only the follower's, the real
  // leader has forgotten its own.
  const exceedsOnlyFollower = link.acceptedEpoch < epoch && epoch <= earlierEpoch;
  if (isFirstOfTerm && exceedsOnlyFollower) {
    const details = { case: "accepted-epoch-proposed", epoch, known: earlierEpoch } as const;
    reject(link.leader, { kind: "accepted-epoch-forgotten", details });
  }

  leader.countEpochs(epoch);

  // A real leader also stays above the epoch of an observer (`Leader.getEpochToPropose`). The model has no
  // observers, so it gets to that epoch by starting again.
  if (isFirstOfTerm && hasObserverWith(validation, link.leader, epoch - 1)) {
    const epochsToSkip = epoch - leader.epoch;
    for (let count = 0; count < epochsToSkip; count++) leader.skipEpoch();
  }

  if (leader.awaits === undefined || isChoosingEpoch(leader)) rejectWithoutQuorum(link, "LEADERINFO");
  if (leader.epoch !== epoch) {
    reject(link.leader, { kind: "wrong-new-epoch", details: { epoch, expected: leader.epoch } });
  }
}

/** True if an observer has greeted this leader with an epoch that some voter has reached, too. */
function hasObserverWith(
  { model, observerLinks, position }: ValidationState,
  leader: number,
  epoch: number,
): boolean {
  const greetings = [...observerLinks.values()].filter(
    (link) => link.leader === leader && link.begin < position,
  );
  const isReached = model.servers.some((server) => model.state.acceptedEpoch[server] >= epoch);
  return isReached && greetings.some(({ acceptedEpoch }) => acceptedEpoch === epoch);
}

export function onAckEpoch(
  validation: ValidationState,
  link: LearnerConnection,
  zxid: ZabZxid,
  currentEpoch: number,
): void {
  const leader = validation.leaderOf(link);
  link.seen.ackEpoch = true;
  // The coming synchronization must include all that the leader has now.
  link.requiredZxid = leader?.history?.at(-1)?.zxid ?? zeroZxid;

  if (validation.isFollowing(link)) {
    const { model } = validation;
    const follower = validation.followerOf(link);
    // The step is also enabled if the follower refuses the epoch. It then leaves its leader.
    const hasAccepted = model.take("AcceptEpoch", follower) && model.state.leader[follower] !== null;
    if (!hasAccepted) rejectStep("AcceptEpoch", link.learner);

    checkReportedZxid(validation, link, zxid);
    checkReportedEpoch(validation, link, currentEpoch);
  }

  leader?.countPromises();
}

/** The real follower's log must end where the model's does. */
function checkReportedZxid(validation: ValidationState, link: LearnerConnection, zxid: ZabZxid): void {
  const modelEnd = lastZxid(validation.model.state.log[validation.followerOf(link)]);
  if (isSameZxid(zxid, modelEnd)) return;

  // The start of an epoch, such as 3:0, is no transaction, so the model's log never ends with it.
  const isStartOfLaterEpoch = isEpochStart(zxid) && isLater(zxid, modelEnd);
  if (
    isStartOfLaterEpoch &&
    validation.hindsight.mayReportEpochStart(link.learner, zxid, validation.position)
  )
    return;

  // If an earlier TRUNC explains the difference, its leader is to blame, and not this follower.
  checkTruncation(validation.lastSyncByServer.get(link.learner), zxid, modelEnd);
  reject(link.learner, { kind: "history-changed", details: { zxid, known: modelEnd } });
}

/** Compares the epoch with that in the ACK-E that the model's follower has just sent. */
function checkReportedEpoch(validation: ValidationState, link: LearnerConnection, epoch: number): void {
  const { model } = validation;
  const message = model.state.toLeader[serverAt(model, link.leader)][validation.followerOf(link)].at(-1);
  if (message?.type !== "ACK-E") return;

  const expected = message.promise?.currentEpoch ?? noPromise;
  if (epoch !== expected) reject(link.learner, { kind: "wrong-current-epoch", details: { epoch, expected } });
}

/** A leader's epoch, and the position among the events at which the leader first sent it. */
interface Announcement {
  readonly epoch: number;
  readonly at: number;
}

/** Stands for a leader that has sent no epoch yet. It is before every epoch and every event. */
const noAnnouncement: Announcement = { epoch: -1, at: -1 };

/**
 * A leader may announce a new epoch (LEADERINFO) only after a quorum of voters has greeted it. The model
 * checks that for a LEADERINFO to a voter, but it has no observers. This checks it for the case that an
 * observer is the first to get the new epoch.
 */
export class Discoveries {
  readonly #voterLinks: ReadonlyMap<string, LearnerConnection>;
  readonly #quorum: number;
  readonly #newestByLeader = new Map<number, Announcement>();

  constructor(voterLinks: ReadonlyMap<string, LearnerConnection>, quorum: number) {
    this.#voterLinks = voterLinks;
    this.#quorum = quorum;
  }

  /**
   * Notes the epoch of a LEADERINFO. Throws DeviationError if it tells an observer a new epoch before a
   * quorum of voters has connected.
   */
  onLeaderInfo({ from: leader, to, link, zxid = "0" }: MessageEvent, at: number, greetedAt: number): void {
    const [epoch] = parseZxid(zxid);
    const previous = this.#newestByLeader.get(leader) ?? noAnnouncement;
    const goesToVoter = this.#voterLinks.has(link);
    // Only on an older connection can an older epoch still be on its way.
    if (!goesToVoter && epoch < previous.epoch && greetedAt > previous.at)
      throw new DeviationError(leader, {
        kind: "wrong-leader-epoch",
        details: { epoch, proposed: previous.epoch },
      });
    if (epoch <= previous.epoch) return;
    const current = { epoch, at };
    this.#newestByLeader.set(leader, current);

    if (goesToVoter) return;
    const votersWithLeader = this.#countFollowers(leader, previous, current) + 1;
    if (votersWithLeader < this.#quorum)
      throw new DeviationError(leader, { kind: "observer-in-quorum", details: { epoch, observer: to } });
  }

  /** How many followers had greeted the leader for its current epoch when it announced that epoch. */
  #countFollowers(leader: number, previous: Announcement, current: Announcement): number {
    const followers = new Set<number>();
    for (const link of this.#voterLinks.values()) {
      if (link.leader !== leader || link.begin >= current.at) continue;
      // A follower counts even if it has left before the response. Its link then has no epoch.
      const isForThisEpoch =
        link.epoch === undefined ? link.begin > previous.at : link.epoch === current.epoch;
      if (isForThisEpoch) followers.add(link.learner);
    }
    return followers.size;
  }
}
