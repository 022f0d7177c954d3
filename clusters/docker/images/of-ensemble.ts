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
  readonly other: string | undefined;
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
  const all = options.servers + (options.observers ?? 0);
  const { distribution } = options;
  const image =
    distribution === undefined ? options.image : await imageOfDistribution(engine, distribution, progress);
  const given =
    options.system === undefined
      ? (image ?? (await imagesOfReleases(engine, options.release ?? "", progress)))
      : await imageOfSystem(engine, options.system, progress);
  const list = typeof given === "string" ? [given] : given;
  const servers = Array.from({ length: all }, (_, i) => list[i % list.length]!);
  for (const each of new Set(servers)) await requireImage(engine, each, progress);
  const other =
    options.upgradeTo === undefined ? undefined : await imageOfRelease(engine, options.upgradeTo, progress);
  const ids = await Promise.all(
    [...new Set(servers)].map(async (each) => (await engine.getImage(each).inspect()).Id),
  );
  return { servers, ids, other, tools: await stageImage(engine, "tools", progress) };
}

async function imagesOfReleases(
  engine: Engine,
  release: string | readonly string[],
  progress: ProgressListener,
): Promise<readonly string[]> {
  const images: string[] = [];
  for (const each of typeof release === "string" ? [release] : release) {
    images.push(await imageOfRelease(engine, each, progress));
  }
  return images;
}
