import type { ProgressListener } from "../../host-tools/tool.ts";
import type { Engine } from "../engine.ts";
import type { DockerClusterOptions } from "../options.ts";
import { canMakeBaseImage, ensureBaseImage, hasBaseImage, labelsOfImage } from "./base-image.ts";
import { imageOfDistribution } from "./distribution.ts";
import { baseImageTag, toolsLabel, toolsVersion } from "./names.ts";
import { imageOfRelease, unknownImage } from "./server-image.ts";
import { imageOfSystem } from "./system-image.ts";

/** The images for an ensemble's containers. */
export interface Images {
  /** One for each server, in order. */
  readonly servers: readonly string[];
  /** The ids of those images, each once. */
  readonly ids: readonly string[];
  readonly other: string | undefined;
  readonly side: SideImage;
}

/** Finds the images, or builds them. Throws OperationError "unknown-image", and any error from building one. */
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
  for (const each of new Set(servers)) {
    if ((await labelsOfImage(engine, each)) === undefined) throw unknownImage(each);
  }
  const other =
    options.upgradeTo === undefined ? undefined : await imageOfRelease(engine, options.upgradeTo, progress);
  const ids = await Promise.all(
    [...new Set(servers)].map(async (each) => (await engine.getImage(each).inspect()).Id),
  );
  return { servers, ids, other, side: await sideImageOf(engine, options.sideImage, servers, progress) };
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

export interface SideImage {
  readonly image: string;
  /** What the image lacks for faults; undefined if it has everything. */
  readonly lacks: string | undefined;
}

/** The image of the side containers: one with the tools, or else the server's own, without faults on packets. */
async function sideImageOf(
  engine: Engine,
  wanted: string | undefined,
  images: readonly string[],
  progress: ProgressListener,
): Promise<SideImage> {
  if (wanted !== undefined) {
    if ((await labelsOfImage(engine, wanted)) === undefined) throw unknownImage(wanted);
    return { image: wanted, lacks: undefined };
  }
  if (await hasBaseImage(engine)) return { image: baseImageTag, lacks: undefined };
  const image = images[0]!;
  // An image inherits the labels of its base.
  const tools = (await labelsOfImage(engine, image))?.[toolsLabel];
  if (tools !== toolsVersion && canMakeBaseImage())
    return { image: await ensureBaseImage(engine, progress), lacks: undefined };
  if (tools !== undefined) return { image, lacks: undefined };
  return {
    image,
    lacks: `no local image has iptables: \`zabcheck docker image\` as root makes one`,
  };
}
