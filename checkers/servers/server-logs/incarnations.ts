/*
 * Splits a server's log into *incarnations*, from one start to the next, and each of those into *terms*, from
 * one election to the next. A rotated log can begin anywhere, so any field may be unknown.
 */
import { type LoadingSettings, type Zxid, epochOf, firstInEpochOf } from "../../../model/index.ts";
import { initialZxid } from "../../support/zxids.ts";
import { Contacts, isAboutContact } from "./contacts.ts";
import {
  type LoggedRefusal,
  type OtherOutput,
  type ParsedEntry,
  type Said,
  type Statement,
  isStart,
  lastOutputAfter,
} from "./lines/index.ts";
import { type ServerEvent, voteOfObserver } from "./server-events.ts";
import { Setbacks, isJvmError } from "./setbacks.ts";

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
  end?: End | undefined;
  lastMs?: number | undefined;
  /** True while the last step of its start is that it has bound its port. 3.4 logs nothing after that. */
  hasBoundPort?: boolean;
  readonly setbacks: Setbacks;
  lastOutput?: OtherOutput | undefined;
}

interface End extends Moment {
  readonly state: "has failed" | "has stopped";
  /** A quote of its error. */
  readonly reason?: string;
  readonly refusal?: LoggedRefusal | undefined;
}

export interface Term {
  election?: Moment;
  /** Why it could not join a leader, and how often that failed. */
  failure?: string | undefined;
  failedAt?: "connection" | "older leader" | undefined;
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
export function stateOf({ start, terms, end }: Pick<Incarnation, "start" | "terms" | "end">): LoggedState {
  if (end !== undefined) return end.state;
  if (terms.at(-1)?.service !== undefined) return "serves";
  if (terms.at(-1)?.election !== undefined) return "joins";
  return start === undefined ? "unknown" : "starts";
}

function newIncarnation(): Incarnation {
  return { terms: [], setbacks: new Setbacks() };
}

export class IncarnationReader {
  readonly incarnations: Incarnation[] = [newIncarnation()];
  /** The myid. */
  id: number | undefined;
  /** As it has last logged them. */
  readonly settings: { -readonly [name in keyof LoadingSettings]: LoadingSettings[name] } = {};
  /** The timed lines of starts, elections and synchronizations so far. */
  readonly #eventLines = new Set<string>();
  /** Two copies of a log may overlap. Read twice, they would look like a server that went back in time. */
  #repeatsUntilMs = -1;
  #newestMs = 0;
  /** The JVM names an Error some lines before it kills itself. */
  #jvmError: Statement | undefined;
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

  get #isStandalone(): boolean {
    return this.current.terms[0]?.role === "standalone";
  }

  read(entry: ParsedEntry, events: readonly ServerEvent[]): void {
    const { says, timeMs } = entry;
    const isEvent = isStart(says) || events.length > 0;
    if (this.#isRepeated(entry, isEvent)) return;
    this.#readOrigin(entry, isEvent);
    this.#readSettings(says);

    // This line comes late in a start, so it counts only if the others were cut out.
    const isLateSign = says.lacksEpochFile && this.current.terms.length > 0;
    if (isStart(says) || isLateSign) this.#readStart(entry);
    else this.#readState(entry);
    this.#readEnd(entry);
    this.current.lastOutput = lastOutputAfter(this.current.lastOutput, entry);
    if (says.bindsPort || says.readsSnapshot) this.current.hasBoundPort = says.bindsPort !== undefined;
    this.current.setbacks.read(entry, this.#isStandalone ? undefined : this.id, this.#isStandalone);
    for (const event of events) this.#readEvent(event);
    this.#readZxids(entry);
    this.#readTerm(says);
    this.#readLearners(entry);
    if (isAboutContact(says)) this.#term.contacts.read(entry);
    this.current.lastMs = timeMs ?? this.current.lastMs;
  }

  #readSettings({ bufferLimit, digests, lastZxids, trustsEmpty }: Said): void {
    if (bufferLimit) this.settings.maxBufferBytes = bufferLimit.bytes;
    if (digests) this.settings.hasDigests = digests.isOn === "true";
    if (lastZxids) this.settings.hasLastZxid = lastZxids.isOn === "true";
    if (trustsEmpty) this.settings.trustsEmptySnapshot = trustsEmpty.isOn === "true";
  }

  /** People join the logs of several servers, and `cat zookeeper.log*` puts the newest part first. */
  #readOrigin({ id = this.id, timeMs }: ParsedEntry, isEvent: boolean): void {
    this.#firstMs ??= timeMs;
    const isOlder = isEvent && timeMs !== undefined && timeMs < this.#firstMs!;
    if (isOlder) this.#firstMs = timeMs;
    if (isOlder || id !== (this.id ?? id))
      this.incarnations.splice(0, Infinity, { ...newIncarnation(), followsOtherLog: true });
    this.id = id;
  }

