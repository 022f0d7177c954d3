import { createHash } from "node:crypto";
import { join } from "node:path";
import { cachedFolder } from "../host-tools/cache.ts";
import type { ProgressListener } from "../host-tools/tool.ts";
import { jarsIn, resolveClassPath } from "./class-path.ts";
import type { CopyJars } from "./maven.ts";

/** The paths of jars in the user's cache. A path there always stands for the same bytes. */
export type Jars = readonly string[];

/** A short name for some content. */
export function digestOf(content: string | Buffer): string {
  return createHash("sha256").update(content).digest("hex").slice(0, 16);
}

/** Throws OperationError. */
export async function jarsOfRelease(
  release: string,
  copy: CopyJars,
  progress: ProgressListener,
): Promise<Jars> {
  const fill = (into: string): Promise<void> => resolveClassPath(release, into, progress, copy);
  return pathsIn(join(await cachedFolder(`zookeeper-${release}`, () => {}, fill), "lib"));
}

/** The jars in a folder of the cache. Throws InputError if it has no server. */
export function pathsIn(folder: string): Jars {
  return jarsIn(folder)
    .toSorted()
    .map((name) => join(folder, name));
}
