export type { Setup } from "./ensemble.ts";
export { begin, movesOf, perform } from "./episode.ts";
export { type History, type Id, type Request, contains, emptyHistory } from "./history.ts";
export * from "./messages.ts";
export type { Move } from "./move.ts";
export * from "./tested-server.ts";
export { type Episode, exploreSituations, setups } from "./situations.ts";
