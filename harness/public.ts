/// <reference types="node" preserve="true" />
/**
 * `zabcheck/harness`: run a workload of your own under faults, or give a test an ensemble. Only names that
 * are listed here are stable. See docs/library.md.
 */
import * as option from "./workloads/options.ts";

export { run, type RunReport, type RunRequest } from "./run/library.ts";
export type { RunOptions } from "./run/spec.ts";
export { startEnsemble, type EnsembleOptions, type TestEnsemble } from "./run/start-ensemble.ts";

// Workloads.
export type { Check, Settle, Workload } from "./workloads/workload.ts";
export { option };
export type { Worker } from "./clients/worker.ts";
export type { Performed, Session } from "./clients/session.ts";
export { ClientOperations } from "./clients/client-operations.ts";
export { createIfAbsent } from "./clients/create-if-absent.ts";

// Checks.
export { pairOperations, type Event, type Operation } from "../model/index.ts";
export { GuaranteeCheck, type Outcome, type Verdict } from "../checkers/index.ts";
export { analyzeRun, type RunAnalysis } from "./run/analysis/analyze-run.ts";
