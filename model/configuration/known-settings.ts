import { compareReleases } from "../releases.ts";
import { type Problems, type Settings, quoted } from "./setting.ts";
import {
  type ValueKind,
  between,
  className,
  decimal,
  doubted,
  host,
  integer,
  interval,
  isTrue,
  long,
  nonZero,
  oneOf,
  parseInteger,
  path,
  port,
} from "./values.ts";

/*
 * The settings whose values can prevent a start. Any other name in zoo.cfg only becomes a system property, and
 * the server takes a default if it cannot parse that.
 */

/** What a starting server has read. */
export interface ReadSettings {
  readonly release: string;
  /** The lines of zoo.cfg, trimmed. */
  readonly lines: Settings;
  /** The flags, and the lines of zoo.cfg with the prefix "zookeeper.". */
  readonly properties: Settings;
  readonly isEnsemble: boolean;
}

interface Row {
  readonly names: readonly string[];
  readonly kind: ValueKind;
  /** The first release that parses it so, and the first one that no longer does. */
  readonly from?: string;
  readonly before?: string;
  /** Without this condition, the server never parses it. */
  readonly when?: (settings: ReadSettings) => boolean;
}

export const nioFactory = "server.NIOServerCnxnFactory";
export const nettyFactory = "server.NettyServerCnxnFactory";
const prometheus = "metrics.prometheus.PrometheusMetricsProvider";

const boolean = oneOf("true", "false");
const positive = between(1, Infinity);
const inEnsemble = ({ isEnsemble }: ReadSettings): boolean => isEnsemble;
const usesNio = ({ properties }: ReadSettings): boolean =>
  properties.get("zookeeper.serverCnxnFactory")?.value.endsWith(nioFactory) ?? true;
const usesPrometheus = ({ lines }: ReadSettings): boolean =>
  lines.get("metricsProvider.className")?.value.endsWith(prometheus) ?? false;

/** QuorumPeerConfig.parseProperties reads these from zoo.cfg alone. */
const fileRows: readonly Row[] = [
  { names: ["dataDir", "dataLogDir"], kind: path },
  { names: ["clientPort"], kind: port },
  { names: ["clientPortAddress"], kind: host },
  { names: ["secureClientPort"], kind: port, from: "3.5.1" },
  { names: ["secureClientPortAddress"], kind: host, from: "3.5.1" },
  { names: ["tickTime", "initLimit", "syncLimit", "minSessionTimeout", "maxSessionTimeout"], kind: integer },
  { names: ["maxClientCnxns", "electionAlg", "autopurge.snapRetainCount"], kind: integer },
  { names: ["tickTime"], kind: doubted(between(1, Infinity, parseInteger)) },
  { names: ["initLimit", "syncLimit"], kind: doubted(between(1, Infinity, parseInteger)), when: inEnsemble },
  { names: ["electionAlg"], kind: doubted(between(0, 3, parseInteger)), before: "3.6.0", when: inEnsemble },
  { names: ["electionAlg"], kind: between(3, 3, parseInteger), from: "3.6.0" },
  { names: ["autopurge.purgeInterval"], kind: integer, before: "3.10.0" },
  { names: ["autopurge.purgeInterval"], kind: interval, from: "3.10.0" },
  { names: ["peerType"], kind: oneOf("observer", "participant") },
  { names: ["quorum.cnxn.threads.size"], kind: integer, before: "3.5.0" },
  { names: ["quorum.cnxn.threads.size"], kind: integer, from: "3.5.4" },
  { names: ["standaloneEnabled"], kind: boolean, from: "3.5.0" },
  { names: ["reconfigEnabled"], kind: boolean, from: "3.5.3" },
  {
    names: ["jvm.pause.info-threshold.ms", "jvm.pause.warn-threshold.ms", "jvm.pause.sleep.time.ms"],
    kind: long,
    from: "3.5.10",
  },
  {
    names: [
      "observerMasterPort",
      "clientPortListenBacklog",
      "connectToLearnerMasterLimit",
      "multiAddress.reachabilityCheckTimeoutMs",
    ],
    kind: integer,
    from: "3.6.0",
  },
  {
    names: ["metricsProvider.className"],
    kind: className("metrics.impl.DefaultMetricsProvider", "metrics.impl.NullMetricsProvider", prometheus),
    from: "3.6.0",
  },
  { names: ["metricsProvider.httpPort"], kind: integer, from: "3.6.0", when: usesPrometheus },
  { names: ["metricsProvider.httpPort"], kind: doubted(port), from: "3.6.0", when: usesPrometheus },
  { names: ["metricsProvider.httpHost"], kind: doubted(host), from: "3.6.0", when: usesPrometheus },
  {
    names: ["numWorkerThreads", "maxQueueSize", "workerShutdownTimeoutMs", "httpsPort"].map(
      (name) => `metricsProvider.${name}`,
    ),
    kind: doubted(integer),
    from: "3.8.0",
    when: usesPrometheus,
  },
  {
    // Earlier releases take any other word for false.
    names: [
      "localSessionsEnabled",
      "localSessionsUpgradingEnabled",
      "quorumListenOnAllIPs",
      "syncEnabled",
      "sslQuorum",
      "portUnification",
      "sslQuorumReloadCertFiles",
      "quorum.auth.enableSasl",
      "quorum.auth.serverRequireSasl",
      "quorum.auth.learnerRequireSasl",
      "jvm.pause.monitor",
      "multiAddress.enabled",
      "multiAddress.reachabilityCheckEnabled",
    ],
    kind: boolean,
    from: "3.7.0",
  },
];

