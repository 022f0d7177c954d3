/// <reference types="node" preserve="true" />
/**
 * `zabcheck/checkers`: explore models and check histories, transaction logs and server logs. Only names that
 * are listed here are stable; modules use `index.ts`.
 */
export type { Finding } from "../model/index.ts";
export type { Outcome, Verdict, Violation } from "./verdicts/verdict.ts";
export { type Incident, incidentsOf } from "./verdicts/incidents/index.ts";
export { describeFinding } from "./verdicts/sentences/index.ts";

// Models.
export {
  explore,
  type Counterexample,
  type ExplorationOptions,
  type ExplorationResult,
} from "./models/index.ts";

// Histories of any data type.
export { readHistory, type FileHistory } from "./histories/readers/index.ts";
export {
  linearizable,
  type LinearizabilityOptions,
  type LinearizabilityVerdict,
  type StatedReading,
} from "./histories/linearizability/index.ts";

// Histories, disks and logs of ZooKeeper.
export {
  checkZookeeper,
  analyzeZookeeper,
  readZookeeperFile,
  type ZookeeperOptions,
} from "./histories/zookeeper/index.ts";
export { checkTransactionLogs, type TransactionLogOptions } from "./servers/transaction-logs/index.ts";
export { analyzeServerLogs, readServerLog } from "./servers/server-logs/index.ts";

// Known defects.
export { attribute, type CauseEvidence } from "./servers/attribution/index.ts";
