import { copyFileSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { InputError } from "../../../model/index.ts";
import type { ProgressListener } from "../../host-tools/tool.ts";
import { packagePath } from "../../host-tools/package-path.ts";
import { type Engine, engineFailure, isConflict, isMissing } from "../engine/engine.ts";
import { buildImage, ensureImage } from "./build-image.ts";
import { bytemanFiles } from "./byteman.ts";
import { jarsIn, releaseOfJars, resolveClassPath, requireRelease } from "../../builds/class-path.ts";
import { javaForJars, newestJava } from "./java.ts";
import { findImage, firstLocal } from "./local-images.ts";
import { officialImageTag, ownImageTag, releaseLabel } from "./names.ts";
import { pullImage, requireImage } from "./pull.ts";
import { dockerfileStageImage } from "./tools-image.ts";
import { copyJars } from "./copy-jars.ts";

export interface ImageOptions {
  /** The release, such as "3.9.4"; by default, that of `jars`. */
  readonly release?: string | undefined;
  /** A base image with Java, a shell and `setpriv` (or gosu, or su-exec); by default, Debian with `java`. */
  readonly base?: string | undefined;
  /** The JRE of the default base: 17, 21 or 25. By default, the newest. */
  readonly java?: number | undefined;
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

/**
 * Builds an image of a ZooKeeper release from its jars. It follows the contract of the official image:
 * variables, volumes, user, ports and command. The tag is set last, so an image with that name is complete.
 * Throws InputError for an invalid release or folder of jars, and OperationError for anything that is missing
 * or fails.
 */
export async function makeServerImage(engine: Engine, options: ImageOptions): Promise<MadeImage> {
  const progress = options.progress ?? (() => {});
  const release = releaseWanted(options);
  const tag = options.tag ?? ownImageTag(release, options.java);
  // The build moves the tag. The old image is looked up first, so that it can be removed afterwards.
  const before = await findImage(engine, tag);
  await ensureImage(engine, { tag, progress, reuse: options.reuse === true }, async (scratch) => {
    // Both sources of jars put them into scratch/lib.
    await gatherJars(options.jars, release, scratch, progress);
    // Every run needs Byteman. So it comes with a release, while the repository can be reached.
    if (options.jars === undefined) await bytemanFiles(progress);
    const base = options.base ?? (await defaultBase(engine, join(scratch, "lib"), options.java, progress));
    await requireImage(engine, base, progress);
    const folders = { root: packagePath("clusters/docker/images/root"), lib: join(scratch, "lib") };
    const hint = "a base image needs Java, a shell, getent and a way to add users";
    await buildImage({ dockerfile: dockerfileOf(base, release), folders, tag, hint }, progress);
  });
  const { id } = (await findImage(engine, tag))!;
  if (before !== undefined && before.id !== id) await removeNameless(engine, before.id);
  return { tag, release, id };
}

function defaultBase(
  engine: Engine,
  lib: string,
  java: number | undefined,
  progress: ProgressListener,
): Promise<string> {
  const jars = jarsIn(lib).map((name) => join(lib, name));
  return dockerfileStageImage(engine, "java", progress, javaForJars(jars, java));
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

function localImageOf(engine: Engine, release: string): Promise<string | undefined> {
  return firstLocal(engine, [
    officialImageTag(release),
    ownImageTag(release, newestJava),
    ownImageTag(release),
  ]);
}

/**
 * The image for running a release: an existing one, official or not; otherwise the official one, if a
 * registry can be reached; otherwise one that is built now. With `java`, it is always our own. Throws the
 * errors of `makeServerImage`.
 */
export async function imageOfRelease(
  engine: Engine,
  text: string,
  progress: ProgressListener,
  java?: number,
): Promise<string> {
  const release = requireRelease(text);
  if (java !== undefined)
    return (await makeServerImage(engine, { release, java, reuse: true, progress })).tag;
  const found = await localImageOf(engine, release);
  if (found !== undefined) return found;
  progress(`there is no image of ZooKeeper ${release} yet`);
  const failure = await pullImage(officialImageTag(release), progress);
  if (failure === undefined) return officialImageTag(release);
  progress(failure);
  return (await makeServerImage(engine, { release, reuse: true, progress })).tag;
}

function releaseWanted(options: ImageOptions): string {
  if (options.release !== undefined) return requireRelease(options.release);
  const found = options.jars === undefined ? undefined : releaseOfJars(jarsIn(options.jars));
  if (found !== undefined) return found;
  throw new InputError("no release was given for the image", "give --release 3.9.4, or --jars DIR");
}

async function gatherJars(
  given: string | undefined,
  release: string,
  scratch: string,
  progress: ProgressListener,
): Promise<void> {
  if (given === undefined) return await resolveClassPath(release, scratch, progress, copyJars);
  const lib = join(scratch, "lib");
  mkdirSync(lib);
  for (const jar of jarsIn(given)) copyFileSync(join(given, jar), join(lib, jar));
}

function dockerfileOf(base: string, release: string): string {
  // The base image may have the group and the user already. If not, try Debian's command, then BusyBox's.
  const ensureGroup = "getent group 1000 || groupadd --gid 1000 zookeeper || addgroup -g 1000 zookeeper";
  const ensureUser = [
    "id -u zookeeper",
    "useradd --uid 1000 --gid 1000 --home-dir /data zookeeper",
    "adduser -D -u 1000 -h /data -G zookeeper zookeeper",
  ].join(" || ");

  return `FROM ${base}
RUN (${ensureGroup}) >/dev/null \\
 && (${ensureUser}) >/dev/null \\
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
LABEL ${releaseLabel}=${release}
`;
}
