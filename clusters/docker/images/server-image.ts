import { copyFileSync, mkdirSync, readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { Readable } from "node:stream";
import { pack, type Pack } from "tar-stream";
import { InputError, OperationError } from "../../../model/index.ts";
import type { ProgressListener } from "../../host-tools/tool.ts";
import { packagePath } from "../data-files.ts";
import { type Engine, engineFailure, isConflict, isMissing, streamingEngine } from "../engine.ts";
import { makeScratch, removeScratch, whileLocked } from "../scratch.ts";
import { ensureBaseImage, labelsOfImage } from "./base-image.ts";
import { jarsIn, releaseOfJars, resolveClassPath } from "./class-path.ts";
import { madeByLabel, officialImageTag, ownImageTag, requireRelease, releaseLabel } from "./names.ts";
import { pullOfficialImage } from "./official-image.ts";

export interface ImageOptions {
  /** The release, such as "3.9.4"; by default, that of `jars`. */
  readonly release?: string | undefined;
  /** A base image with Java, a shell and `setpriv` (or gosu, or su-exec); by default, one made with debootstrap. */
  readonly base?: string | undefined;
  /** A folder with the server's jars; by default, they come from Maven. */
  readonly jars?: string | undefined;
  /** The image's name; `zabcheck/zookeeper:<release>` by default. */
  readonly tag?: string | undefined;
  /** Keep an existing image with that name. */
  readonly reuse?: boolean | undefined;
  readonly progress?: ProgressListener | undefined;
}

export interface MadeImage {
  readonly tag: string;
  readonly release: string;
  readonly id: string;
}

const waitMsMax = 15 * 60_000;

/**
 * Builds an image of a ZooKeeper release without a registry. It follows the contract of the official image: variables,
 * volumes, user, ports and command. The tag is set last, so an image with that name is complete. Throws InputError for an
 * invalid release or folder of jars, and OperationError for anything that is missing or fails.
 */
export async function makeServerImage(engine: Engine, options: ImageOptions): Promise<MadeImage> {
  const progress = options.progress ?? (() => {});
  const release = releaseWanted(options);
  const tag = options.tag ?? ownImageTag(release);
  if (options.reuse === true) {
    const id = await idOfImage(engine, tag);
    if (id !== undefined) {
      progress(`${tag} exists already`);
      return { tag, release, id };
    }
  }
  const base = options.base ?? (await ensureBaseImage(engine, progress));
  const baseLabels = await labelsOfImage(engine, base);
  if (baseLabels === undefined) throw unknownImage(base);
  const wait = (): void => progress(`another zabcheck is making ${tag}: waiting for it`);
  return await whileLocked(`image-${tag}`, waitMsMax, wait, async () => {
    const scratch = makeScratch("image");
    try {
      await gatherJars(options.jars, release, scratch, progress);
      progress(`building ${tag} on ${base}`);
      const dockerfile = dockerfileOf(base, release);
      const before = await idOfImage(engine, tag);
      const folders = { root: packagePath("clusters/docker/images/root"), lib: join(scratch, "lib") };
      const hint = "a base image needs Java, a shell, getent and a way to add users";
      const id = await buildImage({ dockerfile, folders, tag, hint });
      if (before !== undefined && before !== id) await removeNameless(engine, before);
      progress(`made ${tag}`);
      return { tag, release, id };
    } finally {
      removeScratch(scratch);
    }
  });
}

/** Removes the image that had this name before, unless it has another name or a container uses it. */
async function removeNameless(engine: Engine, id: string): Promise<void> {
  const image = engine.getImage(id);
  try {
    if ((await image.inspect()).RepoTags.length === 0) await image.remove();
  } catch (error) {
    if (!isMissing(error) && !isConflict(error))
      throw engineFailure("remove the image that was replaced", error);
  }
}

async function idOfImage(engine: Engine, image: string): Promise<string | undefined> {
  return (await labelsOfImage(engine, image)) === undefined
    ? undefined
    : (await engine.getImage(image).inspect()).Id;
}

/** The error for an image that is not on this host. */
export function unknownImage(image: string): OperationError {
  const release = /^(?:zabcheck\/)?zookeeper:(3\.[\d.]+)$/.exec(image)?.[1];
  return new OperationError(
    "unknown-image",
    `there is no image '${image}' on the Docker host`,
    release === undefined
      ? "load it with `docker pull` or `docker load`; `docker images` lists what there is"
      : `\`zabcheck docker image --release ${release}\` makes one, \`docker pull ${officialImageTag(release)}\` loads the official one`,
  );
}

/** True if there is an image of a release, official or built here. */
export async function hasImageOfRelease(engine: Engine, release: string): Promise<boolean> {
  return (await localImageOf(engine, requireRelease(release))) !== undefined;
}

async function localImageOf(engine: Engine, release: string): Promise<string | undefined> {
  for (const tag of [officialImageTag(release), ownImageTag(release)]) {
    if ((await labelsOfImage(engine, tag)) !== undefined) return tag;
  }
  return undefined;
}

/**
 * The image for running a release: an existing one, official or not; otherwise the official one, if a registry can be
 * reached; otherwise one that is built now. Throws the errors of `makeServerImage`.
 */
export async function imageOfRelease(
  engine: Engine,
  text: string,
  progress: ProgressListener,
): Promise<string> {
  const release = requireRelease(text);
  const found = await localImageOf(engine, release);
  if (found !== undefined) return found;
  progress(`there is no image of ZooKeeper ${release} yet`);
  const pulled = await pullOfficialImage(release, progress);
  if (pulled !== undefined) return pulled;
  return (await makeServerImage(engine, { release, progress })).tag;
}

function releaseWanted(options: ImageOptions): string {
  if (options.release !== undefined) return requireRelease(options.release);
  const found = options.jars === undefined ? undefined : releaseOfJars(jarsIn(options.jars));
  if (found !== undefined) return found;
  throw new InputError("an image of which release?", "give --release 3.9.4, or --jars DIR");
}

async function gatherJars(
  given: string | undefined,
  release: string,
  scratch: string,
  progress: ProgressListener,
): Promise<void> {
  if (given === undefined) return await resolveClassPath(release, scratch, progress);
  const lib = join(scratch, "lib");
  mkdirSync(lib);
  for (const jar of jarsIn(given)) copyFileSync(join(given, jar), join(lib, jar));
}

function dockerfileOf(base: string, release: string): string {
  const labels = [`${madeByLabel}=server`, `${releaseLabel}=${release}`];
  return `FROM ${base}
RUN (getent group 1000 || groupadd --gid 1000 zookeeper || addgroup -g 1000 zookeeper) >/dev/null \\
 && (id -u zookeeper || useradd --uid 1000 --gid 1000 --home-dir /data zookeeper || adduser -D -u 1000 -h /data -G zookeeper zookeeper) >/dev/null \\
 && mkdir -p /conf /data /datalog /logs && chown 1000:1000 /conf /data /datalog /logs
COPY root/ /
COPY lib/ /opt/zookeeper/lib/
ENV PATH=/opt/zookeeper/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin \\
    ZOO_CONF_DIR=/conf ZOO_DATA_DIR=/data ZOO_DATA_LOG_DIR=/datalog ZOO_LOG_DIR=/logs ZOOCFGDIR=/conf
VOLUME ["/data", "/datalog", "/logs"]
EXPOSE 2181 2888 3888 8080
WORKDIR /opt/zookeeper
ENTRYPOINT ["docker-entrypoint.sh"]
CMD ["zkServer.sh", "start-foreground"]
LABEL ${labels.join(" ")}
`;
}

export interface Build {
  readonly dockerfile: string;
  /** Folders, by their names in the Dockerfile. */
  readonly folders: Readonly<Record<string, string>>;
  readonly tag: string;
  /** What to check if it fails. */
  readonly hint: string;
}

/** Builds an image and returns its id. */
export async function buildImage({ dockerfile, folders, tag, hint }: Build): Promise<string> {
  const engine = await streamingEngine();
  const context = pack();
  context.entry({ name: "Dockerfile" }, dockerfile);
  for (const [name, folder] of Object.entries(folders)) addFolder(context, folder, name);
  context.finalize();
  let failure: string | undefined;
  let id: string | undefined;
  try {
    const output = await engine.buildImage(Readable.from(context), { t: tag, rm: true, forcerm: true });
    await new Promise<void>((resolve, reject) => {
      engine.modem.followProgress(
        output,
        (error) => (error === null ? resolve() : reject(error)),
        (event: { error?: string; aux?: { ID?: string } }) => {
          failure ??= event.error;
          id = event.aux?.ID ?? id;
        },
      );
    });
  } catch (error) {
    throw engineFailure(`build ${tag}`, error);
  }
  if (failure !== undefined || id === undefined) {
    throw new OperationError(
      "image",
      `the image ${tag} could not be built: ${failure ?? "the Engine gave no reason"}`,
      hint,
    );
  }
  return id;
}

function addFolder(context: Pack, folder: string, name: string): void {
  for (const entry of readdirSync(folder, { withFileTypes: true, recursive: true })) {
    if (!entry.isFile()) continue;
    const path = join(entry.parentPath, entry.name);
    const inside = path.slice(folder.length).replaceAll("\\", "/");
    context.entry({ name: `${name}${inside}`, mode: statSync(path).mode & 0o777 }, readFileSync(path));
  }
}
