export { checkRestores } from "./check.ts";
export { planRestores } from "./plan.ts";
export { checkCrashStates, faultOfCrashState } from "./crash-states.ts";
export { checkDiskStates, faultOfDiskState, folderOfDiskState } from "./disk-states.ts";
