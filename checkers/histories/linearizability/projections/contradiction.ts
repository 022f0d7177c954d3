import type { DetailsOf } from "../../../verdicts/sentences/index.ts";
import type { TimedOperation } from "../operations.ts";

/** Operations that no order explains. They are given by their indexes, and the last one is the first to be wrong. */
export interface Contradiction {
  readonly involved: readonly number[];
  /** The calculation that shows it, if it needs more operations than those. */
  readonly count?: DetailsOf<"not-linearizable">["count"];
}

/** The calls and the returns of some operations in the order of time. A return is the complement of its index. */
export function timelineOf(operations: readonly TimedOperation[], indexes: readonly number[]): number[] {
  const returns = indexes.filter((at) => operations[at]!.return < Infinity);
  returns.sort((a, b) => operations[a]!.return - operations[b]!.return);
  const timeline: number[] = [];
  let begun = 0;
  for (const at of returns) {
    while (begun < indexes.length && operations[indexes[begun]!]!.call <= operations[at]!.return)
      timeline.push(indexes[begun++]!);
    timeline.push(~at);
  }
  return timeline;
}
