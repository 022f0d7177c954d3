import type { MessageEvent } from "../../model/index.ts";
import { isLater, isSameZxid, type ZabZxid } from "../../model/zab/index.ts";
import type { LearnerConnection } from "./links.ts";
import { epochPart, parseZxid } from "./zxids.ts";

/** The state of a server's disk, according to its vote or ACKEPOCH. */
export interface DiskReport {
  readonly zxid: ZabZxid;
  /** Undefined if the message does not include it. */
  readonly currentEpoch: number | undefined;
}

/** What the record shows of one leader in one epoch. Moments are positions among the events. */
export interface RecordedTerm {
  readonly epoch: number;
  /** Its first LEADERINFO, and the last message to or from it. */
  readonly begin: number;
  end: number;
  lastProposed: ZabZxid;
  lastCommitted: ZabZxid;
}

/** A report, or the moment from which a disk can change again. */
type DiskMark =
  | { readonly position: number; readonly kind: "vote" | "ACKEPOCH"; readonly report: DiskReport }
  | { readonly position: number; readonly kind: "changes" };

/**
 * What later messages reveal. No message shows what a server wrote just before it died, but its next vote
 * does. This only chooses among steps that the model allows, so it cannot make a wrong record pass.
 *
 * For example, a follower receives the proposals 1:4 and 1:5, and dies without an ACK. It may have logged
 * none, one or both. If it later votes for itself with 1:4, the model must log exactly the first.
 *
 * The constructor reads all messages once, and the public methods only look up. A *moment* (`position`,
 * `begin`) is a position among the events.
 */
export class Hindsight {
  readonly #links: readonly LearnerConnection[];
  /** By leader and epoch. */
  readonly #terms = new Map<string, RecordedTerm>();
  /** By server, in order: what its messages reveal about its disk. */
  readonly #diskMarks = new Map<number, DiskMark[]>();
  /** By server, in order: the highest epoch that it can have accepted before each of its handshakes. */
  readonly #acceptedEpochBounds = new Map<
    number,
    { readonly position: number; readonly epochMax: number }[]
  >();
  /** By server: its current epoch, as far as the constructor has read. It exposes stale votes. */
  readonly #currentEpochs = new Map<number, number>();

  constructor(
    events: readonly MessageEvent[],
    links: ReadonlyMap<string, LearnerConnection>,
    voters: number,
  ) {
    this.#links = [...links.values()];
    for (const [position, event] of events.entries()) {
      const link = links.get(event.link);
      // A message that a fault has held back still shows what the leader did. So it extends the term, too.
      if (link !== undefined) this.#updateTerm(event, position, link);
      if (event.action !== "pass") continue;
      if (link !== undefined) this.#addHandshake(event, position);
      // Votes to observers, whose ids follow those of the voters, are stale: an observer receives the vote of
      // the previous election (`FastLeaderElection.WorkerReceiver`).
      if (event.type === "NOTIFICATION" && event.to <= voters) this.#addVote(event, position);
    }
  }

  /** Undefined if the leader never answered on this connection. */
  termOf({ leader, epoch }: LearnerConnection): RecordedTerm | undefined {
    return epoch === undefined ? undefined : this.#terms.get(termKey(leader, epoch));
  }

  /**
   * What was on a server's disk at the end of the synchronization or term that began at this moment. Only the
   * reports before its next synchronization or term can show that. Undefined if there is none.
   */
  diskAfter(server: number, begin: number): DiskReport | undefined {
    let vote: DiskReport | undefined;
    for (const mark of this.#diskMarks.get(server) ?? []) {
      if (mark.position <= begin) continue;
      if (mark.kind === "changes") break;
      // An ACKEPOCH is the final report before the next synchronization. If it has no epoch, the last vote's
      // epoch still applies.
      const { zxid, currentEpoch = vote?.currentEpoch } = mark.report;
      if (mark.kind === "ACKEPOCH") return { zxid, currentEpoch };
      // The last vote counts. An earlier one can name transactions that were only in memory, and that a
      // restart has lost.
      vote = mark.report;
    }
    return vote;
  }

