import { describeTolerated } from "../../checkers/verdicts/tolerances/index.ts";
import type { Verdict } from "../../checkers/verdicts/verdict.ts";

/** Names the checks that were not exercised. One may have forgiven all that it saw, which must not be hidden. */
export function describeNotExercised(verdicts: readonly Verdict[]): string {
  return verdicts
    .map(({ name, tolerated }) =>
      tolerated === undefined ? name : `${name} [tolerated: ${describeTolerated(tolerated)}]`,
    )
    .join(", ");
}
