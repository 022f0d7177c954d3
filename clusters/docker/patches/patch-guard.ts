import { basename } from "node:path";
import { InputError, OperationError, inWords, knownRelease } from "../../../model/index.ts";
import { type JavaClass, changesBetween, changesUnder, footprintOf } from "../../bytecode/index.ts";
import type { ProgressListener } from "../../host-tools/tool.ts";
import { classesOfJars, jarsOfImage, placesOfClasses } from "../classes.ts";
import type { Engine } from "../engine/engine.ts";
import { imageOfRelease } from "../images/server-image.ts";

/** Why these Byteman rules could hide a change of a build; undefined if they cannot. */
export type PatchGuard = (rules: string) => string | undefined;

/** The guard of an image. */
export function patchGuardOf(
  engine: Engine,
  image: string,
  release: string,
  progress: ProgressListener,
): Promise<PatchGuard> {
  return guardByComparison(release, async (known) => {
    const stock = await imageOfRelease(engine, known, progress);
    const idOf = async (name: string): Promise<string> => (await engine.getImage(name).inspect()).Id;
    if ((await idOf(stock)) === (await idOf(image))) return () => undefined;
    const classesOf = async (name: string): Promise<readonly JavaClass[]> =>
      classesOfJars(engine, await jarsOfImage(engine, name));
    const build = { classes: await classesOf(image), places: await placesOfClasses(engine, image) };
    return guardOf(build, await classesOf(stock), known);
  });
}

/**
 * Compares a build with the stock release that its jars name. A patch is written for the code of releases.
 * In other code, it may repair a new bug along with the known one. If the comparison fails, no patch is safe.
 */
export async function guardByComparison(
  release: string,
  compareWith: (known: string) => Promise<PatchGuard>,
): Promise<PatchGuard> {
  const known = knownRelease(release);
  if (known === undefined) return () => `zabcheck has no release to compare ${release} with`;
  try {
    return await compareWith(known);
  } catch (error) {
    if (!(error instanceof OperationError || error instanceof InputError)) throw error;
    return () => `the build cannot be compared with ${known}: ${error.message}`;
  }
}

/** The code of a build. */
interface BuildCode {
  readonly classes: readonly JavaClass[];
  /** By the name of a class: the jars and folders that have it. */
  readonly places: ReadonlyMap<string, readonly string[]>;
}

const namesMax = 3;

/** The guard of a build, given the classes of its stock release. */
export function guardOf(
  { classes, places }: BuildCode,
  stock: readonly JavaClass[],
  release: string,
): PatchGuard {
  const changes = changesBetween(stock, classes);
  return (rules) => {
    // The class path decides which copy runs, and that need not be the one that we have read.
    for (const { className } of footprintOf(rules, classes)) {
      const copies = places.get(className) ?? [];
      if (copies.length > 1) return `${basename(className)} is in ${inWords(copies)}`;
    }
    const changed = changesUnder(rules, stock, classes, changes);
    const names = [...new Set(changed.map(({ className, name }) => `${basename(className)}.${name}`))];
    if (names.length === 0) return undefined;
    const more = names.length > namesMax ? [`${names.length - namesMax} more`] : [];
    return `it could hide that ${inWords([...names.slice(0, namesMax), ...more])} changed since ${release}`;
  };
}
