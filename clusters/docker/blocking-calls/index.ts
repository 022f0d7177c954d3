export { type BlockingCall, formatFrame, parseBlockingCalls } from "./records.ts";
export { blockingCallKinds, blockingCallRules, blockingCallsFile } from "./rules.ts";
