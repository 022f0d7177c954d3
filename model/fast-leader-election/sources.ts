import type { Source } from "../specification/index.ts";
import { javaSource } from "../zookeeper-sources.ts";

const lookForLeader = javaSource("quorum/FastLeaderElection.lookForLeader", 913);

/** Where ZooKeeper implements each action. */
export const electionSources: { readonly [action: string]: readonly Source[] } = {
  ZabTimeout: [lookForLeader],
  NotmsgTimeout: [lookForLeader],
  HandleNotmsg: [
    lookForLeader,
    javaSource("quorum/FastLeaderElection.totalOrderPredicate", 723),
    javaSource("quorum/FastLeaderElection.receivedFollowingNotification", 1146),
  ],
  WaitNewNotmsg: [lookForLeader],
  ReceiveNotmsg: [javaSource("quorum/FastLeaderElection.WorkerReceiver", 221)],
};
