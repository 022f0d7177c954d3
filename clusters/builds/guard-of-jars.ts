import { mkdirSync, readFileSync, symlinkSync } from "node:fs";
import { basename, join } from "node:path";
import type { JavaClass } from "./bytecode/index.ts";
import { makeScratch, removeScratch } from "../host-tools/scratch.ts";
import { type PatchGuard, guardByComparison, guardOf } from "./patch-guard.ts";
import type { ProgressListener } from "../host-tools/tool.ts";
import { type Jars, jarsOfRelease } from "./jars.ts";
import type { CopyJars } from "./maven.ts";

/** Maven and the JDK, wherever they run. */
export interface BuildTools {
  readonly copyJars: CopyJars;
  /** ZooKeeper's classes in a folder of jars. */
  classesOf(folder: string): Promise<readonly JavaClass[]>;
}

/** The guard of a user's build. It compares with the stock release, unless the baseline is another build. */
export function guardOfJars(
  tools: BuildTools,
  jars: Jars,
  version: string,
  progress: ProgressListener,
  baseline?: { readonly name: string; readonly jars: Jars },
): Promise<PatchGuard> {
  return guardByComparison(version, async (release) => {
    const other = baseline?.jars ?? (await jarsOfRelease(release, tools.copyJars, progress));
    const [classes, otherClasses] = await Promise.all([classesOf(tools, jars), classesOf(tools, other)]);
    return guardOf({ classes, places: placesOfClasses(jars) }, otherClasses, baseline?.name ?? release);
  });
}

/** A jar's directory is not compressed. */
function classNamesIn(jar: string): ReadonlySet<string> {
  return new Set(readFileSync(jar, "latin1").match(/org\/apache\/(?:zookeeper|jute)\/[\w/$]*(?=\.class)/g));
}

function placesOfClasses(jars: Jars): ReadonlyMap<string, readonly string[]> {
  const places = new Map<string, readonly string[]>();
  for (const jar of jars)
    for (const name of classNamesIn(jar)) places.set(name, [...(places.get(name) ?? []), basename(jar)]);
  return places;
}

async function classesOf(tools: BuildTools, jars: Jars): Promise<readonly JavaClass[]> {
  const scratch = makeScratch("classes");
  try {
    const folder = join(scratch, "jars");
    mkdirSync(folder);
    for (const jar of jars) if (classNamesIn(jar).size > 0) symlinkSync(jar, join(folder, basename(jar)));
    return await tools.classesOf(folder);
  } finally {
    removeScratch(scratch);
  }
}
