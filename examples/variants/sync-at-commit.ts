// zabcheck explore zab --variant ./sync-at-commit.ts
import { steps, type ZabVariant } from "zabcheck/model/zab";

export default {
  summary: "a server that serves syncs its log only at a commit, so a crash loses the rest",
  steps: {
    Crash(zab, rules, server) {
      zab.log[server] = zab.log[server].slice(0, zab.delivered[server] ?? Infinity);
      return steps.Crash(zab, rules, server);
    },
  },
} satisfies ZabVariant;
