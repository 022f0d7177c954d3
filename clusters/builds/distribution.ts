import { existsSync, readFileSync, readdirSync, statSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { InputError, messageOf } from "../../model/errors.ts";
import { extractTarball } from "../host-tools/archive.ts";
import { makeScratch, removeScratch } from "../host-tools/scratch.ts";
import { cachedFolder } from "../host-tools/cache.ts";
import type { ProgressListener } from "../host-tools/tool.ts";
import { checkoutOf, hasClasses } from "./checkout.ts";
import { releaseOfJars } from "./class-path.ts";
import { jarsOfCheckout, jarsOfClasses } from "./compile.ts";
import { type Jars, digestOf } from "./jars.ts";

const hint =
  "expected a checkout of ZooKeeper, a binary tarball (apache-zookeeper-VERSION-bin.tar.gz), or a folder with its jars or classes";

/** Maven leaves these beside a jar. Some of them have its classes again. */
const classifiers = /^zookeeper-.*-(osgi|sources|javadoc|tests)\.jar$/;

/**
 * Calls `use` with the paths of a build's jars, which may be gone afterwards, and with a
 * scratch folder. Throws InputError if the path does not hold a server.
 */
export async function withJarsOfDistribution<T>(
  path: string,
  progress: ProgressListener,
  use: (jars: readonly string[], scratch: string) => Promise<T>,
): Promise<T> {
  if (!existsSync(path)) throw new InputError(`${path}: no such file or folder`, hint);
  const scratch = makeScratch("distribution");
  try {
    const paths = await jarsAt(path, scratch, progress);
    if (paths.length === 0) throw new InputError(`${path}: has no zookeeper-VERSION.jar`, hint);
    return await use(paths, scratch);
  } finally {
    removeScratch(scratch);
  }
}

/** Copies, because the user may build again during a run. Builds share their equal jars. Throws InputError. */
export function jarsOfDistribution(path: string, progress: ProgressListener): Promise<Jars> {
  return withJarsOfDistribution(path, progress, async (jars) => {
    const byName = new Map(jars.map((jar) => [basename(jar), jar]));
    return Array.fromAsync(byName, async ([name, jar]) => {
      const bytes = readFileSync(jar);
      const fill = async (into: string): Promise<void> => writeFileSync(join(into, name), bytes);
      return join(await cachedFolder(`jar-${digestOf(name + digestOf(bytes))}`, () => {}, fill), name);
    });
  });
}

async function jarsAt(path: string, scratch: string, progress: ProgressListener): Promise<readonly string[]> {
  if (!statSync(path).isDirectory()) return serverJars(await unpack(path, join(scratch, "unpacked")));
  const checkout = checkoutOf(path);
  if (checkout !== undefined) return jarsOfCheckout(checkout, progress);
  return hasClasses(path) ? jarsOfClasses(path, progress) : serverJars(path);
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
    [...entries(top), ...entries(join(top, "lib"))].filter(
      (path) => path.endsWith(".jar") && !classifiers.test(basename(path)),
    ),
  );
  return candidates.find((paths) => releaseOfJars(paths.map((path) => basename(path))) !== undefined) ?? [];
}
