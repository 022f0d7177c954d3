import { clusterContract } from "../testing/contract.ts";
import { overTheWire } from "../testing/served-cluster.ts";
import { ServedCluster } from "./index.ts";

clusterContract("embedded, over the wire", {
  faults: ["reset", "power-cut", "slow-disk", "rolling-restart"],
  sessionTimeoutMs: 1000,
  requestTimeoutMs: 3000,
  electionMs: 10_000,
  recoveryMs: 15_000,
  testTimeoutMs: 60_000,
  make: () => overTheWire(new ServedCluster({ seed: 1, port: 0 })),
});
