export { exploreHistories, type HistoryExample, type HistoryExploration } from "./explore-histories.ts";
export { withPromises } from "./tally.ts";
