/// <reference types="node" preserve="true" />
export * from "./cluster.ts";
export * from "./cluster-parts.ts";
export * from "./bytecode/index.ts";
export * from "./capture/index.ts";
export * from "./connected/index.ts";
export * from "./docker/index.ts";
export * from "./embedded/index.ts";
export * from "./failpoints.ts";
export * from "./interposer/index.ts";
export { livenessOf, type Owner, ownerSchema, thisOwner } from "./process-owner.ts";
export * from "./protocol/index.ts";
export * from "./serving/index.ts";
export { isFromThisUser, ownerOfPeer } from "./socket-owner.ts";
export { clientCommand, type System, systems } from "./systems/index.ts";

export { cacheDirectory, cachedFolder } from "./host-tools/cache.ts";
export { hasTool } from "./host-tools/tool.ts";
export type { Settings } from "./docker/configuration/configuration.ts";

export { timeoutsOf, timingOf } from "./docker/configuration/configuration.ts";
export { readClocks } from "./tunnel/clocks.ts";
