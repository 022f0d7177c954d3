import type { Json } from "../../../model/index.ts";
import type { TimedOperation } from "../operations.ts";
import type { SpecialisedDecision, SpecialisedAlgorithm } from "./algorithm.ts";

/* Operations are given by their indexes, values as JSON, and times as ranks in the order of the events. */
const noOperation = -1;
const beforeAll = -1;

/**
 * What happened while the register held one value: its writer (undefined for the initial one) and the reads.
 */
interface Stage {
  readonly value: string;
  readonly writer: number | undefined;
  readonly reads: number[];
  /** The cas that exchanged the value. */
  next: number | undefined;
}

/** Stages that follow each other by cas, starting with a write. Nothing else can come between them. */
interface Cluster {
  /** Its operations: the writer of each stage, followed by the reads. */
  readonly order: readonly number[];
  /** The earliest return, and its operation. For the initial value, the rank is `beforeAll`. */
  readonly firstReturn: number;
  readonly firstReturning: number;
  /** The latest call, and its operation. */
  readonly lastCall: number;
  readonly lastCalled: number;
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
  const stages = buildStages(operations, initial);
  if (stages === undefined) return undefined;
  if ("involved" in stages) return { verdict: "violated", involved: stages.involved };
  const clusters: Cluster[] = [];
  for (const stage of stages.roots) {
    const cluster = buildCluster(stage, stages.byValue, operations);
    if ("involved" in cluster) return { verdict: "violated", involved: cluster.involved };
    if (cluster.order.length > 0) clusters.push(cluster);
  }
  return orderClusters(clusters, operations, stages.byValue);
}

interface Contradiction {
  readonly involved: readonly number[];
}

interface Stages {
  readonly byValue: ReadonlyMap<string, Stage>;
  /** The stages that begin a cluster: the initial one, and those of plain writes. */
  readonly roots: readonly Stage[];
}

const expectedValue = (operation: TimedOperation): string =>
  textOf((operation.argument as readonly Json[])[0] as Json);
const writtenValue = (operation: TimedOperation): string =>
  textOf(operation.f === "write" ? operation.argument : ((operation.argument as readonly Json[])[1] as Json));
const textOf = (value: Json): string => JSON.stringify(value);

function buildStages(
  operations: readonly TimedOperation[],
  initial: Json,
): Stages | Contradiction | undefined {
  const writers = writersOf(operations, initial);
  if (writers === undefined) return undefined;
  const observed = seenValues(operations, writers, textOf(initial));
  if ("involved" in observed) return observed;

  const byValue = new Map<string, Stage>([
    [textOf(initial), { value: textOf(initial), writer: undefined, reads: [], next: undefined }],
  ]);
  for (const [value, writer] of writers) {
    const happened = operations[writer]?.return !== Infinity || observed.seen.has(value);
    if (happened) byValue.set(value, { value, writer, reads: [], next: undefined });
  }

  operations.forEach((operation, at) => {
    if (isAnsweredRead(operation)) byValue.get(textOf(operation.result as Json))?.reads.push(at);
  });
  return linkStages(byValue, operations);
}

function isAnsweredRead(operation: TimedOperation): boolean {
  return operation.f === "read" && operation.return !== Infinity;
}

/** Sets `next` in each stage that a cas has ended, and finds the roots. */
function linkStages(
  byValue: ReadonlyMap<string, Stage>,
  operations: readonly TimedOperation[],
): Stages | Contradiction {
  const roots: Stage[] = [];
  for (const stage of byValue.values()) {
    const writer = stage.writer === undefined ? undefined : operations[stage.writer];
    if (writer?.f !== "cas") {
      roots.push(stage);
      continue;
    }
    const before = byValue.get(expectedValue(writer))!;
    // A value is written once, so only one cas can have found it.
    if (before.next !== undefined)
      return { involved: withWitnesses([before.next, stage.writer!], operations, byValue) };
    before.next = stage.writer;
  }

  const stages = { byValue, roots };
  return findCycle(stages, operations) ?? stages;
}

/** A stage that no write leads to lies on a cycle of cas operations. */
function findCycle(
  { byValue, roots }: Stages,
  operations: readonly TimedOperation[],
): Contradiction | undefined {
  const reached = new Set<Stage>();
  for (const root of roots) {
    let stage: Stage | undefined = root;
    while (stage !== undefined) {
      reached.add(stage);
      stage = nextStage(stage, byValue, operations);
    }
  }
  const loop = [...byValue.values()].filter((stage) => !reached.has(stage));
  if (loop.length > 0)
    return { involved: loop.flatMap(({ writer }) => (writer === undefined ? [] : [writer])) };
  return undefined;
}

/** The writer of each value; undefined if the algorithm does not apply. */
function writersOf(operations: readonly TimedOperation[], initial: Json): Map<string, number> | undefined {
  const writers = new Map<string, number>();
  for (let at = 0; at < operations.length; at++) {
    const operation = operations[at]!;
    if (operation.f === "read") continue;
    const isCasWithoutChange =
      operation.f === "cas" &&
      (operation.result === false || expectedValue(operation) === writtenValue(operation));
    if (isCasWithoutChange) return undefined;
    const value = writtenValue(operation);
    if (writers.has(value) || value === textOf(initial)) return undefined;
    writers.set(value, at);
  }
  return writers;
}

