import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { ProgressListener } from "../../host-tools/tool.ts";
import { type Download, download } from "./download.ts";

/** A Java program or library. */
export interface JarsWanted extends Pick<Download, "name" | "otherwise"> {
  /** Each as "group:artifact:version". They come with their dependencies. */
  readonly artifacts: readonly string[];
  /** These come without. */
  readonly alone?: readonly string[];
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
  const { name, otherwise, artifacts, alone = [] } = wanted;
  const goals = [
    "dependency:copy-dependencies -DincludeScope=runtime",
    ...alone.map((each) => `dependency:copy -Dartifact=${each}`),
  ];
  const settings = join(process.env["HOME"] ?? "/", ".m2/settings.xml");
  const files = {
    "out/pom.xml": projectOf(artifacts),
    ...(existsSync(settings) ? { "root/.m2/settings.xml": readFileSync(settings) } : {}),
  };
  const script = goals.map((goal) => `${maven} ${goal}`).join("\n");
  return download({ name, otherwise, script, files }, directory, progress);
}

function projectOf(artifacts: readonly string[]): string {
  const exclusions = excluded
    .map((group) => `<exclusion><groupId>${group}</groupId><artifactId>*</artifactId></exclusion>`)
    .join("");
  const dependencies = artifacts.map((each) => {
    const [group, artifact, version] = each.split(":");
    const name = `<groupId>${group}</groupId><artifactId>${artifact}</artifactId><version>${version}</version>`;
    return `<dependency>${name}<exclusions>${exclusions}</exclusions></dependency>`;
  });
  return `<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>zabcheck</groupId><artifactId>class-path</artifactId><version>1</version>
  <dependencies>${dependencies.join("\n")}</dependencies>
</project>
`;
}
