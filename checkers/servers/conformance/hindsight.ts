import type { MessageEvent } from "../../../model/index.ts";
import { isLater, isSameZxid, type ZabZxid } from "../../../model/zab/index.ts";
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
  readonly leader: number;
  readonly epoch: number;
  /** Its first LEADERINFO, and the last message to or from it. */
  readonly begin: number;
  end: number;
  lastProposed: ZabZxid;
  lastCommitted: ZabZxid;
}

/** Something that a message reveals about one server. */
interface Mark {
  readonly server: number;
  readonly position: number;
}

/** A report about a server's disk, or the moment from which that disk can change again. */
type DiskMark = Mark &
  ({ readonly kind: "vote" | "ACKEPOCH"; readonly report: DiskReport } | { readonly kind: "changes" });

/** The highest epoch that a server can have accepted before one of its handshakes. */
type EpochBound = Mark & { readonly epochMax: number };

type LinksByName = ReadonlyMap<string, LearnerConnection>;
type TermsByKey = ReadonlyMap<string, RecordedTerm>;

/**
 * What later messages reveal. No message shows what a server wrote just before it died, but its next vote
 * does. This only chooses among steps that the model allows, so it cannot make a wrong record pass.
 *
 * For example, a follower receives the proposals 1:4 and 1:5, and dies without an ACK. It may have logged
 * none, one or both. If it later votes for itself with 1:4, the model must log exactly the first.
 */
export class Hindsight {
  readonly #links: readonly LearnerConnection[];
  readonly #terms: TermsByKey;
  /** By server, in order. */
  readonly #diskMarks: ReadonlyMap<number, readonly DiskMark[]>;
  readonly #acceptedEpochBounds: ReadonlyMap<number, readonly EpochBound[]>;

  constructor(events: readonly MessageEvent[], links: LinksByName, voters: number) {
    const terms = collectTerms(events, links);
    this.#links = [...links.values()];
    this.#terms = terms;
    this.#diskMarks = byServer(collectDiskMarks(events, links, terms, voters));
    this.#acceptedEpochBounds = byServer(collectEpochBounds(events, links, terms));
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
}

/**
 * A term begins at its first LEADERINFO, and each later message extends it. That includes a message that a
 * fault has held back, because it still shows what the leader did.
 */
function collectTerms(events: readonly MessageEvent[], links: LinksByName): TermsByKey {
  const terms = new Map<string, RecordedTerm>();
  for (const [position, event] of events.entries()) {
    const link = links.get(event.link);
    if (link?.epoch === undefined || event.zxid === undefined) continue;
    const key = termKey(link.leader, link.epoch);
    const term = terms.get(key);
    if (term === undefined) {
      if (event.type === "LEADERINFO") terms.set(key, newTerm(link.leader, link.epoch, position));
      continue;
    }

    const zxid = parseZxid(event.zxid);
    term.end = position;
    if (event.type === "PROPOSAL" && isLater(zxid, term.lastProposed)) term.lastProposed = zxid;
    // DIFF, TRUNC and SNAP name a committed transaction, too.
    const namesCommitted = event.type === "COMMIT" || position === link.sync.begin;
    if (namesCommitted && isLater(zxid, term.lastCommitted)) term.lastCommitted = zxid;
  }
  return terms;
}

function newTerm(leader: number, epoch: number, begin: number): RecordedTerm {
  const start: ZabZxid = [epoch, 0];
  return { leader, epoch, begin, end: begin, lastProposed: start, lastCommitted: start };
}

function collectEpochBounds(
  events: readonly MessageEvent[],
  links: LinksByName,
  terms: TermsByKey,
): readonly EpochBound[] {
  const bounds: EpochBound[] = [];
  // A leader chooses an epoch above the one that it has accepted.
  for (const { leader, begin, epoch } of terms.values())
    bounds.push({ server: leader, position: begin, epochMax: epoch - 1 });

  for (const [position, { type, action, link, from, zxid = "0" }] of events.entries()) {
    if (type === "FOLLOWERINFO" && action === "pass" && links.has(link))
      bounds.push({ server: from, position, epochMax: epochPart(parseZxid(zxid)) });
  }
  return bounds;
}

function collectDiskMarks(
  events: readonly MessageEvent[],
  links: LinksByName,
  terms: TermsByKey,
  voters: number,
): readonly DiskMark[] {
  const marks: DiskMark[] = [];
  for (const { leader, begin } of terms.values())
    marks.push({ server: leader, position: begin, kind: "changes" });

  // By server: its current epoch, as far as the loop has read. It exposes stale votes.
  const currentEpochs = new Map<number, number>();
  for (const [position, event] of events.entries()) {
    const { type, action, from, to, zxid = "0" } = event;
    if (action !== "pass") continue;

    if (isVoteAboutOwnDisk(event, voters)) {
      const report = parseDiskReport(event);
      const currentEpoch = report.currentEpoch ?? 0;
      // A vote that could not be sent arrives after reconnecting, and may be stale.
      if (currentEpoch < (currentEpochs.get(from) ?? 0)) continue;
      currentEpochs.set(from, currentEpoch);
      marks.push({ server: from, position, kind: "vote", report });
    } else if (links.has(event.link)) {
      const [epoch, counter] = parseZxid(zxid);
      if (type === "ACKEPOCH")
        marks.push({ server: from, position, kind: type, report: parseDiskReport(event) });
      if (type === "DIFF" || type === "TRUNC" || type === "SNAP")
        marks.push({ server: to, position, kind: "changes" });
      const acknowledgesNewLeader = type === "ACK" && counter === 0;
      if (acknowledgesNewLeader) currentEpochs.set(from, epoch);
    }
  }
  return marks;
}

/** Only a server's vote for itself describes its own disk. */
function isVoteAboutOwnDisk({ type, from, to, details }: MessageEvent, voters: number): boolean {
  // Votes to observers, whose ids follow those of the voters, are stale: an observer receives the vote of
  // the previous election (`FastLeaderElection.WorkerReceiver`).
  if (type !== "NOTIFICATION" || to > voters) return false;
  return details?.["state"] === "LOOKING" && details["leader"] === String(from);
}

function termKey(leader: number, epoch: number): string {
  return `${leader} ${epoch}`;
}

/** An ACKEPOCH has the epoch -1 if the follower had already accepted the leader's epoch. */
function parseDiskReport({ zxid = "0", details }: MessageEvent): DiskReport {
  const epoch = Number(details?.["epoch"]);
  return { zxid: parseZxid(zxid), currentEpoch: epoch >= 0 ? epoch : undefined };
}

/** The marks of each server, in the order of the events. */
function byServer<Item extends Mark>(marks: readonly Item[]): ReadonlyMap<number, readonly Item[]> {
  const inOrder = marks.toSorted((a, b) => a.position - b.position);
  return Map.groupBy(inOrder, ({ server }) => server);
}
