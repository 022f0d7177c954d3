import { readFileSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { InputError, includesChange, messageOf, releaseLine, releases } from "../../model/index.ts";
import { type CopyJars, type JarsWanted } from "./maven.ts";
import type { ProgressListener } from "../host-tools/tool.ts";

/** The tarball has this provider of metrics too, and zoo_sample.cfg suggests it. */
export const prometheusArtifact = "zookeeper-prometheus-metrics";

const ownArtifacts = ["zookeeper", "zookeeper-jute"];

/** Copies the jars of a release's server into `directory/lib`. Throws the errors of `copy`. */
export async function resolveClassPath(
  release: string,
  directory: string,
  progress: ProgressListener,
  copy: CopyJars,
): Promise<void> {
  const wanted = { name: `ZooKeeper ${release}`, otherwise: "give the jars with --distribution" };
  const copyRelease = async (version: string, alone: readonly string[] = []): Promise<void> => {
    await copy(
      { ...wanted, artifacts: [], alone: [`org.apache.zookeeper:zookeeper:${version}:pom`] },
      directory,
      progress,
    );
    const pom = join(directory, "lib", `zookeeper-${version}.pom`);
    const libraries = librariesIn(readFileSync(pom, "utf8"), version);
    rmSync(pom);
    const copyWith = (more: readonly string[]): Promise<void> =>
      copy(
        { ...wanted, ...libraries, artifacts: [...libraries.artifacts, ...more], alone },
        directory,
        progress,
      );
    if (!includesChange(version, ["3.6.0"])) return copyWith([]);
    try {
      await copyWith([`org.apache.zookeeper:${prometheusArtifact}:${version}`]);
    } catch {
      // Few runs need it, so a mirror that lacks it must not prevent all others.
      await copyWith([]);
      progress(`the repository lacks the Prometheus provider of ${version}`);
    }
  };
  try {
    await copyRelease(release);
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
    await copyRelease(previous, alone);
    for (const artifact of ownArtifacts) rmSync(join(directory, "lib", `${artifact}-${previous}.jar`));
  }
  const logger = missingLogger(readdirSync(join(directory, "lib")));
  if (logger !== undefined) await copy({ ...wanted, artifacts: [logger] }, directory, progress);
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

interface Dependency {
  readonly group: string;
  /** As `JarsWanted` names it. A version that a parent manages is empty. */
  readonly artifact: string;
  readonly scope: string;
  readonly isOptional: boolean;
}

export function dependenciesIn(pom: string): readonly Dependency[] {
  const declared = pom.replaceAll(/<!--.*?-->|<(exclusions|build|profiles)>.*?<\/\1>/gs, "");
  return (declared.match(/<dependency>.*?<\/dependency>/gs) ?? []).map((dependency) => {
    const field = (tag: string): string => new RegExp(`<${tag}>([\\w.-]*)<`).exec(dependency)?.[1] ?? "";
    return {
      group: field("groupId"),
      artifact: ["groupId", "artifactId", "version", "classifier"].map(field).join(":"),
      scope: field("scope"),
      isOptional: field("optional") === "true",
    };
  });
}

/**
 * The server, and the libraries that Maven would leave out. Its POM declares as `provided` or `optional` what
 * only a server needs, such as Netty, Snappy and Jetty.
 */
export function librariesIn(pom: string, release: string): Pick<JarsWanted, "artifacts" | "versionsFrom"> {
  const hasParent = pom.includes("<parent>");
  const libraries = dependenciesIn(pom).flatMap(({ group, artifact, scope, isOptional }) => {
    const isLeftOut = scope === "provided" || (isOptional && scope !== "test");
    // The releases that Ant has built have no parent, and list their build tools as optional too.
    const isForBuild = hasParent ? group === "com.github.spotbugs" : !/jetty|jackson/.test(group);
    return isLeftOut && !isForBuild ? artifact : [];
  });
  return {
    artifacts: [`org.apache.zookeeper:zookeeper:${release}`, ...libraries],
    versionsFrom: hasParent ? `org.apache.zookeeper:parent:${release}` : undefined,
  };
}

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

/**
 * Returns the release. Throws InputError if it does not look like one of ZooKeeper's ("3.9.4", "3.5.3-beta").
 */
export function requireRelease(text: string): string {
  if (/^3\.\d{1,2}\.\d{1,2}(-[a-zA-Z0-9][a-zA-Z0-9.-]{0,40})?$/.test(text)) return text;
  throw new InputError(`'${text}' is not a release of ZooKeeper`, "expected three numbers, such as 3.9.4");
}
