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

/** What a log shows of its server, besides errors. */
export class LogFacts {
  /** The myid. */
  id: number | undefined;
  last: LastState = { state: "unknown", sinceMs: undefined };
  lastTimeMs: number | undefined;
  /** The attempts to join a leader that have failed since it last served. */
  failedJoins = 0;
  /** Its last zxid, as it last named it. */
  zxid: Zxid | undefined;
  /** The newest zxid that a refused client had seen, and the server's own at that moment. */
  refused: { readonly seen: Zxid; readonly own: Zxid } | undefined;
  /** The newest zxid that it had applied before its last start. */
  appliedBeforeStart: Zxid = 0;
  /** The setting jute.maxbuffer. */
  maxBufferBytes: number | undefined;
  #applied: Zxid = 0;
  #role: LastState["role"];

  take(entry: LogEntry): void {
    const { text, message, timeMs } = entry;
    this.lastTimeMs = timeMs ?? this.lastTimeMs;
    const [, id] = /\bmyid[:=](\d+)|\bMy id ?= *(\d+)/.exec(text)?.filter((each) => each !== undefined) ?? [];
    if (id !== undefined) this.id = Number(id);
    const [, limit] = /\bjute\.maxbuffer\D{1,12}(\d+)/.exec(message) ?? [];
    if (limit !== undefined) this.maxBufferBytes = Number(limit);
    if (message.includes("0x")) this.#takeZxids(message);
    this.#takeState(entry);
  }

  #takeZxids(message: string): void {
    const hex = (pattern: RegExp): Zxid | undefined => {
      const found = pattern.exec(message)?.[1];
      return found === undefined ? undefined : Number.parseInt(found, 16);
    };
    const [seen, own] = [
      hex(/ as it has seen zxid 0x([0-9a-f]+)/),
      hex(/(?:our last zxid is |proposed zxid=)0x([0-9a-f]+)/),
    ];
    const applied = hex(/^Snapshotting: 0x([0-9a-f]+)/);
    this.zxid = own ?? applied ?? this.zxid;
    this.#applied = Math.max(this.#applied, applied ?? 0);
    if (seen !== undefined && own !== undefined && seen >= (this.refused?.seen ?? 0))
      this.refused = { seen, own };
  }

  #takeState({ message, timeMs, exceptions }: LogEntry): void {
    const reason = exceptions[0] === undefined ? undefined : textOfException(exceptions[0]);
    const become = (state: LastState["state"], why?: string): void => {
      const sinceMs = state === this.last.state ? this.last.sinceMs : timeMs;
      this.last = { state, role: state === "serves" ? this.#role : undefined, sinceMs, reason: why };
      if (state === "serves") this.failedJoins = 0;
    };
    const role = roles.get(
      /^Peer state changed: (\w+)|^(LEADING|FOLLOWING|OBSERVING)$/
        .exec(message)
        ?.findLast((each) => each !== undefined)
        ?.toLowerCase() ?? "",
    );
    this.#role = role ?? this.#role;
    if (
      /^(Reading configuration from|Starting (quorum peer|server)\b|currentEpoch not found)/.test(message)
    ) {
      if (message.startsWith("Starting"))
        this.#role = message.startsWith("Starting server") ? "standalone" : undefined;
      this.appliedBeforeStart = this.#applied;
      // A standalone server serves once it has not failed.
      become(this.#role === "standalone" && message.startsWith("Starting") ? "serves" : "starts");
    } else if (signsOfService.test(message)) become("serves");
    else if (this.last.state === "unknown" && signsOfSessions.test(message)) become("serves");
    else if (message === "LOOKING")
      become("joins", this.last.state === "joins" ? this.last.reason : undefined);
    else if (
      /^Exception when (following|observing) the leader/.test(message) &&
      this.last.state !== "serves"
    ) {
      this.failedJoins++;
      become("joins", reason);
    } else if (/^Cannot open channel to \d+ at election address/.test(message) && this.last.state === "joins")
      become("joins", this.last.reason ?? message);
    else if (signsOfFailure.test(message) && this.last.state !== "has failed")
      become("has failed", reason ?? message);
    else if (/^Exiting JVM with code [1-9]/.test(message) && this.last.state !== "has failed")
      become("has failed", message);
    else if (
      /^(Exiting normally|QuorumPeer main thread exited)/.test(message) &&
      this.last.state !== "has failed"
    )
      become("has stopped");
  }
}

const roles: ReadonlyMap<string, LastState["role"]> = new Map([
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
const signsOfFailure =
  /exiting abnormally|^Unable to load database on disk|^Severe unrecoverable error|^Terminating due to java\.lang\.|^# A fatal error has been detected/;
