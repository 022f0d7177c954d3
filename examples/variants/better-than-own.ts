// zabcheck explore zab --variant ./better-than-own.ts
import { candidateOf, steps, type Rules, type ZabVariant } from "zabcheck/model/zab";

export default {
  summary: "a leader compares each history with its own, and not with the best so far",
  steps: {
    CountPromise(zab, rules, leader, follower) {
      const isMoreRecent: Rules["isMoreRecent"] = (one) => rules.isMoreRecent(one, candidateOf(zab, leader));
      return steps.CountPromise(zab, { ...rules, isMoreRecent }, leader, follower);
    },
  },
} satisfies ZabVariant;
