import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from "node:fs";
import { join, resolve } from "node:path";

export const compareFolder: string = resolve("dist-compare");

export function git(...words: readonly string[]): string {
  return execFileSync("git", words, { encoding: "utf8" }).trim();
}

/** Builds a commit once, or else the working tree each time. Returns the root of the package. */
export function build(commit: string | undefined): string {
  if (commit === undefined) {
    compile(".");
    return resolve(".");
  }
  const root = join(compareFolder, git("rev-parse", "--verify", `${commit}^{commit}`));
  if (existsSync(root)) return root;

  mkdirSync(compareFolder, { recursive: true });
  const unfinished = mkdtempSync(`${root}-`);
  const archive = join(unfinished, "source.tar");
  git("archive", "--output", archive, commit);
  execFileSync("tar", ["-xf", archive, "-C", unfinished]);
  rmSync(archive);
  // Each commit needs the libraries that it was written for.
  execFileSync("npm", ["ci", "--ignore-scripts", "--silent"], { cwd: unfinished });
  compile(unfinished);
  renameSync(unfinished, root);
  return root;
}

function compile(cwd: string): void {
  execFileSync("npm", ["run", "build", "--silent"], { cwd, encoding: "utf8" });
}
