import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { copyJars, lastErrors, packagePath, type ProgressListener, runTool } from "../../clusters/index.ts";
import { OperationError } from "../../model/index.ts";
import { quoted } from "../terminal/command-line.ts";

/*
 * Command lines for the programs in examples/programs, each with one version of its library. They throw OperationError if the library
 * cannot be installed.
 */

/** For each library that a reproduction compares. For kazoo, the choice is not a version but the program's argument. */
export const libraryPrograms: {
  readonly [library in "curator" | "kazoo" | "etcd3"]: (
    choice: string,
    tell: ProgressListener,
  ) => Promise<string>;
} = {
  curator: curatorElection,
  kazoo: async (choice, tell) => `${await kazooLock("2.11.0", tell)} ${choice}`,
  etcd3: etcd3Election,
};

async function curatorElection(version: string, tell: ProgressListener): Promise<string> {
  const artifacts = [`org.apache.curator:curator-recipes:${version}`];
  const wanted = { name: `Curator ${version}`, artifacts, otherwise: "use --subject (docs/programs.md)" };
  const folder = await cached(`curator-${version}`, tell, (into) => copyJars(wanted, into));
  const java = "java -Xmx128m -XX:TieredStopAtLevel=1";
  return `${java} -cp ${quoted(`${folder}/lib/*`)} ${program("CuratorElection.java")}`;
}

async function kazooLock(version: string, tell: ProgressListener): Promise<string> {
  const folder = await cached(`kazoo-${version}`, tell, (into) =>
    install("python3", ["-m", "pip", "install", "--target", into, `kazoo==${version}`]),
  );
  return `PYTHONPATH=${quoted(folder)} python3 ${program("kazoo_lock.py")}`;
}

async function etcd3Election(version: string, tell: ProgressListener): Promise<string> {
  const folder = await cached(`etcd3-${version}`, tell, (into) =>
    install("npm", ["install", "--ignore-scripts", "--prefix", into, `etcd3@${version}`]),
  );
  return `NODE_PATH=${quoted(`${folder}/node_modules`)} node ${program("etcd3_election.cjs")}`;
}

/** A folder in the user's cache. It gets its name only when it is complete. */
async function cached(
  name: string,
  tell: ProgressListener,
  fill: (into: string) => Promise<void>,
): Promise<string> {
  const cache = join(process.env["XDG_CACHE_HOME"] ?? join(homedir(), ".cache"), "zabcheck");
  const folder = join(cache, name);
  if (existsSync(folder)) return folder;
  tell(`installing ${name} in ${cache}`);
  mkdirSync(cache, { recursive: true });
  const partial = mkdtempSync(`${folder}-partial-`);
  try {
    await fill(partial);
    if (!existsSync(folder)) renameSync(partial, folder);
  } finally {
    rmSync(partial, { recursive: true, force: true });
  }
  return folder;
}

async function install(tool: string, words: readonly string[]): Promise<void> {
  const { code, output } = await runTool(tool, words);
  if (code === 0) return;
  const what = `${tool} could not install ${words.at(-1)}: ${lastErrors(output)}`;
  throw new OperationError("package", what, "does it reach its registry?");
}

function program(name: string): string {
  return quoted(packagePath(`examples/programs/${name}`));
}
