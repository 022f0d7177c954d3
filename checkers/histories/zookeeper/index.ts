// Does an ensemble keep what ZooKeeper guarantees its clients? See README.md.
export { checkZookeeper, analyzeZookeeper, type ZookeeperOptions } from "./check.ts";
export { checksRequest } from "./history/operation-kinds.ts";
export { isReport, readEvents } from "./history/read-events.ts";
export { readZookeeperFile } from "./history/read-file.ts";
export type { ZookeeperHistory } from "./history/zookeeper-history.ts";
export { ServerGroups } from "./partial/server-groups.ts";
export { HistoryWindow } from "./partial/window.ts";
export type { TransactionLog } from "./scan/timeline.ts";
export { checkBackPressure } from "./back-pressure.ts";
export { checkReadOnlyMode, checkSessionPasswords, checkWireProtocol } from "./connection-checks.ts";
export { countEndangeredWrites } from "./guarantees/acknowledged-writes.ts";
export { checkLeases } from "./lease/lease.ts";
