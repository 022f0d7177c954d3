export {
  type Conduct,
  Deviation,
  describeConduct,
  signatureOf,
  unexpected,
  wrongField,
} from "./deviation.ts";
export type { Enabled } from "./enabled.ts";
export type { Setup } from "./ensemble.ts";
export { begin, movesOf, perform } from "./episode.ts";
export { type Episode, exploreSituations, setups } from "./explore.ts";
export { type History, type Id, type Request, contains, emptyHistory, znodeWrites } from "./history.ts";
export * from "./messages.ts";
export * from "./move.ts";
export { type Fact, type Situation, describeSituation, situationOf, synchronizationOf } from "./situation.ts";
export * from "./tested-server.ts";
