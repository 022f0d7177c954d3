export { checkTransactionLogs, type TransactionLogOptions } from "./check.ts";
