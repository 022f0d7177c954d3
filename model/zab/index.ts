export { ZabExecution } from "./execution.ts";
export { candidateOf } from "./protocol/discovery.ts";
export { offeredLog } from "./protocol/failures.ts";
export { isLater, isSameZxid, lastZxid, showZxid, type Log, type ZabZxid } from "./protocol/log.ts";
export { isMoreRecent } from "./protocol/rules.ts";
export type { ToLeader } from "./protocol/state.ts";
export type { StepName, StepParameters } from "./protocol/steps.ts";
export { zabModel } from "./zab.ts";
