import { createHash } from "node:crypto";
import { readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { OperationError } from "../../model/index.ts";
import { type JavaClass, parseJavap } from "../bytecode/index.ts";
import { cachedFolder } from "../host-tools/cache.ts";
import { runTool, oneLine } from "../host-tools/tool.ts";
import type { Engine } from "./engine/engine.ts";
import { newestJava } from "./images/java.ts";
import { dockerfileStageImage } from "./images/tools-image.ts";
import { temporaryLabels } from "./engine/owner.ts";
import { type Trial, tryOut } from "./engine/try-out.ts";

/* The jars and the classes of a build. Reading them takes seconds, so the results are cached. */

/** Runs in the server's image. Copies ZooKeeper's jars, wherever they are, to /jars, which `find` skips. */
const copyJars = `mkdir /jars && find / -xdev -path /jars -prune -o -iname '*zookeeper*.jar' \\
  ! -name '*-sources.jar' ! -name '*-javadoc.jar' ! -name '*-tests.jar' -exec cp {} /jars \\; && ls /jars/*`;

/** A folder with ZooKeeper's own jars from an image. Throws OperationError "classes" if it has none. */
export async function jarsOfImage(engine: Engine, image: string): Promise<string> {
  const { Id } = await engine.getImage(image).inspect();
  const fill = (into: string): Promise<void> =>
    readClasses(engine, { image, script: copyJars, copy: { from: "/jars", into } });
  return join(await cachedFolder(`jars-${Id.slice(-16)}`, () => {}, fill), "jars");
}

/** Copies the jars in the folder of the server's, and those in its `lib`. */
const copyClassPath = String.raw`mkdir /jars
  server=$(find / -xdev -name 'zookeeper-[0-9]*.jar' | grep -vE -- '-(sources|javadoc|tests)\.jar$' | sort | head -n1)
  [ -n "$server" ] && for jar in "$(dirname "$server")"/*.jar "$(dirname "$server")"/lib/*.jar; do
    [ ! -f "$jar" ] || cp "$jar" /jars
  done`;

/** Like `jarsOfImage`, with the server's libraries. */
export async function classPathOfImage(engine: Engine, image: string): Promise<string> {
  const { Id } = await engine.getImage(image).inspect();
  const fill = (into: string): Promise<void> =>
    readClasses(engine, { image, script: copyClassPath, copy: { from: "/jars", into } });
  return join(await cachedFolder(`class-path-${Id.slice(-16)}`, () => {}, fill), "jars");
}

/** Prints "PLACE:CLASS" for a class in a jar, whose directory is not compressed, and "PLACE/CLASS" in a folder. */
const listClasses = String.raw`mkdir /out; {
  find / -xdev -name '*.jar' -not -path '*/jvm/*' -exec grep -aoH 'org/apache/zookeeper/[A-Za-z0-9_/$]*\.class' {} +
  find / -xdev -path '*/org/apache/zookeeper/*.class'
} | sort -u >/out/classes.txt`;

/** The jars and folders in which an image has each class of ZooKeeper. Throws OperationError "classes". */
export async function placesOfClasses(
  engine: Engine,
  image: string,
): Promise<ReadonlyMap<string, readonly string[]>> {
  const { Id } = await engine.getImage(image).inspect();
  const fill = (into: string): Promise<void> =>
    readClasses(engine, { image, script: listClasses, copy: { from: "/out", into } });
  const folder = await cachedFolder(`places-${Id.slice(-16)}`, () => {}, fill);
  const lines = readFileSync(join(folder, "out", "classes.txt"), "utf8");
  const places = new Map<string, readonly string[]>();
  for (const [, place, name] of lines.matchAll(/^(.*)[:/](org\/apache\/zookeeper\/.*)\.class$/gm))
    places.set(name!, [...(places.get(name!) ?? []), place!]);
  return places;
}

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

const disassemble = `${unpackJars}\n${javapInto('"$top/out/javap.txt.gz"')}`;

/** ZooKeeper's classes in a folder of jars. Throws OperationError "classes". */
export async function classesOfJars(engine: Engine, jars: string): Promise<readonly JavaClass[]> {
  const fill = async (into: string): Promise<void> => {
    const image = await dockerfileStageImage(engine, "tools", () => {});
    const files = jarFiles(jars);
    await readClasses(engine, { image, script: disassemble, files, copy: { from: "/out", into } });
  };
  return disassemblyIn(await cachedFolder(`javap-${digestOfJars(jars)}-${newestJava}`, () => {}, fill));
}

/** The same with this machine's Java. Each version of javap may print other details. */
export async function classesOfJarsLocally(javaId: string, jars: string): Promise<readonly JavaClass[]> {
  const fill = async (into: string): Promise<void> => {
    const script = `top=$0; ln -s "$1" "$top/jars"\n${disassemble}\ncd "$top"; rm -r jars classes javap.txt`;
    const { code, output } = await runTool("sh", ["-c", script, into, jars]);
    if (code !== 0) throw unreadable(output, "expected a JDK, which has jar and javap");
  };
  return disassemblyIn(await cachedFolder(`javap-${digestOfJars(jars)}-${javaId}`, () => {}, fill));
}

function disassemblyIn(folder: string): readonly JavaClass[] {
  return parseJavap(String(gunzipSync(readFileSync(join(folder, "out", "javap.txt.gz")))));
}

/** The disassembly takes about ten seconds on an idle machine. */
const readingMsMax = 300_000;

async function readClasses(engine: Engine, trial: Trial): Promise<void> {
  const labels = temporaryLabels("reading-an-image");
  const { code, output } = await tryOut(engine, labels, { ...trial, timeoutMs: readingMsMax });
  if (code !== 0) throw unreadable(output, "expected a zookeeper*.jar in the image");
}

function unreadable(output: string, hint: string): OperationError {
  return new OperationError("classes", `the server's classes cannot be read: ${oneLine(output)}`, hint);
}
