import type { MessageEvent, MessageType } from "../../../model/index.ts";
import { type ZabZxid, isLater, isSameZxid } from "../../../model/zab/index.ts";
import { type WrongMessage, quorumPort } from "./deviation.ts";
import { epochPart, isEpochStart, parseZxid, zeroZxid } from "./zxids.ts";

/**
 * One learner's connection to one leader. Moments are positions among the events.
 *
 * The handshake is FOLLOWERINFO (the *greeting*), LEADERINFO, ACKEPOCH, then DIFF, TRUNC or SNAP with the
 * missing transactions, NEWLEADER, ACK and UPTODATE. The broadcast follows.
 *
 * The *record* is the list of all messages, and it is read twice. `collectLinks` reads it first, so the
 * fields of `RecordedConnection` also show what comes later. Then a check reads it, and updates the fields of
 * `CheckProgress`. Each check needs its own result of `collectLinks`. A zxid is `zeroZxid` until a message
 * sets it.
 */
export interface LearnerConnection extends RecordedConnection, CheckProgress {}

/** What the whole record shows of a connection. `collectLinks` fills it in before a check begins. */
interface RecordedConnection {
  readonly leader: number;
  readonly learner: number;
  /** Counts the connections to this leader, in the order in which they were opened. */
  readonly number: number;
  /** The learner's first and last message. */
  readonly begin: number;
  end: number;
  /** The epoch in its greeting. */
  readonly acceptedEpoch: number;
  /** The last transaction that it ever acknowledges. */
  finalAck: ZabZxid;
  /** From LEADERINFO; undefined if the leader never answered. */
  epoch?: number;
  readonly sync: Sync;
}

/** What a check has seen of a connection so far. The check updates it with each message. */
interface CheckProgress {
  readonly order: MessageOrder;
  /** The messages of the handshake that the check has handled. */
  readonly seen: HandshakeProgress;
  /** From ACKEPOCH on: the end of the leader's history at that moment. The synchronization must reach it. */
  requiredZxid: ZabZxid;
  /** From DIFF, TRUNC or SNAP on: the newest COMMIT that any leader had sent at that moment. */
  committedBeforeSync?: ZabZxid;
  /** The newest transaction that the leader has sent. */
  lastProposal: ZabZxid;
  /** The last transaction that the learner has acknowledged so far. `finalAck` is where this will end. */
  lastAck: ZabZxid;
  /** Once the learner has left the connection: the last transaction that it had logged then. */
  loggedAtEnd?: ZabZxid;
  /** Once the leader's term has ended: the last transaction that it had committed then. */
  committedAtEnd?: ZabZxid;
}

interface HandshakeProgress {
  ackEpoch: boolean;
  /** Stays false if the model's leader had closed the connection when NEWLEADER arrived. */
  newLeader: boolean;
  /** The ACK of NEWLEADER. `sync.isAcknowledged` says whether it will ever come. */
  newLeaderAck: boolean;
  upToDate: boolean;
}

/** The messages from ACKEPOCH to the acknowledgement of NEWLEADER. */
interface Sync {
  /** Where the learner's log ended before. */
  peerLastZxid: ZabZxid;
  /**
   * The type, position and zxid of the leader's first packet. `mode` and `begin` are both absent if the
   * connection ended before that packet.
   */
  mode?: "DIFF" | "TRUNC" | "SNAP";
  begin?: number;
  zxid: ZabZxid;
  /** The transactions that the leader sent before NEWLEADER, in ascending order. */
  readonly proposals: ZabZxid[];
  /** The newest transaction that it names as committed. */
  committedZxid: ZabZxid;
  /** The leader has sent NEWLEADER. */
  isComplete: boolean;
  /** The learner acknowledges NEWLEADER somewhere in the record. */
  isAcknowledged: boolean;
}

/** The recorded connections of followers, or those of observers, by name and in the order of greetings. */
export function collectLinks(
  events: readonly MessageEvent[],
  greeting: "FOLLOWERINFO" | "OBSERVERINFO" = "FOLLOWERINFO",
): ReadonlyMap<string, LearnerConnection> {
  const links = new Map<string, LearnerConnection>();
  for (const [index, event] of events.entries()) {
    const { action, type, port, zxid = "0" } = event;
    // The leader has the new epoch when it sends it, even if a fault holds the message until the connection
    // ends.
    const isSent = action === "pass" || (action === "hold" && type === "LEADERINFO");
    if (port !== quorumPort || !isSent) continue;
    if (type === greeting && !links.has(event.link)) links.set(event.link, newLink(event, index));
    const link = links.get(event.link);
    if (link === undefined) continue;
    if (event.from === link.learner) link.end = index;
    // The ACKs of NEWLEADER and UPTODATE carry the start of an epoch, which is no transaction.
    if (type === "ACK" && !isEpochStart(parseZxid(zxid))) link.finalAck = parseZxid(zxid);
    if (!link.sync.isAcknowledged) recordHandshake(link, event, index);
  }
  return links;
}

