// zabcheck explore zab --variant ./sync-from-own-log.ts
import { steps, type ZabVariant } from "zabcheck/model/zab";

export default {
  summary: "a latecomer gets the committed writes from the leader's own log, which may not have them all yet",
  steps: {
    CountPromise(zab, rules, leader, follower) {
      const term = zab.term[leader];
      if (term?.awaits !== "ACK") return steps.CountPromise(zab, rules, leader, follower);
      zab.term[leader] = { ...term, committed: zab.log[leader].slice(0, term.committed.length) };
      const outcome = steps.CountPromise(zab, rules, leader, follower);
      zab.term[leader] = term;
      return outcome;
    },
  },
} satisfies ZabVariant;
