export { checkTransactionLogs, type TransactionLogOptions } from "./check.ts";

export { committedLog, type CommittedLog } from "./committed.ts";

export { configuredVoters, type MemberConfiguration, parseConfiguration } from "./configuration.ts";
export { fileName } from "../../verdicts/sentences/index.ts";
export { runsOf, type LogRuns } from "./skimmed.ts";
export { isWrittenByServer, treeDifferences } from "./tree-difference.ts";
export { checkRepairs } from "./repairs.ts";
export { LogStream } from "./log-stream.ts";
export type { DiskIncident } from "./damage.ts";
