import type { Zxid } from "../../model/index.ts";
import { initialZxid } from "../zxids.ts";
import { hexIn } from "./hex-in.ts";
import { type LogEntry, textOfException } from "./log-entries.ts";

/** What a server was doing when its log ended. */
export interface LastState {
  /** "unknown" if the log does not show it. */
  readonly state: "unknown" | "starts" | "joins" | "serves" | "has failed" | "has stopped";
  readonly role?: "leader" | "follower" | "observer" | "standalone" | undefined;
  readonly sinceMs: number | undefined;
  /** Why it has failed, or why it last could not join. */
  readonly reason?: string | undefined;
}

/**
 * What a log shows of its server, besides errors. `read` gets the entries in order. The usual states are:
 *
 *     starts --> joins <--> serves     and from each of them: has failed, has stopped
 *
 * A rotated log can begin anywhere, so most messages set the state whatever it was before.
 */
export class LogFacts {
  /** The myid. */
  id: number | undefined;
  last: LastState = { state: "unknown", sinceMs: undefined };
  lastTimeMs: number | undefined;
  /** The attempts to join a leader that have failed since it last served. */
  failedJoins = 0;
  /** The last zxid that the server has logged as its own. */
  zxid: Zxid | undefined;
  /** The newest zxid that a refused client had seen, and the server's own at that moment. */
  refused: { readonly seen: Zxid; readonly own: Zxid } | undefined;
  /** The newest zxid that it had applied before its last start. */
  appliedBeforeStart: Zxid = initialZxid;
  /** The setting jute.maxbuffer. */
  maxBufferBytes: number | undefined;
  /** The newest zxid of which it has taken a snapshot. */
  #newestSnapshotZxid: Zxid = initialZxid;
  /** The role that it last announced. `last` has it only once the server serves. */
  #role: LastState["role"];

  read(entry: LogEntry): void {
    const { text, message, timeMs } = entry;
    this.lastTimeMs = timeMs ?? this.lastTimeMs;
    // "[myid:2]", "[myid=2]" or "My id = 2".
    const [, id] = /\b(?:myid[:=]|My id ?= *)(\d+)/.exec(text) ?? [];
    if (id !== undefined) this.id = Number(id);
    // A few words may precede the number: "jute.maxbuffer value is 1048575".
    const [, limit] = /\bjute\.maxbuffer\D{1,12}(\d+)/.exec(message) ?? [];
    if (limit !== undefined) this.maxBufferBytes = Number(limit);

    if (message.includes("0x")) this.#takeZxids(message);
    this.#takeRole(message);
    if (signsOfStart.test(message)) this.#takeStart(entry);
    else this.#takeState(entry);
  }

  #takeZxids(message: string): void {
    const own = hexIn(message, /(?:our last zxid is |proposed zxid=)0x([0-9a-f]+)/);
    const snapshotZxid = hexIn(message, /^Snapshotting: 0x([0-9a-f]+)/);
    this.zxid = own ?? snapshotZxid ?? this.zxid;
    if (snapshotZxid !== undefined)
      this.#newestSnapshotZxid = Math.max(this.#newestSnapshotZxid, snapshotZxid);

    // The refusal of a client has both zxids in one message.
    const seen = hexIn(message, / as it has seen zxid 0x([0-9a-f]+)/);
    if (seen === undefined || own === undefined) return;
    if (this.refused === undefined || seen >= this.refused.seen) this.refused = { seen, own };
  }

  #takeRole(message: string): void {
    // "Peer state changed: following - broadcast", or only "FOLLOWING".
    const name =
      /^Peer state changed: (\w+)/.exec(message)?.[1] ?? /^(LEADING|FOLLOWING|OBSERVING)$/.exec(message)?.[1];
    if (name !== undefined) this.#role = roles.get(name.toLowerCase()) ?? this.#role;
  }

  #takeStart({ message, timeMs }: LogEntry): void {
    const isStandalone = message.startsWith("Starting server");
    if (message.startsWith("Starting")) this.#role = isStandalone ? "standalone" : undefined;
    // A snapshot proves that the server had applied its zxid. It may have applied more, so this is a lower
    // bound.
    this.appliedBeforeStart = this.#newestSnapshotZxid;
    // A standalone server serves unless it logs a failure.
    this.#enter({ state: isStandalone ? "serves" : "starts" }, timeMs);
  }

  #takeState(entry: LogEntry): void {
    const { message, timeMs } = entry;
    // A server that loses its leader while it serves had joined successfully, so that does not count.
    const hasFailedToJoin = this.last.state !== "serves" && signsOfLostLeader.test(message);
    if (hasFailedToJoin) {
      this.failedJoins++;
      this.#enter({ state: "joins", reason: firstExceptionOf(entry) }, timeMs);
      return;
    }

    const next = nextState(this.last, entry);
    if (next !== undefined) this.#enter(next, timeMs);
  }

  #enter({ state, reason }: NextState, timeMs: number | undefined): void {
    const role = state === "serves" ? this.#role : undefined;
    const sinceMs = state === this.last.state ? this.last.sinceMs : timeMs;
    this.last = { state, role, sinceMs, reason };
    if (state === "serves") this.failedJoins = 0;
  }
}

type NextState = Pick<LastState, "state" | "reason">;

/** Undefined if the entry says nothing about the server's state. */
function nextState({ state, reason }: LastState, entry: LogEntry): NextState | undefined {
  const { message } = entry;
  if (signsOfService.test(message)) return { state: "serves" };
  if (state === "unknown" && signsOfSessions.test(message)) return { state: "serves" };

  // While a server keeps trying to join, it keeps the reason why that has failed.
  if (message === "LOOKING") return { state: "joins", reason: state === "joins" ? reason : undefined };
  if (state === "joins" && /^Cannot open channel to \d+ at election address/.test(message))
    return { state: "joins", reason: reason ?? message };

  // The first failure is the cause, so later messages do not replace it.
  if (state === "has failed") return undefined;
  if (signsOfFailure.test(message))
    return { state: "has failed", reason: firstExceptionOf(entry) ?? message };
  if (/^Exiting JVM with code [1-9]/.test(message)) return { state: "has failed", reason: message };
  if (/^(Exiting normally|QuorumPeer main thread exited)/.test(message)) return { state: "has stopped" };
  return undefined;
}

function firstExceptionOf({ exceptions: [first] }: LogEntry): string | undefined {
  return first && textOfException(first);
}

const roles: ReadonlyMap<string, LastState["role"]> = new Map([
  ["leading", "leader"],
  ["following", "follower"],
  ["observing", "observer"],
]);

const signsOfStart = /^(Reading configuration from|Starting (quorum peer|server)\b|currentEpoch not found)/;
/** Only since 3.6 does a server say that it serves. Earlier ones show it by what they do. */
const signsOfService =
  /^Peer state changed: \w+ - broadcast|^Have quorum of supporters|^Learner received UPTODATE|^Established session|^Got zxid 0x\S+ expected|^Configuring CommitProcessor with \d+ worker/;
/** All that a rotated log may show of a long term. */
const signsOfSessions =
  /^(Committing global session|Submitting global closeSession|Expiring session)| as it has seen zxid /;
const signsOfLostLeader = /^Exception when (following|observing) the leader/;
const signsOfFailure =
  /exiting abnormally|^Unable to load database on disk|^Severe unrecoverable error|^Terminating due to java\.lang\.|^# A fatal error has been detected/;
