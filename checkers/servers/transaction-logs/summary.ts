import { type ServerDisk, formatCount } from "../../../model/index.ts";
import { sumBy } from "../../support/collections.ts";
import { declared } from "../../verdicts/checks/index.ts";
import { conclude } from "../../verdicts/conclude.ts";
import { sumTolerated } from "../../verdicts/tolerances/index.ts";
import type { Verdict } from "../../verdicts/verdict.ts";

/** Decoded disks, and a verdict for each of their properties. */
export interface ComparedDisks {
  readonly disks: readonly ServerDisk[];
  readonly verdicts: readonly Verdict[];
}

/**
 * The verdicts that do not hold. If all hold, one verdict named `disks` stands for them. It counts what they
 * have tolerated and skipped, and `diagnose` shows the details. `endangered` is the number of acknowledged
 * writes that a fault or a new epoch has followed.
 */
export function summarizeDisks({ disks, verdicts }: ComparedDisks, endangered: number): readonly Verdict[] {
  const failedVerdicts = verdicts.filter(({ verdict }) => verdict !== "holds");
  if (failedVerdicts.length > 0) return failedVerdicts;

  const count = (check: string, figure: string): number =>
    verdicts.find(({ name }) => name === check)?.counts?.[figure] ?? 0;
  const servers = disks.length;
  const transactions = count("nothing-missing", "transactions");
  const acknowledged = count("acknowledged-on-disk", "acknowledged");
  const skips = verdicts
    .map(({ name, coverage }) => [`skipped by ${name}`, coverage?.skipped ?? 0] as const)
    .filter(([, skipped]) => skipped > 0);
  return [
    conclude({
      ...declared("disks"),
      detail: `The disks of ${servers} servers agree on ${formatCount(transactions)} transactions, and ${formatCount(acknowledged)} acknowledged writes are on a quorum.`,
      covered: Math.min(transactions, endangered),
      coverage: { examined: transactions, skipped: sumBy(skips, ([, skipped]) => skipped) },
      ...sumTolerated(verdicts),
      counts: { servers, transactions, acknowledged, ...Object.fromEntries(skips) },
    }),
  ];
}
