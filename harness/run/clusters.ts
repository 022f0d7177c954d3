import type { Cluster, SeededDefect } from "../../clusters/index.ts";
import { InputError, compareReleases, defaultRelease, previousRelease } from "../../model/index.ts";
import { named } from "../terminal/named.ts";
import { hintOfNames } from "../terminal/names.ts";

/** The command line's options for the ensemble. */
export interface ClusterWish {
  readonly cluster: string;
  /** A system other than ZooKeeper: "etcd". */
  readonly system?: string;
  /** The number of voters. */
  readonly servers: number;
  /** 0 by default. */
  readonly observers?: number;
  readonly defect?: string;
  readonly image?: string;
  /** A comma-separated list is assigned to the servers in turn. */
  readonly release?: string;
  /** The release that the `upgrade` fault upgrades to. */
  readonly upgradeTo?: string;
  readonly publish?: number;
  /** A program that connects to the servers from outside. */
  readonly subject?: string;
  /** The servers of an ensemble that is already running: "zk1:2181,zk2:2181". */
  readonly connect?: string;
  /** The user has agreed to use an ensemble on other machines. */
  readonly yes?: boolean;
  /** A file with the user's password and keys for it. */
  readonly credentials?: string;
  readonly faultCommand?: string;
}

/**
 * Creates an ensemble without starting it. Throws InputError for options that do not fit together, and OperationError if
 * there is no Docker Engine or no image.
 */
export async function makeCluster(
  wish: ClusterWish,
  seed: number,
  tell: (line: string) => void,
): Promise<Cluster> {
  if (wish.connect !== undefined) return connected(wish, wish.connect);
  for (const [flag, name] of flagsOfConnections)
    if (wish[flag] !== undefined)
      throw new InputError(`--${name} applies only to an ensemble that is already running`, "add --connect");
  if (wish.system !== undefined) return otherSystem(wish, wish.system, tell);
  return wish.cluster === "docker" ? docker(wish, tell) : embedded(wish, seed);
}

const flagsOfConnections = [
  ["credentials", "credentials"],
  ["faultCommand", "fault-command"],
] as const;

async function connected(wish: ClusterWish, connect: string): Promise<Cluster> {
  for (const [flag, name] of [...flagsOfRealServers, ["defect", "defect"], ["system", "system"]] as const) {
    if (wish[flag] === undefined) continue;
    throw new InputError(
      `--${name} does not fit an ensemble that is already running`,
      "leave it out, or leave --connect out",
    );
  }
  const { askBefore, parseServers, readCredentials } = await import("./connected.ts");
  const { ConnectedCluster } = await import("../../clusters/index.ts");
  const endpoints = parseServers(connect);
  const credentials = wish.credentials === undefined ? {} : readCredentials(wish.credentials);
  if (wish.yes !== true) await askBefore(endpoints);
  const { faultCommand } = wish;
  return new ConnectedCluster({
    endpoints,
    ...credentials,
    ...(faultCommand === undefined ? {} : { faultCommand }),
  });
}

async function docker(wish: ClusterWish, tell: (line: string) => void): Promise<Cluster> {
  const { servers, observers = 0, image, release, publish } = wish;
  if (wish.defect !== undefined) {
    throw new InputError("real servers have no --defect", "leave it out, or use --cluster embedded");
  }
  if (image !== undefined && release !== undefined) {
    throw new InputError("--image and --release exclude each other", "give one of them");
  }
  const { createDockerCluster } = await import("../../clusters/index.ts");
  const releases = (release ?? defaultRelease).split(",").map((each) => each.trim());
  const { upgradeTo } = wish;
  return createDockerCluster({
    servers,
    observers,
    ...(image === undefined ? { release: releases } : { image }),
    ...(upgradeTo === undefined ? {} : { upgradeTo }),
    ...(publish === undefined ? {} : { publishPort: publish }),
    progress: tell,
  });
}

async function otherSystem(wish: ClusterWish, name: string, tell: (line: string) => void): Promise<Cluster> {
  const { servers, observers = 0, publish } = wish;
  const zookeepers = [
    ["image", "image"],
    ["release", "release"],
    ["upgradeTo", "upgrade-to"],
    ["defect", "defect"],
  ] as const;
  const wrong =
    zookeepers.find(([flag]) => wish[flag] !== undefined)?.[1] ?? (observers > 0 ? "observers" : undefined);
  if (wrong !== undefined)
    throw new InputError(`--${wrong} is for ZooKeeper`, "leave it out, or leave --system out");
  const { createDockerCluster, systems } = await import("../../clusters/index.ts");
  return createDockerCluster({
    system: named("system", name, systems),
    servers,
    ...(publish === undefined ? {} : { publishPort: publish }),
    progress: tell,
  });
}

const flagsOfRealServers = [
  ["image", "image"],
  ["release", "release"],
  ["upgradeTo", "upgrade-to"],
  ["publish", "publish"],
] as const;

/**
 * Chooses the releases before and after the fault `upgrade`, unless the options set them. The default is to upgrade from the
 * previous release to the default one. With `onlyIfReady`, the user has not requested upgrades by name. Then the run begins
 * with its usual release, and no image is built.
 */
export async function withUpgrade<Wish extends ClusterWish>(wish: Wish, onlyIfReady: boolean): Promise<Wish> {
  const { cluster, image, release, upgradeTo, system } = wish;
  // The release in an image is only known when it runs.
  if (cluster !== "docker" || image !== undefined || system !== undefined) return wish;
  const from =
    release ??
    (onlyIfReady || (upgradeTo ?? defaultRelease) !== defaultRelease ? defaultRelease : previousRelease);
  if (upgradeTo !== undefined) return { ...wish, release: from };
  if (!from.split(",").some((each) => compareReleases(each.trim(), defaultRelease) < 0)) return wish;
  if (onlyIfReady) {
    const { connectEngine, hasImageOfRelease } = await import("../../clusters/index.ts");
    if (!(await hasImageOfRelease(await connectEngine(), defaultRelease))) return wish;
  }
  return { ...wish, release: from, upgradeTo: defaultRelease };
}

async function embedded(wish: ClusterWish, seed: number): Promise<Cluster> {
  for (const [flag, name] of flagsOfRealServers) {
    if (wish[flag] === undefined) continue;
    throw new InputError(`--${name} only works with real servers`, "add --cluster docker, or leave it out");
  }
  const { EmbeddedCluster, ServedCluster, defects } = await import("../../clusters/index.ts");
  const { servers, observers = 0, defect, subject } = wish;
  const make = (seeded: { readonly defect?: SeededDefect }): Cluster =>
    subject === undefined
      ? new EmbeddedCluster({ seed, servers, observers, ...seeded })
      : new ServedCluster({ seed, servers, observers, port: 0, ...seeded });
  if (defect === undefined) return make({});
  const known = Object.keys(defects) as SeededDefect[];
  const chosen = known.find((name) => name === defect);
  if (chosen === undefined) throw new InputError(`unknown defect '${defect}'`, hintOfNames(defect, known));
  return make({ defect: chosen });
}
