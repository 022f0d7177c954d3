import type { Json } from "../../../../model/index.ts";
import { rankBeforeAll, type TimedOperation } from "../operations.ts";
import { canonicalJson } from "../../../../model/key-order.ts";
import type { SpecialisedDecision, SpecialisedAlgorithm } from "./algorithm.ts";
import {
  buildStages,
  distinctAccesses,
  withWitnesses,
  type RegisterAccess,
  type StagesByValue,
  type ValueStage,
} from "./register-stages.ts";

/**
 * A *stage* is the writer of one value and the reads of that value. A cluster is a chain of stages that
 * follow each other by cas. Nothing else can come between them. Times are ranks in the order of the events.
 */
interface Cluster {
  /** Its operations: the writer of each stage, followed by the reads. */
  readonly order: readonly RegisterAccess[];
  readonly firstReturning: RegisterAccess;
  readonly lastCalled: RegisterAccess;
  /** The initial value counts as a write that has returned before all events. */
  readonly firstReturn: number;
  readonly lastCall: number;
}

/**
 * Registers in which each value is written once. The operations on a value form a cluster, and clusters do
 * not interleave. Two clusters contradict each other when each has an operation before one of the other's.
 * O(n log n).
 *
 * For example, write(1), read 1, cas(1, 2), read 2 is one cluster of two stages. A write(3) cannot take
 * effect among them, because nothing could bring 1 or 2 back. The algorithm has three steps, and each can
 * find a violation: it groups the operations into stages, chains the stages into clusters, and orders the
 * clusters.
 *
 * Differs from the source: a cas that succeeded joins the cluster of the value that it found to its own. An
 * unanswered operation happened if and only if its value was seen, because no other operation can have
 * written it.
 */
export const distinctRegister: SpecialisedAlgorithm = {
  name: "distinct-values register",
  source: "Gibbons & Korach, SIAM J. Comput. 26(4), 1997, section 4",
  decide: decideRegister,
};

function decideRegister(
  operations: readonly TimedOperation[],
  initial: Json,
): SpecialisedDecision | undefined {
  const initialValue = canonicalJson(initial);
  const accesses = distinctAccesses(operations, initialValue);
  if (accesses === undefined) return undefined;

  const stages = buildStages(accesses, initialValue);
  if ("phantomObserver" in stages) return violation([stages.phantomObserver]);
  const rivals = findRivalCas(stages);
  if (rivals !== undefined) return violation(withWitnesses(rivals, stages));

  // A chain begins with the initial value or with a plain write. A stage that no chain reaches is on a cycle,
  // such as cas(1, 2) and cas(2, 1) without a write of 1 or 2. Neither of these can have been the first.
  const allStages = [...stages.values()];
  const chains = allStages.filter(({ writer }) => writer?.observedValue === undefined).map(chainFrom);
  const chainedStages = new Set(chains.flat());
  const cyclicStages = allStages.filter((stage) => !chainedStages.has(stage));
  if (cyclicStages.length > 0) return violation(cyclicStages.map(({ writer }) => writer!));

  const clusters: Cluster[] = [];
  for (const chain of chains) {
    const order = operationsOfChain(chain);
    const inversion = findInversion(order);
    if (inversion !== undefined) return violation(inversion);
    // Only the chain of the initial value can be empty, if nobody has observed that value.
    if (order.length > 0) clusters.push(clusterOf(order, { isInitial: chain[0]!.writer === undefined }));
  }
  return orderClusters(clusters, stages);
}

function violation(involvedAccess: readonly RegisterAccess[]): SpecialisedDecision {
  return { verdict: "violated", involved: involvedAccess.map(({ index }) => index) };
}

/** Two cas operations that have found the same value. It was written once, so only one of them can have. */
function findRivalCas(stages: StagesByValue): RegisterAccess[] | undefined {
  for (const { writer } of stages.values()) {
    if (writer?.observedValue === undefined) continue;
    const { successors } = stages.get(writer.observedValue)!;
    const firstCas = successors[0]!.writer!;
    if (firstCas !== writer) return [firstCas, writer];
  }
  return undefined;
}

function chainFrom(root: ValueStage): ValueStage[] {
  const chain = [root];
  for (let stage = root.successors[0]; stage !== undefined; stage = stage.successors[0]) chain.push(stage);
  return chain;
}

function operationsOfChain(chain: readonly ValueStage[]): RegisterAccess[] {
  const order: RegisterAccess[] = [];
  for (const { writer, reads } of chain) {
    if (writer !== undefined) order.push(writer);
    for (const read of reads) order.push(read);
  }
  return order;
}

/**
 * An operation that had returned before an earlier one of the order was called, and that one. The reads of
 * one stage are in call order, so they never form such a pair.
 */
function findInversion(order: readonly RegisterAccess[]): RegisterAccess[] | undefined {
  let lastCalled: RegisterAccess | undefined;
  for (const access of order) {
    if (lastCalled === undefined || access.call > lastCalled.call) lastCalled = access;
    if (access.return < lastCalled.call) return [access, lastCalled];
  }
  return undefined;
}

function clusterOf(order: readonly RegisterAccess[], { isInitial }: { isInitial: boolean }): Cluster {
  const firstReturning = order.reduce((first, access) => (access.return < first.return ? access : first));
  const lastCalled = order.reduce((last, access) => (access.call > last.call ? access : last));
  const firstReturn = isInitial ? rankBeforeAll : firstReturning.return;
  return { order, firstReturning, lastCalled, firstReturn, lastCall: lastCalled.call };
}

/** True if each cluster has an operation that returned before one of the other was called. */
function precedeEachOther(a: Cluster, b: Cluster): boolean {
  return a.firstReturn < b.lastCall && b.firstReturn < a.lastCall;
}

/**
 * A cluster is *forward* if one of its operations returns before another is called. The register then
 * holds its values throughout that interval, and no other cluster fits inside.
 *
 * The operations of any other cluster all overlap, so it can take effect in one moment, anywhere from its
 * last call to its first return.
 *
 *     forward        [write 1]=============[read 1]
 *     not forward               [write 2]               lies inside the interval: a violation
 *
 * Clusters are sorted by the starts of these intervals. Up to the first violation, the forward intervals are
 * disjoint, so the last one reaches furthest. It is therefore enough to compare each cluster with that one.
 */
function orderClusters(clusters: readonly Cluster[], stages: StagesByValue): SpecialisedDecision {
  const isForward = (cluster: Cluster): boolean => cluster.firstReturn < cluster.lastCall;
  const startOf = (cluster: Cluster): number => Math.min(cluster.firstReturn, cluster.lastCall);
  const forwardLast = (a: Cluster, b: Cluster): number => Number(isForward(a)) - Number(isForward(b));
  const sorted = clusters.toSorted((a, b) => startOf(a) - startOf(b) || forwardLast(a, b));

  let lastForward: Cluster | undefined;
  for (const cluster of sorted) {
    if (lastForward !== undefined && precedeEachOther(lastForward, cluster)) {
      return violation(withWitnesses([...boundsOf(lastForward), ...boundsOf(cluster)], stages));
    }
    if (isForward(cluster)) lastForward = cluster;
  }
  return { verdict: "holds", order: sorted.flatMap(({ order }) => order).map(({ index }) => index) };
}

/** The operations that fix a cluster's interval, and the one that begins it. */
function boundsOf({ firstReturning, lastCalled, order }: Cluster): RegisterAccess[] {
  return [firstReturning, lastCalled, order[0]!];
}
