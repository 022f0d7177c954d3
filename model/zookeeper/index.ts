export { zookeeperModel } from "./zookeeper.ts";
export { modelledDefects, parametersOfExploration, repairs } from "./code.ts";
export type { Packet } from "./packets.ts";
export type { Peer, Read as ZooKeeperState } from "./state.ts";
