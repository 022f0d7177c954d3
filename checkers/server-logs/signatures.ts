import { type LogSignature, serverDefects } from "../../model/defects/index.ts";

/** What a server logs when it hits a known defect. */
export interface Signature extends LogSignature {
  /** The defect's id. Absent if several defects have this consequence: `likelyIssues` tells them apart. */
  readonly issue?: string;
  /** True if it is also an ordinary consequence of a disk that was full or failed. */
  readonly followsDiskErrors?: boolean;
}

export const signatures: readonly Signature[] = [
  ...serverDefects.flatMap(({ id, logPatterns = [] }) => logPatterns.map((each) => ({ ...each, issue: id }))),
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
