import type { ProgressListener } from "../../host-tools/tool.ts";
import type { Engine } from "../engine/engine.ts";
import type { DockerClusterOptions } from "../options.ts";
import { imageOfDistribution } from "./of-distribution.ts";
import { librariesMissingIn } from "./libraries.ts";
import { findImage } from "./local-images.ts";
import { releaseLabel, releaseOfTag } from "./names.ts";
import { settingsOfImage } from "./own-settings.ts";
import { requireImage } from "./pull.ts";
import { imageOfRelease } from "./server-image.ts";
import { imageOfSystem } from "./system-image.ts";
import { dockerfileStageImage } from "./tools-image.ts";

/** The images for an ensemble's containers. */
export interface Images {
  /** One for each server, in order. */
  readonly servers: readonly string[];
  /** The ids of those images and of the build under test, each once. */
  readonly ids: readonly string[];
  readonly upgrade: string | undefined;
  readonly tools: string;
}

/**
 * Finds, pulls or builds the images. Throws OperationError "unknown-image", and any error from building one.
 */
export async function imagesOf(
  engine: Engine,
  options: DockerClusterOptions,
  progress: ProgressListener,
): Promise<Images> {
  const count = options.servers + (options.observers ?? 0);
  const { upgradeFrom, upgradeTo, java } = options;
  const tested = await serverImages(engine, options, progress);
  for (const image of new Set(tested)) await requireImage(engine, image, progress);
  const first =
    upgradeFrom === undefined ? tested : [await imageOfRelease(engine, upgradeFrom, progress, java)];
  const servers = Array.from({ length: count }, (_, i) => first[i % first.length]!);
  const otherRelease =
    upgradeTo === undefined ? undefined : await imageOfRelease(engine, upgradeTo, progress, java);
  const upgrade = upgradeFrom === undefined ? otherRelease : tested[0];
  const distinct = [...new Set([...servers, ...tested])];
  const ids = await Promise.all(distinct.map(async (image) => (await engine.getImage(image).inspect()).Id));
  return { servers, ids, upgrade, tools: await dockerfileStageImage(engine, "tools", progress) };
}

/**
 * The releases of the servers that the options name, as far as their images say. It builds the image of a
 * distribution. Throws like `imagesOf`.
 */
export async function releasesOf(
  engine: Engine,
  build: BuildOptions,
  progress: ProgressListener,
): Promise<readonly string[]> {
  if (build.release !== undefined) return [build.release].flat();
  const images = await serverImages(engine, build, progress);
  const releases = await Promise.all(images.map((image) => releaseOfImage(engine, image)));
  return releases.filter((release) => release !== undefined);
}

/** Those of these libraries that a user's build lacks. A release has all. Throws like `imagesOf`. */
export async function librariesMissingInBuild(
  engine: Engine,
  build: BuildOptions,
  libraries: readonly string[],
  progress: ProgressListener,
): Promise<readonly string[]> {
  if (libraries.length === 0 || (build.image ?? build.distribution) === undefined) return [];
  const missing: string[] = [];
  for (const image of new Set(await serverImages(engine, build, progress))) {
    await requireImage(engine, image, progress);
    missing.push(...(await librariesMissingIn(engine, image, libraries)));
  }
  return missing;
}

/** True if the user's image brings a zoo.cfg of its own. Throws like `imagesOf`. */
export async function buildHasZooCfg(
  engine: Engine,
  { image }: BuildOptions,
  progress: ProgressListener,
): Promise<boolean> {
  const [first] = [image ?? []].flat();
  if (first === undefined) return false;
  await requireImage(engine, first, progress);
  return (await settingsOfImage(engine, first)).configuration !== undefined;
}

/** The release in an image's label or name; undefined if neither has one. */
export async function releaseOfImage(engine: Engine, image: string): Promise<string | undefined> {
  return (await findImage(engine, image))?.labels[releaseLabel] ?? releaseOfTag(image);
}

type BuildOptions = Pick<DockerClusterOptions, "system" | "distribution" | "image" | "release" | "java">;

/** The images that the options name. The servers get them in turn. */
async function serverImages(
  engine: Engine,
  { system, distribution, image, release = [], java }: BuildOptions,
  progress: ProgressListener,
): Promise<readonly string[]> {
  if (system !== undefined) return [await imageOfSystem(engine, system, progress)];
  if (distribution !== undefined) return [await imageOfDistribution(engine, distribution, progress, java)];
  if (image !== undefined) return [image].flat();
  const images: string[] = [];
  for (const each of [release].flat()) images.push(await imageOfRelease(engine, each, progress, java));
  return images;
}
