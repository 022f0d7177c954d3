// zabcheck explore zab --variant ./ackld-acks-all.ts
import { after, type ZabVariant } from "zabcheck/model/zab";

export default {
  summary: "a latecomer's ACK-LD counts as its ACK for all open proposals",
  steps: after("CountSynced", (zab, _, leader, follower) => {
    const term = zab.term[leader];
    if (term?.awaits !== "ACK") return;
    const acks = term.open.map(({ transaction }) => ({ type: "ACK", zxid: transaction.zxid }) as const);
    zab.toLeader[leader][follower] = [...acks, ...zab.toLeader[leader][follower]];
  }),
} satisfies ZabVariant;
