import type { MessageType, WriteRequest, Zxid } from "../../model/index.ts";
import type { PendingRequest } from "./client-connection.ts";
import type { HistoryPrefix, HistoryEntry, ServerId } from "./zab-state.ts";
import type { Synchronization } from "./learner-sync.ts";

/**
 * The messages of model/zab. Differs: PROPOSE, ACK and COMMIT contain one or more transactions, each of which
 * corresponds to one message there. Histories are passed as references to logs. `sync` contains what a
 * learner lacks, as DIFF, TRUNC or SNAP.
 */
export type ZabMessage =
  | { readonly type: "CEPOCH"; readonly epoch: number }
  | { readonly type: "NEWEPOCH"; readonly epoch: number }
  | {
      readonly type: "ACKEPOCH";
      readonly epoch: number;
      readonly history: HistoryPrefix;
      readonly isPromise: boolean;
    }
  | {
      readonly type: "NEWLEADER";
      readonly epoch: number;
      readonly history: HistoryPrefix;
      readonly sync: Synchronization;
    }
  | { readonly type: "ACKLD"; readonly zxid: Zxid }
  | { readonly type: "COMMITLD"; readonly zxid: Zxid }
  | { readonly type: "PROPOSE"; readonly transactions: readonly HistoryEntry[] }
  | { readonly type: "ACK"; readonly transactions: readonly HistoryEntry[] }
  | { readonly type: "COMMIT"; readonly transactions: readonly HistoryEntry[] };

/** All other messages between a leader and its learners. The model does not have them. */
export type ServiceMessage =
  | { readonly type: "PING" }
  /** A learner's response, with the sessions that its clients kept alive. */
  | { readonly type: "PONG"; readonly sessions: readonly string[] }
  | { readonly type: "REQUEST"; readonly request: LeaderRequest }
  | {
      readonly type: "SYNC";
      readonly request: PendingRequest;
      readonly error: "SessionExpired" | "SessionMoved" | undefined;
    }
  | { readonly type: "REVALIDATE"; readonly session: string; readonly token: object }
  | { readonly type: "REVALIDATED"; readonly token: object; readonly valid: boolean }
  /** For observers, instead of PROPOSE and COMMIT. */
  | { readonly type: "INFORM"; readonly transactions: readonly HistoryEntry[] }
  | { readonly type: "OBSERVE"; readonly history: HistoryPrefix }
  | {
      readonly type: "OBSERVED";
      readonly epoch: number;
      readonly history: HistoryPrefix;
      readonly sync: Synchronization;
    }
  /** The other end has closed the connection. */
  | { readonly type: "CLOSE" };

export type LinkMessage = ZabMessage | ServiceMessage;

/**
 * The message names in ZooKeeper's wire protocol. A synchronization is a single message here, named after its
 * last real one.
 */
const wireTypes: { readonly [type in LinkMessage["type"]]?: MessageType } = {
  CEPOCH: "FOLLOWERINFO",
  NEWEPOCH: "LEADERINFO",
  ACKEPOCH: "ACKEPOCH",
  NEWLEADER: "NEWLEADER",
  ACKLD: "ACK",
  COMMITLD: "UPTODATE",
  PROPOSE: "PROPOSAL",
  ACK: "ACK",
  COMMIT: "COMMIT",
  PING: "PING",
  PONG: "PING",
  REQUEST: "REQUEST",
  SYNC: "SYNC",
  REVALIDATE: "REVALIDATE",
  REVALIDATED: "REVALIDATE",
  INFORM: "INFORM",
  OBSERVE: "OBSERVERINFO",
};

/** The types by which a fault can hold a message. A synchronization also matches DIFF, TRUNC or SNAP. */
export function wireTypesOf(message: LinkMessage): readonly MessageType[] {
  const type = wireTypes[message.type];
  const sync = "sync" in message ? [message.sync.kind] : [];
  return type === undefined ? sync : [...sync, type];
}

interface RequestSource {
  readonly session: string;
  readonly xid: number;
  readonly server: ServerId;
  /** Undefined for the leader's own requests, which close expired sessions and delete expired nodes. */
  readonly origin: PendingRequest | undefined;
}

/** A request to the leader, from a server of the ensemble or from itself. */
export type LeaderRequest = RequestSource &
  (
    | { readonly kind: "write"; readonly write: WriteRequest }
    | { readonly kind: "sync" }
    | { readonly kind: "createSession"; readonly timeoutMs: number }
    | { readonly kind: "expireSession" }
    | { readonly kind: "deleteContainer"; readonly path: string }
  );

/** A vote in an election, as carried by a notification. */
export interface Notification {
  readonly from: ServerId;
  readonly role: "LOOKING" | "FOLLOWING" | "LEADING";
  readonly round: number;
  readonly vote: Vote;
}

export interface Vote {
  readonly leader: ServerId;
  readonly epoch: number;
  readonly zxid: Zxid;
}
