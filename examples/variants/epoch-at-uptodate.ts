// zabcheck explore zab --variant ./epoch-at-uptodate.ts
import { after, steps, type ZabVariant } from "zabcheck/model/zab";

export default {
  summary: "a follower writes its current epoch at COMMIT-LD, and not at NEWLEADER",
  steps: {
    AcceptHistory(zab, rules, follower) {
      const epoch = zab.currentEpoch[follower];
      const outcome = steps.AcceptHistory(zab, rules, follower);
      zab.currentEpoch[follower] = epoch;
      return outcome;
    },
    ...after("StartServing", (zab, _, follower) => {
      zab.currentEpoch[follower] = zab.acceptedEpoch[follower];
    }),
  },
} satisfies ZabVariant;
