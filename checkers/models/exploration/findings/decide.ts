import type { Verdict } from "../../../verdicts/verdict.ts";

/** A verdict without the property's name and meaning. */
export type Decision = Pick<Verdict, "verdict" | "detail" | "vacuous">;

/** What a search without a counterexample knows about one property. Each text is the verdict's `detail`. */
export interface Examination {
  /** Each way in which the search may have missed a counterexample: why it applies, or else undefined. */
  readonly gaps: readonly (string | undefined)[];
  /** In how many states, steps or histories the property could have failed. */
  readonly exercised: number;
  readonly ifExercised: string;
  readonly ifNotExercised: string;
  /** True if the search was made for this property. It then cannot hold vacuously. */
  readonly isRequired?: boolean;
}

/** Decides a property that has no counterexample. No other code about models writes `holds`. */
export function decide({ gaps, exercised, ifExercised, ifNotExercised, isRequired }: Examination): Decision {
  const gap = gaps.find((reason) => reason !== undefined);
  if (gap !== undefined) return undecided(gap);
  if (exercised > 0) return { verdict: "holds", detail: ifExercised };
  if (isRequired === true) return undecided(ifNotExercised);
  return { verdict: "holds", vacuous: true, detail: ifNotExercised };
}

export function undecided(detail: string): Decision {
  return { verdict: "unknown", detail };
}
