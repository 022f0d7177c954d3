import {
  dieHard,
  fencingLock,
  paxos,
  raft,
  redlock,
  threePhaseCommit,
  twoPhaseCommit,
} from "./examples/index.ts";
import {
  configurationModel,
  doubleBarrierModel,
  leaderElectionModel,
  lockModel,
  membershipModel,
  queueModel,
  readWriteLockModel,
  uniqueIdsModel,
} from "./recipes/index.ts";
import type { ModelDefinition } from "./specification/index.ts";
import { fastLeaderElection } from "./fast-leader-election/index.ts";
import { zabModel } from "./zab/index.ts";
import { publishedZab } from "./zab-published/index.ts";
import { zookeeperModel } from "./zookeeper/index.ts";

/** The recipe models. Real clients run the same decisions. */
export const recipeModels: readonly ModelDefinition[] = [
  leaderElectionModel,
  lockModel,
  readWriteLockModel,
  queueModel,
  doubleBarrierModel,
  configurationModel,
  membershipModel,
  uniqueIdsModel,
];

/** The models that `zabcheck explore NAME` finds, in the order of `zabcheck explore`. */
export const models: readonly ModelDefinition[] = [
  zabModel,
  zookeeperModel,
  fastLeaderElection,
  ...recipeModels,
  dieHard,
  twoPhaseCommit,
  threePhaseCommit,
  paxos,
  raft,
  redlock,
  fencingLock,
  publishedZab,
];
