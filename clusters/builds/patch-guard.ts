import { basename } from "node:path";
import { InputError, OperationError, inWords, knownRelease } from "../../model/index.ts";
import { type JavaClass, changesBetween, changesUnder, footprintOf } from "./bytecode/index.ts";

/** Why these Byteman rules could hide a change of a build; undefined if they cannot. */
export type PatchGuard = (rules: string) => string | undefined;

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
