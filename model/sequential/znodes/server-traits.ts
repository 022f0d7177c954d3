import { compareReleases, defaultRelease, includesChange } from "../../releases.ts";
import { serverFeatures, type ServerFeatures } from "./server-version.ts";

/** How the release and the settings of a server change its responses. */
export interface ServerTraits {
  readonly features: ServerFeatures;
  /** TTL znodes can be created. */
  readonly extendedTypes: boolean;
  /** WatchManagerOptimized, which has no persistent watches. */
  readonly optimizedWatches: boolean;
  readonly checksAcls: boolean;
  /** A session is known only to its server until it creates an ephemeral znode. */
  readonly localSessions: boolean;
  readonly quotas: "ignored" | "counted" | "enforced";
  /** The errors that need a setting which the server lacks. */
  readonly disabledErrors: readonly string[];
}

/** A server answers with these errors only if its configuration names such a setting. */
const settingByError: Readonly<Record<string, RegExp>> = {
  EphemeralOnLocalSession: /localSessionsEnabled/,
  NotReadOnly: /readonlymode/,
  SessionClosedRequireSaslAuth: /sessionRequireClientSASLAuth|enforce\.auth/,
  ThrottledOp: /throttled_?op/i,
};

/** The settings of zoo.cfg, and the options of the JVM. */
export interface ServerConfiguration {
  readonly settings: { readonly [name: string]: string };
  readonly jvmFlags: readonly string[];
}

/**
 * The traits of a real server; without a configuration, those of an embedded one. Throws InputError for an
 * invalid release.
 */
export function serverTraits(release: string, configuration?: ServerConfiguration): ServerTraits {
  const features = serverFeatures(release);
  // 3.5.3 has TTLs in a format that was dropped again.
  const hasTtls = includesChange(release, ["3.5.4"]);
  if (configuration === undefined) return embeddedTraits(features, hasTtls);

  const setting = (name: string): string | undefined => settingIn(configuration, name);
  const isQuotaEnforced = features.hardQuotas && setting("enforceQuota") === "true";
  return {
    features,
    extendedTypes: hasTtls && setting("extendedTypesEnabled") === "true",
    optimizedWatches:
      features.persistentWatches && setting("watchManagerName")?.endsWith("Optimized") === true,
    checksAcls: setting("skipACL") !== "yes",
    localSessions: features.extendedOperations && setting("localSessionsEnabled") === "true",
    quotas: isQuotaEnforced ? "enforced" : "counted",
    disabledErrors: Object.keys(settingByError).filter(
      (error) => !settingByError[error]!.test(JSON.stringify(configuration)),
    ),
  };
}

function embeddedTraits(features: ServerFeatures, hasTtls: boolean): ServerTraits {
  return {
    features,
    extendedTypes: hasTtls,
    optimizedWatches: false,
    checksAcls: true,
    localSessions: false,
    quotas: "ignored",
    disabledErrors: Object.keys(settingByError),
  };
}

/** ZooKeeper's switch for tests of the rollover. A leader's first transaction gets the next counter. */
export const initialZxidSetting = "testingonly.initialZxid";

/** The counter of the first transaction in each epoch. */
export function firstCounterOf(configuration: ServerConfiguration | undefined): number {
  const value = configuration && settingIn(configuration, initialZxidSetting);
  return /^\d+$/.test(value ?? "") ? Number(value) + 1 : 1;
}

/** The value of `name` in zoo.cfg, or else that of the last flag `-Dzookeeper.name=value`. */
function settingIn({ settings, jvmFlags }: ServerConfiguration, name: string): string | undefined {
  return (
    settings[name] ?? jvmFlags.findLast((flag) => flag.startsWith(`-Dzookeeper.${name}=`))?.split("=")[1]
  );
}

/**
 * The traits of each release in a description such as "zookeeper 3.8.6, upgraded to 3.9.6", the oldest first.
 * If it names none, the default release counts.
 */
export function ensembleTraits(
  version: string,
  configuration?: ServerConfiguration,
): readonly [ServerTraits, ...ServerTraits[]] {
  const releases = new Set(version.match(/\d+\.\d+\.\d+/g));
  const [oldest = defaultRelease, ...others] = [...releases].toSorted(compareReleases);
  return [
    serverTraits(oldest, configuration),
    ...others.map((release) => serverTraits(release, configuration)),
  ];
}
