import { formatCount } from "../../model/plural.ts";
import type { Step } from "../zookeeper/history/steps.ts";
import type { ZookeeperHistory } from "../zookeeper/history/zookeeper-history.ts";
import { type Observation, largestGroups, noSummary } from "./observation.ts";

const busiestMax = 20;

/** The busiest paths and clients, and the latency of each kind of request. */
export function observeLoad(history: ZookeeperHistory): readonly Observation[] {
  // The sequential znodes of one parent count as one path: "/locks/lock-0000000007" becomes "/locks/*".
  const pathOf = ({ path }: Step): string => path.replace(/[^/]*\d{10}$/, "*");
  return [
    observeBusiest(history, "path", pathOf),
    observeBusiest(history, "client", ({ session }) => session),
    observeLatency(history),
  ];
}

function observeBusiest(
  { steps }: ZookeeperHistory,
  noun: string,
  keyOf: (step: Step) => string,
): Observation {
  // A request without a path, such as a multi, has the empty one.
  const groups = largestGroups(steps, keyOf)
    .filter(([key]) => key !== "")
    .slice(0, busiestMax);
  const summarize = ([key, requests]: [string, Step[]]): string =>
    `The busiest ${noun} is ${key}, with ${formatCount(requests.length)} of ${formatCount(steps.length)} requests.`;
  return {
    name: `${noun}s`,
    summary: groups[0] === undefined ? noSummary : summarize(groups[0]),
    columns: [noun, "requests", "writes"],
    rows: groups.map(([key, group]) => [key, group.length, group.filter(({ isWrite }) => isWrite).length]),
  };
}

function observeLatency({ answered, events }: ZookeeperHistory): Observation {
  const latencies = largestGroups(answered, ({ op }) => op).map(([op, group]) => {
    const sortedNs = Float64Array.from(
      group,
      ({ invokedAt, completedAt }) => events.timeAt(completedAt) - events.timeAt(invokedAt),
    ).sort();
    return {
      op,
      count: group.length,
      medianMs: quantileMs(sortedNs, 0.5),
      p99Ms: quantileMs(sortedNs, 0.99),
      longestMs: quantileMs(sortedNs, 1),
    };
  });

  const [commonest] = latencies;
  return {
    name: "latency",
    summary:
      commonest === undefined
        ? noSummary
        : `${commonest.op} took ${commonest.medianMs} ms in the median, and ${commonest.p99Ms} ms at the 99th percentile.`,
    columns: ["request", "responses", "median (ms)", "p99 (ms)", "longest (ms)"],
    rows: latencies.map(({ op, count, medianMs, p99Ms, longestMs }) => [
      op,
      count,
      medianMs,
      p99Ms,
      longestMs,
    ]),
  };
}

/** By nearest rank, with two decimals. */
function quantileMs(sortedNs: Float64Array, share: number): number {
  const ns = sortedNs[Math.ceil(share * sortedNs.length) - 1]!;
  return Math.round(ns / 1e4) / 100;
}
