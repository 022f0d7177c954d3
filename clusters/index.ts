/// <reference types="node" preserve="true" />
export * from "./cluster.ts";
export * from "./cluster-parts.ts";
export * from "./builds/bytecode/index.ts";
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
export { hasTool, lastErrors, type ProgressListener, runTool } from "./host-tools/tool.ts";

export { timeoutsOf, timingOf } from "./docker/configuration/configuration.ts";
export { readClocks } from "./tunnel/clocks.ts";
export { extractFiles, extractTarball, unpackingBudget } from "./host-tools/archive.ts";
export { packagePath } from "./host-tools/package-path.ts";
export type { PatchRules } from "./builds/patches.ts";
export {
  checkoutOf,
  commitBeforeChange,
  commitOf,
  sourcesOf,
  sourcesOfCommit,
  versionOfCheckout,
} from "./builds/checkout.ts";
export { digestOfJars } from "./builds/classes.ts";
export { releaseOfJars } from "./builds/class-path.ts";
export { readWholeLines } from "./host-tools/whole-lines.ts";
export { tryLock } from "./host-tools/lock.ts";
