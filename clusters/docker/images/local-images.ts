import type Docker from "dockerode";
import { filesOf } from "../../host-tools/archive.ts";
import { type Engine, engineFailure, isMissing } from "../engine/engine.ts";
import { temporaryLabels } from "../engine/owner.ts";
import { removeContainer } from "../engine/removal.ts";

/** An image that the Engine has. */
export interface LocalImage {
  readonly id: string;
  readonly labels: Readonly<Record<string, string>>;
  /** When it was last built or tagged. */
  readonly changedMs: number;
}

/** Undefined if the Engine has no image with that name. */
export async function findImage(engine: Engine, image: string): Promise<LocalImage | undefined> {
  try {
    const inspected: Docker.ImageInspectInfo & { readonly Metadata?: { readonly LastTagTime?: string } } =
      await engine.getImage(image).inspect();
    const { Id, Config, Created, Metadata } = inspected;
    const changedMs = Math.max(Date.parse(Created), Date.parse(Metadata?.LastTagTime ?? Created));
    return { id: Id, labels: Config.Labels ?? {}, changedMs };
  } catch (error) {
    if (isMissing(error)) return undefined;
    throw engineFailure(`look for the image ${image}`, error);
  }
}

/** The first of these images that the Engine has. */
export async function firstLocal(engine: Engine, images: readonly string[]): Promise<string | undefined> {
  for (const image of images) if ((await findImage(engine, image)) !== undefined) return image;
  return undefined;
}

/**
 * Reads a file or a folder of an image without running it, by paths without a leading slash. Empty if there
 * is none.
 */
export async function filesInImage(
  engine: Engine,
  image: string,
  path: string,
): Promise<Record<string, Buffer>> {
  const container = await engine
    .createContainer({ Image: image, Labels: temporaryLabels("reading-an-image"), Cmd: ["true"] })
    .catch((error: unknown) => {
      throw engineFailure(`look into ${image}`, error);
    });
  try {
    return await filesOf(await container.getArchive({ path }), () => true, path);
  } catch (error) {
    if (isMissing(error)) return {};
    throw engineFailure(`read ${path} of ${image}`, error);
  } finally {
    await removeContainer(engine, container.id);
  }
}
