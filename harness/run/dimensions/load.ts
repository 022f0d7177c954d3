import { createIfAbsent } from "../../clients/create-if-absent.ts";
import { silentMinority } from "../../schedules/choose-faults.ts";
import { bulkBytesMax, setUpBulkData, writeBulkData } from "../../workloads/loads/bulk-data.ts";
import { flood, floodRequestsMax, setUpFloods } from "../../workloads/loads/floods.ts";
import { idleInPhases } from "../../workloads/loads/idle.ts";
import { createLargeTree, visitLargeTree } from "../../workloads/loads/large-tree.ts";
import {
  requestBytesMax,
  roundsMax,
  setUpLargeValues,
  writeLargeValues,
} from "../../workloads/loads/large-values.ts";
import { aclNodesMax, churnAcls, setUpAcls } from "../../workloads/loads/many-acls.ts";
import type { Dimension, Effect } from "./dimension.ts";

/** The other workloads check how clients exclude, await or follow each other. */
export const soloWorkloads: readonly string[] = [
  "api",
  "append-list",
  "compare-and-set",
  "multi",
  "queue",
  "register",
  "sequential-ids",
  "sessions",
  "set",
];

/**
 * A search for failpoints has each server copy its files some hundred times, and loads each copy afterwards.
 * With megabytes on the disks, that would take gigabytes and many minutes.
 */
const copiesDisks = ["failpoints"];

/** The history has a large value twice, and an ordinary operation takes about a kilobyte there. */
const largeValuesWeight = Math.round((2 * roundsMax * requestBytesMax) / 1000);
/** The same for five voters and an observer. */
const bulkDataWeight = (2 * 6 * bulkBytesMax) / 1000;

/** The checks take seconds for each snapshot of the largest tree, so it is the rarest. */
const treeSizes = [5000, 5000, 5000, 5000, 10_000, 10_000, 10_000, 20_000, 20_000, 50_000];

function largeTree(nodes: number): Effect {
  const root = "/zabcheck-tree";
  return {
    // Each snapshot is checked and restored. So the larger the tree is, the fewer there may be.
    settings: { snapCount: nodes / 5 },
    loads: [
      {
        async setup(session) {
          await createIfAbsent(session, root, "");
          await createLargeTree(session, root, nodes);
        },
        work: (context, timeMs) => visitLargeTree(context, root, nodes, timeMs),
        weight: nodes,
      },
    ],
  };
}

/** What the clients do. */
export const loadDimensions: readonly Dimension[] = [
  {
    name: "one-client",
    summary: "a single client",
    share: 0.08,
    workloads: soloWorkloads,
    // Only a second client or a fault can disturb a client.
    notDrawnWith: ["none"],
    draw: () => ({ options: { clients: 1 } }),
  },
  {
    name: "few-clients",
    summary: "2 or 3 clients",
    share: 0.1,
    excludes: ["one-client"],
    // Its clients form two groups, and a barrier needs two members.
    notDrawnWith: ["double-barrier"],
    draw: (random) => ({ options: { clients: random.between(2, 3) } }),
  },
  {
    name: "many-clients",
    summary: "20 to 50 clients",
    share: 0.2,
    isHeavy: true,
    excludes: ["one-client", "few-clients"],
    draw: (random) => ({ options: { clients: random.between(20, 50) } }),
  },
  {
    name: "idle",
    summary: "for some seconds at a time, clients only ping, while the faults continue",
    share: 0.2,
    draw: () => ({ loads: [{ work: idleInPhases }] }),
  },
  {
    name: "floods",
    summary: "several sessions send thousands of requests at once, far above globalOutstandingLimit",
    share: 0.2,
    isHeavy: true,
    // That sets the same limit.
    excludes: ["few-outstanding"],
    check: "back-pressure",
    draw: (random) => ({
      // With the default of 1,000, other clients could wait behind a flood for longer than their timeout.
      settings: { globalOutstandingLimit: random.pick([50, 100]) },
      loads: [{ setup: setUpFloods, work: flood, weight: floodRequestsMax }],
    }),
  },
  {
    name: "large-tree",
    summary: "5,000 to 50,000 znodes, so that snapshots and SNAP take time",
    // Most runs have frequent snapshots. Hundreds of snapshots of this tree would take minutes to check.
    share: 0.4,
    isHeavy: true,
    excludes: [...copiesDisks, "frequent-snapshots"],
    draw: (random) => largeTree(random.pick(treeSizes)),
  },
  {
    name: "large-values",
    summary: "values and multis as long as jute.maxbuffer allows, and long lists of children",
    share: 0.15,
    isHeavy: true,
    excludes: copiesDisks,
    draw: () => ({ loads: [{ setup: setUpLargeValues, work: writeLargeValues, weight: largeValuesWeight }] }),
  },
  {
    name: "many-acls",
    summary: "thousands of distinct ACLs come and go, some with 500 entries",
    share: 0.15,
    draw: () => ({ loads: [{ setup: setUpAcls, work: churnAcls, weight: aclNodesMax }] }),
  },
  {
    name: "small-buffers",
    summary: "the servers' sockets buffer 4 kB, so a thread that sends to a silent peer soon blocks",
    share: 0.8,
    shareWith: { [silentMinority]: 1 },
    // A slow link would carry only 4 kB in each round trip, and so act as a partition.
    notDrawnWith: ["delay", "loss"],
    draw: () => ({ deployment: { socketBufferBytes: 4096 } }),
  },
  {
    name: "bulk-data",
    summary: "values of 10 kB through every server, and 120 kB of ACLs in every snapshot, fill those buffers",
    share: 0.9,
    shareWith: { [silentMinority]: 1 },
    needs: ["small-buffers"],
    excludes: copiesDisks,
    // Without a fault, no peer is silent.
    notDrawnWith: ["none"],
    draw: () => ({ loads: [{ setup: setUpBulkData, work: writeBulkData, weight: bulkDataWeight }] }),
  },
  {
    name: "unicode",
    summary: "paths, values, users and quotas with characters beyond ASCII",
    share: 0.25,
    workloads: ["api"],
    draw: () => ({
      workloadOptions: { unicode: "1" },
      // A server decodes logins, and computes digests, in its JVM's charset. Java 18 made this the default.
      jvmFlags: ["-Dfile.encoding=UTF-8"],
    }),
  },
  {
    name: "lone-check",
    summary: "a check outside a multi, which corrupts the logs of older releases",
    share: 0.25,
    workloads: ["api"],
    isQuiet: true,
    draw: () => ({ workloadOptions: { loneCheck: "1" } }),
  },
];
