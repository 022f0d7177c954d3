export { findEarlyPass } from "./barrier.ts";
export { type IntervalCall, assertLinearization } from "./decide.ts";
export { boundLists } from "./group-bounds.ts";
export { type Conflict, decideGroup } from "./group.ts";