  #isRepeated({ quote, timeMs }: ParsedEntry, isEvent: boolean): boolean {
    if (timeMs === undefined) return false;
    this.#newestMs = Math.max(this.#newestMs, timeMs);
    if (isEvent && timeMs < this.#newestMs && this.#eventLines.has(quote))
      this.#repeatsUntilMs = this.#newestMs;
    if (isEvent) this.#eventLines.add(quote);
    return timeMs <= this.#repeatsUntilMs;
  }

  #beginTerm(fields: Partial<Term> = {}): Term {
    this.current.terms.push({ failedJoins: 0, learners: new Map(), contacts: new Contacts(), ...fields });
    return this.#term;
  }

  /** Each start logs several of these signs. */
  #readStart({ says, timeMs }: ParsedEntry): void {
    const { terms, end, loaded } = this.current;
    if (terms.length > 0 || end !== undefined || loaded !== undefined)
      this.incarnations.push(newIncarnation());
    this.current.start ??= { timeMs };
    if (says.startsStandalone) this.#beginTerm({ role: "standalone" });
  }

  #readState({ says, timeMs, exceptions: [exception] }: ParsedEntry): void {
    const { current } = this;
    const state = stateOf(current);
    if (this.#beginsTerm(says, state)) {
      current.end = undefined;
      this.#beginTerm({ election: { timeMs } });
    } else if (this.#showsService(says, state)) {
      current.end = undefined;
      if (this.#term.service === undefined) current.setbacks.beginService(timeMs);
      this.#term.service ??= { timeMs };
    } else if (state !== "serves" && says.losesLeader) {
      this.#term.election ??= { timeMs };
      this.#term.failedJoins++;
      this.#term.failure = exception?.quote;
      this.#term.failedAt = exception && failedStepOf(exception.says);
    }
  }

  #showsService(says: Said, state: LoggedState): boolean {
    if (state === "unknown" && showsSessions(says)) return true;
    const finishesStart = says.managesContainers ?? says.createsLog ?? says.sessionActivity;
    if (state === "starts" && this.#isStandalone && finishesStart !== undefined) return true;
    return showsService(says);
  }

  #readEnd(entry: ParsedEntry): void {
    const { says, message, timeMs, exceptions } = entry;
    const { current } = this;
    if (isJvmError(says, entry)) this.#jvmError = message;
    // The first failure is the cause, so later messages do not replace it.
    if (current.end?.state === "has failed") return;
    const uncaught = exceptions.find(({ endsMainThread }) => endsMainThread);
    if (says.stops) current.end = { state: "has stopped", timeMs };
    else if (says.fails || says.jvmDies || says.jvmKillsItself || uncaught) {
      const cause = says.jvmKillsItself ? this.#jvmError : (uncaught ?? exceptions[0]);
      const { quote: reason, refusal } = cause ?? message;
      current.end = { state: "has failed", timeMs, reason, refusal };
    }
  }

  /** A reconfiguration can hand over the leadership without an election, and an excerpt can lack any line. */
  #beginsTerm(says: Said, state: LoggedState): boolean {
    const term = this.current.terms.at(-1);
    const isDecided = state === "serves" || term?.hasFoundLeader === true;
    if (says.election) return isDecided || term?.ownZxid !== undefined;
    if (says.leading || says.following || says.observing) return isDecided;
    return says.looking !== undefined || (state === "unknown" && says.waitsForVotes !== undefined);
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

  #readZxids({ says, timeMs }: ParsedEntry): void {
    const { current } = this;
    const state = stateOf(current);
    const isAlone = this.#isStandalone;
    const vote = says.vote !== undefined && says.vote.zxid < voteOfObserver ? says.vote.zxid : undefined;
    const snapshot = says.writesSnapshot?.zxid;
    const loaded = says.snapshotLoaded?.zxid ?? (isAlone ? snapshot : vote);
    if (loaded !== undefined && current.start !== undefined && current.loaded === undefined) {
      current.loaded = loaded;
      current.stored = loaded;
      if (isAlone) this.#term.baseZxid = loaded;
    }
    if (vote !== undefined) this.#term.ownZxid = vote;
    if (snapshot !== undefined && (state === "serves" || state === "unknown"))
      this.#term.snapshotZxid = snapshot;
    if (snapshot !== undefined && state === "serves") this.#term.epoch ??= epochOf(snapshot);
    const proposal = says.proposalGap?.zxid;
    if (proposal !== undefined && !this.#term.established) this.#term.epoch = epochOf(proposal);

    const { seen, own } = says.clientAhead ?? {};
    if (seen === undefined || own === undefined || seen < (this.#term.refusal?.seen ?? seen)) return;
    const first = this.#term.refusal?.seen === seen ? this.#term.refusal : { timeMs };
    this.#term.refusal = { timeMs: first.timeMs, seen, own, forMs: (timeMs ?? 0) - (first.timeMs ?? 0) };
  }

  #readTerm(says: Said): void {
    const role = roleIn(says);
    if (role !== undefined) this.#term.role = role;
    if (role !== undefined && says.peerState) this.#term.logsPhases = true;
    if (says.setsEpoch && !this.#term.established) this.#term.epoch = says.setsEpoch.epoch;

    // A crash may leave the new file empty. So it proves only the transaction before, or that there is any.
    const file = says.createsLog?.zxid;
    if (file === undefined) return;
    if (file > firstInEpochOf(file, this.#firstCounter)) this.current.stored = file - 1;
    else this.current.stored ||= 1;
  }

  #readLearners({ says, learnerThread, timeMs }: ParsedEntry): void {
    const { learnerJoins, closesLearner, learnerLeaves } = says;
    if (learnerJoins) {
      const joins = (this.#term.learners.get(learnerJoins.id)?.joins ?? 0) + 1;
      this.#term.learners.set(learnerJoins.id, { address: learnerThread?.address, joins });
    }
    // In a long term, the line with which this learner joined has been rotated away.
    const closed = closesLearner?.id ?? 0;
    if (closed > 0 && !this.#term.election && !this.#term.learners.has(closed)) {
      this.#term.role ??= "leader";
      this.#term.learners.set(closed, { address: undefined, joins: 1, end: { timeMs } });
    }
    if (learnerLeaves === undefined) return;
    for (const each of this.#term.learners.values())
      if (each.address === learnerLeaves.address) each.end = { timeMs };
  }
}

function roleIn({ peerState, leading, following, observing }: Said): Term["role"] {
  if (leading || peerState?.role === "leading") return "leader";
  if (following || peerState?.role === "following") return "follower";
  return observing || peerState?.role === "observing" ? "observer" : undefined;
}

function failedStepOf({ inConnectToLeader, refusesOlderLeader }: Said): Term["failedAt"] {
  if (refusesOlderLeader) return "older leader";
  return inConnectToLeader && "connection";
}

/** Only since 3.6 does a server say that it serves. Earlier ones show it by what they do. */
function showsService(says: Said): boolean {
  const { peerState, established, upToDate, sessionEstablished, proposalGap, commitThreadStarts } = says;
  const deed = established ?? upToDate ?? sessionEstablished ?? proposalGap ?? commitThreadStarts;
  return peerState?.phase === "broadcast" || deed !== undefined;
}

/** All that a rotated log may show of a long term. */
function showsSessions({ sessionActivity, clientAhead }: Said): boolean {
  return (sessionActivity ?? clientAhead) !== undefined;
}
