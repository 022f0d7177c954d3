import { minBy } from "../../support/collections.ts";
import { shortened, withoutNumbers } from "./complaints.ts";
import {
  type LogEntry,
  type LoggedException,
  briefRootCause,
  rootCause,
  textOfException,
  withoutPackages,
} from "./log-entries.ts";
import type { LoggedState } from "./incarnations.ts";
import { type LogPattern, signatures } from "./signatures.ts";
import { isNotice } from "./plain-warnings.ts";
import { ordinaryCause } from "./ordinary.ts";

/**
 * The kinds of warnings, ordered by how much they say about an outage, the least first. Even a rolling
 * restart causes the first three: a `notice` explains nothing, and the next two only say that the other side
 * was away. A warning that matches no pattern is `unusual`.
 */
export const warningKinds = ["notice", "disconnected", "unreachable", "timeout", "unusual"] as const;
type WarningKind = (typeof warningKinds)[number];

const timeout = /Read timed out|Timeout while waiting for/;
const unreachable =
  /\b(Connect|NoRouteToHost|UnknownHost|UnresolvedAddress)Exception\b|connect timed out|^Cannot open channel to/i;
const disconnected =
  /\b(EOF|ClosedChannel|AsynchronousClose)Exception\b|Socket (is )?closed|Connection reset|Broken pipe|Failed connect to|Channel eof|outbound has (been )?closed|peer shut down/;
/**
 * A client hangs up or is turned away, or a reconfiguration ends a term. "As it has seen zxid" is harmless
 * too: a client that is ahead of one server tries another. If it is ahead of all, `nothing-forgotten` reports
 * that.
 */
const routineEnding =
  /\b(EndOfStream|CancelledKey)Exception\b|ZooKeeperServer not running|ZK down|as it has seen zxid|changes proposed in reconfig/;

/**
 * An exception decides, if there is one. Unlike `ordinaryCause`, this assumes that nobody has injected a
 * fault.
 */
function classifyWarning(message: string, exception: LoggedException | undefined): WarningKind {
  if (exception === undefined && isNotice(message)) return "notice";
  const root = exception === undefined ? message : rootCause(exception);
  const cause = exception && ordinaryCause(textOfException(exception));
  if (timeout.test(root)) return "timeout";
  if (unreachable.test(root)) return "unreachable";
  // A truncated file also throws an EOFException, but that is no lost connection.
  if (disconnected.test(root) && cause !== "damaged files") return "disconnected";
  // `ordinaryCause` lists the known harmless NullPointerExceptions in the code that handles connections.
  const isHarmlessRace = cause === "connections" && root.includes("NullPointerException");
  const isRoutine = cause === "shutdown" || cause === "purges" || routineEnding.test(root);
  return isRoutine || isHarmlessRace ? "notice" : "unusual";
}

/** Warnings that hide the setting to which they refer. */
const meanings: readonly (readonly [RegExp, string])[] = [
  // These lengths are the bytes of "GET ", "POST" and "HEAD".
  [/\b(1195725856|1347375956|1212498244)\b/, "something sent HTTP to a port of ZooKeeper"],
  [
    /\bEOFException\b.*\bFileHeader\.deserialize/,
    "a transaction log or snapshot is empty, as after a full disk",
  ],
  [
    /Read timed out.*\bLearner\.(register|sync)WithLeader/,
    "joining the leader took longer than initLimit or syncLimit, as with a large tree",
  ],
  [/\bLen error\b/, "a request was longer than jute.maxbuffer, or malformed"],
  [/Read timed out.*\bLearnerHandler\b/, "a follower was silent for longer than syncLimit or initLimit"],
  [
    /Read timed out.*when (following|observing) the leader/,
    "the leader was silent for longer than syncLimit or initLimit",
  ],
  [/^Too many connections from/, "a client's address has reached maxClientCnxns"],
];

/** The root exception first, because the end of a long quote is cut; then what the server was doing. */
function quoteWarning(message: string, exception: LoggedException | undefined): string {
  const whole = exception === undefined ? message : `${textOfException(exception)} ${message}`;
  const meaning = meanings.find(([pattern]) => pattern.test(whole))?.[1];
  const root = exception === undefined ? message : briefRootCause(exception);
  if (meaning !== undefined) return `${meaning} (${root})`;
  if (exception === undefined) return root;

  // A vague message does not say what the server was doing. The exception that wraps the root takes its
  // place.
  const isVague = /^Unexpected exception|exiting abnormally/.test(message);
  const outer = exception.causes.length === 0 ? "" : withoutPackages(exception.firstLine);
  const context = isVague ? outer : message.trim();
  return context === "" ? root : `${root} (${context})`;
}

/** The warnings and errors of one log that have the same template and root exception. */
export interface WarningGroup {
  /** The group's key: its kind, message and root exception, without numbers, addresses and paths. */
  readonly template: string;
  /** The latest of them. An earlier one may name another peer or file, whose problem is over. */
  quote: string;
  readonly kind: WarningKind;
  readonly hasException: boolean;
  /** True if it comes from the code that connects the servers with each other. */
  readonly isOfQuorum: boolean;
  /** True if a signature or a user's pattern gives it a verdict in `analyzeServerLogs`. */
  readonly isChecked: boolean;
  readonly firstMs: number | undefined;
  lastMs: number | undefined;
  count: number;
  /** How often the server stopped serving just after it. */
  outages: number;
  /** True if the server has not served since, except for a moment. */
  isUnresolved: boolean;
  isSinceStart: boolean;
  /** True if the server exited with it. */
  isFatal: boolean;
}

