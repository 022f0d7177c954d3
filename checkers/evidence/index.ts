// The one route from evidence to verdicts.
export { type Conclusion, checkEvidence, failedCheck, loadEvidenceChecker } from "./check-evidence.ts";
export type { Evidence, EvidenceKinds, OwnVerdicts } from "./evidence.ts";
export { type HistorySource, historyInFile, historyInMemory } from "./history-source.ts";
export { Missing, present } from "./missing.ts";
export { type Purpose, zookeeperPurpose } from "./purposes.ts";
export { reservedNames } from "./check-table.ts";
