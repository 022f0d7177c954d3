// zabcheck explore zab --variant ./ackld-twice.ts
import { steps, type ZabVariant } from "zabcheck/model/zab";

export default {
  summary: "a leader counts ACK-LDs, and not their senders, so a follower that reconnects counts twice",
  steps: {
    CountSynced(zab, rules, leader, follower) {
      const term = zab.term[leader];
      const isRepeated = term?.awaits === "ACK-LD" && term.answered.has(follower);
      return steps.CountSynced(
        zab,
        { ...rules, quorum: rules.quorum - Number(isRepeated) },
        leader,
        follower,
      );
    },
  },
} satisfies ZabVariant;
