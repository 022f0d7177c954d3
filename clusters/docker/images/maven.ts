import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { ProgressListener } from "../../host-tools/tool.ts";
import { type Download, download } from "./download.ts";

/** A Java program or library. */
export interface JarsWanted extends Pick<Download, "name" | "otherwise"> {
  /**
   * Each as "group:artifact:version", or with ":classifier" after that. They come with their dependencies.
   */
  readonly artifacts: readonly string[];
  /** These come without. */
  readonly alone?: readonly string[];
  /** The POM that has the versions which `artifacts` leave empty. */
  readonly versionsFrom?: string | undefined;
}

/** Old releases of ZooKeeper name these groups. Nothing needs them at run time. */
const excluded = ["org.apache.directory.jdbm", "com.github.spotbugs"];

/**
 * With -U, Maven asks again for files that were missing the last time. Two at once could damage the cache.
 */
const maven =
  "MAVEN_OPTS=-XX:TieredStopAtLevel=1 flock /cache mvn -q -B -U -Dmaven.repo.local=/cache/maven -DoutputDirectory=/out/lib";

/**
 * Copies jars into `directory/lib`. Maven runs in the Engine, with the user's settings. Throws the errors of
 * `download`.
 */
export function copyJars(wanted: JarsWanted, directory: string, progress: ProgressListener): Promise<void> {
  const { name, otherwise, artifacts, alone = [], versionsFrom } = wanted;
  const goals = [
    ...(artifacts.length === 0 ? [] : ["dependency:copy-dependencies -DincludeScope=runtime"]),
    ...alone.map((each) => `dependency:copy -Dartifact=${each}`),
  ];
  const settings = join(process.env["HOME"] ?? "/", ".m2/settings.xml");
  const files = {
    "out/pom.xml": projectOf(artifacts, versionsFrom),
    ...(existsSync(settings) ? { "root/.m2/settings.xml": readFileSync(settings) } : {}),
  };
  const script = goals.map((goal) => `${maven} ${goal}`).join("\n");
  return download({ name, otherwise, script, files }, directory, progress);
}

function dependencyOn(artifact: string, more: string): string {
  const tags = ["groupId", "artifactId", "version", "classifier"];
  const name = artifact.split(":").map((part, at) => part && `<${tags[at]}>${part}</${tags[at]}>`);
  return `<dependency>${name.join("")}${more}</dependency>`;
}

function projectOf(artifacts: readonly string[], versionsFrom: string | undefined): string {
  const exclusions = excluded
    .map((group) => `<exclusion><groupId>${group}</groupId><artifactId>*</artifactId></exclusion>`)
    .join("");
  const dependencies = artifacts.map((each) =>
    dependencyOn(each, `<scope>compile</scope><exclusions>${exclusions}</exclusions>`),
  );
  const versions =
    versionsFrom === undefined ? "" : dependencyOn(versionsFrom, "<type>pom</type><scope>import</scope>");
  return `<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>zabcheck</groupId><artifactId>class-path</artifactId><version>1</version>
  <dependencyManagement><dependencies>${versions}</dependencies></dependencyManagement>
  <dependencies>${dependencies.join("\n")}</dependencies>
</project>
`;
}
