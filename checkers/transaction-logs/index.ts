export { checkTransactionLogs, type TransactionLogOptions } from "./check.ts";

export { committedLog, unbrokenLog, type CommittedLog } from "./committed.ts";