  /**
   * The highest epoch that a server can have accepted by now, according to its next handshake; 0 if none.
   */
  acceptedMax(server: number, position: number): number {
    return this.#acceptedEpochBounds.get(server)?.find((mark) => mark.position >= position)?.epochMax ?? 0;
  }

  /**
   * True if a server may report the start of an epoch as its last zxid. It has then led that epoch, or was
   * synchronized to that zxid.
   */
  mayReportEpochStart(server: number, start: ZabZxid, position: number): boolean {
    return this.#links.some(({ leader, learner, epoch, sync, begin }) => {
      const hasLed = leader === server && epoch === epochPart(start);
      const hasReceived = learner === server && sync.mode !== "DIFF" && isSameZxid(sync.zxid, start);
      return begin < position && (hasLed || hasReceived);
    });
  }

  /** Begins a term at its first LEADERINFO, and extends it with each later message. */
  #updateTerm({ type, zxid: hex }: MessageEvent, position: number, link: LearnerConnection): void {
    const { leader, epoch } = link;
    if (epoch === undefined || hex === undefined) return;
    const term = this.termOf(link);
    if (term === undefined) {
      if (type === "LEADERINFO") this.#beginTerm(leader, epoch, position);
      return;
    }

    const zxid = parseZxid(hex);
    term.end = position;
    if (type === "PROPOSAL" && isLater(zxid, term.lastProposed)) term.lastProposed = zxid;
    // DIFF, TRUNC and SNAP name a committed transaction, too.
    const namesCommitted = type === "COMMIT" || position === link.sync.begin;
    if (namesCommitted && isLater(zxid, term.lastCommitted)) term.lastCommitted = zxid;
  }

  #beginTerm(leader: number, epoch: number, position: number): void {
    const start: ZabZxid = [epoch, 0];
    this.#terms.set(termKey(leader, epoch), {
      epoch,
      begin: position,
      end: position,
      lastProposed: start,
      lastCommitted: start,
    });
    add(this.#diskMarks, leader, { position, kind: "changes" });
    // A leader chooses an epoch above the one that it has accepted.
    add(this.#acceptedEpochBounds, leader, { position, epochMax: epoch - 1 });
  }

  #addHandshake(event: MessageEvent, position: number): void {
    const { type, from, to, zxid = "0" } = event;
    const [epoch, counter] = parseZxid(zxid);
    if (type === "FOLLOWERINFO") add(this.#acceptedEpochBounds, from, { position, epochMax: epoch });
    if (type === "ACKEPOCH")
      add(this.#diskMarks, from, { position, kind: type, report: parseDiskReport(event) });
    if (type === "DIFF" || type === "TRUNC" || type === "SNAP")
      add(this.#diskMarks, to, { position, kind: "changes" });
    const acknowledgesNewLeader = type === "ACK" && counter === 0;
    if (acknowledgesNewLeader) this.#currentEpochs.set(from, epoch);
  }

  #addVote(event: MessageEvent, position: number): void {
    const { from, details } = event;
    // Only a server's vote for itself describes its own disk.
    if (details?.["state"] !== "LOOKING" || details["leader"] !== String(from)) return;
    const report = parseDiskReport(event);
    const currentEpoch = report.currentEpoch ?? 0;
    // A vote that could not be sent arrives after reconnecting, and may be stale.
    if (currentEpoch < (this.#currentEpochs.get(from) ?? 0)) return;
    this.#currentEpochs.set(from, currentEpoch);
    add(this.#diskMarks, from, { position, kind: "vote", report });
  }
}

function termKey(leader: number, epoch: number): string {
  return `${leader} ${epoch}`;
}

/** An ACKEPOCH has the epoch -1 if the follower had already accepted the leader's epoch. */
function parseDiskReport({ zxid = "0", details }: MessageEvent): DiskReport {
  const epoch = Number(details?.["epoch"]);
  return { zxid: parseZxid(zxid), currentEpoch: epoch >= 0 ? epoch : undefined };
}

function add<Mark>(marks: Map<number, Mark[]>, server: number, mark: Mark): void {
  if (!marks.has(server)) marks.set(server, []);
  marks.get(server)!.push(mark);
}
