import { existsSync, readdirSync, statSync } from "node:fs";
import { basename, join } from "node:path";
import { InputError, messageOf } from "../../model/errors.ts";
import { extractTarball } from "../host-tools/archive.ts";
import { makeScratch, removeScratch } from "../host-tools/scratch.ts";
import { releaseOfJars } from "./class-path.ts";

const hint =
  "expected a binary tarball of ZooKeeper (apache-zookeeper-VERSION-bin.tar.gz), its folder, or a folder with its jars";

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
