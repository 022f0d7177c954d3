import { type Zxid, formatZxid } from "../../../model/zxid.ts";
import { initialZxid } from "../../support/zxids.ts";
import { type LogEntry, hexIn } from "./log-entries.ts";

export type ServerEventKind =
  | "starts"
  | "looks for a leader"
  | "leads"
  | "is deposed"
  | "follows"
  | "observes"
  | "DIFF"
  | "TRUNC"
  | "SNAP"
  /** It was told to drop transactions, but continued with a snapshot that contains them. */
  | "keeps truncated transactions in its snapshot"
  /** It refused a client because of a transaction that it had received during synchronization. */
  | "serves before it has caught up";

/** It excludes `after` and includes `to`. */
export interface ZxidRange {
  readonly after: Zxid;
  readonly to: Zxid;
}

export interface ServerEvent {
  readonly kind: ServerEventKind;
  /**
   * In ms: since 1970 for ZooKeeper, virtual time for the embedded ensemble. Undefined before the log's first
   * timestamp.
   */
  readonly timeMs: number | undefined;
  /** For a term, if the log shows it. */
  readonly epoch?: number;
  /**
   * For a synchronization: where its own history ended (0 if the log does not say), and where that of its
   * leader did.
   */
  readonly zxids?: ZxidRange;
}

type Details = Pick<ServerEvent, "epoch" | "zxids">;

/** "epoch 2", or "from 1:7 to 1:9"; undefined if the log shows neither. */
export function describeDetails({ epoch, zxids }: Details): string | undefined {
  if (epoch !== undefined) return `epoch ${epoch}`;
  if (zxids === undefined) return undefined;
  const to = `to ${formatZxid(zxids.to)}`;
  return zxids.after === initialZxid ? to : `from ${formatZxid(zxids.after)} ${to}`;
}

/** Recognises an entry by its message, because layouts differ between releases and between images. */
interface EventPattern {
  readonly kind: ServerEventKind;
  /** Its groups are the event's details. */
  readonly pattern: RegExp;
}

class ServerEvents {
  readonly events: ServerEvent[] = [];
  /** True during a term: only a server that leads can be deposed. */
  leads = false;

  add(kind: ServerEventKind, timeMs: number | undefined, details: Details = {}): void {
    if (kind === "is deposed" && !this.leads) return;
    if (kind === "leads") this.leads = true;
    if (kind === "starts" || kind === "is deposed") this.leads = false;
    this.events.push({ kind, timeMs, ...details });
  }
}

/**
 * Messages of QuorumPeerMain, QuorumPeer, Leader and Learner in ZooKeeper 3.4 to 3.9. Synchronizations are
 * read from the learner's side, because the leader logs several kinds in one attempt. 3.4 logs the reason for
 * a leader's end in an exception.
 */
const zookeeperPatterns: readonly EventPattern[] = [
  { kind: "starts", pattern: /^Starting (?:quorum peer|server)\b/ },
  { kind: "looks for a leader", pattern: /^LOOKING$/ },
  { kind: "follows", pattern: /^FOLLOWING$/ },
  { kind: "observes", pattern: /^OBSERVING$/ },
  {
    kind: "leads",
    // The group is the epoch: the zxid 0x200000000 without the eight digits of its counter.
    pattern: /^Have quorum of supporters, sids: .*; starting up\b(?:.*zxid: 0x([0-9a-f]+)0{8}\b)?/,
  },
  // An orderly end has the reason `quorum Peer shutdown`.
  {
    kind: "is deposed",
    pattern: /(?:Shutdown called\. For the reason |shutdown Leader! reason: )(?!quorum Peer shutdown)/,
  },
  { kind: "DIFF", pattern: /^Getting a diff from the leader\b(?: 0x([0-9a-f]+))?/ },
  { kind: "TRUNC", pattern: /^Truncating log to get in sync with the leader\b(?: 0x([0-9a-f]+))?/ },
  { kind: "SNAP", pattern: /^Getting a snapshot from leader\b(?: 0x([0-9a-f]+))?/ },
];

export class ZookeeperEvents {
  readonly loadedSnapshots: Map<Zxid, number | undefined> = new Map();
  readonly #events = new ServerEvents();
  /** The zxid of a TRUNC, until the server has read the snapshot from which it continues. */
  #truncatedTo: Zxid | undefined;

  /** Where its leader's history ended, according to the server's last DIFF. */
  #synchronizedTo: Zxid | undefined;

  /** Where its history ended when it last began an election. */
  #ownZxid: Zxid = initialZxid;

  /** Releases that the server ran: more than one after an upgrade. */
  readonly releases: Set<string> = new Set();
  /** For each of them but the last: when the server first logged the next one, in ms. */
  readonly replacedReleases: Map<string, number | undefined> = new Map();

  get events(): readonly ServerEvent[] {
    return this.#events.events;
  }

