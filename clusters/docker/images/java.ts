import { readFileSync } from "node:fs";
import { basename } from "node:path";
import { InputError, messageOf } from "../../../model/index.ts";
import { javaNeededBy } from "../../builds/bytecode/index.ts";

/** The JREs that our images can have. */
export const javaVersions: readonly number[] = [17, 21, 25];

/** Every known release of ZooKeeper works on it, so it is the default. */
export const newestJava: number = javaVersions.at(-1)!;

/**
 * The JRE for a build: the wanted one, or else the newest. Throws InputError if that cannot load the classes
 * in ZooKeeper's own jars. A library may have classes for a later Java that it never loads.
 */
export function javaForJars(paths: readonly string[], wanted: number = newestJava): number {
  for (const path of paths.filter((each) => basename(each).startsWith("zookeeper"))) {
    const needed = javaOfJar(path);
    if (needed <= wanted) continue;
    const fitting = javaVersions.find((java) => java >= needed);
    throw new InputError(
      `${basename(path)} is compiled for Java ${needed}, and the servers would run on Java ${wanted}`,
      fitting === undefined ? "give an image with that Java, with --image" : `use --java ${fitting}`,
    );
  }
  return wanted;
}

function javaOfJar(path: string): number {
  try {
    return javaNeededBy(readFileSync(path));
  } catch (error) {
    throw new InputError(
      `${basename(path)}: is not a valid jar: ${messageOf(error)}`,
      "build it again",
      error,
    );
  }
}
