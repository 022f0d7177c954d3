import type { Dimension } from "./dimension.ts";
import { changesSockets } from "./ensemble.ts";

/** Settings of zoo.cfg that choose between pieces of the server's code, or make rare work frequent. */
export const settingDimensions: readonly Dimension[] = [
  {
    name: "frequent-snapshots",
    summary: "a small snapCount, so servers restart from snapshots that they wrote under load",
    share: 0.7,
    draw: (random) => ({ settings: { snapCount: random.pick([100, 400, 2000]) } }),
  },
  {
    name: "short-commit-log",
    summary: "a leader synchronizes a follower from its log on disk, or by a snapshot",
    share: 0.4,
    draw: (random) => ({
      settings: { commitLogCount: random.pick([500, 1000]), snapshotSizeFactor: random.pick([0.33, 1]) },
    }),
  },
  {
    name: "purge",
    summary: "a server deletes old snapshots and logs when it starts",
    share: 0.15,
    draw: () => ({ settings: { "autopurge.purgeInterval": 1, "autopurge.snapRetainCount": 3 } }),
  },
  {
    name: "compression",
    summary: "snapshots are compressed with gzip or Snappy",
    share: 0.3,
    draw: (random) => ({ settings: { "snapshot.compression.method": random.pick(["gz", "snappy"]) } }),
  },
  {
    name: "netty",
    summary: "Netty serves the clients",
    share: 0.3,
    draw: () => ({ settings: { serverCnxnFactory: "org.apache.zookeeper.server.NettyServerCnxnFactory" } }),
  },
  {
    name: "flow-control",
    summary: "Netty's advanced flow control",
    share: 0.5,
    needs: ["netty"],
    draw: () => ({ settings: { "netty.advancedFlowControl.enabled": true } }),
  },
  {
    name: "local-sessions",
    summary: "a session is known only to its server, until it creates an ephemeral znode",
    share: 0.25,
    draw: () => ({ settings: { localSessionsEnabled: true, localSessionsUpgradingEnabled: true } }),
  },
  {
    name: "optimized-watches",
    summary: "WatchManagerOptimized keeps the watches",
    share: 0.15,
    draw: () => ({
      settings: { watchManagerName: "org.apache.zookeeper.server.watch.WatchManagerOptimized" },
      prevents: { "watch-leaks": "WatchManagerOptimized drops watches lazily" },
    }),
  },
  {
    name: "observer-master",
    summary: "the observer learns from a follower",
    share: 0.5,
    needs: ["observer"],
    draw: () => ({ settings: { observerMasterPort: 2191 } }),
  },
  {
    name: "few-outstanding",
    summary: "a server stops reading from its clients at 20 outstanding requests",
    share: 0.2,
    draw: () => ({ settings: { globalOutstandingLimit: 20 } }),
  },
  {
    name: "small-batches",
    summary: "the log and the commit processor work in small batches",
    share: 0.2,
    draw: () => ({
      settings: {
        flushDelay: 2,
        maxBatchSize: 20,
        "commitProcessor.maxReadBatchSize": 5,
        "commitProcessor.maxCommitBatchSize": 5,
      },
    }),
  },
  {
    name: "async-sockets",
    summary: "servers send to each other, and close their sockets, in threads of their own",
    share: 0.2,
    shareWith: changesSockets,
    draw: () => ({
      settings: {
        "learner.asyncSending": true,
        "learner.closeSocketAsync": true,
        "leader.closeSocketAsync": true,
      },
    }),
  },
  {
    name: "slow-connects",
    summary: "an attempt to reach a silent peer takes 5 s, as by default, and not 1 s",
    share: 0.3,
    excludes: ["standalone", "none", "lost-minority"],
    draw: () => ({ settings: { cnxTimeout: 5000 } }),
  },
  {
    name: "hanging-connects",
    summary: "such an attempt takes 30 s, so a server that waits for it exceeds the bound of an outage",
    // After a link heals, the bound includes cnxTimeout. So this would weaken the check in other runs.
    share: 0,
    shareWith: { "lost-minority": 1 },
    excludes: ["standalone", "none", "slow-connects"],
    draw: () => ({ settings: { cnxTimeout: 30_000 } }),
  },
  {
    name: "throttling",
    summary: "limits that delay requests and count connections, but are too high to refuse a client",
    share: 0.25,
    // The processors then never hold as many requests as globalOutstandingLimit allows.
    weakens: ["floods"],
    draw: () => ({
      settings: {
        request_throttle_max_requests: 30,
        request_throttle_stall_time: 2,
        largeRequestThreshold: 50_000,
        connection_throttle_tokens: 1000,
        connection_throttle_weight_enabled: true,
      },
    }),
  },
  {
    name: "small-logs",
    summary: "a server begins a new log file without taking a snapshot",
    share: 0.2,
    draw: () => ({ settings: { txnLogSizeLimitInKb: 200 } }),
  },
  {
    name: "read-only-mode",
    summary: "a server without a quorum serves reads",
    share: 0.2,
    draw: () => ({ jvmFlags: ["-Dreadonlymode.enabled=true"] }),
  },
];
