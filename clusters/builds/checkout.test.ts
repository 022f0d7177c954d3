import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import {
  checkoutOf,
  commitBeforeChange,
  commitOf,
  sourcePaths,
  sourcesOf,
  sourcesOfCommit,
  versionOfCheckout,
} from "./checkout.ts";
import { jarsOfDistribution } from "./distribution.ts";

const source = `${sourcePaths.server}/A.java`;

/** A checkout with two commits, and a cache of its own. */
function makeCheckout() {
  const folder = mkdtempSync(join(tmpdir(), "zabcheck-checkout-"));
  vi.stubEnv("XDG_CACHE_HOME", join(folder, "cache"));
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(folder, { recursive: true });
  });
  const top = join(folder, "my zookeeper");
  const write = (path, text = "") => {
    mkdirSync(dirname(join(top, path)), { recursive: true });
    writeFileSync(join(top, path), text);
  };
  const git = (...words) =>
    execFileSync("git", ["-C", top, "-c", "user.name=a", "-c", "user.email=a@example.org", ...words], {
      encoding: "utf8",
    }).trim();
  write("pom.xml", "<parent><version>23</version></parent><version>3.11.0-SNAPSHOT</version>");
  for (const path of [sourcePaths.serverPom, sourcePaths.records, `${sourcePaths.jute}/B.java`, "README.md"])
    write(path);
  git("init", "--quiet");
  const commits = ["first", "second"].map((text) => {
    write(source, text);
    git("add", ".");
    git("commit", "--quiet", "--message", text);
    return git("rev-parse", "HEAD");
  });
  return { top, write, commits };
}

test.each([
  [".", true],
  ["zookeeper-server", true],
  ["zookeeper-server/target", true],
  ["zookeeper-server/target/classes", true],
  ["out/production", true],
  ["zookeeper-server/target/lib", false],
  ["zookeeper-server/target/zookeeper-3.11.0-SNAPSHOT.jar", false],
  ["missing", false],
  ["..", false],
])("%s stands for its checkout: %s", (path, isCheckout) => {
  const { top, write } = makeCheckout();
  write("zookeeper-server/target/classes/org/apache/zookeeper/A.class");
  write("out/production/org/apache/zookeeper/A.class");
  write("zookeeper-server/target/lib/slf4j-api-2.jar");
  write("zookeeper-server/target/zookeeper-3.11.0-SNAPSHOT.jar");
  expect(checkoutOf(join(top, path))).toBe(isCheckout ? top : undefined);
});

test.each([
  ["nothing", undefined, 0],
  ["a file that Git does not know, outside of the server", "notes.txt", 0],
  ["a source", source, 1],
  ["a new source", `${sourcePaths.server}/New.java`, 1],
  ["a document", "README.md", 1],
])("the commit before the change, after an edit of %s", (_, path, number) => {
  const { top, write, commits } = makeCheckout();
  if (path !== undefined) write(path, "edited");
  const index = readFileSync(join(top, ".git/index"));
  expect(commitBeforeChange(top)).toBe(commits[number]);
  expect(readFileSync(join(top, ".git/index"))).toEqual(index);
});

test("a revision gives the sources of its commit, whatever was edited since", async () => {
  const { top, write, commits } = makeCheckout();
  write(source, "edited");
  expect(["HEAD~", "HEAD~2", "--all"].map((name) => commitOf(top, name))).toEqual([
    commits[0],
    undefined,
    undefined,
  ]);
  const folder = await sourcesOfCommit(top, commits[0]);
  expect(readFileSync(join(folder, source), "utf8")).toBe("first");
  expect(sourcesOf(folder)).toEqual(sourcesOf(top));
  expect(versionOfCheckout(folder)).toBe("3.11.0-SNAPSHOT");
});

test("of a copy of Maven's target, only the jars without a classifier count", async () => {
  const { top, write } = makeCheckout();
  for (const suffix of ["", "-osgi", "-sources", "-tests"])
    write(`../copy/zookeeper-3.11.0-SNAPSHOT${suffix}.jar`);
  write("../copy/lib/netty-epoll-4-linux.jar");
  expect(await jarsOfDistribution(join(top, "../copy"), () => {})).toEqual([
    expect.stringMatching(/zookeeper-3.11.0-SNAPSHOT.jar$/),
    expect.stringMatching(/netty-epoll-4-linux.jar$/),
  ]);
});
