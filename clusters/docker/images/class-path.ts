import { readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { InputError, messageOf, releaseLine, releases } from "../../../model/index.ts";
import { copyJars } from "./maven.ts";
import type { ProgressListener } from "../../host-tools/tool.ts";

const ownArtifacts = ["zookeeper", "zookeeper-jute"];

/** Copies the jars of a release's server into `directory/lib`. Throws the errors of `download`. */
export async function resolveClassPath(
  release: string,
  directory: string,
  progress: ProgressListener,
): Promise<void> {
  const wanted = { name: `ZooKeeper ${release}`, otherwise: "give the jars with --distribution" };
  try {
    await copyJars({ ...wanted, artifacts: artifactsOf(release) }, directory, progress);
  } catch (error) {
    // Mirrors can have the jars of a new release before they have its parent POM, which lists the
    // dependencies.
    const lacksParent = messageOf(error).includes(`org.apache.zookeeper:parent:pom:${release}`);
    const previous = previousInLine(release);
    if (!lacksParent || previous === undefined) throw error;
    progress(
      `the repository does not list the dependencies of ${release}: taking its own jars, with those of ${previous}`,
    );
    // Fetch the previous release with its dependencies, and swap only ZooKeeper's own jars.
    const alone = ownArtifacts.map((artifact) => `org.apache.zookeeper:${artifact}:${release}`);
    await copyJars({ ...wanted, artifacts: artifactsOf(previous), alone }, directory, progress);
    for (const artifact of ownArtifacts) rmSync(join(directory, "lib", `${artifact}-${previous}.jar`));
  }
  const logger = missingLogger(readdirSync(join(directory, "lib")));
  if (logger !== undefined) await copyJars({ ...wanted, artifacts: [logger] }, directory, progress);
}

/** "3.9.4" for "3.9.5". Undefined for the first release of a line, and for an unknown release. */
function previousInLine(release: string): string | undefined {
  const previous = releases[releases.indexOf(release) - 1];
  return previous !== undefined && releaseLine(previous) === releaseLine(release) ? previous : undefined;
}

/** Some releases name no logger. They get the simple one of the slf4j version with which they were built. */
function missingLogger(jars: readonly string[]): string | undefined {
  if (jars.some((jar) => /^(logback-classic|slf4j-log4j12|slf4j-reload4j)-/.test(jar))) return undefined;
  const [version] = jars.flatMap((jar) => /^slf4j-api-(.*)\.jar$/.exec(jar)?.[1] ?? []);
  return version === undefined ? undefined : `org.slf4j:slf4j-simple:${version}`;
}

/**
 * ZooKeeper declares as `provided` what its server needs for metrics, compressed snapshots, its command line
 * and, from 3.5 on, its admin server on port 8080.
 */
function artifactsOf(release: string): readonly string[] {
  return [
    `org.apache.zookeeper:zookeeper:${release}`,
    "io.dropwizard.metrics:metrics-core:4.1.12.1",
    "org.xerial.snappy:snappy-java:1.1.10.5",
    "commons-cli:commons-cli:1.5.0",
    ...(release.startsWith("3.4.") ? [] : adminServer),
  ];
}

const adminServer = [
  "org.eclipse.jetty:jetty-server:9.4.58.v20250814",
  "org.eclipse.jetty:jetty-servlet:9.4.58.v20250814",
  "com.fasterxml.jackson.core:jackson-databind:2.15.2",
];

/**
 * The jars in a folder, by name. Throws InputError if the folder cannot be read or contains no ZooKeeper
 * server.
 */
export function jarsIn(directory: string): readonly string[] {
  const hint =
    "expected the lib folder of a ZooKeeper build, with zookeeper-<version>.jar and what it depends on";
  let names: string[];
  try {
    names = readdirSync(directory);
  } catch (error) {
    throw new InputError(`the folder '${directory}' cannot be read`, hint, error);
  }
  const jars = names.filter((name) => name.endsWith(".jar"));
  if (releaseOfJars(jars) === undefined)
    throw new InputError(`'${directory}' holds no zookeeper-<version>.jar`, hint);
  return jars;
}

/** The version in the name of the server's jar. */
export function releaseOfJars(jars: readonly string[]): string | undefined {
  return jars.map((jar) => /^zookeeper-(\d.*)\.jar$/.exec(jar)?.[1]).find((version) => version !== undefined);
}