/**
 * The values observed by operations that happened. Observing a value that nobody wrote is a contradiction.
 */
function seenValues(
  operations: readonly TimedOperation[],
  writers: ReadonlyMap<string, number>,
  initial: string,
): { readonly seen: ReadonlySet<string> } | Contradiction {
  const seen = new Set<string>();
  const pending: number[] = [];
  operations.forEach((operation, at) => {
    if (operation.return !== Infinity && operation.f !== "write") pending.push(at);
  });
  for (let at = pending.pop(); at !== undefined; at = pending.pop()) {
    const operation = operations[at]!;
    const value = operation.f === "read" ? textOf(operation.result as Json) : expectedValue(operation);
    const writer = writers.get(value);
    if (writer === undefined && value !== initial) return { involved: [at] };
    if (seen.has(value)) continue;
    seen.add(value);
    // An unanswered cas whose value was seen has happened, so it has seen the value that it expected.
    if (writer !== undefined && operations[writer]?.f === "cas" && operations[writer].return === Infinity)
      pending.push(writer);
  }
  return { seen };
}

/** The operations, followed by their witnesses, without duplicates. */
function withWitnesses(
  involved: readonly number[],
  operations: readonly TimedOperation[],
  byValue: ReadonlyMap<string, Stage>,
): number[] {
  return [...new Set([...involved, ...involved.flatMap((at) => witnesses(at, operations, byValue))])];
}

/**
 * Operations that show that an unanswered write or cas happened: a read of its value, or else a cas that
 * found the value, with that one's witnesses. Without them, a reported contradiction would not stand by
 * itself.
 */
function witnesses(
  at: number,
  operations: readonly TimedOperation[],
  byValue: ReadonlyMap<string, Stage>,
): number[] {
  const operation = operations[at]!;
  if (operation.return !== Infinity) return [];
  const value = writtenValue(operation);
  const read = operations.findIndex(
    (other) => isAnsweredRead(other) && textOf(other.result as Json) === value,
  );
  if (read !== -1) return [read];
  const next = [...byValue.values()]
    .map(({ writer }) => writer)
    .find((writer) => {
      const other = writer === undefined ? undefined : operations[writer];
      return other?.f === "cas" && expectedValue(other) === value;
    });
  return next === undefined ? [] : [next, ...witnesses(next, operations, byValue)];
}

function nextStage(
  stage: Stage,
  byValue: ReadonlyMap<string, Stage>,
  operations: readonly TimedOperation[],
): Stage | undefined {
  return stage.next === undefined ? undefined : byValue.get(writtenValue(operations[stage.next]!));
}

/** A cluster in its own order, if real time allows it. */
function buildCluster(
  root: Stage,
  byValue: ReadonlyMap<string, Stage>,
  operations: readonly TimedOperation[],
): Cluster | Contradiction {
  const order: number[] = [];
  let lastCalled = noOperation;
  let firstReturning = noOperation;
  const callOf = (at: number): number => (at === noOperation ? beforeAll : operations[at]!.call);
  const returnOf = (at: number): number => (at === noOperation ? Infinity : operations[at]!.return);
  let stage: Stage | undefined = root;
  while (stage !== undefined) {
    const writers = stage.writer === undefined ? [] : [stage.writer];
    for (const group of [writers, stage.reads]) {
      // No operation may have returned before one of an earlier group was called.
      const before = lastCalled;
      for (const at of group) {
        if (returnOf(at) < callOf(before)) return { involved: [at, before] };
        order.push(at);
        if (callOf(at) > callOf(lastCalled)) lastCalled = at;
        if (returnOf(at) < returnOf(firstReturning)) firstReturning = at;
      }
    }
    stage = nextStage(stage, byValue, operations);
  }
  const isInitial = root.writer === undefined;
  return {
    order,
    firstReturn: isInitial ? beforeAll : returnOf(firstReturning),
    firstReturning,
    lastCall: callOf(lastCalled),
    lastCalled,
  };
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
function orderClusters(
  clusters: readonly Cluster[],
  operations: readonly TimedOperation[],
  byValue: ReadonlyMap<string, Stage>,
): SpecialisedDecision {
  const isForward = (cluster: Cluster): boolean => cluster.firstReturn < cluster.lastCall;
  const placeOf = (cluster: Cluster): number => (isForward(cluster) ? cluster.firstReturn : cluster.lastCall);
  const sorted = [...clusters].sort(
    (a, b) => placeOf(a) - placeOf(b) || Number(isForward(a)) - Number(isForward(b)),
  );
  let forward: Cluster | undefined;
  for (const cluster of sorted) {
    if (forward !== undefined && precedeEachOther(forward, cluster)) {
      const ends = [forward, cluster].flatMap(({ firstReturning, lastCalled, order }) => [
        firstReturning,
        lastCalled,
        order[0]!,
      ]);
      const involved = [...new Set(ends)].filter((at) => at !== noOperation);
      return { verdict: "violated", involved: withWitnesses(involved, operations, byValue) };
    }
    if (isForward(cluster)) forward = cluster;
  }
  return { verdict: "holds", order: sorted.flatMap(({ order }) => order) };
}
