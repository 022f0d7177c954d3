import { createHash } from "node:crypto";
import { readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { OperationError } from "../../model/index.ts";
import { cachedFolder } from "../host-tools/cache.ts";
import { oneLine, runTool } from "../host-tools/tool.ts";
import { type JavaClass, parseJavap } from "./bytecode/index.ts";

/** The jars in a folder, as the files of a container's /jars. */
export function jarFiles(folder: string): Record<string, Buffer> {
  const names = readdirSync(folder).toSorted();
  return Object.fromEntries(names.map((name) => [`jars/${name}`, readFileSync(join(folder, name))]));
}

/** Equal for folders with the same jars. */
export function digestOfJars(folder: string): string {
  const hash = createHash("sha256");
  for (const bytes of Object.values(jarFiles(folder))) hash.update(bytes);
  return hash.digest("hex").slice(0, 16);
}

/** The folders of ZooKeeper's own classes. */
export const ownPackages = ["org/apache/jute", "org/apache/zookeeper"] as const;

/** A script that unpacks those classes from /jars into /classes, goes there, and makes /out; all below $top. */
export const unpackJars: string = `set -e
  mkdir "$top/classes" "$top/out"
  cd "$top/classes"
  for jar in "$top"/jars/*; do java -m jdk.jartool/sun.tools.jar.Main xf "$jar" ${ownPackages.join(" ")}; done`;

/**
 * A script that disassembles the classes below its folder. `grep` drops the constant pools, because javap
 * repeats each constant where it is used.
 */
export function javapInto(gzipFile: string): string {
  return `find . -name '*.class' | sort |
    xargs java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -m jdk.jdeps/com.sun.tools.javap.Main -p -v >"$top/javap.txt"
  grep -avE '^ {1,5}#[0-9]+ = ' "$top/javap.txt" | gzip >${gzipFile}`;
}

/** A script that reads $top/jars, and writes $top/out. */
export const disassemble: string = `${unpackJars}\n${javapInto('"$top/out/javap.txt.gz"')}`;

/**
 * ZooKeeper's classes in a folder of jars. `fill` runs `disassemble`, unless the user's cache has the result for
 * this `javaId`. Each version of javap may print other details.
 */
export async function cachedClasses(
  javaId: string,
  jars: string,
  fill: (into: string) => Promise<void>,
): Promise<readonly JavaClass[]> {
  const folder = await cachedFolder(`javap-${digestOfJars(jars)}-${javaId}`, () => {}, fill);
  return parseJavap(String(gunzipSync(readFileSync(join(folder, "out", "javap.txt.gz")))));
}

/** The same with this machine's Java. Throws OperationError "classes". */
export function classesOfJarsLocally(javaId: string, jars: string): Promise<readonly JavaClass[]> {
  return cachedClasses(javaId, jars, async (into) => {
    const script = `top=$0; ln -s "$1" "$top/jars"\n${disassemble}\ncd "$top"; rm -r jars classes javap.txt`;
    const { code, output } = await runTool("sh", ["-c", script, into, jars]);
    if (code !== 0) throw unreadableClasses(output, "expected a JDK, which has jar and javap");
  });
}

export function unreadableClasses(output: string, hint: string): OperationError {
  return new OperationError("classes", `the server's classes cannot be read: ${oneLine(output)}`, hint);
}
