import type { Verdict } from "../../../checkers/index.ts";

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
export function doubted(verdict: Verdict): Verdict {
  if (certainInExcerpts.has(verdict.name)) return verdict;
  return unsure(verdict, "the history begins in the middle, and its missing beginning may explain this");
}

/** Turns an uncertain violation into `unknown`, and keeps what was found. */
export function unsure(verdict: Verdict, why: string): Verdict {
  if (verdict.verdict !== "violated") return verdict;
  const { violation, ...rest } = verdict;
  const isSaid = violation === undefined || violation.isInDetail === true;
  const found = isSaid ? verdict.detail : `${verdict.detail}: ${violation.summary}`;
  const findings = (verdict.findings ?? []).map((each) =>
    each.severity === "violation" ? { ...each, severity: "undecided" as const } : each,
  );
  return { ...rest, findings, verdict: "unknown", detail: `${found}; ${why}` };
}
