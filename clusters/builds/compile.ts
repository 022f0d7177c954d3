/*
 * Makes jars of a user's sources or classes. ZooKeeper's own build takes minutes and writes to the checkout. So Maven
 * only gets the libraries that the checkout's POMs name, and javac does the rest in seconds.
 */
import { copyFileSync, globSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, delimiter, join } from "node:path";
import { InputError, OperationError, defaultRelease, knownRelease } from "../../model/index.ts";
import { cachedFolder } from "../host-tools/cache.ts";
import { makeScratch, removeScratch } from "../host-tools/scratch.ts";
import { type ProgressListener, hasTool, runTool } from "../host-tools/tool.ts";
import { javaFilesIn, sourcePaths, sourcesOf, versionOfCheckout } from "./checkout.ts";
import { dependenciesIn, releaseOfJars } from "./class-path.ts";
import { type Jars, digestOf, jarsOfRelease } from "./jars.ts";
import { copyJarsLocally } from "./maven.ts";

/** These tools end within seconds, so the optimizing compiler would only cost time. */
const quickStart = ["-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"];

/** Throws InputError if the sources do not compile, and OperationError. */
export async function jarsOfCheckout(checkout: string, progress: ProgressListener): Promise<Jars> {
  const javac = await versionOfJdk(checkout);
  const name = `zookeeper-${versionOfCheckout(checkout)}.jar`;
  const libraries = await librariesOf(checkout, progress);
  const fill = async (into: string): Promise<void> => {
    progress(`compiling ${checkout}`);
    await compile(checkout, libraries, join(into, name), progress);
  };
  const digest = digestOf(javac + digestOfFiles(checkout, sourcesOf(checkout)));
  return [join(await cachedFolder(`compiled-${digest}`, () => {}, fill), name), ...libraries];
}

/** Lays classes over the release that they name, or else over the newest. Throws InputError and OperationError. */
export async function jarsOfClasses(folder: string, progress: ProgressListener): Promise<Jars> {
  await versionOfJdk(folder);
  const classes = globSync("**/*.class", { cwd: folder }).toSorted();
  if (classes.length === 0) throw new InputError(`${folder}: has no class files`, "compile them first");
  const [named] = classes
    .filter((path) => basename(path) === "VersionInfoMain.class")
    .map((path) => /version (\d[\w.-]*)/.exec(readFileSync(join(folder, path), "latin1"))?.[1]);
  const release = knownRelease(named ?? "") ?? defaultRelease;
  progress(`laying the classes in ${folder} over ZooKeeper ${release}`);
  const stock = await jarsOfRelease(release, copyJarsLocally, progress);
  const server = stock.find((jar) => releaseOfJars([basename(jar)]) !== undefined)!;
  const fill = async (into: string): Promise<void> => {
    copyFileSync(server, join(into, basename(server)));
    await build(folder, "jar", ["--update", "--file", join(into, basename(server)), "-C", folder, "org"]);
  };
  const digest = digestOf(release + digestOfFiles(folder, classes));
  const own = join(await cachedFolder(`compiled-${digest}`, () => {}, fill), basename(server));
  return stock.map((jar) => (jar === server ? own : jar));
}

async function versionOfJdk(source: string): Promise<string> {
  const lacking = ["javac", "mvn"].find((tool) => !hasTool(tool));
  if (lacking === undefined) return (await runTool("javac", ["-version"])).output;
  const hint = "install a JDK and Maven, or give a binary tarball";
  throw new OperationError("tool", `${source} cannot be built: there is no ${lacking}`, hint);
}

function digestOfFiles(folder: string, paths: readonly string[]): string {
  return digestOf(paths.map((path) => `${path} ${digestOf(readFileSync(join(folder, path)))}`).join("\n"));
}

