export { zookeeperModel } from "./zookeeper.ts";
export { parametersOfExploration, patches } from "./code.ts";
export type { Read as ZooKeeperState } from "./state.ts";
export { breakpoints } from "./sources.ts";
export { firstSyncPacket } from "./learner-handler.ts";
export { coveringPaths, takePath } from "./paths.ts";
export { describeZxid as describeModelZxid } from "./zxid.ts";
export * as modelZxids from "./zxid.ts";
