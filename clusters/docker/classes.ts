import { readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { InputError } from "../../model/index.ts";
import type { JavaClass } from "../builds/bytecode/index.ts";
import { releaseOfJars } from "../builds/class-path.ts";
import { cachedClasses, disassemble, jarFiles, unreadableClasses } from "../builds/classes.ts";
import { type Jars, pathsIn } from "../builds/jars.ts";
import { cachedFolder } from "../host-tools/cache.ts";
import type { ProgressListener } from "../host-tools/tool.ts";
import { type Engine, connectEngine } from "./engine/engine.ts";
import { temporaryLabels } from "./engine/owner.ts";
import { type Trial, tryOut } from "./engine/try-out.ts";
import { newestJava } from "./images/java.ts";
import { requireImage } from "./images/pull.ts";
import { dockerfileStageImage } from "./images/tools-image.ts";

/* The jars and the classes of an image. Reading them takes seconds, so the results are cached. */

/** Runs in the server's image. Copies ZooKeeper's jars, wherever they are, to /jars, which `find` skips. */
const copyJars = `mkdir /jars && find / -xdev -path /jars -prune -o -iname '*zookeeper*.jar' \\
  ! -name '*-sources.jar' ! -name '*-javadoc.jar' ! -name '*-tests.jar' -exec cp {} /jars \\; && ls /jars/*`;

/** A folder with ZooKeeper's own jars from an image. Throws OperationError "classes" if it has none. */
export function jarsOfImage(engine: Engine, image: string): Promise<string> {
  return readImage(engine, image, "jars", copyJars, "jars");
}

/** Unlike `copyJars`, it succeeds without any jar. */
const listServerJars = `mkdir /out; find / -xdev -name 'zookeeper-[0-9]*.jar' \\
  ! -name '*-sources.jar' ! -name '*-javadoc.jar' ! -name '*-tests.jar' | sed 's|.*/||' >/out/names.txt`;

/** The version in the name of an image's jar, if it has one. Throws OperationError "classes". */
export async function versionInImage(engine: Engine, image: string): Promise<string | undefined> {
  const folder = await readImage(engine, image, "names", listServerJars, "out");
  return releaseOfJars(readFileSync(join(folder, "names.txt"), "utf8").split("\n"));
}

/** Copies the jars in the folder of the server's, and those in its `lib`. */
const copyClassPath = String.raw`mkdir /jars
  server=$(find / -xdev -name 'zookeeper-[0-9]*.jar' | grep -vE -- '-(sources|javadoc|tests)\.jar$' | sort | head -n1)
  [ -n "$server" ] && for jar in "$(dirname "$server")"/*.jar "$(dirname "$server")"/lib/*.jar; do
    [ ! -f "$jar" ] || cp "$jar" /jars
  done`;

/**
 * An image's server with its libraries. Throws OperationError, and InputError if these jars may not be the code
 * that the image runs.
 */
export async function jarsOfServerImage(image: string, progress: ProgressListener): Promise<Jars> {
  const engine = await connectEngine();
  await requireImage(engine, image, progress);
  const jars = pathsIn(await readImage(engine, image, "class-path", copyClassPath, "jars"));
  const names = new Set(jars.map((jar) => basename(jar)));
  const places = [...(await placesOfClasses(engine, image)).values()]
    .filter((each) => each.length > 1)
    .flat();
  const other = places.find((place) => !names.has(basename(place)));
  if (other === undefined) return jars;
  throw new InputError(
    `${image} has other copies of ZooKeeper's classes in ${other}`,
    "give the jars that it runs with --distribution",
  );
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
  const folder = await readImage(engine, image, "places", listClasses, "out");
  const lines = readFileSync(join(folder, "classes.txt"), "utf8");
  const places = new Map<string, readonly string[]>();
  for (const [, place, name] of lines.matchAll(/^(.*)[:/](org\/apache\/zookeeper\/.*)\.class$/gm))
    places.set(name!, [...(places.get(name!) ?? []), place!]);
  return places;
}

/** ZooKeeper's classes in a folder of jars. Throws OperationError "classes". */
export function classesOfJars(engine: Engine, jars: string): Promise<readonly JavaClass[]> {
  return cachedClasses(String(newestJava), jars, async (into) => {
    const image = await dockerfileStageImage(engine, "tools", () => {});
    const files = jarFiles(jars);
    await readClasses(engine, { image, script: disassemble, files, copy: { from: "/out", into } });
  });
}

/** Runs a script in an image once, and returns a cached copy of the folder `output` that it makes at the top. */
async function readImage(
  engine: Engine,
  image: string,
  name: string,
  script: string,
  output: string,
): Promise<string> {
  const { Id } = await engine.getImage(image).inspect();
  const fill = (into: string): Promise<void> =>
    readClasses(engine, { image, script, copy: { from: `/${output}`, into } });
  return join(await cachedFolder(`${name}-${Id.slice(-16)}`, () => {}, fill), output);
}

/** The disassembly takes about ten seconds on an idle machine. */
const readingMsMax = 300_000;

async function readClasses(engine: Engine, trial: Trial): Promise<void> {
  const labels = temporaryLabels("reading-an-image");
  const { code, output } = await tryOut(engine, labels, { ...trial, timeoutMs: readingMsMax });
  if (code !== 0) throw unreadableClasses(output, "expected a zookeeper*.jar in the image");
}