async function librariesOf(checkout: string, progress: ProgressListener): Promise<Jars> {
  const read = (path: string): string => readFileSync(join(checkout, path), "utf8");
  const artifacts = dependenciesIn(read(sourcePaths.serverPom))
    .filter(({ group, scope }) => scope !== "test" && group !== "org.apache.zookeeper")
    .map(({ artifact }) => artifact);
  const parent = { pom: read(sourcePaths.parentPom), version: versionOfCheckout(checkout) };
  const wanted = {
    name: `the libraries of ${checkout}`,
    otherwise: "give a binary tarball",
    artifacts,
    parent,
  };
  const fill = (into: string): Promise<void> => copyJarsLocally(wanted, into, progress);
  const folder = await cachedFolder(`libraries-${digestOf(parent.pom + artifacts.join())}`, () => {}, fill);
  return globSync("lib/*.jar", { cwd: folder })
    .toSorted()
    .map((path) => join(folder, path));
}

async function compile(
  checkout: string,
  libraries: Jars,
  jar: string,
  progress: ProgressListener,
): Promise<void> {
  const version = versionOfCheckout(checkout);
  // Only the parser of the records' language is taken from a release, because it needs JavaCC.
  const stock = await jarsOfRelease(knownRelease(version) ?? defaultRelease, copyJarsLocally, progress);
  const parser = stock.filter((path) => basename(path).startsWith("zookeeper-jute-"));
  const scratch = makeScratch("compile");
  const [classes, generated] = [join(scratch, "classes"), join(scratch, "generated")];
  const javac = (sources: readonly string[], more: Jars): Promise<void> => {
    const list = join(scratch, "sources.txt");
    writeFileSync(list, sources.map((path) => JSON.stringify(path)).join("\n"));
    const options = ["-g", "-proc:none", "-implicit:none", "-nowarn", "-encoding", "UTF-8", "-d", classes];
    const paths = ["--release", javaOf(checkout), "-cp", [classes, ...libraries, ...more].join(delimiter)];
    return build(checkout, "javac", [
      ...quickStart.map((flag) => `-J${flag}`),
      ...options,
      ...paths,
      `@${list}`,
    ]);
  };
  const filesIn = (top: string, folder: string): readonly string[] =>
    javaFilesIn(top, folder).map((path) => join(top, path));
  try {
    mkdirSync(generated);
    await javac(filesIn(checkout, sourcePaths.jute), parser);
    const generator = ["-cp", [classes, ...parser].join(delimiter), "org.apache.jute.compiler.generated.Rcc"];
    const records = ["-l", "java", join(checkout, sourcePaths.records)];
    await build(checkout, "java", [...quickStart, ...generator, ...records], generated);
    writeFileSync(join(generated, "Info.java"), infoOf(version));
    await javac([...filesIn(scratch, "generated"), ...filesIn(checkout, sourcePaths.server)], []);
    await build(checkout, "jar", ["--create", "--file", jar, "-C", classes, "."]);
  } finally {
    removeScratch(scratch);
  }
}

/** The same target as a release of that line has, so that unchanged methods get the same bytecode. */
function javaOf(checkout: string): string {
  const pom = readFileSync(join(checkout, sourcePaths.parentPom), "utf8");
  return /<maven\.compiler\.(?:release|target)>(?:1\.)?(\d+)</.exec(pom)?.[1] ?? "8";
}

/** The class that ZooKeeper's build generates from its version. */
function infoOf(version: string): string {
  const [, major, minor, micro, qualifier] = /^(\d+)\.(\d+)\.(\d+)(?:[-.](.+))?/.exec(version)!;
  return `package org.apache.zookeeper.version;
public interface Info {
  int MAJOR = ${major}, MINOR = ${minor}, MICRO = ${micro}, REVISION = -1;
  String QUALIFIER = ${JSON.stringify(qualifier ?? null)}, REVISION_HASH = "unknown", BUILD_DATE = "unknown";
}`;
}

async function build(source: string, tool: string, words: readonly string[], folder?: string): Promise<void> {
  const { code, output } = await runTool(tool, words, {}, folder);
  if (code === 0) return;
  const lines = output.trim().split("\n");
  const error = lines.find((line) => /error|Exception/.test(line)) ?? lines[0];
  throw new InputError(`${source}: does not compile: ${error}`, "correct that, or give a binary tarball");
}
