import type { Zxid } from "../../model/index.ts";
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
 * What a log shows of its server, besides errors. `take` gets the entries in order. The usual states are:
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
  appliedBeforeStart: Zxid = 0;
  /** The setting jute.maxbuffer. */
  maxBufferBytes: number | undefined;
  /** The newest zxid of which it has taken a snapshot. */
  #applied: Zxid = 0;
  /** The role that it last announced. `last` has it only once the server serves. */
  #role: LastState["role"];

  take(entry: LogEntry): void {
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
    this.#takeState(entry);
  }

  #takeZxids(message: string): void {
    const hex = (pattern: RegExp): Zxid | undefined => {
      const found = pattern.exec(message)?.[1];
      return found === undefined ? undefined : Number.parseInt(found, 16);
    };
    const seen = hex(/ as it has seen zxid 0x([0-9a-f]+)/);
    const own = hex(/(?:our last zxid is |proposed zxid=)0x([0-9a-f]+)/);
    const applied = hex(/^Snapshotting: 0x([0-9a-f]+)/);
    this.zxid = own ?? applied ?? this.zxid;
    this.#applied = Math.max(this.#applied, applied ?? 0);
    if (seen !== undefined && own !== undefined && seen >= (this.refused?.seen ?? 0))
      this.refused = { seen, own };
  }

  #takeRole(message: string): void {
    // "Peer state changed: following - broadcast", or only "FOLLOWING".
    const name =
      /^Peer state changed: (\w+)/.exec(message)?.[1] ?? /^(LEADING|FOLLOWING|OBSERVING)$/.exec(message)?.[1];
    if (name !== undefined) this.#role = roles.get(name.toLowerCase()) ?? this.#role;
  }

  #takeState({ message, timeMs, exceptions }: LogEntry): void {
    const { state, reason, sinceMs } = this.last;
    const exception = exceptions[0] && textOfException(exceptions[0]);
    const enter = (next: LastState["state"], why?: string): void => {
      const role = next === "serves" ? this.#role : undefined;
      this.last = { state: next, role, sinceMs: next === state ? sinceMs : timeMs, reason: why };
      if (next === "serves") this.failedJoins = 0;
    };

    if (signsOfStart.test(message)) {
      const isStandalone = message.startsWith("Starting server");
      if (message.startsWith("Starting")) this.#role = isStandalone ? "standalone" : undefined;
      this.appliedBeforeStart = this.#applied;
      // A standalone server serves unless it logs a failure.
      return enter(isStandalone ? "serves" : "starts");
    }
    if (signsOfService.test(message)) return enter("serves");
    if (state === "unknown" && signsOfSessions.test(message)) return enter("serves");

    if (message === "LOOKING") return enter("joins", state === "joins" ? reason : undefined);
    if (state !== "serves" && /^Exception when (following|observing) the leader/.test(message)) {
      this.failedJoins++;
      return enter("joins", exception);
    }
    if (state === "joins" && /^Cannot open channel to \d+ at election address/.test(message))
      return enter("joins", reason ?? message);

    // The first failure is the cause, so later messages do not replace it.
    if (state === "has failed") return;
    if (signsOfFailure.test(message)) enter("has failed", exception ?? message);
    else if (/^Exiting JVM with code [1-9]/.test(message)) enter("has failed", message);
    else if (/^(Exiting normally|QuorumPeer main thread exited)/.test(message)) enter("has stopped");
  }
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
const signsOfFailure =
  /exiting abnormally|^Unable to load database on disk|^Severe unrecoverable error|^Terminating due to java\.lang\.|^# A fatal error has been detected/;
