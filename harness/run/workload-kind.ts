import { clientsOf } from "../../results/index.ts";
import { heapBytesMax, weightOfLoads } from "./memory.ts";
import type { JobNeeds, RunKind } from "./run-kind.ts";
import { type RunSpec, clusterKindOf } from "./spec.ts";

const mebibyte = 2 ** 20;

/** The memory of one server in its container. */
export const serverBytes: number = 512 * mebibyte;
/** Measured: 0.3 GiB, and 5 KiB for each operation of the history. The limit leaves room for checkers. */
export const processBytesMin: number = 1024 * mebibyte;
const operationBytes = 12 * 1024;
/** The operations per second that a job without a rate gets memory for. */
const fullRate = 5000;

/** The time from the start to a quorum, and from the last operation to the report. */
export const dockerOverheadMs = 25_000;
/** A round of the faults of nodes, with a session timeout of 30 s. */
const nodeFaultsMs = { withLinks: 500_000, withoutLinks: 300_000 };
/**
 * At the usual rate, virtual time passes about three times as fast as real time, and checking takes as long
 * again.
 */
const embeddedShare = 0.6;
const embeddedOverheadMs = 3000;
/** How long a job may take to stop after SIGINT. */
export const graceMs: { readonly inProcess: number; readonly withServers: number } = {
  inProcess: 30_000,
  withServers: 90_000,
};

/** A workload and a schedule on a cluster. */
export const workloads: RunKind = {
  name: "workloads",
  defaults: {},
  repeatsBySeed: true,
  isQuick: false,
  supports: () => true,
  heapBytes: heapBytesMax,
  needs: needsOf,
};

function needsOf(spec: RunSpec): JobNeeds {
  const { servers = 3, observers = 0, time } = spec;
  const kind = clusterKindOf(spec);
  const hasContainers = kind === "docker" || kind === "system";
  const clients = clientsOf(spec);
  const isVirtual = kind === "embedded" && !clients.has("realTime");
  const realMs = clients.has("names")
    ? Math.max(time, nodeFaultsMs[clients.has("links") ? "withLinks" : "withoutLinks"])
    : time;
  const expectedMs = isVirtual ? embeddedShare * time + embeddedOverheadMs : realMs + dockerOverheadMs;
  const processBytes = processBytesFor(spec);
  const containerBytes = hasContainers ? (servers + observers) * serverBytes : 0;
  return {
    expectedMs,
    graceMs: isVirtual ? graceMs.inProcess : graceMs.withServers,
    // The scheduler reserves `memoryBytes` for the job, and ends it if its process exceeds `processBytes`.
    memoryBytes: processBytes + containerBytes,
    processBytes,
    processors: isVirtual ? 1 : 2,
    usesDocker: hasContainers || (spec.programImage ?? spec.nodeImages ?? spec.compose) !== undefined,
  };
}

/** The memory of zabcheck's own process, which grows with the history and with the servers' logs. */
function processBytesFor(spec: RunSpec): number {
  const { rate, time, servers = 3, observers = 0 } = spec;
  const isUnlimited = rate === 0;
  const requests = ((isUnlimited ? fullRate : rate) * time) / 1000;
  // The check reads each value from the log of every server, and once more from the history.
  const valueBytes = (Number(spec.options["size"]) || 0) * (servers + observers + 1);
  const historyBytes = (requests + weightOfLoads(spec)) * operationBytes + requests * valueBytes;
  return Math.max(processBytesMin, processBytesMin / 2 + historyBytes);
}
