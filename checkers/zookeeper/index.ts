/*
 * Does an ensemble keep what ZooKeeper guarantees its clients? Each folder uses only the ones above it in
 * this list.
 *
 *   history/    reads a recording into steps: one operation with its outcome
 *   replay/     applies the writes to a tree in the order of their zxids, and compares every response with
 *               it. Unanswered writes are inserted where a response shows their effect
 *   guarantees/ one file for each guarantee: staleness, the order within a session, lost writes, and so on
 *   watches/    computes the events that each watch has to send; `certain-watches.ts` finds those that were
 *               not sent
 *   check.ts    runs all checks and makes the verdicts
 *   partial/    checks a history that lacks writes, by facts that must not contradict each other
 *   testing/    simulated ensembles, with defects that the checks have to find
 */
export { checkOrderOfReplies, checkZookeeper, analyzeZookeeper, type ZookeeperOptions } from "./check.ts";
export { readZookeeperFile } from "./history/read-file.ts";
export { isInSystemTree } from "./history/server-managed.ts";
export { checksRequest } from "./history/operation-kinds.ts";

export { checkPartial, analyzePartial } from "./partial/check.ts";
export { ServerGroups } from "./partial/server-groups.ts";
export { HistoryWindow } from "./partial/window.ts";
export { findUnwrittenData } from "./guarantees/unwritten-data.ts";
export { readEvents } from "./history/read-events.ts";
export type { ZookeeperHistory } from "./history/zookeeper-history.ts";

export { checkWrittenData } from "./guarantees/unwritten-data.ts";
