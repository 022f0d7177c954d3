import { startupDefects } from "../../model/index.ts";

/**
 * What a server logs when it hits a defect from ZooKeeper's tracker. Taken from the sources of 3.4.14 to 3.9.5 and from logs
 * of servers in which the defects were reproduced. A pattern is tested on messages, and on exceptions as `textOfException`
 * writes them.
 */
export interface Signature {
  readonly pattern: RegExp;
  /** What the server did, in one sentence. */
  readonly summary: string;
  /** Number in the issue tracker. Absent if several defects have this consequence: `likelyIssues` tells them apart. */
  readonly issue?: number;
  /** True if it is also an ordinary consequence of a disk that was full or failed. */
  readonly followsDiskErrors?: boolean;
}

/** Java 8 does not say what was null, and logback writes `null` for a missing message. */
const nullPointer = (what: string): string =>
  String.raw`^java\.lang\.NullPointerException(: null|: .*"${what}" is null)?`;

export const signatures: readonly Signature[] = [
  {
    issue: 4394,
    pattern: new RegExp(String.raw`${nullPointer("pif")} at Learner\.syncWithLeader\b`),
    summary:
      "A commit that arrived during the synchronization ended the follower with a NullPointerException.",
  },
  {
    // Also ZOOKEEPER-4409: the log thread acknowledges to a leader that the server no longer follows.
    issue: 4712,
    pattern: new RegExp(
      String.raw`${nullPointer(String.raw`(this\.)?learner\.sock`)} at SendAckRequestProcessor\.`,
    ),
    summary: "The log thread was still at work after its server's term had ended.",
  },
  {
    issue: 4685,
    pattern: /^NEWLEADER ACK from sid: .* is from a different epoch/,
    summary:
      "A follower acknowledged a proposal before it acknowledged NEWLEADER, so the leader gets no quorum.",
  },
  ...startupDefects,
  {
    pattern: /\bDigests are not matching\b|^First digest mismatch on txn/,
    summary: "Its data differ from what the leader had when it logged the same transaction.",
  },
  {
    pattern: /^\d+\(high?estZxid\) > \d+\(next log\)|^Current zxid \d+ is <= \d+ for\b/,
    summary: "It logged transactions twice or out of order.",
    followsDiskErrors: true,
  },
];
