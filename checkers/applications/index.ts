export { checkElection, withImpliedClaims } from "./election.ts";
export type { ElectionOptions } from "./ownership.ts";
