import { createHash } from "node:crypto";
import { copyFileSync, mkdirSync, readdirSync, readFileSync, statSync, existsSync } from "node:fs";
import { basename, join } from "node:path";
import { InputError, messageOf } from "../../../model/errors.ts";
import type { ProgressListener } from "../../host-tools/tool.ts";
import { extractTarball } from "../engine/archive.ts";
import type { Engine } from "../engine/engine.ts";
import { makeScratch, removeScratch } from "../../host-tools/scratch.ts";
import { releaseOfJars } from "./class-path.ts";
import { newestJava } from "./java.ts";
import { makeServerImage } from "./server-image.ts";

const hint =
  "expected a binary tarball of ZooKeeper (apache-zookeeper-VERSION-bin.tar.gz), its folder, or a folder with its jars";

/**
 * The image of a user's own build. Its name follows from the content of the jars, so it is built once, and
 * never replaces the image of a release. Throws InputError if the path does not hold a server, and the errors
 * of `makeServerImage`.
 */
export async function imageOfDistribution(
  engine: Engine,
  path: string,
  progress: ProgressListener,
  java: number = newestJava,
): Promise<string> {
  return withJarsOfDistribution(path, async (paths, scratch) => {
    const jars = join(scratch, "jars");
    const hash = createHash("sha256");
    mkdirSync(jars);
    for (const jar of paths) {
      copyFileSync(jar, join(jars, basename(jar)));
      hash.update(basename(jar)).update(readFileSync(jar));
    }
    const tag = `zabcheck/build:${hash.digest("hex").slice(0, 16)}-jre-${java}`;
    return (await makeServerImage(engine, { jars, java, tag, reuse: true, progress })).tag;
  });
}

/**
 * Calls `use` with the paths of a tarball's or a folder's jars, which may be gone afterwards, and with a
 * scratch folder. Throws InputError if the path does not hold a server.
 */
export async function withJarsOfDistribution<T>(
  path: string,
  use: (jars: readonly string[], scratch: string) => Promise<T>,
): Promise<T> {
  const found = statSync(path, { throwIfNoEntry: false });
  if (found === undefined) throw new InputError(`${path}: no such file or folder`, hint);
  const scratch = makeScratch("distribution");
  try {
    const paths = serverJars(found.isDirectory() ? path : await unpack(path, join(scratch, "unpacked")));
    if (paths.length === 0) throw new InputError(`${path}: has no zookeeper-VERSION.jar`, hint);
    return await use(paths, scratch);
  } finally {
    removeScratch(scratch);
  }
}

async function unpack(tarball: string, folder: string): Promise<string> {
  try {
    if (!statSync(tarball).isFile()) throw new Error("it is not a regular file");
    await extractTarball(tarball, folder);
    return folder;
  } catch (error) {
    throw new InputError(`${tarball}: is not a tarball: ${messageOf(error)}`, hint, error);
  }
}

/**
 * The jars of a folder and of its `lib`, because 3.4 has the server's at the top. A tarball has one more
 * folder around them.
 */
function serverJars(folder: string): readonly string[] {
  const entries = (parent: string): readonly string[] =>
    existsSync(parent) && statSync(parent).isDirectory()
      ? readdirSync(parent)
          .toSorted()
          .map((name) => join(parent, name))
      : [];
  const candidates = [folder, ...entries(folder)].map((top) =>
    [...entries(top), ...entries(join(top, "lib"))].filter((path) => path.endsWith(".jar")),
  );
  return candidates.find((paths) => releaseOfJars(paths.map((path) => basename(path))) !== undefined) ?? [];
}
