/// <reference types="node" preserve="true" />
export * from "./defects/index.ts";
export * from "./exploration/index.ts";
export * from "./text/index.ts";
export { renderHistory, renderRun } from "./site/index.ts";
export * from "./schemas/verdict.ts";
export * from "./store/index.ts";
export type { MachineLimit } from "./schemas/machine-limits.ts";
export type { SearchFailure, SearchRecord } from "./schemas/search.ts";
export { episodeSchema } from "./schemas/episodes.ts";
