import { readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import {
  connectEngine,
  imageOfSystem,
  copyJars,
  lastErrors,
  packagePath,
  type ProgressListener,
  runTool,
  cachedFolder,
} from "../../clusters/index.ts";
import { OperationError } from "../../model/index.ts";
import { shellQuote } from "../../model/command-words.ts";

/*
 * Command lines for the programs in examples/, each with one version of its library. They throw
 * OperationError if the library cannot be installed.
 */

/**
 * For each library that a reproduction compares. For kazoo, the choice is not a version but the program's
 * argument.
 */
export const libraryPrograms: {
  readonly [library in "curator" | "kazoo" | "etcd3"]: (
    choice: string,
    onProgress: ProgressListener,
  ) => Promise<string>;
} = {
  curator: curatorElection,
  kazoo: async (choice, onProgress) => `${await kazooLock("2.11.0", onProgress)} ${choice}`,
  etcd3: etcd3Election,
};

/** The options that run a script of examples/applications in a container, with Java and Apache's client. */
export async function javaApplication(
  script: string,
  onProgress: ProgressListener,
): Promise<{ readonly app: string; readonly programImage: string }> {
  const version = "3.9.6";
  const folder = packagePath("examples/applications");
  const installation = {
    artifacts: [`org.apache.zookeeper:zookeeper:${version}`],
    files: Object.fromEntries(
      readdirSync(folder).map((name) => [name, readFileSync(join(folder, name), "utf8")]),
    ),
  };
  return {
    app: `CLIENT_JARS='/opt/system/lib/*' exec sh /opt/system/${script}`,
    programImage: await imageOfSystem(
      await connectEngine(),
      { name: "java-client", version, installation },
      onProgress,
    ),
  };
}

/** `choice` is a version, and may have the program's argument after a "+". */
async function curatorElection(choice: string, onProgress: ProgressListener): Promise<string> {
  const [version, argument = ""] = choice.split("+");
  const artifacts = [`org.apache.curator:curator-recipes:${version}`];
  const wanted = { name: `Curator ${version}`, artifacts, otherwise: "use --program (docs/programs.md)" };
  const folder = await cachedFolder(`curator-${version}`, onProgress, (into) =>
    copyJars(wanted, into, onProgress),
  );
  const java = "java -Xmx128m -XX:TieredStopAtLevel=1";
  return `${java} -cp ${shellQuote(`${folder}/lib/*`)} ${program("programs/CuratorElection.java")} ${argument}`.trim();
}

async function kazooLock(version: string, onProgress: ProgressListener): Promise<string> {
  const folder = await cachedFolder(`kazoo-${version}`, onProgress, (into) =>
    install("python3", ["-m", "pip", "install", "--target", into, `kazoo==${version}`]),
  );
  return `PYTHONPATH=${shellQuote(folder)} python3 ${program("defects/kazoo_plain.py")}`;
}

async function etcd3Election(version: string, onProgress: ProgressListener): Promise<string> {
  const folder = await cachedFolder(`etcd3-${version}`, onProgress, (into) =>
    install("npm", ["install", "--ignore-scripts", "--prefix", into, `etcd3@${version}`]),
  );
  return `NODE_PATH=${shellQuote(`${folder}/node_modules`)} node ${program("programs/etcd3_election.cjs")}`;
}

async function install(tool: string, words: readonly string[]): Promise<void> {
  const { code, output } = await runTool(tool, words);
  if (code === 0) return;
  const what = `${tool} could not install ${words.at(-1)}: ${lastErrors(output)}`;
  throw new OperationError("package", what, "does it reach its registry?");
}

function program(name: string): string {
  return shellQuote(packagePath(`examples/${name}`));
}
