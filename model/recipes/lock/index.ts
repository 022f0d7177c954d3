export { lockDecisions, modeOf as modeOfLock, type LockState } from "./decisions.ts";
export { lockClient, lockModel, readWriteLockModel, type LockKind } from "./model.ts";