/** The system properties that a server parses before it serves, without their prefix. */
const propertyRows: readonly Row[] = [
  { names: ["serverCnxnFactory"], kind: className(nioFactory, nettyFactory) },
  { names: ["cnxTimeout"], kind: integer, when: inEnsemble },
  { names: ["nio.numSelectorThreads"], kind: positive, from: "3.5.0", when: usesNio },
  { names: ["nio.sessionlessCnxnTimeout"], kind: doubted(positive), from: "3.5.0", when: usesNio },
  { names: ["nio.directBufferBytes"], kind: doubted(between(0, Infinity)), from: "3.5.0", when: usesNio },
  { names: ["admin.serverPort"], kind: doubted(between(0, 65_535)), from: "3.5.0", when: hasAdminServer },
  { names: ["admin.serverAddress"], kind: doubted(host), from: "3.5.0", when: hasAdminServer },
  { names: ["admin.rateLimiterIntervalInMS"], kind: doubted(integer), from: "3.9.0", when: hasAdminServer },
  {
    names: ["watchManagerName"],
    kind: className("server.watch.WatchManager", "server.watch.WatchManagerOptimized"),
    from: "3.6.0",
  },
  {
    names: ["watcherCleanIntervalInSeconds", "watcherCleanThreadsNum"],
    kind: doubted(positive),
    from: "3.6.0",
    when: ({ properties }) => properties.has("zookeeper.watchManagerName"),
  },
  // The server divides by it. A negative number turns the limit off.
  { names: ["snapSizeLimitInKb"], kind: doubted(nonZero), from: "3.6.0" },
  { names: ["pathStats.slotCapacity"], kind: doubted(positive), from: "3.6.0" },
  {
    names: ["pathStats.slotDuration", "pathStats.delay"],
    kind: doubted(positive),
    from: "3.6.0",
    when: ({ properties }) => isTrue(properties.get("zookeeper.pathStats.enabled")?.value),
  },
  { names: ["intBufferStartingSizeBytes"], kind: between(32, Infinity), from: "3.6.0" },
  { names: ["multiAddress.reachabilityCheckTimeoutMs"], kind: integer, from: "3.6.0" },
  {
    names: ["commitProcessor.maxCommitBatchSize", "messageTracker.BufferSize"],
    kind: doubted(positive),
    from: "3.6.0",
    when: inEnsemble,
  },
  {
    names: [
      "pathStats.sampleRate",
      "connection_throttle_drop_increase",
      "connection_throttle_drop_decrease",
      "connection_throttle_decrease_ratio",
    ],
    kind: doubted(decimal),
    from: "3.6.0",
  },
  {
    names: ["audit.impl.class"],
    kind: doubted(className("audit.Slf4jAuditLogger", "audit.Log4jAuditLogger")),
    from: "3.6.0",
    when: ({ properties }) => isTrue(properties.get("zookeeper.audit.enable")?.value),
  },
  {
    // Other providers of the JVM may know more algorithms.
    names: ["DigestAuthenticationProvider.digestAlg"],
    kind: doubted(oneOf("sha1", "sha-1", "sha256", "sha-256", "sha-384", "sha-512", "sha3-256", "sha3-512")),
    from: "3.7.0",
  },
];

/** The properties without that prefix, which only a flag can set. */
const flagRows: readonly Row[] = [
  { names: ["znode.container.checkIntervalMs"], kind: doubted(positive), from: "3.5.1" },
];

/** It is on by default until 3.10. */
export function hasAdminServer({ release, properties }: ReadSettings): boolean {
  const value = properties.get("zookeeper.admin.enableServer")?.value;
  if (compareReleases(release, "3.10.0") >= 0) return isTrue(value);
  return compareReleases(release, "3.5.0") >= 0 && value !== "false";
}

/** True for the system properties of the table. */
export function isParsedProperty(name: string): boolean {
  return [...propertyRows, ...flagRows].some(({ names }) => names.includes(name.replace(/^zookeeper\./, "")));
}

export function* problemsOfValues(settings: ReadSettings): Problems {
  for (const row of fileRows) yield* problemsOfRow(row, settings, settings.lines, "");
  for (const row of propertyRows) yield* problemsOfRow(row, settings, settings.properties, "zookeeper.");
  for (const row of flagRows) yield* problemsOfRow(row, settings, settings.properties, "");
}

function* problemsOfRow(row: Row, settings: ReadSettings, source: Settings, prefix: string): Problems {
  const { from, before, when } = row;
  if (from !== undefined && compareReleases(settings.release, from) < 0) return;
  if (before !== undefined && compareReleases(settings.release, before) >= 0) return;
  if (when?.(settings) === false) return;
  for (const { file, name, value } of row.names.flatMap((each) => source.get(prefix + each) ?? [])) {
    const mismatch = row.kind(value);
    if (mismatch === undefined) continue;
    const { kind, expected } = mismatch;
    const reason = `${name} is ${quoted(value)}, which is not ${expected}`;
    yield {
      kind,
      file,
      reason,
      remedy: remedyForValue(file, name, value, `Make ${name} in ${file} ${expected}`),
    };
  }
}

/** The usual ways in which a right value is written wrongly; or else the `general` remedy. */
export function remedyForValue(file: string, name: string, value: string, general: string): string {
  if (/\s(#|\/\/)|#\s/.test(value)) return `Move the comment after ${name} in ${file} to a line of its own`;
  if (/^["'].*["']$/.test(value)) return `Remove the quotation marks around the value of ${name} in ${file}`;
  if (value.endsWith("\r")) return `Save ${file} with the line endings of Unix`;
  if (/\s$/.test(value)) return `Remove the blanks after the value of ${name} in ${file}`;
  return general;
}
