export { ExplorationLog } from "./exploration-log.ts";
export * from "./kept-exploration.ts";
export * from "./store-exploration.ts";
export { describeProgress, ProgressMeter } from "./progress.ts";
