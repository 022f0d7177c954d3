import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { OperationError } from "../../model/index.ts";
import { lastErrors, needTool, runTool } from "./tool.ts";

/** A Java program or library. */
export interface JarsWanted {
  /** For messages: "ZooKeeper 3.9.5". */
  readonly name: string;
  /** Each as "group:artifact:version". */
  readonly artifacts: readonly string[];
  /** What a user can do if Maven does not work. */
  readonly otherwise: string;
}

/** Old releases of ZooKeeper name these groups. Nothing needs them at run time. */
const excluded = ["org.apache.directory.jdbm", "com.github.spotbugs"];

/**
 * Copies artifacts and their dependencies into `directory/lib`, with Maven and the machine's repository. Throws
 * OperationError "no-tool" without Maven, and "class-path" if it cannot resolve them.
 */
export async function copyJars({ artifacts, ...wanted }: JarsWanted, directory: string): Promise<void> {
  const goal = ["dependency:copy-dependencies", "-DincludeScope=runtime"];
  await runMaven(wanted, artifacts, goal, directory);
}

/** Like `copyJars`, for one artifact without its dependencies. */
export async function copyJar(
  wanted: Omit<JarsWanted, "artifacts">,
  artifact: string,
  directory: string,
): Promise<void> {
  await runMaven(wanted, [], ["dependency:copy", `-Dartifact=${artifact}`], directory);
}

async function runMaven(
  { name, otherwise }: Omit<JarsWanted, "artifacts">,
  artifacts: readonly string[],
  goal: readonly string[],
  directory: string,
): Promise<void> {
  needTool("mvn", `getting ${name}`, "maven", otherwise);
  const [jars, pom] = [join(directory, "lib"), join(directory, "pom.xml")];
  mkdirSync(jars, { recursive: true });
  writeFileSync(pom, projectOf(artifacts));
  const { code, output } = await runTool("mvn", [
    // With -U, Maven asks again for files that were missing the last time.
    ...["-q", "-B", "-U", "-f", pom],
    ...[...goal, `-DoutputDirectory=${jars}`],
  ]);
  if (code === 0) return;
  throw new OperationError(
    "class-path",
    `Maven could not resolve ${name}: ${lastErrors(output)}`,
    `is that release published, and does Maven reach its repository? Otherwise ${otherwise}`,
  );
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
