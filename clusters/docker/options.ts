import { type Breakpoint, InputError } from "../../model/index.ts";
import type { FailpointOptions } from "../failpoints.ts";
import type { Settings } from "./configuration/configuration.ts";
import type { Deployment } from "./configuration/deployment.ts";
import { requireRelease } from "../builds/class-path.ts";
import type { System } from "../systems/index.ts";
import type { ProgressListener } from "../host-tools/tool.ts";
import type { PatchRules } from "../builds/patches.ts";

/** The part of a run's dimensions that changes its servers. */
export interface RandomSetup {
  readonly settings: Settings;
  readonly jvmFlags: readonly string[];
  readonly deployment: Deployment;
}

export interface DockerClusterOptions {
  /**
   * A release, such as "3.9.5". It uses an image that is here, or else pulls the official one, or else
   * builds one. A list is assigned to the servers in turn.
   */
  readonly release?: string | readonly string[] | undefined;
  /**
   * An image with the official image's contract, instead of a release: one for all servers, or one for each.
   */
  readonly image?: string | readonly string[] | undefined;
  /** A build of ZooKeeper, instead of a release: a binary tarball, its folder, or a folder of jars. */
  readonly distribution?: string | undefined;
  /** The JRE of releases and of a distribution: 17, 21 or 25. By default, any image of a release will do. */
  readonly java?: number | undefined;
  /** A system other than ZooKeeper, instead of a release or an image. */
  readonly system?: System | undefined;
  /** The number of voters, 1 to 9. */
  readonly servers: number;
  /** The number of observers, 0 to 9; 0 by default. They are named after the voters. */
  readonly observers?: number | undefined;
  /** The myid of s1; 1 by default. The others count on from it. */
  readonly firstId?: number | undefined;
  /** The release that the `upgrade` fault upgrades to. */
  readonly upgradeTo?: string | undefined;
  /** The servers start on this release, and `upgrade` moves them to `release`, `image` or `distribution`. */
  readonly upgradeFrom?: string | undefined;
  /** A whole zoo.cfg. By default that of `image`; if it has none, settings with short times. */
  readonly configuration?: Settings | undefined;
  /** Single settings, on top of that. */
  readonly settings?: Settings | undefined;
  readonly jvmFlags?: readonly string[] | undefined;
  /**
   * What the seed has chosen. It applies only if neither `configuration` nor `image` has a zoo.cfg.
   * `settings` and `jvmFlags` win over it.
   */
  readonly randomSetup?: RandomSetup | undefined;
  /** The text of Byteman rules that change what the servers do. */
  readonly bytemanRules?: string | undefined;
  /** The servers get those that they need, and that fit them. */
  readonly patches?: readonly PatchRules[] | undefined;
  /** The breakpoints that faults may set. A server must know them when its process starts. */
  readonly breakpoints?: readonly Breakpoint[] | undefined;
  /** The failpoints at which the servers' threads stop. None by default. */
  readonly failpoints?: FailpointOptions | undefined;
  /** True if JaCoCo records which code the servers execute. */
  readonly coverage?: boolean | undefined;
  /** True if the servers record their blocking calls among their logs. */
  readonly blockingCalls?: boolean | undefined;
  /** The memory limit of each server's container; 768 MiB by default. */
  readonly memoryBytes?: number | undefined;
  /** An IPv4 range for the run's network; by default, one that is not in use. */
  readonly subnet?: string | undefined;
  readonly startTimeoutMs?: number | undefined;
  readonly progress?: ProgressListener | undefined;
}

/** Throws InputError for options that are invalid on any machine. */
export function validate(options: DockerClusterOptions): void {
  const { servers, observers = 0, image, release, system } = options;
  if (!Number.isInteger(servers) || servers < 1 || servers > 9) {
    throw new InputError(`an ensemble cannot have ${servers} servers`, "expected 1 to 9 servers");
  }
  if (!Number.isInteger(observers) || observers < 0 || observers > 9) {
    throw new InputError(`${observers} observers`, "expected 0 to 9");
  }
  if (servers === 1 && observers > 0) {
    throw new InputError("a single server cannot have observers", "use --servers 3");
  }
  const all = servers + observers;
  for (const each of [release ?? [], options.upgradeTo ?? [], options.upgradeFrom ?? []].flat())
    requireRelease(each);
  const sources = [image, release, options.distribution].filter((source) => source !== undefined);
  if (system === undefined && sources.length !== 1) {
    throw new InputError(
      `${sources.length === 0 ? "no" : "more than one"} ZooKeeper release or image was chosen`,
      "use either --release 3.9.5 or --image IMAGE",
    );
  }

  // "object" means a list here. Releases are assigned in turn, so their list may be shorter than that of
  // images.
  if (typeof image === "object" && image.length !== all) {
    throw new InputError(
      `${image.length} images for ${all} servers`,
      "expected one image, or one for each server",
    );
  }
  if (typeof release === "object" && (release.length === 0 || release.length > all)) {
    throw new InputError(
      `${release.length} releases for ${all} servers`,
      "expected at most one for each server",
    );
  }
}
