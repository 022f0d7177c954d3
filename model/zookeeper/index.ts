export { zookeeperModel } from "./zookeeper.ts";
export { modelledDefects, parametersOfExploration, repairs } from "./code.ts";
export type { Read as ZooKeeperState } from "./state.ts";
export { breakpoints } from "./sources.ts";
