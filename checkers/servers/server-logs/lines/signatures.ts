import { type LogSignature, serverDefects } from "../../../../model/defects/index.ts";
import type { Outcome } from "../../../verdicts/verdict.ts";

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

/** The exceptions of known defects that runs tolerate. Records of different releases can share one. */
export const knownExceptions: readonly LogSignature[] = serverDefects
  .flatMap(({ logPatterns = [] }) => logPatterns)
  .filter(({ toleratedAs }) => toleratedAs !== undefined);

export const signatures: readonly Signature[] = [
  ...serverDefects
    .flatMap(({ logPatterns = [] }) => logPatterns)
    .filter(({ toleratedAs }) => toleratedAs === undefined)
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
