// The witness of witness.ts, but it also votes for a server that lacks what it has acknowledged.
import { disabled, steps, type ZabVariant } from "zabcheck/model/zab";
import right, { type Witness } from "./witness.ts";

export default {
  ...right,
  summary: "a witness replica votes for any server",
  steps: {
    ...right.steps,
    Follow: (zab, rules, follower, leader) =>
      zab.witness === null || leader === zab.witness ? disabled : steps.Follow(zab, rules, follower, leader),
  },
} satisfies ZabVariant<Witness>;
