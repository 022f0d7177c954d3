/// <reference types="node" preserve="true" />
/**
 * `zabcheck/checkers`: explore models and check histories, transaction logs and server logs. Only names that
 * are listed here are stable; modules use `index.ts`.
 */
export type { Finding } from "../model/index.ts";
export type { Outcome, Verdict, Violation } from "./verdict.ts";
export { describeFinding } from "./sentences/index.ts";

// Models.
export {
  explore,
  type Counterexample,
  type ExplorationOptions,
  type ExplorationResult,
} from "./exploration/index.ts";

// Histories of any data type.
export { readHistory, type FileHistory } from "./readers/index.ts";
export {
  linearizable,
  type LinearizabilityOptions,
  type LinearizabilityVerdict,
} from "./linearizability/index.ts";

// Histories, disks and logs of ZooKeeper.
export {
  checkZookeeper,
  analyzeZookeeper,
  readZookeeperFile,
  type ZookeeperOptions,
} from "./zookeeper/index.ts";
export { checkTransactionLogs, type TransactionLogOptions } from "./transaction-logs/index.ts";
export { analyzeServerLogs, readServerLog } from "./server-logs/index.ts";

// Known defects.
export { attribute, type CauseEvidence } from "./attribution/index.ts";
