export { checkTransactionLogs, type TransactionLogOptions } from "./check.ts";

export { committedLog, type CommittedLog } from "./committed.ts";
