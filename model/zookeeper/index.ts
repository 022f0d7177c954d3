export { zookeeperModel } from "./zookeeper.ts";
export { defectRows, repairs, type DefectRow } from "./demonstrations.ts";
export type { Packet } from "./packets.ts";
export type { Peer, Read as ZooKeeperState } from "./state.ts";
