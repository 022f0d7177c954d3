export { lockDecisions, modeOf as modeOfLock, type LockState } from "./decisions.ts";
export { lockModel, readWriteLockModel } from "./model.ts";
export {
  locks as lockVariants,
  readWriteLocks as readWriteLockVariants,
  type LockChange,
} from "./variants.ts";