function newLink({ from, to, link, zxid = "0" }: MessageEvent, begin: number): LearnerConnection {
  return {
    leader: to,
    learner: from,
    // The name of a connection ends with a dot and its number.
    number: Number(link.split(".").at(-1)),
    begin,
    end: begin,
    acceptedEpoch: epochPart(parseZxid(zxid)),
    finalAck: zeroZxid,
    sync: {
      peerLastZxid: zeroZxid,
      zxid: zeroZxid,
      proposals: [],
      committedZxid: zeroZxid,
      isComplete: false,
      isAcknowledged: false,
    },
    order: new MessageOrder(),
    seen: { ackEpoch: false, newLeader: false, newLeaderAck: false, upToDate: false },
    requiredZxid: zeroZxid,
    lastProposal: zeroZxid,
    lastAck: zeroZxid,
  };
}

/** Fills in `link.epoch` and `link.sync` from the message at position `at`. */
function recordHandshake(link: LearnerConnection, { type, zxid: hex = "0" }: MessageEvent, at: number): void {
  const { sync } = link;
  const zxid = parseZxid(hex);
  if (sync.isComplete) {
    // The first ACK after NEWLEADER ends the handshake. All else belongs to the broadcast.
    if (type === "ACK") sync.isAcknowledged = true;
    return;
  }

  if (type === "LEADERINFO") link.epoch = epochPart(zxid);
  if (type === "ACKEPOCH") sync.peerLastZxid = zxid;
  if (type === "DIFF" || type === "TRUNC" || type === "SNAP") {
    sync.mode = type;
    sync.begin = at;
    sync.zxid = zxid;
    sync.committedZxid = zxid;
  }
  if (type === "PROPOSAL" && isLater(zxid, sync.proposals.at(-1) ?? zeroZxid)) sync.proposals.push(zxid);
  if (type === "COMMIT" && isLater(zxid, sync.committedZxid)) sync.committedZxid = zxid;
  if (type === "NEWLEADER") sync.isComplete = true;
}

/** The newest transaction of a learner's synchronization. */
export function lastSyncedZxid({ sync }: LearnerConnection): ZabZxid {
  const last = sync.proposals.at(-1) ?? sync.zxid;
  return isLater(last, sync.zxid) ? last : sync.zxid;
}

/** The step of the handshake that begins the synchronization. From then on, transactions may be sent. */
const syncStep = 4;

/** The handshake has one message for each of these steps, in their order. */
const handshakeSteps: { readonly [type in MessageType]?: number } = {
  FOLLOWERINFO: 1,
  LEADERINFO: 2,
  ACKEPOCH: 3,
  DIFF: syncStep,
  TRUNC: syncStep,
  SNAP: syncStep,
  NEWLEADER: 5,
  UPTODATE: 6,
};

/**
 * The order of one learner's stream. A follower exits if a COMMIT does not name its first pending transaction
 * (`FollowerZooKeeperServer.commit`), and it acknowledges in the order in which it logs.
 *
 * Each `track` method changes the state, so it must be called once for each message, in their order.
 */
class MessageOrder {
  /** Proposed to the learner and not committed there. */
  readonly #uncommitted: ZabZxid[] = [];
  /** Proposed after the last one that it acknowledged; everything until its first acknowledgement. */
  readonly #unacknowledged: ZabZxid[] = [];
  /**
   * How many of those the next ACK may skip. Releases differ in which ones before UPTODATE they acknowledge.
   */
  #skippable = 0;
  #hasAcknowledged = false;
  #handshakeStepsSeen = 0;

  /** Tracks a message of any type. Returns false if the handshake does not allow that type now. */
  trackHandshake(type: MessageType): boolean {
    if (type === "PROPOSAL" || type === "COMMIT") return this.#handshakeStepsSeen >= syncStep;
    const step = handshakeSteps[type];
    if (step === undefined) return true;
    this.#handshakeStepsSeen++;
    return step === this.#handshakeStepsSeen;
  }

  get firstUncommitted(): ZabZxid | undefined {
    return this.#uncommitted[0];
  }

  get firstUnacknowledged(): ZabZxid | undefined {
    return this.#unacknowledged[0];
  }

  trackProposal(zxid: ZabZxid, isUpToDate: boolean): void {
    if (!isUpToDate && !this.#hasAcknowledged) this.#skippable++;
    this.#uncommitted.push(zxid);
    this.#unacknowledged.push(zxid);
  }

  /** Removes the oldest uncommitted proposal. Returns what is wrong if the COMMIT names another one. */
  trackCommit(zxid: ZabZxid): WrongMessage | undefined {
    const first = this.#uncommitted.shift();
    if (first !== undefined && isSameZxid(first, zxid)) return undefined;
    return { kind: "commit-out-of-order", details: { zxid, first } };
  }

  /** Marks the proposals up to this one as acknowledged. Returns what is wrong if it is not the next one. */
  trackAck(zxid: ZabZxid): WrongMessage | undefined {
    const index = this.#unacknowledged.findIndex((proposal) => isSameZxid(proposal, zxid));
    if (index < 0 || index > this.#skippable)
      return { kind: "ack-out-of-order", details: { zxid, next: this.#unacknowledged[0] } };
    this.#unacknowledged.splice(0, index + 1);
    this.#hasAcknowledged = true;
    this.#skippable = 0;
    return undefined;
  }
}
