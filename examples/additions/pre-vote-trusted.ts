// The pre-vote of pre-vote.ts, but the leader trusts it, and keeps its own history. A pre-vote may be old.
import type { ZabVariant } from "zabcheck/model/zab";
import right, { type PreVotes } from "./pre-vote.ts";

export default {
  ...right,
  summary: "a leader with pre-votes keeps its own history",
  rules: { isMoreRecent: () => false },
} satisfies ZabVariant<PreVotes>;
