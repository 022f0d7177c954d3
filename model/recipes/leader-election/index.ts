export * from "./decisions.ts";
export * from "./history-form.ts";
export { leaderElectionModel } from "./model.ts";
export { elections as electionVariants, type Guard } from "./variants.ts";
