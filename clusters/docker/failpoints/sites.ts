import { existsSync, readFileSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { OperationError } from "../../../model/index.ts";
import type { FailpointKind, FailpointSite } from "../../failpoints.ts";
import { cachedFolder } from "../../host-tools/cache.ts";
import type { Engine } from "../engine.ts";
import { oneLine } from "../faults/effect.ts";
import { temporaryLabels } from "../owner.ts";
import { type Trial, tryOut } from "../try-out.ts";

/**
 * The calls into Java's own library that make a failpoint. ZooKeeper's methods are not named, so new code is
 * covered too.
 */
const calls: readonly (readonly [FailpointKind, RegExp])[] = [
  ["write", /^java\/[\w/]+\/\w*OutputStream\.flush$|^java\/nio\/channels\/FileChannel\.write$/],
  ["sync", /^java\/nio\/channels\/FileChannel\.force$/],
  ["file", /^java\/io\/(FileOutputStream\.<init>|FileDescriptor\.sync|RandomAccessFile\.setLength)$/],
  ["file", /^java\/io\/File\.(renameTo|delete)$|^java\/nio\/file\/Files\.(move|delete|write)\w*$/],
  ["reply", /^java\/nio\/channels\/SocketChannel\.write$|^io\/netty\/channel\/Channel\.writeAndFlush$/],
  ["lock", /^java\/util\/concurrent\/locks\/[\w$]+\.lock$/],
  ["hand-over", /^java\/util\/[\w/]*Queue\.(add|put|offer|take|poll)$/],
  ["hand-over", /^java\/util\/concurrent\/\w*Executor\w*\.(execute|submit)$|\.start$/],
];

/**
 * Finds the failpoints in what `javap -p -c` prints. Overloads of a method, and equal calls in it, are one
 * site.
 */
export function sitesIn(disassembly: string): readonly FailpointSite[] {
  const sites = disassembly.split(/^}$/m).flatMap(sitesInClass);
  return [...new Map(sites.map((site) => [JSON.stringify(site), site])).values()];
}

/**
 * A class looks like this, with its members indented by two spaces:
 *
 *     public class org.apache.zookeeper.server.persistence.FileTxnLog {
 *       public synchronized void commit() throws java.io.IOException;
 *           11: invokevirtual #42  // Method java/io/BufferedOutputStream.flush:()V
 */
function sitesInClass(text: string): readonly FailpointSite[] {
  const className = /^(?:\w+ )*class ([\w.$]+)/m.exec(text)?.[1];
  if (className === undefined) return [];
  const usesFiles = /\bjava\/(io|nio\/\w+)\/File/.test(text);
  const members = text.split(/^ {2}(?=\S)/m);
  return members.flatMap((member) => sitesInMember(member, className, usesFiles));
}

/** A member is a field, a constructor or a method. Its text is its header, followed by its instructions. */
function sitesInMember(text: string, className: string, classUsesFiles: boolean): readonly FailpointSite[] {
  const [header = ""] = text.split("\n", 1);
  // This skips constructors, whose names have dots. It also skips the methods that the compiler has made,
  // whose names have a `$`, because Byteman does not find them.
  const method = / (\w+)\(/.exec(header)?.[1];
  if (method === undefined) return [];

  const sites: FailpointSite[] = [];
  if (text.includes(": monitorenter")) sites.push({ className, method, call: "synchronized", kind: "lock" });
  for (const callee of calleesIn(text)) {
    const kind = kindOfCall(callee, classUsesFiles);
    const withoutPackage = callee.slice(callee.lastIndexOf("/") + 1);
    if (kind !== undefined) sites.push({ className, method, call: withoutPackage, kind });
  }
  return sites;
}

/** The methods that a member calls, such as "java/io/BufferedOutputStream.flush". */
function calleesIn(member: string): readonly string[] {
  // javap puts quotes around "<init>", the name of a constructor.
  const matches = member.replaceAll('"', "").matchAll(/Method ([\w/$]+\.[\w<>]+):/g);
  return [...matches].map((match) => match[1]!);
}

/** Undefined if the call is not a failpoint. */
function kindOfCall(callee: string, classUsesFiles: boolean): FailpointKind | undefined {
  const kind = calls.find(([, pattern]) => pattern.test(callee))?.[0];
  // A stream's type does not say where it leads. In a class without files, it is taken for a socket's.
  return kind === "write" && !classUsesFiles ? "send" : kind;
}

/** Runs in the server's image. Copies ZooKeeper's jars, wherever they are, to /jars, which `find` skips. */
const copyJars = `mkdir /jars && find / -xdev -path /jars -prune -o -iname '*zookeeper*.jar' -exec cp {} /jars \\;`;

const jarTool = "java -m jdk.jartool/sun.tools.jar.Main";
const javapTool = "java -m jdk.jdeps/com.sun.tools.javap.Main";
const listClasses = "find org/apache/zookeeper/server org/apache/zookeeper/common -name '*.class' | sort";
/** Keeps what `sitesIn` reads: the headers of classes and of members, calls, and `synchronized` blocks. */
const keepRelevantLines = "grep -E '^[^ ]|^  [^ ]|Method |monitorenter'";

/** Runs in the tools image. Unpacks the jars, and writes the server's bytecode as text. */
const disassemble = `set -e
  mkdir /classes /out
  cd /classes
  for jar in /jars/*.jar; do ${jarTool} xf "$jar"; done
  ${listClasses} | xargs ${javapTool} -p -c | ${keepRelevantLines} >/out/javap.txt`;

/**
 * The failpoints of the server's classes in an image, which is given by its id. The disassembly takes
 * seconds, so the result stays in the user's cache. Throws OperationError "failpoints" if the image has no
 * readable jar of ZooKeeper.
 */
export async function sitesOfImage(
  engine: Engine,
  imageId: string,
  toolsImage: string,
): Promise<readonly FailpointSite[]> {
  const run = async (trial: Trial): Promise<void> => {
    const { code, output } = await tryOut(engine, temporaryLabels("reading-an-image"), trial);
    if (code === 0) return;
    const problem = `the server's classes cannot be searched for failpoints: ${oneLine(output)}`;
    throw new OperationError("failpoints", problem, "expected a zookeeper*.jar in the image");
  };
  const name = `classes-${imageId.slice(-16)}`;
  const folder = await cachedFolder(
    name,
    () => {},
    async (into) => {
      const jars = join(into, "jars");
      await run({ image: imageId, script: copyJars, copy: { from: "/jars", into } });
      const names = existsSync(jars) ? readdirSync(jars) : [];
      const files = Object.fromEntries(names.map((jar) => [`jars/${jar}`, readFileSync(join(jars, jar))]));
      await run({ image: toolsImage, script: disassemble, files, copy: { from: "/out", into } });
      rmSync(jars, { recursive: true });
    },
  );
  return sitesIn(readFileSync(join(folder, "out", "javap.txt"), "utf8"));
}
