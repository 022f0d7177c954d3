export { type BarrierDecision, type EarlyPass, decideBarrier } from "./barrier.ts";
export { type IntervalCall, assertLinearization } from "./decide.ts";
export { boundLists } from "./group-bounds.ts";
export { type Conflict, type GroupDecision, decideGroup } from "./group.ts";
