import type { MessageType } from "../quorum/index.ts";
import { type Zxid, describeZxid, isStartOfEpoch } from "../zookeeper/zxid.ts";
import type { Id, Request } from "./history.ts";

/** Who votes. Its version is the zxid of the reconfig. */
export interface Configuration {
  readonly version: Zxid;
  readonly voters: readonly Id[];
}

/** `QuorumPacket`. CLOSED stands for the end of the connection. */
export interface Packet {
  readonly type: Exclude<MessageType, "GREETING" | "NOTIFICATION"> | "CLOSED";
  /** -1 if it names none. */
  readonly zxid: Zxid;
  /** ACKEPOCH: the learner's current epoch, or -1 if it makes no promise. */
  readonly epoch?: number;
  /** FOLLOWERINFO, OBSERVERINFO and NEWLEADER. */
  readonly configuration?: Configuration;
  readonly request?: Request;
  /** REVALIDATE, and the answer to a PING. */
  readonly session?: number;
  /** The answer to REVALIDATE. */
  readonly isValid?: boolean;
}

export const closed: Packet = { type: "CLOSED", zxid: -1 };

export function isAckOfProposal({ type, zxid }: Packet): boolean {
  return type === "ACK" && !isStartOfEpoch(zxid);
}

export interface Vote {
  readonly leader: Id;
  readonly zxid: Zxid;
  readonly epoch: number;
}

/** An observer's own vote, which every other one beats. */
export const noVote: Vote = { leader: -1, zxid: -1, epoch: -1 };

export interface Ballot extends Vote {
  readonly round: number;
}

export interface StatedVote extends Ballot {
  readonly state: "LOOKING" | "FOLLOWING" | "LEADING" | "OBSERVING";
}

/** `FastLeaderElection.Notification` */
export interface Notification extends StatedVote {
  readonly configuration: Configuration;
}

/** What a notification says of its sender. The zxid and the epoch of a vote for nobody mean nothing. */
export function statedIn({ state, round, leader, zxid, epoch }: Notification): StatedVote {
  return { state, round, ...(leader < 0 ? noVote : { leader, zxid, epoch }) };
}

/** `FastLeaderElection.totalOrderPredicate` */
export function beats(vote: Vote, other: Vote): boolean {
  return (vote.epoch - other.epoch || vote.zxid - other.zxid || vote.leader - other.leader) > 0;
}

export function isSameVote(vote: Vote, other: Vote): boolean {
  return !beats(vote, other) && !beats(other, vote);
}

/** "ACK 2:1" */
export function describePacket({ type, zxid, epoch, request }: Packet): string {
  if (type === "CLOSED") return "the end of the connection";
  if (request !== undefined) return `${type} ${request.kind}`;
  const promise = epoch === undefined ? "" : epoch < 0 ? " without a promise" : ` with epoch ${epoch}`;
  return zxid < 0 ? type : `${type} ${describeZxid(zxid)}${promise}`;
}

/** "LOOKING for s3 with 2:1 and epoch 2, in round 1" */
export function describeNotification({ state, leader, zxid, epoch, round }: StatedVote): string {
  const vote = leader < 0 ? "nobody" : `s${leader} with ${describeZxid(zxid)} and epoch ${epoch}`;
  return `${state} for ${vote}, in round ${round}`;
}
