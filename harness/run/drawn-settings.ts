import type { Settings } from "../../clusters/index.ts";
import { Random } from "../../model/index.ts";

/** An ensemble that a seed has chosen. */
export interface DrawnEnsemble {
  readonly servers: number;
  readonly observers: number;
}

export function drawEnsemble(seed: number): DrawnEnsemble {
  const random = new Random(seed).fork("ensemble");
  return { servers: random.chance(0.15) ? 5 : 3, observers: random.chance(0.3) ? 1 : 0 };
}

/** A setting that runs vary. A release that does not know one ignores it. */
interface VariedSetting {
  /** The share of runs that have it. */
  readonly share: number;
  draw(random: Random): Settings;
}

const variedSettings: readonly VariedSetting[] = [
  // Servers then restart from snapshots that they wrote under load.
  { share: 0.7, draw: (random) => ({ snapCount: random.pick([100, 400, 2000]) }) },
  // A leader then synchronizes from its log on disk, or by a snapshot.
  {
    share: 0.4,
    draw: (random) => ({
      commitLogCount: random.pick([500, 1000]),
      snapshotSizeFactor: random.pick([0.33, 1]),
    }),
  },
  // A server purges when it starts.
  { share: 0.15, draw: () => ({ "autopurge.purgeInterval": 1, "autopurge.snapRetainCount": 3 }) },
  { share: 0.3, draw: (random) => ({ "snapshot.compression.method": random.pick(["gz", "snappy"]) }) },
  { share: 0.3, draw: () => ({ serverCnxnFactory: "org.apache.zookeeper.server.NettyServerCnxnFactory" }) },
  { share: 0.25, draw: () => ({ localSessionsEnabled: true, localSessionsUpgradingEnabled: true }) },
  {
    share: 0.15,
    draw: () => ({ watchManagerName: "org.apache.zookeeper.server.watch.WatchManagerOptimized" }),
  },
  // It matters only with observers.
  { share: 0.5, draw: () => ({ observerMasterPort: 2191 }) },
  { share: 0.2, draw: () => ({ globalOutstandingLimit: 20 }) },
  {
    share: 0.2,
    draw: () => ({
      flushDelay: 2,
      maxBatchSize: 20,
      "commitProcessor.maxReadBatchSize": 5,
      "commitProcessor.maxCommitBatchSize": 5,
    }),
  },
  {
    share: 0.2,
    draw: () => ({
      "learner.asyncSending": true,
      "learner.closeSocketAsync": true,
      "leader.closeSocketAsync": true,
    }),
  },
  // These limits delay requests and count connections. They are too high to refuse one of a run's few
  // clients.
  {
    share: 0.25,
    draw: () => ({
      request_throttle_max_requests: 30,
      request_throttle_stall_time: 2,
      largeRequestThreshold: 50_000,
      connection_throttle_tokens: 1000,
      connection_throttle_weight_enabled: true,
    }),
  },
  // A server then begins a new log file without taking a snapshot.
  { share: 0.2, draw: () => ({ txnLogSizeLimitInKb: 200 }) },
  // It matters only with Netty.
  { share: 0.5, draw: () => ({ "netty.advancedFlowControl.enabled": true }) },
];

const readOnlyShare = 0.2;

/** The settings of zoo.cfg and the options of the JVM that a seed chooses. */
export function drawSettings(seed: number): {
  readonly settings: Settings;
  readonly jvmFlags: readonly string[];
} {
  const random = new Random(seed).fork("settings");
  const drawn = variedSettings.flatMap((setting) =>
    random.chance(setting.share) ? Object.entries(setting.draw(random)) : [],
  );
  return {
    settings: Object.fromEntries(drawn),
    jvmFlags: random.chance(readOnlyShare) ? ["-Dreadonlymode.enabled=true"] : [],
  };
}

const readOnlyMode = "readonlymode.enabled";

/** Everything that a seed can switch on. A group of settings has the name of its first. */
export const settingNames: readonly string[] = [
  ...variedSettings.map((setting) => Object.keys(setting.draw(new Random(0)))[0]!),
  readOnlyMode,
  "observers",
];

/** Those of `settingNames` that this seed switches on, in the same order. */
export function settingsOf(seed: number): readonly string[] {
  const { settings, jvmFlags } = drawSettings(seed);
  return [
    ...settingNames.filter((name) => name in settings),
    ...(jvmFlags.length > 0 ? [readOnlyMode] : []),
    ...(drawEnsemble(seed).observers > 0 ? ["observers"] : []),
  ];
}
