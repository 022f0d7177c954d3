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
}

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
  const setting = (name: string): string | undefined =>
    configuration?.settings[name] ??
    configuration?.jvmFlags.findLast((flag) => flag.startsWith(`-Dzookeeper.${name}=`))?.split("=")[1];
  const isEnforced = features.hardQuotas && setting("enforceQuota") === "true";
  const realQuotas = isEnforced ? "enforced" : "counted";
  return {
    features,
    extendedTypes:
      // 3.5.3 has TTLs in a format that was dropped again.
      includesChange(release, ["3.5.4"]) &&
      (configuration === undefined || setting("extendedTypesEnabled") === "true"),
    optimizedWatches:
      features.persistentWatches && setting("watchManagerName")?.endsWith("Optimized") === true,
    checksAcls: setting("skipACL") !== "yes",
    localSessions: features.extendedOperations && setting("localSessionsEnabled") === "true",
    quotas: configuration === undefined ? "ignored" : realQuotas,
  };
}

/**
 * The traits of each release in a description such as "zookeeper 3.8.6, upgraded to 3.9.6", the oldest first.
 * If it names none, the default release counts.
 */
export function ensembleTraits(
  version: string,
  configuration?: ServerConfiguration,
): readonly [ServerTraits, ...ServerTraits[]] {
  const [oldest = defaultRelease, ...others] = [...new Set(version.match(/\d+\.\d+\.\d+/g))].toSorted(
    compareReleases,
  );
  return [
    serverTraits(oldest, configuration),
    ...others.map((release) => serverTraits(release, configuration)),
  ];
}