  /** Returns the events that this entry reports. */
  read({ message, exceptions, timeMs }: LogEntry): readonly ServerEvent[] {
    this.#trackRelease(message, timeMs);
    const voteZxid = hexIn(message, /^New election\. My id =\s*\d+, proposed zxid=0x([0-9a-f]+)/);
    if (voteZxid !== undefined) this.#ownZxid = voteZxid;

    const earlierEventCount = this.events.length;
    for (const text of [message, ...exceptions.map(({ firstLine }) => firstLine)]) {
      const match = zookeeperPatterns.find(({ pattern }) => pattern.test(text));
      if (match !== undefined) this.#events.add(match.kind, timeMs, this.#detailsOf(match, text));
    }
    this.#trackSnapshots(message, timeMs);
    this.#trackCatchingUp(message, timeMs);
    return this.events.slice(earlierEventCount);
  }

  #trackRelease(message: string, timeMs: number | undefined): void {
    const [, release] = /^Server environment:zookeeper\.version=(\d+\.\d+\.\d+)/.exec(message) ?? [];
    if (release === undefined) return;
    const previous = [...this.releases].at(-1);
    if (previous !== undefined) this.replacedReleases.set(previous, timeMs);
    this.replacedReleases.delete(release);
    // Move the current release to the end of the set.
    this.releases.delete(release);
    this.releases.add(release);
  }

  /**
   * The pattern of "leads" captures an epoch, and that of a synchronization captures the leader's zxid. A
   * synchronization takes the server from its own zxid to that one, so the range of a TRUNC runs backwards.
   */
  #detailsOf({ kind, pattern }: EventPattern, text: string): Pick<ServerEvent, "epoch" | "zxids"> {
    const epochOrZxid = hexIn(text, pattern);
    if (epochOrZxid === undefined) return {};
    return kind === "leads" ? { epoch: epochOrZxid } : { zxids: { after: this.#ownZxid, to: epochOrZxid } };
  }

  /**
   * TRUNC cuts the log, but leaves the snapshots. The server then reloads its data. If it truncates to 1:5
   * and next reads a snapshot of 1:7, the dropped transactions 1:6 and 1:7 are back in its tree.
   */
  #trackSnapshots(message: string, timeMs: number | undefined): void {
    const target = hexIn(message, /^Truncating log to get in sync with the leader 0x([0-9a-f]+)/);
    if (target !== undefined) this.#truncatedTo = target;
    // A server that writes a snapshot first had none to read.
    if (message.startsWith("Snapshotting: ")) this.#truncatedTo = undefined;

    const snapshot = hexIn(message, /^Reading snapshot \S*\bsnapshot\.([0-9a-f]+)/);
    if (snapshot === undefined) return;
    if (!this.loadedSnapshots.has(snapshot)) this.loadedSnapshots.set(snapshot, timeMs);
    if (this.#truncatedTo === undefined) return;
    if (snapshot > this.#truncatedTo)
      this.#events.add("keeps truncated transactions in its snapshot", timeMs);
    this.#truncatedTo = undefined;
  }

  /**
   * A server refuses a client that has seen newer data, and logs its own last zxid. If that is 1:7 after a
   * DIFF up to 1:9, the server handles clients before it has applied the DIFF.
   */
  #trackCatchingUp(message: string, timeMs: number | undefined): void {
    const diffEnd = hexIn(message, /^Getting a diff from the leader 0x([0-9a-f]+)/);
    if (diffEnd !== undefined) this.#synchronizedTo = diffEnd;
    if (message === "LOOKING") this.#synchronizedTo = undefined;

    // Since 3.9 the session's id is in brackets.
    const lastZxid = hexIn(message, /^Refusing session\S* request .* our last zxid is 0x([0-9a-f]+)/);
    if (lastZxid === undefined || this.#synchronizedTo === undefined) return;
    if (lastZxid < this.#synchronizedTo) this.#events.add("serves before it has caught up", timeMs);
  }
}

const embeddedPatterns: readonly EventPattern[] = [
  { kind: "starts", pattern: /^starts\b/ },
  { kind: "looks for a leader", pattern: /^looks for a leader\b/ },
  { kind: "leads", pattern: /^leads in epoch (\d+)/ },
  { kind: "follows", pattern: /^follows \S+ in epoch (\d+)/ },
  { kind: "DIFF", pattern: /\bsynchronized by DIFF\b/ },
  { kind: "TRUNC", pattern: /\bsynchronized by TRUNC\b/ },
  { kind: "SNAP", pattern: /\bsynchronized by SNAP\b/ },
  { kind: "observes", pattern: /^observes\b/ },
];

/** Reads events from the notes of an embedded server: "5.554000 looks for a leader: started". */
export class EmbeddedEvents {
  readonly #events = new ServerEvents();
  understood = false;

  get events(): readonly ServerEvent[] {
    return this.#events.events;
  }

  write(line: string): void {
    const [, seconds, note] = /^(\d+\.\d{6}) (.*)$/.exec(line) ?? [];
    if (note === undefined) return;
    this.understood = true;
    const timeMs = Number(seconds) * 1000;

    // One note may report two events: "observes s1, synchronized by SNAP".
    for (const { kind, pattern } of embeddedPatterns) {
      const match = pattern.exec(note);
      if (match === null) continue;
      // It looks for a leader again only if its term has ended for a reason other than a kill.
      if (kind === "looks for a leader" && this.#events.leads) this.#events.add("is deposed", timeMs);
      const [, epoch] = match;
      this.#events.add(kind, timeMs, epoch === undefined ? {} : { epoch: Number(epoch) });
    }
  }
}
