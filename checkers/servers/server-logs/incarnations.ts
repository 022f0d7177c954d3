/*
 * Splits a server's log into *incarnations*, from one start to the next, and each of those into *terms*, from
 * one election to the next. A rotated log can begin anywhere, so any field may be unknown.
 */
import { type Zxid, epochOf, firstInEpochOf } from "../../../model/index.ts";
import { initialZxid } from "../../support/zxids.ts";
import { Contacts, isAboutContact } from "./contacts.ts";
import { type LogEntry, hexIn, textOfException } from "./log-entries.ts";
import type { ServerEvent } from "./server-events.ts";

/** Something that the log shows. Its time is in ms since 1970. */
type Moment = { readonly timeMs: number | undefined };

export interface Incarnation {
  /** True if lines of another server, or of a later time, came before it. Those are no part of its past. */
  readonly followsOtherLog?: true;
  start?: Moment;
  /** The last zxid on its disk when it started. */
  loaded?: Zxid;
  /** A lower bound of that zxid when it ended, as far as this incarnation shows one. */
  stored?: Zxid;
  readonly terms: Term[];
  /** A killed server logs nothing, so its end shows only in the lines of its supervisor. */
  end?: (Moment & { readonly state: "has failed" | "has stopped"; readonly reason?: string }) | undefined;
  lastMs?: number | undefined;
}

export interface Term {
  election?: Moment;
  /** Why it could not join a leader, and how often that failed. */
  failure?: string | undefined;
  failedJoins: number;
  role?: "leader" | "follower" | "observer" | "standalone" | undefined;
  epoch?: number | undefined;
  /** The end of its own history before the election, and that of its leader's when it joined. */
  ownZxid?: Zxid;
  baseZxid?: Zxid | undefined;
  hasFoundLeader?: true;
  /** Since 3.6, a server logs each phase of its term. */
  logsPhases?: true;
  /** When a quorum had acknowledged it as the leader. */
  established?: Moment;
  service?: Moment;
  /** Its newest snapshot while it served, which has only committed transactions. */
  snapshotZxid?: Zxid;
  /**
   * The newest zxid that a refused client had seen, the server's own, and how long the client kept trying.
   */
  refusal?: Moment & { readonly seen: Zxid; readonly own: Zxid; readonly forMs: number };
  /** For a leader: the last connection of each learner, by its id. */
  readonly learners: Map<
    number,
    { readonly address: string | undefined; readonly joins: number; end?: Moment }
  >;
  readonly contacts: Contacts;
}

export type LoggedState = "unknown" | "starts" | "joins" | "serves" | "has failed" | "has stopped";

/** What a server was doing when this part of its log ended. */
export function stateOf({ start, terms, end }: Incarnation): LoggedState {
  if (end !== undefined) return end.state;
  if (terms.at(-1)?.service !== undefined) return "serves";
  if (terms.at(-1)?.election !== undefined) return "joins";
  return start === undefined ? "unknown" : "starts";
}

/** The id in a line with "[myid:2]", "[myid=2]" or "My id = 2". */
export function myidIn(line: string): number | undefined {
  const [, digits] = /\b(?:myid[:=]|My id ?= *)(\d+)/.exec(line) ?? [];
  return digits === undefined ? undefined : Number(digits);
}

/** True for the messages with which a server starts. */
export function isStartOfServer(message: string): boolean {
  return /^(Reading configuration from|Starting (quorum peer|server)\b)/.test(message);
}

export class IncarnationReader {
  readonly incarnations: Incarnation[] = [{ terms: [] }];
  /** The myid. */
  id: number | undefined;
  /** The setting jute.maxbuffer. */
  maxBufferBytes: number | undefined;
  /** The timed lines of starts, elections and synchronizations so far. */
  readonly #eventLines = new Set<string>();
  /** Two copies of a log may overlap. Read twice, they would look like a server that went back in time. */
  #repeatsUntilMs = -1;
  #newestMs = 0;
  #firstMs: number | undefined;
  readonly #firstCounter: number;

  constructor(firstCounter: number) {
    this.#firstCounter = firstCounter;
  }

  get current(): Incarnation {
    return this.incarnations.at(-1)!;
  }

