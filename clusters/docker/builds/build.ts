import { existsSync, readFileSync } from "node:fs";
import { basename, isAbsolute, resolve } from "node:path";
import { prometheusArtifact } from "../../builds/class-path.ts";
import { librariesMissingIn } from "../images/libraries.ts";
import { InputError } from "../../../model/errors.ts";
import { learnSecrets } from "../../../model/secrets.ts";
import type { ServerBuild } from "../../cluster-parts.ts";
import { type Settings, ensembleSettings, jvmFlagsWith, ownStores } from "../configuration/configuration.ts";
import type { Engine } from "../engine/engine.ts";
import { breakpointRules, bytemanBootFlag, bytemanFlag } from "../faults/index.ts";
import { firstCounterIn, firstCounterRules } from "../configuration/first-counter.ts";
import { settingsOfImage } from "../images/own-settings.ts";
import type { DockerClusterOptions } from "../options.ts";

/**
 * Completes the options with settings from all sources, and prints those that the user may not expect.
 *
 * `configuration` is a whole zoo.cfg: the user's, or else that of the user's image. `settings` are single
 * values on top of it. Random settings were chosen for this run, and the user's own win over them.
 */
export async function withAllSettings(
  engine: Engine,
  options: DockerClusterOptions,
  image: string,
): Promise<DockerClusterOptions> {
  const ofImage = options.image === undefined ? undefined : await settingsOfImage(engine, image);
  const configuration = options.configuration ?? ofImage?.configuration;
  // A user's own zoo.cfg is tested as it is.
  const randomSetup = configuration === undefined ? options.randomSetup : undefined;
  const given =
    randomSetup === undefined ? options.settings : { ...randomSetup.settings, ...options.settings };
  const settings = await withAvailableMetrics(engine, { ...options, configuration, settings: given }, image);
  const { inForce, overridden } = ensembleSettings(configuration, settings);
  // A user's image may contain its key stores. Without one, they can only come from this machine.
  if (options.image === undefined) refuseMissingKeyStores(inForce);

  if (overridden.length > 0)
    options.progress?.(`zabcheck must override these settings: ${overridden.join("; ")}`);
  if (randomSetup !== undefined) {
    // The values come from `settings`, so that one which the user has replaced is shown as it is in force.
    const assignments = Object.keys(randomSetup.settings).map((name) => `${name}=${settings?.[name]}`);
    options.progress?.(`random settings: ${[...assignments, ...randomSetup.jvmFlags].join(" ") || "none"}`);
  }

  const ownFlags = [ofImage, randomSetup, options].flatMap((source) => source?.jvmFlags ?? []);
  const byteman = bytemanAgent(options, firstCounterRules(firstCounterIn(inForce, ownFlags)));
  // The user's flags come last, so that they win.
  const jvmFlags = [ofImage, randomSetup, byteman, options].flatMap((source) => source?.jvmFlags ?? []);
  return { ...options, randomSetup, configuration, settings, jvmFlags, bytemanRules: byteman?.rules };
}

const metricsProvider = "metricsProvider.className";

/** If our own image of a release lacks the Prometheus provider, that is no fault of the user's zoo.cfg. */
async function withAvailableMetrics(
  engine: Engine,
  { configuration, settings, image: ownImage, distribution, progress }: DockerClusterOptions,
  image: string,
): Promise<Settings | undefined> {
  const provider = String(ensembleSettings(configuration, settings).inForce[metricsProvider]);
  if ((ownImage ?? distribution) !== undefined || !provider.includes(".prometheus.")) return settings;
  if ((await librariesMissingIn(engine, image, [prometheusArtifact])).length === 0) return settings;
  progress?.(
    `the servers use the default ${metricsProvider}, because ${image} lacks the Prometheus provider; zabcheck docker image builds it again`,
  );
  return { ...settings, [metricsProvider]: "org.apache.zookeeper.metrics.impl.DefaultMetricsProvider" };
}

/** Undefined if the servers need no agent. The parts add their own rules later. */
function bytemanAgent(
  options: DockerClusterOptions,
  ofSettings: string,
): { readonly rules: string; readonly jvmFlags: readonly string[] } | undefined {
  const rules = [options.bytemanRules, ofSettings, breakpointRules(options.breakpoints ?? [])]
    .filter(Boolean)
    .join("\n");
  if (options.failpoints !== undefined || options.blockingCalls === true)
    return { rules, jvmFlags: [bytemanFlag, bytemanBootFlag] };
  return rules === "" ? undefined : { rules, jvmFlags: [bytemanFlag] };
}

/** Describes the servers for a manifest. */
export function buildOf(
  { image, distribution, jvmFlags = [] }: DockerClusterOptions,
  inForce: Settings,
  imageIds: readonly string[],
): ServerBuild {
  // These may have a password from the image itself. It must be registered, so that all output redacts it.
  learnSecrets([inForce, jvmFlags]);
  const settings = Object.entries(inForce).map(([name, value]) => [name, String(value)] as const);
  const name = distribution === undefined ? (image?.toString() ?? null) : basename(resolve(distribution));
  return { name, imageIds, settings: Object.fromEntries(settings), jvmFlags: jvmFlagsWith(jvmFlags) };
}

/** The user's stores, without those that zabcheck makes. */
function keyStorePaths(settings: Settings): readonly (readonly [name: string, path: string])[] {
  const isOwn = (path: unknown): boolean => path === ownStores.keys || path === ownStores.trusted;
  return Object.entries(settings).flatMap(([name, path]) =>
    /^ssl\..*Store\.location$/.test(name) && !isOwn(path) ? [[name, String(path)] as const] : [],
  );
}

const existsLocally = (path: string): boolean => isAbsolute(path) && existsSync(path);

/**
 * Key stores and trust stores that this machine has go to the same place in the container. An image may have
 * the others.
 */
export function keyStoresOf(settings: Settings): Record<string, Buffer> {
  const paths = keyStorePaths(settings).map(([, path]) => path);
  return Object.fromEntries(paths.filter(existsLocally).map((path) => [path.slice(1), readFileSync(path)]));
}

/** A server without its key store starts, and fails only when somebody connects. */
function refuseMissingKeyStores(settings: Settings): void {
  const usesQuorumTls = String(settings["sslQuorum"]) === "true";
  const usesClientTls = "secureClientPort" in settings;
  for (const [name, path] of keyStorePaths(settings)) {
    const isUsed = name.startsWith("ssl.quorum.") ? usesQuorumTls : usesClientTls;
    if (!isUsed || existsLocally(path)) continue;
    throw new InputError(
      `the setting ${name}: there is no file ${path}`,
      "expected an absolute path on this machine",
    );
  }
}
