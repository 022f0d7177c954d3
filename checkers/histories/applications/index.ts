export { checkElection } from "./election.ts";
export { withImpliedClaims } from "./implied-claims.ts";
export type { ElectionOptions } from "./ownership.ts";

export { type Observation, observe } from "./likely-elections.ts";
export { bypassWarnings, checkApplication, checkRelay, hasGaps } from "./recording.ts";
