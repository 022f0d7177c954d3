import { mkdirSync, readFileSync, symlinkSync } from "node:fs";
import { basename, join } from "node:path";
import type { JavaClass } from "../bytecode/index.ts";
import { makeScratch, removeScratch } from "../host-tools/scratch.ts";
import { type PatchGuard, guardByComparison, guardOf } from "../docker/patches/patch-guard.ts";
import type { ProgressListener } from "../host-tools/tool.ts";
import { type Jars, jarsOfRelease } from "./jars.ts";
import type { Toolchain } from "./toolchain.ts";

/** The guard of a user's build. */
export function guardOfJars(
  toolchain: Toolchain,
  jars: Jars,
  version: string,
  progress: ProgressListener,
): Promise<PatchGuard> {
  return guardByComparison(version, async (release) => {
    const stock = await jarsOfRelease(release, toolchain.copyJars, progress);
    const [classes, stockClasses] = await Promise.all([
      classesOf(toolchain, jars),
      classesOf(toolchain, stock),
    ]);
    return guardOf({ classes, places: placesOfClasses(jars) }, stockClasses, release);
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

async function classesOf(toolchain: Toolchain, jars: Jars): Promise<readonly JavaClass[]> {
  const scratch = makeScratch("classes");
  try {
    const folder = join(scratch, "jars");
    mkdirSync(folder);
    for (const jar of jars) if (classNamesIn(jar).size > 0) symlinkSync(jar, join(folder, basename(jar)));
    return await toolchain.classesOf(folder);
  } finally {
    removeScratch(scratch);
  }
}
