/// <reference types="node" preserve="true" />
export * from "./verdicts/known-issues.ts";
export * from "./verdicts/verdict.ts";
export * from "./verdicts/incidents/index.ts";
export * from "./verdicts/tolerances/index.ts";
export * from "./verdicts/guarantee-check.ts";
export * from "./verdicts/conclude.ts";
export * from "./evidence/index.ts";
export * from "./verdicts/checks/index.ts";
export * from "./histories/linearizability/index.ts";
export * from "./histories/readers/index.ts";
export * from "./histories/zookeeper/index.ts";
export * from "./servers/attribution/index.ts";
export * from "./servers/server-logs/index.ts";
export * from "./servers/transaction-logs/index.ts";
export * from "./servers/restores/index.ts";
export * from "./histories/recipes/index.ts";

export { leakedSessions } from "./histories/zookeeper/watch-leaks.ts";

export { FaultPeriods } from "./histories/zookeeper/history/fault-periods.ts";
export * from "./histories/zookeeper/availability/index.ts";

export * from "./histories/applications/index.ts";

export * from "./servers/diagnosis/index.ts";
export type { EpisodeFailure, EpisodesRecord } from "./servers/episodes.ts";