const groupsMax = 200;
/** A warning counts for an outage that follows within this time, which is the usual syncLimit. */
const justBeforeMs = 10_000;

/**
 * Groups all warnings, errors and exceptions of a log, and relates them to the times at which the server
 * served.
 */
export class WarningGroups {
  readonly #patterns: readonly LogPattern[];
  readonly #groups = new Map<string, WarningGroup>();
  #state: LoggedState = "unknown";

  constructor(patterns: readonly LogPattern[]) {
    this.#patterns = patterns;
  }

  get all(): readonly WarningGroup[] {
    return [...this.#groups.values()];
  }

  /** `state` is that of the server after the entry. */
  read(entry: LogEntry, state: LoggedState): void {
    const hasJustFailed = state === "has failed" && this.#state !== "has failed";
    const countIn = (group: WarningGroup): void => {
      group.count++;
      group.lastMs = entry.timeMs;
      group.isUnresolved = state !== "serves";
      group.isSinceStart = true;
      group.isFatal ||= hasJustFailed;
    };

    for (const exception of entry.exceptions) countIn(this.#findOrAddGroup(entry, exception));
    if (entry.exceptions.length === 0 && isWarning(entry)) countIn(this.#findOrAddGroup(entry));
    // The state changes last, so that the entry which reports an outage also counts as a reason for it.
    if (state !== this.#state) this.#enterState(state, entry.timeMs);
  }

  #enterState(state: LoggedState, timeMs: number | undefined): void {
    if (state === "starts") {
      for (const group of this.#groups.values()) group.isSinceStart = false;
    } else if (state === "serves") {
      for (const group of this.#groups.values()) group.isUnresolved = false;
    } else if (this.#state === "serves" && timeMs !== undefined) {
      this.#recordOutage(timeMs);
    }
    this.#state = state;
  }

  /** The server has stopped serving. Whatever it logged just before may be the reason. */
  #recordOutage(timeMs: number): void {
    for (const group of this.#groups.values()) {
      if (timeMs - (group.lastMs ?? 0) > justBeforeMs) continue;
      // One warning may precede several quick outages, but a group never has more outages than warnings.
      group.outages = Math.min(group.outages + 1, group.count);
      group.isUnresolved = true;
    }
  }

  #findOrAddGroup(entry: LogEntry, exception?: LoggedException): WarningGroup {
    // Java prints an uncaught exception below whichever line was logged last. If that line is not a warning,
    // it is taken to be unrelated, and is left out of the group's key.
    const message = isWarning(entry) ? entry.message : "";
    const trace = exception === undefined ? "" : textOfException(exception);
    const kind = classifyWarning(message, exception);
    const hasUserPattern = this.#patterns.some(
      ({ pattern }) => pattern.test(entry.text) || pattern.test(trace),
    );
    const isChecked =
      hasUserPattern || signatures.some(({ pattern }) => pattern.test(message) || pattern.test(trace));

    const root = exception === undefined ? "" : rootCause(exception);
    const template = [kind, isChecked, templateOf(message), templateOf(root)].join(" ");
    const quote = shortened(quoteWarning(message, exception)).replaceAll(/\p{Cc}/gu, "?");
    const knownGroup = this.#groups.get(template);
    if (knownGroup !== undefined) return Object.assign(knownGroup, { quote });

    // The new group always gets a place, because the error that ended the server comes last in its log.
    if (this.#groups.size >= groupsMax) this.#evictGroup();
    const group = {
      template,
      quote,
      kind,
      hasException: exception !== undefined,
      isOfQuorum: /Quorum|Learner|Leader|Follower|ListenerHandler/.test(entry.text + trace),
      isChecked,
      firstMs: entry.timeMs,
      lastMs: entry.timeMs,
      count: 0,
      outages: 0,
      isUnresolved: false,
      isSinceStart: true,
      isFatal: false,
    };
    this.#groups.set(template, group);
    return group;
  }

  /**
   * Drops the rarest group. An unusual one may explain an outage, so it is dropped only if there is no
   * other.
   */
  #evictGroup(): void {
    const harmlessGroups = this.all.filter((group) => !isUnusual(group));
    const candidates = harmlessGroups.length > 0 ? harmlessGroups : this.all;
    const rarest = minBy(candidates, ({ count }) => count)!;
    this.#groups.delete(rarest.template);
  }
}

/** True if no restart explains it, and no other check reports it. */
export function isUnusual({ kind, isChecked }: WarningGroup): boolean {
  return (kind === "unusual" || kind === "timeout") && !isChecked;
}

function isWarning({ level }: LogEntry): boolean {
  return level === "WARN" || level === "ERROR" || level === "FATAL";
}

/** Without numbers, addresses and paths. */
function templateOf(text: string): string {
  return withoutNumbers(text).replaceAll(/\/\S*/g, "/");
}
