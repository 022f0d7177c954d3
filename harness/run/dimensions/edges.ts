import { countMax, initialZxidSetting, lastCounter } from "../../../model/index.ts";
import type { Dimension, Effect } from "./dimension.ts";
import { nearLastCounts } from "./last-counts.ts";

/** Each leader's first transaction gets the counter after this one. */
function countingFrom(counter: number): Effect {
  return { jvmFlags: [`-Dzookeeper.${initialZxidSetting}=${counter}`] };
}

/** Numbers near the end of their range. */
export const edgeDimensions: readonly Dimension[] = [
  {
    name: "high-ids",
    summary: "the servers' ids begin at 201, so the ids of sessions are negative",
    share: 0.15,
    draw: () => ({ options: { firstId: 201 } }),
  },
  {
    name: "rollover",
    summary: "each leader runs out of zxids after 400 to 1,500 transactions, and resigns",
    share: 0.12,
    // A standalone server ignores the setting. The steps of a targeted fault need their leader to stay.
    excludes: ["standalone", "targeted"],
    draw: (random) => countingFrom(lastCounter - random.between(400, 1500)),
  },
  {
    name: "high-zxids",
    summary: "the counter of each epoch passes 2^31 within 300 transactions",
    share: 0.1,
    excludes: ["standalone", "rollover"],
    draw: (random) => countingFrom(countMax - random.between(1, 300)),
  },
  {
    name: "last-versions",
    summary: "versions and aversions pass 2^31 and -1, and cversions pass 2^31",
    share: 0.12,
    // The patch of ZOOKEEPER-4743 does not fit 3.4.
    since: "3.5.3",
    // A cversion is twice the count of creates, less the children.
    draw: (random) => nearLastCounts(random, 2 ** 30 - 1),
  },
  {
    name: "last-sequence-numbers",
    summary: "the same, but sequence numbers pass 2^31, and so cversions pass -1",
    share: 0.08,
    since: "3.5.3",
    excludes: ["last-versions"],
    draw: (random) => nearLastCounts(random, countMax),
  },
];
