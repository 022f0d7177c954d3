import type { Verdict } from "./verdict.ts";

/** Violations that these checks find are certain, whatever existed before the first event. */
const certainInExcerpts: ReadonlySet<string> = new Set([
  "unique-ids",
  "increasing-ids",
  "mutual-exclusion",
  "session-order",
  "session-order-by-version",
  "single-system-image",
  "final-agreement",
]);

/** A violation that the missing beginning of an excerpt may explain is not certain. */
export function downgradeForExcerpt(verdict: Verdict): Verdict {
  if (certainInExcerpts.has(verdict.name)) return verdict;
  return downgradeToUnknown(
    verdict,
    "the history begins in the middle, and its missing beginning may explain this",
  );
}

/** Turns an uncertain violation into `unknown`, and keeps what was found. */
export function downgradeToUnknown(verdict: Verdict, why: string): Verdict {
  if (verdict.verdict !== "violated") return verdict;
  const { violation, ...rest } = verdict;
  const isInDetail = violation === undefined || violation.isInDetail === true;
  const found = isInDetail ? verdict.detail : `${verdict.detail}: ${violation.summary}`;
  const findings = (verdict.findings ?? []).map((finding) =>
    finding.severity === "violation" ? { ...finding, severity: "undecided" as const } : finding,
  );
  // The reason comes first, because the terminal cuts a long detail short.
  return { ...rest, findings, verdict: "unknown", detail: `${why}; ${found}` };
}
