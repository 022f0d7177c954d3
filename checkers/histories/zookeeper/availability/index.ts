export { checkAvailability, recoveriesIn, recoveryBoundMs, timeoutsIn } from "./availability.ts";
export { checkLoneClient } from "./lone-client.ts";
export { isWrite, showsAvailability } from "./write-waits.ts";
