import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { knownMessages } from "../../../checkers/index.ts";
import { copyJarsOfImage, dockerForTests, resolveClassPath } from "../../../clusters/testing/index.ts";
import { defaultRelease, releases } from "../../../model/index.ts";
import { copyJars } from "../../../clusters/index.ts";

/*
 * The table of log lines quotes ZooKeeper's source. The string constants in its classes are the oracle, so a
 * release that rewords a message fails here, before it silently changes a diagnosis.
 */

const docker = await dockerForTests();
const root = mkdtempSync(join(tmpdir(), "zabcheck-jars-"));
afterAll(() => rmSync(root, { recursive: true, force: true }));

/** A class file has its constants as plain text: its messages, and the names of its methods. */
interface ClassFile {
  readonly name: string;
  readonly text: string;
}

async function classesOf(release: string): Promise<readonly ClassFile[]> {
  const folder = join(root, release);
  mkdirSync(folder);
  if (release === defaultRelease) await copyJarsOfImage(release, folder);
  else await resolveClassPath(release, folder, () => undefined, copyJars);
  for (const jar of readdirSync(join(folder, "lib")).filter((name) => name.startsWith("zookeeper")))
    execFileSync("jar", ["xf", join("lib", jar), "org"], { cwd: folder });
  return readdirSync(join(folder, "org"), { recursive: true, encoding: "utf8" })
    .filter((path) => path.endsWith(".class"))
    .map((path) => ({
      name: basename(path, ".class"),
      text: readFileSync(join(folder, "org", path), "latin1"),
    }));
}

/** The server formats numbers and their punctuation, and the JVM writes the first line of an exception. */
function wordsIn(piece: string): string {
  return piece
    .replace(/^java\.[\w.]+|^EOFException$/, "")
    .replaceAll(/0x1?$|^[^A-Za-z]+/g, "")
    .replace(/[^A-Za-z]+$/, "");
}

/** A piece is a part of a constant, or a frame such as "Learner.syncWithLeader". */
function hasPiece({ name, text }: ClassFile, piece: string): boolean {
  const [, className, method = ""] = /^([A-Z]\w+)\.([a-z]\w+)$/.exec(piece) ?? [];
  return text.includes(piece) || (className === name && text.includes(method));
}

/** The pieces of one string must be in one class. */
function hasMessage(classes: readonly ClassFile[], strings: readonly (readonly string[])[]): boolean {
  return strings
    .map((pieces) => pieces.map(wordsIn))
    .every((pieces) => classes.some((file) => pieces.every((piece) => hasPiece(file, piece))));
}

describe.skipIf(docker.reason !== undefined)(docker.title("the table of log lines"), () => {
  let newest: readonly ClassFile[];
  beforeAll(async () => {
    newest = await classesOf(defaultRelease);
  }, 900_000);

  const lackedBy = (classes: readonly ClassFile[]): readonly string[] =>
    knownMessages()
      .filter(({ strings }) => !hasMessage(classes, strings))
      .map(({ template }) => template);

  test("has the words of the newest release, except for these of earlier ones", () => {
    expect(lackedBy(newest)).toEqual(earlierWordings);
  });

  test(
    "has the words of the oldest release, except for these of later ones",
    { tags: "release" },
    async () => {
      const oldest = await classesOf(releases[0]!);
      await expect(`${lackedBy(oldest).join("\n")}\n`).toMatchFileSnapshot("testing/later-messages.txt");
    },
  );

  test("a reworded message is noticed", () => {
    const reworded = newest.map((file) => ({
      ...file,
      text: file.text.replace("Have quorum", "Got a quorum"),
    }));
    expect(lackedBy(reworded)).toContain("Have quorum of supporters");
  });
});

/** Add a message here only after you have given the table the words that replace it. */
const earlierWordings: readonly string[] = [
  "{}shutdown Leader! reason: ",
  "Synchronizing with Follower sid: {id:d} {} peerLastZxid=0x{zxid:x}",
  "Commiting zxid 0x{zxid:x} from ",
  "{count:d} txns have been persisted",
  "java.lang.Exception: ~shutdown Leader",
  "Unable to insert an element in the queue ",
  "Unable to insert element in the recvQueue ",
  "Non-optimial configuration",
  "Commiting zxid 0x{:w}00000000 from",
  "Failed to unregister MBean",
  "caught end of stream exception",
  "Interrupted while wating for",
  "Failed to unregister MBean ~Connections",
  "Unhandled proposal scenario",
];
