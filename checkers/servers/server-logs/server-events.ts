import { type Zxid, counterOf, epochOf, formatZxid } from "../../../model/zxid.ts";
import { initialZxid } from "../../support/zxids.ts";
import { type ParsedEntry, type Said, embeddedNoteIn } from "./lines/index.ts";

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

/** An observer votes with the smallest Java long, 0x8000000000000000, and not with its zxid. */
export const voteOfObserver: Zxid = 2 ** 63;

type Details = Pick<ServerEvent, "epoch" | "zxids">;

/** "epoch 2", or "from 1:7 to 1:9"; undefined if the log shows neither. */
export function describeDetails({ epoch, zxids }: Details): string | undefined {
  if (epoch !== undefined) return `epoch ${epoch}`;
  if (zxids === undefined) return undefined;
  const to = `to ${formatZxid(zxids.to)}`;
  return zxids.after === initialZxid ? to : `from ${formatZxid(zxids.after)} ${to}`;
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
 * The steps in the life of a real server. Synchronizations are read from the learner's side, because the
 * leader logs several kinds in one attempt.
 */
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
  read({ says, exceptions, timeMs }: ParsedEntry): readonly ServerEvent[] {
    if (says.release) this.#trackRelease(says.release, timeMs);
    if (says.vote?.id !== undefined) this.#ownZxid = says.vote.zxid;

    const earlierEventCount = this.events.length;
    this.#addStep(says, timeMs);
    for (const exception of exceptions) this.#addStep(exception.says, timeMs);
    this.#trackSnapshots(says, timeMs);
    this.#trackCatchingUp(says, timeMs);
    return this.events.slice(earlierEventCount);
  }

  #addStep(says: Said, timeMs: number | undefined): void {
    const add = (kind: ServerEventKind, details?: Details): void => this.#events.add(kind, timeMs, details);
    if (says.startsPeer || says.startsStandalone) add("starts");
    else if (says.looking) add("looks for a leader");
    else if (says.following) add("follows");
    else if (says.observing) add("observes");
    else if (says.established) add("leads", epochBegunBy(says.established.zxid));
    else if (says.leaderEnds && !says.peerShutsDown) add("is deposed");
    else if (says.diff) add("DIFF", this.#rangeTo(says.diff.zxid));
    else if (says.trunc) add("TRUNC", this.#rangeTo(says.trunc.zxid));
    else if (says.snap) add("SNAP", this.#rangeTo(says.snap.zxid));
  }

  #trackRelease({ major, minor, patch }: NonNullable<Said["release"]>, timeMs: number | undefined): void {
    const release = `${major}.${minor}.${patch}`;
    const previous = [...this.releases].at(-1);
    if (previous !== undefined) this.replacedReleases.set(previous, timeMs);
    this.replacedReleases.delete(release);
    // Move the current release to the end of the set.
    this.releases.delete(release);
    this.releases.add(release);
  }

  /** A synchronization takes the server from its own zxid to the leader's, so a TRUNC's runs backwards. */
  #rangeTo(zxid: Zxid | undefined): Details {
    return zxid === undefined ? {} : { zxids: { after: this.#ownZxid, to: zxid } };
  }

  /**
   * TRUNC cuts the log, but leaves the snapshots. The server then reloads its data. If it truncates to 1:5
   * and next reads a snapshot of 1:7, the dropped transactions 1:6 and 1:7 are back in its tree.
   */
  #trackSnapshots(says: Said, timeMs: number | undefined): void {
    this.#truncatedTo = says.trunc?.zxid ?? this.#truncatedTo;
    // A server that writes a snapshot first had none to read.
    if (says.writesSnapshot) this.#truncatedTo = undefined;

    const snapshot = says.readsSnapshot?.zxid;
    if (snapshot === undefined) return;
    if (!this.loadedSnapshots.has(snapshot)) this.loadedSnapshots.set(snapshot, timeMs);
    if (this.#truncatedTo === undefined) return;
    // One that is named for the start of an epoch has only what that epoch's quorum has committed.
    if (snapshot > this.#truncatedTo && counterOf(snapshot) > 0)
      this.#events.add("keeps truncated transactions in its snapshot", timeMs);
    this.#truncatedTo = undefined;
  }

  /**
   * A server refuses a client that has seen newer data, and logs its own last zxid. If that is 1:7 after a
   * DIFF up to 1:9, the server handles clients before it has applied the DIFF.
   */
  #trackCatchingUp(says: Said, timeMs: number | undefined): void {
    this.#synchronizedTo = says.looking ? undefined : (says.diff?.zxid ?? this.#synchronizedTo);
    const lastZxid = says.refusesSession && says.clientAhead?.own;
    if (lastZxid === undefined || this.#synchronizedTo === undefined) return;
    if (lastZxid < this.#synchronizedTo) this.#events.add("serves before it has caught up", timeMs);
  }
}

function epochBegunBy(zxid: Zxid | undefined): Details {
  return zxid === undefined || zxid === initialZxid || counterOf(zxid) > 0 ? {} : { epoch: epochOf(zxid) };
}

/** Reads events from the notes of an embedded server: "5.554000 looks for a leader: started". */
export class EmbeddedEvents {
  readonly #events = new ServerEvents();
  understood = false;

  get events(): readonly ServerEvent[] {
    return this.#events.events;
  }

  write(line: string): void {
    const note = embeddedNoteIn(line);
    if (note === undefined) return;
    this.understood = true;
    const { timeMs, steps } = note;
    for (const [kind, details] of steps) {
      // It looks for a leader again only if its term has ended for a reason other than a kill.
      if (kind === "looks for a leader" && this.#events.leads) this.#events.add("is deposed", timeMs);
      this.#events.add(kind, timeMs, details);
    }
  }
}
