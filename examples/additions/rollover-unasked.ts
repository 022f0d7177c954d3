// The rollover of rollover.ts, but the leader asks nobody. A quorum may give that epoch to another leader.
import { rollingBy } from "./rollover.ts";

export default {
  ...rollingBy((zab, leader) => {
    zab.currentEpoch[leader] = zab.acceptedEpoch[leader];
  }),
  summary: "a leader takes the next epoch without a promise",
};