  get #term(): Term {
    return this.current.terms.at(-1) ?? this.#beginTerm();
  }

  read(entry: LogEntry, events: readonly ServerEvent[]): void {
    const { message, timeMs } = entry;
    const isStart = isStartOfServer(message);
    if (this.#isRepeated(entry, isStart || events.length > 0)) return;
    this.#readOrigin(entry, isStart || events.length > 0);
    // A few words may precede the number: "jute.maxbuffer value is 1048575".
    const [, limit] = /\bjute\.maxbuffer\D{1,12}(\d+)/.exec(message) ?? [];
    if (limit !== undefined) this.maxBufferBytes = Number(limit);

    // This line comes late in a start, so it counts only if the others were cut out.
    const isLateSign = message.startsWith("currentEpoch not found") && this.current.terms.length > 0;
    if (isStart || isLateSign) this.#readStart(entry);
    else this.#readState(entry);
    for (const event of events) this.#readEvent(event);
    if (message.includes("0x")) this.#readZxids(entry);
    this.#readTerm(entry);
    this.#readLearners(entry);
    if (isAboutContact(message)) this.#term.contacts.read(entry);
    this.current.lastMs = timeMs ?? this.current.lastMs;
  }

  /** People join the logs of several servers, and `cat zookeeper.log*` puts the newest part first. */
  #readOrigin({ text, timeMs }: LogEntry, isEvent: boolean): void {
    const id = myidIn(text) ?? this.id;
    this.#firstMs ??= timeMs;
    const isOlder = isEvent && timeMs !== undefined && timeMs < this.#firstMs!;
    if (isOlder) this.#firstMs = timeMs;
    if (isOlder || id !== (this.id ?? id))
      this.incarnations.splice(0, Infinity, { terms: [], followsOtherLog: true });
    this.id = id;
  }

  #isRepeated({ text, timeMs }: LogEntry, isEvent: boolean): boolean {
    if (timeMs === undefined) return false;
    this.#newestMs = Math.max(this.#newestMs, timeMs);
    if (isEvent && timeMs < this.#newestMs && this.#eventLines.has(text))
      this.#repeatsUntilMs = this.#newestMs;
    if (isEvent) this.#eventLines.add(text);
    return timeMs <= this.#repeatsUntilMs;
  }

  #beginTerm(fields: Partial<Term> = {}): Term {
    this.current.terms.push({ failedJoins: 0, learners: new Map(), contacts: new Contacts(), ...fields });
    return this.#term;
  }

  /** Each start logs several of these signs. */
  #readStart({ message, timeMs }: LogEntry): void {
    const { terms, end, loaded } = this.current;
    if (terms.length > 0 || end !== undefined || loaded !== undefined) this.incarnations.push({ terms: [] });
    this.current.start ??= { timeMs };
    // A standalone server serves unless it logs a failure.
    if (message.startsWith("Starting server")) this.#beginTerm({ role: "standalone", service: { timeMs } });
  }

  #readState({ message, timeMs, exceptions: [exception] }: LogEntry): void {
    const { current } = this;
    const state = stateOf(current);
    const reason = (): string | undefined => exception && textOfException(exception);
    if (this.#beginsTerm(message, state)) {
      current.end = undefined;
      this.#beginTerm({ election: { timeMs } });
    } else if (signsOfService.test(message) || (state === "unknown" && signsOfSessions.test(message))) {
      current.end = undefined;
      this.#term.service ??= { timeMs };
    } else if (state !== "serves" && signsOfLostLeader.test(message)) {
      this.#term.election ??= { timeMs };
      this.#term.failedJoins++;
      this.#term.failure = reason();
    } else if (state !== "has failed") {
      // The first failure is the cause, so later messages do not replace it.
      if (signsOfStop.test(message)) current.end = { state: "has stopped", timeMs };
      else if (signsOfFailure.test(message))
        current.end = { state: "has failed", timeMs, reason: reason() ?? message };
    }
  }

  /** A reconfiguration can hand over the leadership without an election, and an excerpt can lack any line. */
  #beginsTerm(message: string, state: LoggedState): boolean {
    const term = this.current.terms.at(-1);
    const isDecided = state === "serves" || term?.hasFoundLeader === true;
    if (message.startsWith("New election")) return isDecided || term?.ownZxid !== undefined;
    if (/^(LEADING|FOLLOWING|OBSERVING)$/.test(message)) return isDecided;
    return (
      message === "LOOKING" ||
      (state === "unknown" && /^Notification( time out|: my state:LOOKING)/.test(message))
    );
  }

  #readEvent({ kind, timeMs, epoch, zxids }: ServerEvent): void {
    if (kind === "leads")
      Object.assign(this.#term, {
        role: "leader",
        established: { timeMs },
        epoch,
        baseZxid: this.#term.ownZxid,
      });
    if (kind !== "DIFF" && kind !== "TRUNC" && kind !== "SNAP") return;
    Object.assign(this.#term, { hasFoundLeader: true, baseZxid: zxids?.to });
    // The server may now drop a part of what it has stored.
    if (kind !== "DIFF") this.current.stored = initialZxid;
  }

  #readZxids({ message, timeMs }: LogEntry): void {
    const { current } = this;
    const state = stateOf(current);
    const isAlone = current.terms[0]?.role === "standalone";
    const vote = hexIn(message, /proposed zxid=0x([0-9a-f]{1,15})\b/);
    const snapshot = hexIn(message, /^Snapshotting: 0x([0-9a-f]+)/);
    const loaded =
      hexIn(message, /^Snapshot loaded in .* highest zxid is 0x([0-9a-f]+)/) ?? (isAlone ? snapshot : vote);
    if (loaded !== undefined && current.start !== undefined && current.loaded === undefined) {
      current.loaded = loaded;
      current.stored = loaded;
      if (isAlone) this.#term.baseZxid = loaded;
    }
    if (vote !== undefined) this.#term.ownZxid = vote;
    if (snapshot !== undefined && (state === "serves" || state === "unknown"))
      this.#term.snapshotZxid = snapshot;
    if (snapshot !== undefined && state === "serves") this.#term.epoch ??= epochOf(snapshot);
    const proposal = hexIn(message, /^Got zxid 0x([0-9a-f]+) expected/);
    if (proposal !== undefined && !this.#term.established) this.#term.epoch = epochOf(proposal);

    const seen = hexIn(message, / as it has seen zxid 0x([0-9a-f]+)/);
    const own = hexIn(message, /our last zxid is 0x([0-9a-f]+)/);
    if (seen === undefined || own === undefined || seen < (this.#term.refusal?.seen ?? seen)) return;
    const first = this.#term.refusal?.seen === seen ? this.#term.refusal : { timeMs };
    this.#term.refusal = { timeMs: first.timeMs, seen, own, forMs: (timeMs ?? 0) - (first.timeMs ?? 0) };
  }

  #readTerm({ message }: LogEntry): void {
    // "Peer state changed: following - broadcast", or only "FOLLOWING".
    const role = roles.get(
      /^(?:Peer state changed: (?=\w)|(?=[A-Z]+$))(\w+)/.exec(message)?.[1]!.toLowerCase() ?? "",
    );
    if (role !== undefined) this.#term.role = role;
    if (role !== undefined && message.startsWith("Peer state changed")) this.#term.logsPhases = true;
    const [, epoch] = /^Set the current epoch to (\d+)/.exec(message) ?? [];
    if (epoch !== undefined && !this.#term.established) this.#term.epoch = Number(epoch);

    // A crash may leave the new file empty. So it proves only the transaction before, or that there is any.
    const file = hexIn(message, /^Creating new log file: log\.([0-9a-f]+)/);
    if (file === undefined) return;
    if (file > firstInEpochOf(file, this.#firstCounter)) this.current.stored = file - 1;
    else this.current.stored ||= 1;
  }

  #readLearners({ text, message, timeMs }: LogEntry): void {
    const [, learner] = /^Follower sid: (\d+)/.exec(message) ?? [];
    if (learner !== undefined) {
      const joins = (this.#term.learners.get(Number(learner))?.joins ?? 0) + 1;
      this.#term.learners.set(Number(learner), {
        address: /LearnerHandler-(\S+?:\d+)[:\]]/.exec(text)?.[1],
        joins,
      });
    }
    // In a long term, the line with which this learner joined has been rotated away.
    const [, closed] = /^A?synchronously closing socket to learner ([1-9]\d*)/i.exec(message) ?? [];
    if (closed !== undefined && !this.#term.election && !this.#term.learners.has(Number(closed))) {
      this.#term.role ??= "leader";
      this.#term.learners.set(Number(closed), { address: undefined, joins: 1, end: { timeMs } });
    }
    const [, address] = /^\*+ GOODBYE (?:sid:\d+ )?(\S+)/.exec(message) ?? [];
    if (address === undefined) return;
    for (const each of this.#term.learners.values()) if (each.address === address) each.end = { timeMs };
  }
}

const roles: ReadonlyMap<string, Term["role"]> = new Map([
  ["leading", "leader"],
  ["following", "follower"],
  ["observing", "observer"],
]);

/** Only since 3.6 does a server say that it serves. Earlier ones show it by what they do. */
const signsOfService =
  /^Peer state changed: \w+ - broadcast|^Have quorum of supporters|^Learner received UPTODATE|^Established session|^Got zxid 0x\S+ expected|^Configuring CommitProcessor with \d+ worker/;
/** All that a rotated log may show of a long term. */
const signsOfSessions =
  /^(Committing global session|Submitting global closeSession|Expiring session)| as it has seen zxid /;
const signsOfLostLeader = /^Exception when (following|observing) the leader/;
/** The lines with "Main process" and "OOM killer" are systemd's. SIGTERM ends a JVM with the status 143. */
const signsOfStop =
  /^(Exiting normally|QuorumPeer main thread exited)|^(zk|\S*zookeeper)\S*: Main process exited, .*status=(0|15|143)\b/;
const signsOfFailure =
  /^Exiting JVM with code [1-9]|^(zk|\S*zookeeper)\S*: (Main process exited|.* killed by the OOM killer)|exiting abnormally|^Unable to load database on disk|^Severe unrecoverable error|^Terminating due to java\.lang\.|^# A fatal error has been detected/;
