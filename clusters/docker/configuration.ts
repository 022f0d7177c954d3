/** The ports of every server, as in the official image. */
export const clientPort = 2181;
const learnerPort = 2888;
const electionPort = 3888;

/** More settings, with the names in zoo.cfg. They override the defaults here. */
export type Settings = Readonly<Record<string, string | number | boolean>>;

/**
 * Settings for tests. A deposed leader is noticed within `syncLimit` ticks (2 s) and replaced within about 1.4 s. Files are
 * preallocated by only 64 KiB, so that a run's data can be kept. A leader remembers 5000 transactions instead of 500. So a
 * server that was away for a few seconds gets a DIFF, as it would with fewer writes, and not always a SNAP of a small tree.
 * In every release, names that zoo.cfg does not know become system properties with the prefix "zookeeper.".
 */
const forTests: Settings = {
  tickTime: 200,
  initLimit: 25,
  syncLimit: 10,
  minSessionTimeout: 400,
  maxSessionTimeout: 60_000,
  maxClientCnxns: 0,
  dataDir: "/data",
  dataLogDir: "/datalog",
  clientPort,
  "admin.enableServer": false,
  "4lw.commands.whitelist": "*",
  preAllocSize: 64,
  commitLogCount: 5000,
  extendedTypesEnabled: true,
  cnxTimeout: 1000,
  "fastleader.maxNotificationInterval": 1000,
};

/**
 * Servers that wait for a message that a fault holds must not give up on each other: 30 s. A follower tries five times to
 * reach its new leader. On a busy machine the leader may listen only after the usual half a second, and would then have no
 * followers until `initLimit`.
 */
export const patience: Settings = {
  initLimit: 150,
  syncLimit: 150,
  leaderConnectDelayDuringRetryMs: 500,
};

export type PeerType = "participant" | "observer";

/** A server in zoo.cfg. */
export interface Peer {
  /** Counted from 1. */
  readonly number: number;
  readonly address: string;
  readonly type: PeerType;
}

/** The line of one server with its client port, as reconfig needs it (3.5 and later). */
export function memberLine(number: number, address: string, type: PeerType): string {
  return `server.${number}=${address}:${learnerPort}:${electionPort}:${type};0.0.0.0:${clientPort}`;
}

function textOf(settings: Settings): readonly string[] {
  return Object.entries(settings).map(([name, value]) => `${name}=${value}`);
}

/**
 * The text of zoo.cfg. It is the same on every server except for `peerType`, which observers need. A single server is
 * not an ensemble and gets no `server.` lines.
 */
export function configurationOf(
  peers: readonly Peer[],
  settings: Settings,
  own: PeerType = "participant",
): string {
  const lines = [...textOf({ ...forTests, ...settings })];
  if (own === "observer") lines.push("peerType=observer");
  if (peers.length > 1) {
    for (const { number, address, type } of peers) {
      const suffix = type === "observer" ? ":observer" : "";
      lines.push(`server.${number}=${address}:${learnerPort}:${electionPort}${suffix}`);
    }
  }
  return `${lines.join("\n")}\n`;
}

/** The file with the initial members, by path without a leading slash. */
export const membersFile = "data/members";

/**
 * The configuration files of an ensemble whose members can change, by path. The members are in a separate file, which
 * servers rewrite. It is on a volume, because it must outlive the container.
 */
export function dynamicConfigurationOf(
  peers: readonly Peer[],
  settings: Settings,
  own: PeerType = "participant",
): Record<string, string> {
  const { clientPort: _, ...fixed } = { ...forTests, ...settings };
  const lines = textOf({
    ...fixed,
    ...(own === "observer" ? { peerType: own } : {}),
    reconfigEnabled: true,
    standaloneEnabled: false,
    skipACL: "yes",
    dynamicConfigFile: `/${membersFile}`,
  });
  const members = peers.map(({ number, address, type }) => memberLine(number, address, type));
  return { "conf/zoo.cfg": `${lines.join("\n")}\n`, [membersFile]: `${members.join("\n")}\n` };
}

/**
 * Options for the server's JVM. Here, several JVMs share few cores and run for minutes. With the serial collector and
 * only the first compiler, a quorum starts sooner and the workload gets more processor time.
 */
export const jvmFlags: readonly string[] = [
  "-Xmx256m",
  "-XX:+UseSerialGC",
  "-XX:TieredStopAtLevel=1",
  "-Dznode.container.checkIntervalMs=1000",
];
