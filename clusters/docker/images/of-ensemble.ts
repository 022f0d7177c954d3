import type { ProgressListener } from "../../host-tools/tool.ts";
import type { Engine } from "../engine.ts";
import type { DockerClusterOptions } from "../options.ts";
import { imageOfDistribution } from "./distribution.ts";
import { requireImage } from "./pull.ts";
import { imageOfRelease } from "./server-image.ts";
import { imageOfSystem } from "./system-image.ts";
import { stageImage } from "./tools-image.ts";

/** The images for an ensemble's containers. */
export interface Images {
  /** One for each server, in order. */
  readonly servers: readonly string[];
  /** The ids of those images, each once. */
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
  const chosen = await serverImages(engine, options, progress);
  const servers = Array.from({ length: count }, (_, i) => chosen[i % chosen.length]!);
  const distinct = [...new Set(servers)];
  for (const image of distinct) await requireImage(engine, image, progress);
  const upgrade =
    options.upgradeTo === undefined ? undefined : await imageOfRelease(engine, options.upgradeTo, progress);
  const ids = await Promise.all(distinct.map(async (image) => (await engine.getImage(image).inspect()).Id));
  return { servers, ids, upgrade, tools: await stageImage(engine, "tools", progress) };
}

/** The images that the options name. The servers get them in turn. */
async function serverImages(
  engine: Engine,
  { system, distribution, image, release = [] }: DockerClusterOptions,
  progress: ProgressListener,
): Promise<readonly string[]> {
  if (system !== undefined) return [await imageOfSystem(engine, system, progress)];
  if (distribution !== undefined) return [await imageOfDistribution(engine, distribution, progress)];
  if (image !== undefined) return [image].flat();
  const images: string[] = [];
  for (const each of [release].flat()) images.push(await imageOfRelease(engine, each, progress));
  return images;
}
