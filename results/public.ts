/// <reference types="node" preserve="true" />
/**
 * `zabcheck/results`: find runs, read their manifests, and write their reports. Only names that are listed
 * here are stable; modules use `index.ts`.
 */
export { findRun, readManifest, type Manifest, type RunManifest } from "./store/index.ts";
export { renderRun } from "./site/index.ts";
export type { SearchFailure, SearchRecord } from "./schemas/search.ts";
