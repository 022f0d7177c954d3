/* A checkout of apache/zookeeper, and its commits. Nothing here writes to it. */
import { spawnSync } from "node:child_process";
import { existsSync, globSync, readFileSync, statSync } from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import { InputError } from "../../model/index.ts";
import { extractTarball } from "../host-tools/archive.ts";
import { cachedFolder } from "../host-tools/cache.ts";
import { makeScratch, removeScratch } from "../host-tools/scratch.ts";
import { lastErrors } from "../host-tools/tool.ts";

/** All that a server is built from. */
export const sourcePaths = {
  parentPom: "pom.xml",
  serverPom: "zookeeper-server/pom.xml",
  server: "zookeeper-server/src/main/java",
  jute: "zookeeper-jute/src/main/java",
  records: "zookeeper-jute/src/main/resources/zookeeper.jute",
} as const;

const buildFolders = ["", "target", "zookeeper-server", join("zookeeper-server", "target")];

export function hasClasses(folder: string): boolean {
  return existsSync(join(folder, "org/apache/zookeeper"));
}

/**
 * The checkout that a path stands for: its top, its `target`, or any folder of classes in it. What a build has left there
 * may be older than the sources, so only the sources count.
 */
export function checkoutOf(path: string): string | undefined {
  const given = resolve(path);
  if (statSync(given, { throwIfNoEntry: false })?.isDirectory() !== true) return undefined;
  for (let top = given; top !== dirname(top); top = dirname(top))
    if (Object.values(sourcePaths).every((each) => existsSync(join(top, each))))
      return buildFolders.includes(relative(top, given)) || hasClasses(given) ? top : undefined;
  return undefined;
}

/** The Java files below one of `sourcePaths`, relative to the checkout. */
export function javaFilesIn(checkout: string, folder: string): readonly string[] {
  return globSync(`${folder}/**/*.java`, { cwd: checkout }).toSorted();
}

/** Relative to the checkout. */
export function sourcesOf(checkout: string): readonly string[] {
  const { server, jute, ...files } = sourcePaths;
  return [...Object.values(files), ...javaFilesIn(checkout, jute), ...javaFilesIn(checkout, server)];
}

/** Throws InputError. */
export function versionOfCheckout(checkout: string): string {
  const pom = readFileSync(join(checkout, sourcePaths.parentPom), "utf8").replace(
    /<parent>.*?<\/parent>/s,
    "",
  );
  const version = /<version>(\d+\.\d+\.\d+[\w.-]*)</.exec(pom)?.[1];
  if (version !== undefined) return version;
  throw new InputError(`${checkout}: its pom.xml has no version`, "expected one such as 3.11.0-SNAPSHOT");
}

/** Undefined if Git fails. Without the option, `status` would write to the index. */
function git(checkout: string, ...words: readonly string[]): string | undefined {
  const { status, stdout } = spawnSync("git", ["--no-optional-locks", "-C", checkout, ...words], {
    encoding: "utf8",
  });
  return status === 0 ? stdout.trim() : undefined;
}

/** The hash of a revision's commit; undefined if the checkout has none such. */
export function commitOf(checkout: string, revision: string): string | undefined {
  // Sources that were unpacked inside another repository have no commits.
  if (!existsSync(join(checkout, ".git"))) return undefined;
  return git(checkout, "rev-parse", "--verify", "--quiet", "--end-of-options", `${revision}^{commit}`);
}

/** HEAD if the change is not committed yet, and otherwise its parent. Undefined if Git does not have that one. */
export function commitBeforeChange(checkout: string): string | undefined {
  const edited = git(checkout, "status", "--porcelain", "--untracked-files=no");
  const added = git(checkout, "status", "--porcelain", "--", ...Object.values(sourcePaths));
  return commitOf(checkout, edited === "" && added === "" ? "HEAD^" : "HEAD");
}

/** A folder in the user's cache with the sources of that commit. Throws InputError. */
export function sourcesOfCommit(checkout: string, commit: string): Promise<string> {
  return cachedFolder(
    `commit-${commit}`,
    () => {},
    async (into) => {
      const scratch = makeScratch("commit");
      try {
        const tarball = join(scratch, "sources.tar");
        const words = ["-C", checkout, "archive", "-o", tarball, commit, ...Object.values(sourcePaths)];
        const { status, stderr } = spawnSync("git", words, { encoding: "utf8" });
        if (status !== 0)
          throw new InputError(
            `the commit ${commit} has no server to build: ${lastErrors(stderr)}`,
            "expected one that Maven builds, as in 3.5.5 and later",
          );
        await extractTarball(tarball, into);
      } finally {
        removeScratch(scratch);
      }
    },
  );
}
