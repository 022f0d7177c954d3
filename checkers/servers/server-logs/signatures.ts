import { type LogSignature, serverDefects } from "../../../model/defects/index.ts";
import type { Outcome } from "../../verdicts/verdict.ts";
import { type LogEntry, hexIn } from "./log-entries.ts";

/**
 * A user's rule to report or ignore something in servers' logs. It takes precedence over the built-in tables.
 */
export interface LogPattern {
  /**
   * Tested on each line of a log, and on each exception in one line with the methods of ZooKeeper that it
   * came from.
   */
  readonly pattern: RegExp;
  /** The outcome if a server logs this. `holds` means that it is ignored. */
  readonly verdict: Outcome;
  /** One sentence for people. */
  readonly summary?: string;
  /** For `known-defect`: a defect's id, or a name in your own tracker. */
  readonly issue?: string;
}

export interface Signature extends Omit<LogSignature, "summary"> {
  /** "undecided" if only the disks can confirm what the server suspects. */
  readonly severity: "anomaly" | "undecided";
  /** True if it is also an ordinary consequence of a disk that was full or failed. */
  readonly followsDiskErrors?: boolean;
}

export const signatures: readonly Signature[] = [
  ...serverDefects
    .flatMap(({ logPatterns = [] }) => logPatterns)
    .map((signature): Signature => ({ ...signature, severity: "anomaly" })),
  {
    kind: "digest-mismatch",
    severity: "undecided",
    pattern: /\bDigests are not matching\b|^First digest mismatch on txn/,
  },
  {
    kind: "cannot-truncate",
    severity: "undecided",
    pattern: /^Not able to truncate the log|^java\.io\.IOException: No log files found to truncate/,
  },
  {
    kind: "zxid-order-warning",
    severity: "undecided",
    pattern: /^\d+\(high?estZxid\) > \d+\(next log\)|^Current zxid \d+ is <= \d+ for\b/,
    followsDiskErrors: true,
  },
];

export function preventsStart(kind: string): boolean {
  return signatures.some((signature) => signature.kind === kind && signature.preventsStart === true);
}

/** How far the server has come towards the race. Each phase needs the one before it. */
type Phase = "no thread" | "thread runs" | "thread outlives term" | "overtaken";

const threadStarts = /^Configuring CommitProcessor with \w+ worker threads/;
const termEnds = "shutdown of request processor complete";
const threadEnds = "CommitProcessor exited loop!";
const shutdownIsOver = /^(New election\. |Reading configuration from)/;

/**
 * Tells a race at the end of a term from a hole in the log. Both log "Committed proposal cached out of
 * order".
 *
 * The CommitProcessor applies a write to the tree, and then caches it. A server that ends its term does not
 * wait for that thread, and replays its log from the tree's zxid. If the thread is between its two steps, the
 * cache lacks exactly one transaction, and the replay throws.
 */
export class OvertakenCommit {
  #phase: Phase = "no thread";

  /** True from the replay's first error until the server's next election or start. */
  get isOvertaken(): boolean {
    return this.#phase === "overtaken";
  }

  read({ message }: LogEntry): void {
    this.#phase = nextPhase(this.#phase, message);
  }
}

function nextPhase(phase: Phase, message: string): Phase {
  if (shutdownIsOver.test(message)) return "no thread";
  // The server repeats its shutdown, and fails again with a wider gap.
  if (phase === "overtaken") return phase;

  if (threadStarts.test(message)) return "thread runs";
  if (message === threadEnds) return "no thread";
  if (phase === "thread runs" && message === termEnds) return "thread outlives term";
  if (phase === "thread outlives term" && skipsOneTransaction(message)) return "overtaken";
  return phase;
}

function skipsOneTransaction(message: string): boolean {
  const replayed = hexIn(message, /^Committed proposal cached out of order: 0x([0-9a-f]+)/);
  const lastCached = hexIn(message, /is not the next proposal of 0x([0-9a-f]+)/);
  if (replayed === undefined || lastCached === undefined) return false;
  const skipped = replayed - lastCached - 1;
  return skipped === 1;
}
