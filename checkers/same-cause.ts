import type { Verdict } from "./verdict.ts";

/** A verdict, and the violations that have it as their cause. */
export interface VerdictGroup {
  readonly root: Verdict;
  readonly caused: readonly Verdict[];
}

/**
 * Verdicts as people read them, in their order: one group for each cause, and apart from them those that
 * nothing tested.
 */
export function groupByCause(verdicts: readonly Verdict[]): {
  readonly groups: readonly VerdictGroup[];
  readonly untested: readonly Verdict[];
} {
  const untested = verdicts.filter(({ vacuous, verdict }) => vacuous === true && verdict === "holds");
  const tested = verdicts.filter((verdict) => !untested.includes(verdict));
  const causeOf = ({ sameCauseAs }: Verdict): Verdict | undefined =>
    tested.find(({ name }) => name === sameCauseAs);
  const groups = tested
    .filter((verdict) => causeOf(verdict) === undefined)
    .map((verdict) => ({ root: verdict, caused: tested.filter((other) => causeOf(other) === verdict) }));
  return { groups, untested };
}
