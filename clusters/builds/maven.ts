import { writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { OperationError } from "../../model/index.ts";
import { type ProgressListener, lastErrors, runTool, reportLastLine } from "../host-tools/tool.ts";
import { makeScratch, removeScratch } from "../host-tools/scratch.ts";

/** A Java program or library. */
export interface JarsWanted {
  /** For messages: "ZooKeeper 3.9.5". */
  readonly name: string;
  /** What a user can do if it cannot be fetched. */
  readonly otherwise: string;
  /**
   * Each as "group:artifact:version", or with ":classifier" after that. They come with their dependencies.
   */
  readonly artifacts: readonly string[];
  /** These come without. */
  readonly alone?: readonly string[];
  /** The POM that has the versions which `artifacts` leave empty. */
  readonly versionsFrom?: string | undefined;
  /** Or ZooKeeper's parent POM, if it is not published. Only this machine's Maven takes it. */
  readonly parent?: { readonly pom: string; readonly version: string };
}

/** Old releases of ZooKeeper name these groups. Nothing needs them at run time. */
const excluded = ["org.apache.directory.jdbm", "com.github.spotbugs"];

/** Copies jars into `directory/lib`. Throws OperationError. */
export type CopyJars = (wanted: JarsWanted, directory: string, progress: ProgressListener) => Promise<void>;

/** This machine's Maven runs. */
export const copyJarsLocally: CopyJars = async (wanted, directory, progress) => {
  progress(`getting ${wanted.name}`);
  const reporting = reportLastLine(() => `still getting ${wanted.name}`, progress);
  const scratch = makeScratch("maven");
  try {
    writeFileSync(join(scratch, "pom.xml"), projectOf(wanted));
    if (wanted.parent !== undefined) writeFileSync(join(scratch, "parent.xml"), wanted.parent.pom);
    const script = `set -e; cd "$0"\n${scriptOf(wanted, 'mvn -DoutputDirectory="$1"')}`;
    const { code, output } = await runTool("sh", ["-c", script, scratch, resolve(directory, "lib")]);
    if (code === 0) return;
    const hint = `is it published, and does mvn reach its repository? Otherwise ${wanted.otherwise}`;
    throw new OperationError("download", `could not get ${wanted.name}: ${lastErrors(output)}`, hint);
  } finally {
    clearInterval(reporting);
    removeScratch(scratch);
  }
};

/** With -U, Maven asks again for files that were missing the last time. */
export function scriptOf({ artifacts, alone = [] }: JarsWanted, maven: string): string {
  const goals = [
    ...(artifacts.length === 0 ? [] : ["dependency:copy-dependencies -DincludeScope=runtime"]),
    ...alone.map((each) => `dependency:copy -Dartifact=${each}`),
  ];
  const options = 'MAVEN_OPTS="-XX:TieredStopAtLevel=1 $MAVEN_OPTS"';
  return goals.map((goal) => `${options} ${maven} -q -B -U ${goal}`).join("\n");
}

function dependencyOn(artifact: string, more: string): string {
  const tags = ["groupId", "artifactId", "version", "classifier"];
  const name = artifact.split(":").map((part, at) => part && `<${tags[at]}>${part}</${tags[at]}>`);
  return `<dependency>${name.join("")}${more}</dependency>`;
}

export function projectOf({ artifacts, versionsFrom, parent }: JarsWanted): string {
  const exclusions = excluded
    .map((group) => `<exclusion><groupId>${group}</groupId><artifactId>*</artifactId></exclusion>`)
    .join("");
  const dependencies = artifacts.map((each) =>
    dependencyOn(each, `<scope>compile</scope><exclusions>${exclusions}</exclusions>`),
  );
  const versions =
    versionsFrom === undefined ? "" : dependencyOn(versionsFrom, "<type>pom</type><scope>import</scope>");
  const inherits =
    parent &&
    `<parent><groupId>org.apache.zookeeper</groupId><artifactId>parent</artifactId>
    <version>${parent.version}</version><relativePath>parent.xml</relativePath></parent>`;
  return `<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>${inherits ?? ""}
  <groupId>zabcheck</groupId><artifactId>class-path</artifactId><version>1</version>
  <dependencyManagement><dependencies>${versions}</dependencies></dependencyManagement>
  <dependencies>${dependencies.join("\n")}</dependencies>
</project>
`;
}
