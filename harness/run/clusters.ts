import {
  type Cluster,
  ConnectedCluster,
  EmbeddedCluster,
  type FailpointOptions,
  ServedCluster,
  type ServerVariant,
  connectEngine,
  createDockerCluster,
  hasImageOfRelease,
  serverVariants,
  systems,
  parseSettings,
} from "../../clusters/index.ts";
import { type Breakpoint, defaultRelease } from "../../model/index.ts";
import { findMutant } from "../faults/mutant-files.ts";
import { readTextFile } from "../input/json-file.ts";
import { lookUpByName } from "../terminal/named.ts";
import { askBefore, parseServers, readCredentials } from "./connected.ts";
import { drawSettings } from "./drawn-settings.ts";
import { drawActions } from "./failpoints.ts";
import { type RunSpec, canUpgrade, clusterKindOf } from "./spec.ts";

/**
 * Creates an ensemble without starting it. Throws InputError, and OperationError if there is no Docker Engine
 * or no image.
 */
export async function makeCluster(
  spec: RunSpec,
  onProgress: (line: string) => void,
  breakpoints: readonly Breakpoint[] = [],
  failpoints?: FailpointOptions,
): Promise<Cluster> {
  const {
    seed,
    servers,
    observers,
    system,
    image,
    release,
    upgradeTo,
    connect,
    variant,
    distribution,
    config,
  } = spec;
  if (connect !== undefined) return createConnectedCluster(spec, connect);
  if (clusterKindOf(spec) === "embedded") {
    const options = { seed, servers, observers, ...(isServerVariant(variant) ? { variant } : {}) };
    return (spec.program ?? spec.app) === undefined
      ? new EmbeddedCluster(options)
      : new ServedCluster({ ...options, port: 0 });
  }
  const drawn = spec.vary ? drawnFor(spec) : undefined;
  return createDockerCluster({
    drawn,
    breakpoints,
    failpoints,
    bytemanRules:
      spec.mutant === undefined
        ? undefined
        : readTextFile(findMutant(spec.mutant), "expected a file of Byteman rules"),
    // Only a connected ensemble has no number of servers.
    servers: servers!,
    observers,
    image,
    upgradeTo,
    release: release?.split("+"),
    distribution,
    settings: spec.set,
    jvmFlags: spec.jvm,
    firstId: spec.firstId,
    configuration: config && parseSettings(config.join("\n"), "--config"),
    system: system === undefined ? undefined : lookUpByName("system", system, systems),
    progress: onProgress,
  });
}

/** Delays find defects of snapshots only if there are many. */
const snapCountWithDelays = 30;

function drawnFor({ seed, servers, faults }: RunSpec): ReturnType<typeof drawSettings> {
  const drawn = drawSettings(seed);
  if (faults !== "failpoints" || !drawActions(seed, servers).includes("delay")) return drawn;
  return { ...drawn, settings: { ...drawn.settings, snapCount: snapCountWithDelays } };
}

/** True for the name of a bug that can be seeded into embedded servers. */
export function isServerVariant(name: string | undefined): name is ServerVariant {
  return name !== undefined && Object.hasOwn(serverVariants, name);
}

async function createConnectedCluster(
  { credentials, yes, faultCommand }: RunSpec,
  connect: string,
): Promise<Cluster> {
  const endpoints = parseServers(connect);
  const logins = credentials === undefined ? {} : readCredentials(credentials);
  if (!yes) await askBefore(endpoints);
  return new ConnectedCluster({
    endpoints,
    ...logins,
    ...(faultCommand === undefined ? {} : { faultCommand }),
  });
}

/**
 * Adds an upgrade to the default release if one is possible without building an image. Nobody has asked for
 * it by name.
 */
export async function withReadyUpgrade(spec: RunSpec): Promise<RunSpec> {
  if (spec.upgradeTo !== undefined || !canUpgrade(spec.release)) return spec;
  return (await hasImageOfRelease(await connectEngine(), defaultRelease))
    ? { ...spec, upgradeTo: defaultRelease }
    : spec;
}
