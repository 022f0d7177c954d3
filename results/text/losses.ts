import type { Verdict } from "../../checkers/verdicts/verdict.ts";

/** What became of a run's writes, according to one check. */
export interface LossCounts {
  /** All acknowledged writes. Undefined if the losses include others, which somebody has only read. */
  readonly acknowledged: number | undefined;
  /** The writes that the ensemble has lost. */
  readonly lost: number;
  /** Further writes, which only some servers lack or lacked. */
  readonly missing: number;
}

/** The checks that look for lost writes, and their names for the counts. */
const sources = [
  { check: "acknowledged-writes", acknowledged: "checked", lost: "lost everywhere" },
  { check: "acknowledged-on-disk", acknowledged: "acknowledged", lost: "lost" },
  { check: "disks", acknowledged: "acknowledged", lost: "lost" },
] as const;

/**
 * Counts lost writes by the clients' reads, as the headline does. If those show none, the servers' disks
 * decide, because clients do not read every write back. Returns undefined if no check has counted them.
 */
export function lossesIn(verdicts: readonly Verdict[]): LossCounts | undefined {
  // A check that decided nothing must not show up as "0 lost".
  const decided = verdicts.filter(({ verdict, vacuous }) => verdict !== "unknown" && vacuous !== true);
  const byCheck: LossCounts[] = [];
  for (const source of sources) {
    const { counts, findings = [] } = decided.find(({ name }) => name === source.check) ?? {};
    if (counts === undefined) continue;
    const violations = counts["violations"] ?? 0;
    const lost = counts[source.lost] ?? 0;
    const hasOthers = findings.some(({ kind }) => kind === "lost-observed-write");
    const acknowledged = hasOthers ? undefined : counts[source.acknowledged];
    byCheck.push({ acknowledged, lost, missing: violations - lost });
  }
  return byCheck.find(({ lost }) => lost > 0) ?? byCheck.find(({ missing }) => missing > 0) ?? byCheck[0];
}
